package shard

import (
	"bytes"
	"fmt"
	"slices"

	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
	"github.com/usherhq/usher/shard/seating"
)

// CreateEvent adds an event to the group, which must already have its chart and plan. All its settings are in the log entry, so
// that replicas agree. Op picks the oldest encoding that can hold the command.
type CreateEvent inventory.Spec

var (
	opCreateEvent    = opcode.Define[CreateEvent](opcode.Op{Number: 8, Since: 1})
	opCreateRuled    = opcode.Define[CreateEvent](opcode.Op{Number: 19, Since: 1})
	opCreateUntil    = opcode.Define[CreateEvent](opcode.Op{Number: 44, Since: 6})
	opCreateChannels = opcode.Define[CreateEvent](opcode.Op{Number: 60, Since: 8})
	opCreateLimits   = opcode.Define[CreateEvent](opcode.Op{Number: 102, Since: IsolationVersion})
)

func (c *CreateEvent) Op() *opcode.Op {
	switch {
	case c.Limits != inventory.HoldLimits{}:
		return opCreateLimits
	case len(c.Channels) > 0:
		return opCreateChannels
	case c.OffsaleAt != 0:
		return opCreateUntil
	case c.HasRules():
		return opCreateRuled
	}
	return opCreateEvent
}

func (c *CreateEvent) Fields(f *fields.Fields) {
	withRules := f.Variant() != opCreateEvent.Number
	withEnd := f.Variant() == opCreateUntil.Number // the later ops store the end below, where it may be 0
	c.FieldsUpTo(f, withRules, withEnd)
	if f.Variant() == opCreateChannels.Number || f.Variant() == opCreateLimits.Number {
		fields.Fixed64(f, &c.OffsaleAt)
		f.Nested(&c.Channels, inventory.MaxMetaLen/2)
	}
	if f.Variant() == opCreateLimits.Number {
		f.Nested(&c.Limits, inventory.MaxMetaLen)
		f.Require(c.Limits != inventory.HoldLimits{}, "the limits on holds are all zeros")
	}
}

// HasRules reports whether the event has a plan or rules.
func (c *CreateEvent) HasRules() bool { return c.Plan != [32]byte{} || c.Rules != inventory.Rules{} }

// FieldsUpTo lists the fields that all ops have, then optionally the plan and the rules, and the end of the sale.
func (c *CreateEvent) FieldsUpTo(f *fields.Fields, rules, end bool) {
	fields.Blob(f, fields.Len8, &c.ID, inventory.MaxEventIDLen)
	f.Array(c.Chart[:])
	f.Array(c.Epoch[:])
	f.Array(c.Secret[:])
	fields.Fixed64(f, &c.TokenBase)
	fields.Fixed64(f, &c.OnsaleAt)
	fields.Fixed32(f, &c.MaxKeys)
	fields.Blob(f, fields.Len32, &c.Meta, inventory.MaxMetaLen)
	if rules {
		f.Array(c.Plan[:])
		fields.Fixed32(f, &c.Rules.PerHolder)
		fields.Fixed8(f, &c.Rules.Orphans)
		f.Flags(&c.Rules.Gated)
	}
	if end {
		fields.Fixed64(f, &c.OffsaleAt)
		f.Require(c.OffsaleAt != 0, "the end of the sale is 0")
	}
}

// apply adds the event, or returns the existing one with this id. The error is ErrEventExists if that
// has another chart or other metadata, and ErrEventDeleted if the command has been applied before its event was deleted.
func (c *CreateEvent) apply(s *State, now int64, out *Result) {
	out.Reset(now)
	spec := (*inventory.Spec)(c)
	if !spec.Valid() {
		out.Err = inventory.ErrBadRequest
		return
	}

	if _, wasDeleted := s.deleted[incarnation{c.ID, markOf(c.Secret)}]; wasDeleted {
		out.Err = ErrEventDeleted
		return
	}
	if no, ok := s.byID[c.ID]; ok {
		e := s.Head(no)
		out.Event = no
		out.Version = e.Version()
		if e.Chart() != c.Chart || !bytes.Equal(e.Meta(), c.Meta) {
			out.Err = ErrEventExists
		}
		return
	}

	chart := s.Charts.Get(c.Chart)
	switch {
	case chart == nil || !chart.Complete():
		out.Err = ErrUnknownChart
		return
	case len(s.events) >= MaxEvents || !c.Rules.Valid():
		out.Err = inventory.ErrBadRequest
		return
	}
	plan, err := s.planFor(c.Plan, chart.Seats)
	if err != nil {
		out.Err = err
		return
	}

	e := inventory.New(spec, uint32(len(s.events)), chart.Seats, plan, now, s.gen)
	if out.Err = e.RefuseChannels(c.Channels, &out.Outcome); out.Err != nil {
		return
	}
	e.ChangeChannels(c.Channels)
	out.Event = e.No()
	out.Version = e.Version()
	s.addEvent(e)
	s.own(out.Event) // lists the event as changed
}

func (s *State) addEvent(e *inventory.Event) {
	s.events = append(s.events, e)
	e.WatchHolds(s.holdEnded)
	e.WatchBookings(s.bookingAmended)
	e.WatchHolders(s.indexes.holds, s.indexes.bookings)
	s.writes.Note(e.No())
	if e.Deleted() {
		s.indexTombstone(e)
		return
	}
	s.byID[e.ID()] = e.No()
}

// planFor returns nil and no error for the zero checksum.
func (s *State) planFor(sum [32]byte, seats uint32) (*seating.Plan, error) {
	if sum == [32]byte{} {
		return nil, nil
	}
	p, err := s.Plan(sum)
	if err == nil && p.Count() != seats {
		return nil, seating.ErrBadPlan
	}
	return p, err
}

// Plan returns the plan with this checksum. It decodes the plan on first use, from a document that is stored like a chart, and so
// counts as a write.
func (s *State) Plan(sum [32]byte) (*seating.Plan, error) {
	p := s.plans[sum]
	if p == nil {
		doc := s.Charts.Get(sum)
		if doc == nil || !doc.Complete() {
			return nil, ErrUnknownChart
		}
		var err error
		p, err = seating.DecodePlan(doc.Data)
		if err != nil {
			return nil, seating.ErrBadPlan
		}
		if s.plans == nil {
			s.plans = make(map[[32]byte]*seating.Plan)
		}
		s.plans[sum] = p
	}
	return p, nil
}

// BeginEra prepares a state that was restored from a backup, and must be called before its first use. Clients may have seen
// versions and fencing tokens issued after the backup, so every event gets a new epoch, and a new era: a higher range of fencing
// tokens.
//
// seed must be random and new for each restore, and at is the current time in unix ms. On an error (inventory.ErrNoEras) nothing
// has changed. Archived events stay archived.
func (s *State) BeginEra(seed [32]byte, at int64) error {
	// This can fail, so it is done before any event changes.
	bases := make([]uint64, len(s.events))
	for no, e := range s.events {
		if e == nil {
			e = s.loadHead(uint32(no))
		}
		var err error
		bases[no], err = e.NextEraBase(at)
		if err != nil {
			return fmt.Errorf("event %s: %w", e.ID(), err)
		}
	}

	s.archive.events = slices.Clone(s.archive.events) // a snapshot may still read the old list
	for no := range uint32(len(bases)) {
		begin := func(e *inventory.Event) {
			e.BeginEra(seed, bases[no])
			e.DateEra(at)
		}
		switch {
		case s.Deleted(no):
		case s.Archived(no):
			s.changeHead(no, begin)
		default:
			begin(s.own(no))
		}
	}
	if s.feed.begun {
		s.feed.beginEra(seed)
	}
	return nil
}

// ChangeChart moves an event to another chart, whose document and plan the group already has. It sets c.Plan. forResale lists the
// seats and area codes that are offered for resale. If the new chart lacks a seat that is held, booked or for resale, the error is
// inventory.ErrSeatsUnavailable, and nothing has changed.
func (s *State) ChangeChart(now int64, event uint32, c *inventory.ChartChange, forResale []uint32, out *Result) error {
	chart := s.Charts.Get(c.Chart)
	if chart == nil || !chart.Complete() {
		return ErrUnknownChart
	}
	plan, err := s.Plan(c.Sum)
	if err != nil {
		return err
	}
	if plan.Seats() != chart.Seats {
		return seating.ErrBadPlan
	}

	s.EndExpired(now, event)
	if err := s.RefuseChart(event, plan, forResale, out); err != nil {
		return err
	}
	if e := s.at(event); e.Guarantees(now) && !c.Override {
		if err := e.RefusePromised(now, nil, e.GeneralLostToChart(plan), &out.Outcome); err != nil {
			return err
		}
	}
	c.Plan = plan
	s.own(event).ChangeChart(c)
	return nil
}

// RefuseChart returns the error of ChangeChart for a plan that lacks seats or places, and sets out.Conflicts. Read-only.
func (s *State) RefuseChart(event uint32, plan *seating.Plan, forResale []uint32, out *Result) error {
	if err := s.Event(event).RefuseChart(plan, &out.Outcome); err != nil {
		return err
	}
	out.Conflicts = lacking(s.Event(event), plan, forResale)
	if len(out.Conflicts) > 0 {
		return inventory.ErrSeatsUnavailable
	}
	return nil
}

// lacking returns a conflict for each seat or area code in forResale that the plan has no room for. Seats for resale count as
// booked, because their buyers can take them back.
func lacking(e *inventory.Event, plan *seating.Plan, forResale []uint32) (conflicts []inventory.Conflict) {
	for _, code := range forResale {
		no, places, inArea := inventory.SplitCode(code)
		switch {
		case !inArea && !plan.Has(code):
			conflicts = append(conflicts, inventory.Conflict{Seat: code, Status: inventory.Booked})
		case inArea && e.Area(int(no)).Booked+places > e.CapacityIn(plan, no):
			conflicts = append(conflicts, inventory.Conflict{Seat: inventory.AreaCode(no, 0), Status: inventory.Booked})
		}
	}
	return conflicts
}

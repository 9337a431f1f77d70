package seats

import (
	"bytes"
	"maps"
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
)

// Model is what the events of a group must be: lists and maps, in which every result is found by a search through everything. It
// follows the contract (docs/api and the documentation of shard) and shares only types and constants with shard, so the two can
// agree only if both are right.
//
// The checks of a command run in this order: the event, a known idempotency key, room in the idempotency table, the ranges of
// values, and the request itself. Claims and payments check for room in the table last.
type Model struct {
	Charts  map[[32]byte]uint32            // complete charts, with their number of seats
	Plans   map[[32]byte]*seating.PlanSpec // the charts that are plans
	Events  []*ModelEvent
	Bundles []*ModelBundle
	Version uint32

	Checkouts []*ModelCheckout // checkout n is at index n-1
	Endings   []shard.EndingInfo
	Feed      ModelFeed

	ended []*ModelHold // holds of bundles that have just ended; empty between commands
}

type ModelEvent struct {
	No       uint32
	Create   shard.CreateEvent
	Created  int64
	Plan     *seating.PlanSpec // nil if the event has no plan
	Seats    []ModelSeat
	History  []uint32 // the changed seat or area of each change; its length is the version
	Holds    []*ModelHold
	Bookings []*ModelBooking
	Answers  []ModelAnswer     // the idempotency table, oldest first
	Reasons  map[uint32]string // why a seat is off sale, by seat
	Channels []ModelChannel    // numbered from 1
	Eras     []ModelEra        // after the first era, oldest first

	LimitsGuests bool // the group has reached shard.GuestSeatsVersion
}

// ModelEra is the time from one restore of a backup to the next.
type ModelEra struct {
	Holds int    // number of holds before it
	Base  uint64 // added to a hold's number to give its fencing token
}

type ModelChannel struct {
	Name string
	Hash [16]byte
}

type ModelSeat struct {
	Status  inventory.Status
	Changed uint64     // version of its last change
	Granted *ModelHold // the last hold that was granted it
	Channel int        // the number of its channel, or 0 if it has none
}

func NewModel() *Model {
	return &Model{Charts: make(map[[32]byte]uint32), Plans: make(map[[32]byte]*seating.PlanSpec)}
}

// Apply runs a command and returns the expected result.
func (m *Model) Apply(now int64, op Op) shard.Result {
	out := shard.Result{Now: now}
	switch c := op.(type) {
	case *shard.Hold:
		m.hold(now, c, &out)
	case *shard.Claim:
		m.claim(now, c, &out)
	case *shard.Allot:
		m.allot(now, c, &out)
	case *shard.Begin:
		m.beginBundle(now, c, &out)
	case *shard.Decide:
		m.decide(now, c, &out)
	case *shard.Resolve:
		m.resolve(now, c, &out)
	case *shard.Ack:
		m.ack(c, &out)
	case *shard.Extend:
		m.extend(now, c, &out)
	case *shard.Release:
		m.release(now, c, &out)
	case *shard.Book:
		m.book(now, c, &out)
	case *shard.Cancel:
		m.cancel(now, c, &out)
	case *shard.Pay:
		m.pay(now, c, &out)
	case *shard.Settle:
		m.applyReport(now, c, &out)
	case *shard.CancelSeats:
		m.cancelSeats(now, c, &out)
	case *shard.EndPayment:
		m.endPayment(now, c, &out)
	case *shard.Deliver:
		m.deliver(c, &out)
	case *shard.KeyFeed:
		if m.Feed.Key.IsZero() {
			m.Feed.Key = shard.FeedKey{Secret: c.Secret, After: m.Feed.Seq}
		}
	case *shard.SetAside:
		m.setAside(now, c, &out)
	case *shard.Block:
		m.block(now, c, &out)
	case *shard.Expire:
		m.expire(now, c, &out)
	case *shard.CreateEvent:
		m.create(now, c, &out)
	case *shard.ChartChunk:
		m.chart(c, &out)
	case *shard.Upgrade:
		m.Version = max(m.Version, c.Version)
		for _, e := range m.Events {
			e.LimitsGuests = m.Version >= shard.GuestSeatsVersion
		}
	case *Offer:
		m.offer(now, c, &out)
	case *Repeated:
		return m.repeated(now, c)
	}
	return out
}

// chart handles only charts in one piece; shard's own tests cover charts in several.
func (m *Model) chart(c *shard.ChartChunk, _ *shard.Result) {
	m.Charts[c.Sum] = c.Seats
	if p, err := seating.DecodePlan(c.Data); err == nil {
		m.Plans[c.Sum] = specOf(p)
	}
}

func specOf(p *seating.Plan) *seating.PlanSpec {
	s := &seating.PlanSpec{Categories: p.Categories(), Sections: p.Sections(), Areas: p.Areas()}
	s.FocalX, s.FocalY = p.Focal()
	for seat := range p.Seats() {
		s.Seats = append(s.Seats, p.Seat(seat))
	}
	return s
}

func (m *Model) create(now int64, c *shard.CreateEvent, out *shard.Result) {
	badID := c.ID == "" || len(c.ID) > inventory.MaxEventIDLen
	if badID || len(c.Meta) > inventory.MaxMetaLen || c.TokenBase > inventory.MaxToken/2 {
		out.Err = inventory.ErrBadRequest
		return
	}
	for no, e := range m.Events {
		if e.Create.ID == c.ID {
			out.Event = uint32(no)
			out.Version = e.Version()
			if e.Create.Chart != c.Chart || !bytes.Equal(e.Create.Meta, c.Meta) {
				out.Err = shard.ErrEventExists
			}
			return
		}
	}
	seats, chartKnown := m.Charts[c.Chart]
	_, planKnown := m.Charts[c.Plan]
	plan := m.Plans[c.Plan]
	wantsPlan := c.Plan != [32]byte{}
	planFits := plan != nil && len(plan.Seats) == int(seats)
	switch {
	case !chartKnown:
		out.Err = shard.ErrUnknownChart
	case c.Rules.Orphans > seating.OrphansForbid:
		out.Err = inventory.ErrBadRequest
	case wantsPlan && !planKnown:
		out.Err = shard.ErrUnknownChart
	case wantsPlan && !planFits:
		out.Err = seating.ErrBadPlan
	default:
		out.Event = uint32(len(m.Events))
		m.Events = append(m.Events, &ModelEvent{
			No: out.Event, Create: *c, Created: now, Plan: plan, Seats: make([]ModelSeat, seats), Reasons: make(map[uint32]string),
		})
	}
}

// begin makes the checks that all commands on an event share, except claims. For a rejection or a retry it returns nil, and out
// is complete.
func (m *Model) begin(now int64, no uint32, k *inventory.Key, out *shard.Result) *ModelEvent {
	e := m.event(no, out)
	if e == nil || e.replay(now, k, out) {
		return nil
	}
	if out.Err = e.refuseKey(k); out.Err != nil {
		return nil
	}
	return e
}

// event returns nil and sets out.Err for an unknown event.
func (m *Model) event(no uint32, out *shard.Result) *ModelEvent {
	if int(no) >= len(m.Events) {
		out.Err = shard.ErrUnknownEvent
		return nil
	}
	out.Event = no
	out.Version = m.Events[no].Version()
	return m.Events[no]
}

func (e *ModelEvent) Version() uint64 { return uint64(len(e.History)) }

func (e *ModelEvent) setStatus(seat uint32, st inventory.Status) {
	e.History = append(e.History, seat)
	e.Seats[seat].Status = st
	e.Seats[seat].Changed = e.Version()
}

// setAll changes the status of a list's seats. For an area it only records a change, because its places are counted on demand.
func (e *ModelEvent) setAll(list []uint32, st inventory.Status) {
	for _, code := range list {
		if no, _, area := inventory.SplitCode(code); area {
			e.History = append(e.History, inventory.AreaCode(no, 0))
		} else if st == inventory.Available {
			e.setStatus(code, e.statusWhenFree(code))
		} else {
			e.setStatus(code, st)
		}
	}
}

func (e *ModelEvent) statusWhenFree(seat uint32) inventory.Status {
	if e.Seats[seat].Channel != 0 {
		return inventory.Blocked
	}
	return inventory.Available
}

// ModelAnswer is an entry of the idempotency table: a stored result, or a link to one. A retried request may carry a former hash
// of its key, under which an earlier attempt may still arrive. A link from that hash makes the request take effect only once.
type ModelAnswer struct {
	Key  inventory.Key
	At   int64
	Out  shard.Result
	Link [16]byte // if not zero, the result is stored under this hash instead
}

// replay reports whether a key is known, and if so fills out. A result past its retention does not count, even before it is swept.
func (e *ModelEvent) replay(now int64, k *inventory.Key, out *shard.Result) bool {
	if k.IsZero() {
		return false
	}
	answer := e.newest(now, k.Hash)
	if answer != nil && answer.Link != [16]byte{} {
		// A link is only for the same command, and leads to a result, not to another link.
		answer = e.newest(now, answer.Link)
		if answer == nil || answer.Link != [16]byte{} || !sameRequest(answer.Key, *k) {
			return false
		}
	}
	if answer == nil {
		return false
	}
	if !sameRequest(answer.Key, *k) {
		out.Err = inventory.ErrIdempotencyMismatch
		return true
	}
	*out = answer.Out
	out.Event = e.No
	out.Replayed = true
	return true
}

func (e *ModelEvent) newest(now int64, hash [16]byte) *ModelAnswer {
	for i := len(e.Answers) - 1; i >= 0; i-- {
		if a := &e.Answers[i]; a.Key.Hash == hash && a.At+inventory.Retention > now {
			return a
		}
	}
	return nil
}

func (e *ModelEvent) maxKeys() int {
	if e.Create.MaxKeys == 0 {
		return inventory.DefaultMaxKeys
	}
	return int(e.Create.MaxKeys)
}

func (e *ModelEvent) remember(now int64, k *inventory.Key, out *shard.Result) {
	if !k.IsZero() {
		kept := *out
		kept.Granted = nil
		kept.Bundle = 0
		kept.Checkout = 0
		e.Answers = append(e.Answers, ModelAnswer{Key: *k, At: now, Out: kept})
	}
}

// clone returns a copy that shares no mutable data with m.
func (m *Model) clone() *Model {
	n := &Model{Charts: maps.Clone(m.Charts), Plans: m.Plans, Endings: slices.Clone(m.Endings), Feed: m.Feed, Version: m.Version}
	for _, k := range m.Checkouts {
		c := *k
		n.Checkouts = append(n.Checkouts, &c)
	}
	for _, e := range m.Events {
		n.Events = append(n.Events, e.clone())
	}
	for _, b := range m.Bundles {
		c := *b
		c.Parts = slices.Clone(b.Parts)
		for i := range c.Parts {
			if p := &c.Parts[i]; p.Hold != nil {
				p.Hold = n.Events[p.Event].Holds[p.Hold.Number-1]
				p.Hold.Bundle = &c
			}
		}
		n.Bundles = append(n.Bundles, &c)
	}
	return n
}

func (e *ModelEvent) clone() *ModelEvent {
	n := *e
	n.Seats, n.History = slices.Clone(e.Seats), slices.Clone(e.History)
	n.Answers = slices.Clone(e.Answers)
	n.Reasons = maps.Clone(e.Reasons)
	n.Channels = slices.Clone(e.Channels)
	n.Holds = nil
	n.Bookings = nil
	for _, h := range e.Holds {
		c := *h
		n.Holds = append(n.Holds, &c)
	}
	for _, b := range e.Bookings {
		c := *b
		c.Hold = n.Holds[b.Hold.Number-1]
		n.Bookings = append(n.Bookings, &c)
	}
	for i := range n.Seats {
		if h := n.Seats[i].Granted; h != nil {
			n.Seats[i].Granted = n.Holds[h.Number-1]
		}
	}
	return &n
}

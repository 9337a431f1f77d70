package boxoffice

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
	"github.com/usherhq/usher/shard/seating"
)

// ErrSettingsChanged means that an event's settings lack the version that a command requires.
var ErrSettingsChanged = errors.New("usher: the event's settings have changed")

// MaxPastSettings is how many earlier settings an event keeps.
const MaxPastSettings = 1_000

const maxPastBytes = 4 << 20

// ErrTooManySettings means that an event has no room for another change of its prices.
var ErrTooManySettings = errors.New("usher: the event's prices were changed too often")

// ChangeEvent replaces an event's settings, the document Meta, which the state machine does not interpret. Holds and bookings
// keep the prices that they were made with, so the office keeps the earlier settings.
type ChangeEvent struct {
	Event     uint32
	IfVersion uint32 // the settings' required version, or 0 for any
	Meta      []byte
	OnsaleAt  int64 // unix ms
	OffsaleAt int64 // unix ms; 0 for never
	Rules     inventory.Rules
	Priced    bool // prices differ, so the present settings must be kept for existing holds
	Key       inventory.Key
	Channels  inventory.ChannelChanges
	Limits    inventory.HoldLimits
	// DropOverrides removes the entries of the voucher list that override vouchers in Meta, because Meta now has what they said.
	// From shard.TicketsVersion on it is set whenever Meta changes or drops a voucher.
	DropOverrides bool
	Vouchers      []Voucher   // changes of the voucher list, made after DropOverrides
	Override      bool        // Channels may take places that a waiting room has promised
	Room          *RoomChange // if nil, the waiting room stays as it is, and so must Rules.Gated
	// UndoScansBefore is when a postponed event's new date begins, in unix ms, or 0. Earlier scans are undone, so that their
	// tickets admit again.
	UndoScansBefore int64
	Reschedule      *Reschedule // set if the event moves within its series
}

var opChangeEvent = opcode.Define[ChangeEvent](opcode.Op{Number: 2, Since: 8, Office: true})

func (*ChangeEvent) Op() *opcode.Op { return opChangeEvent }

// Fields implements [fields.Value].
func (c *ChangeEvent) Fields(f *fields.Fields) {
	f.U32(&c.Event)
	f.U32(&c.IfVersion)
	f.Bytes(&c.Meta, inventory.MaxMetaLen)
	f.I64(&c.OnsaleAt)
	f.I64(&c.OffsaleAt)
	f.U32(&c.Rules.PerHolder)
	fields.Enum(f, &c.Rules.Orphans, seating.OrphansForbid)
	f.Bool(&c.Rules.Gated)
	f.Bool(&c.Priced)
	key(f, &c.Key)
	c.Channels.Fields(f)
	f.U32(&c.Limits.Life)
	f.U32(&c.Limits.BuyerSeats)
	f.Bool(&c.DropOverrides)
	listVouchers(f, &c.Vouchers)
	c.Limits.ListNewer(f) // newer limits follow the fields of released logs
	fields.Optional(f, &c.Room, (*RoomChange).list)
	f.Bool(&c.Override)
	f.I64(&c.UndoScansBefore)
	fields.Optional(f, &c.Reschedule, (*Reschedule).list)
	fields.Optional(f, &c.Limits.Products, (*inventory.ProductLimits).Fields)
	f.Bool(&c.Limits.NeedsTerms)
}

// apply sets out.Count to the new version of the settings, or with ErrSettingsChanged to the present one.
func (c *ChangeEvent) apply(o *Office, now int64, out *shard.Result) {
	o.seats.Once(now, c.Event, &c.Key, out, func(e *inventory.Event) {
		history := o.read(c.Event).header.settings
		out.Count = history.version()

		// An event becomes gated only together with a waiting room, and never stops being gated.
		mustBeGated := e.Rules().Gated || c.Room != nil
		switch {
		case o.IsCancelled(c.Event):
			out.Err = ErrEventCancelled
		case !c.Rules.Valid() || c.Rules.Gated != mustBeGated || c.OffsaleAt < 0:
			out.Err = inventory.ErrBadRequest
		case c.IfVersion != 0 && c.IfVersion != history.version(), c.Reschedule.isOutdated(o, now, c.Event):
			out.Err = ErrSettingsChanged
		case o.refusesChannels(now, c, out):
		case c.Priced && !history.keep(e):
			out.Err = ErrTooManySettings
		default:
			e.ChangeSettings(c.Meta, c.OnsaleAt, c.OffsaleAt, c.Rules)
			o.setLimits(e, c.Limits)
			e.ChangeChannels(c.Channels)
			if c.DropOverrides {
				o.write(c.Event).vouchers.dropOverrides(o.gen)
				o.write(c.Event).waitlist.distrustSettings(o.gen) // waiting parties may have copies of the old vouchers
			}
			o.changeVouchers(c.Event, c.Vouchers)
			o.undoScansBefore(now, c.Event, c.UndoScansBefore)
			o.noteReschedule(now, c.Event, c.Reschedule)
			out.Count = o.noteNewSettings(now, c.Event, history)
		}
	})
}

// LimitHolds gives an event its limits on holds, if it was created in a cluster version that did not store them. The limits follow
// from the event's settings, which stay as they are.
type LimitHolds struct {
	Event     uint32
	IfVersion uint32
	Limits    inventory.HoldLimits
}

var opLimitHolds = opcode.Define[LimitHolds](opcode.Op{Number: 75, Since: shard.IsolationVersion, Office: true})

func (*LimitHolds) Op() *opcode.Op { return opLimitHolds }

// Fields implements [fields.Value].
func (c *LimitHolds) Fields(f *fields.Fields) {
	f.U32(&c.Event)
	f.U32(&c.IfVersion)
	c.Limits.Fields(f)
}

// apply is idempotent.
func (c *LimitHolds) apply(o *Office, now int64, out *shard.Result) {
	o.seats.Once(now, c.Event, new(inventory.Key), out, func(e *inventory.Event) {
		if c.IfVersion != o.SettingsVersion(c.Event) {
			out.Err = ErrSettingsChanged
			return
		}

		// Stored rules that the command lacks are still correct, because they were derived from the same version of the settings.
		limits := c.Limits
		limits.Offers = cmp.Or(limits.Offers, e.HoldLimits().Offers)
		limits.Guests = cmp.Or(limits.Guests, e.HoldLimits().Guests)
		limits.Products = cmp.Or(limits.Products, e.HoldLimits().Products)
		o.setLimits(e, limits)
	})
}

func (o *Office) noteNewSettings(now int64, event uint32, history settings) uint32 {
	f := o.write(event)
	history.Changes++
	f.setHeader(header{history, f.header.cancellation})
	o.changed = append(o.changed, event)
	o.seats.Notify(now, event, inventory.NewsEventChanged, 0)
	o.seats.Own(event).NoteFreed() // free seats may suit a waiting party now, under other limits or in a sale that resumes
	return history.version()
}

type settings struct {
	Changes uint32
	Past    []PastSettings
}

// PastSettings are settings that an event had before.
type PastSettings struct {
	LastHold uint32 // number of the last hold that was made with them
	Meta     []byte
	Chart    [32]byte // the hashes of the event's chart and plan at that time
	Plan     [32]byte
}

func (r *settings) list(f *fields.Fields) {
	f.U32(&r.Changes)
	fields.List(f, &r.Past, MaxPastSettings, func(f *fields.Fields, p *PastSettings) {
		f.U32(&p.LastHold)
		f.Bytes(&p.Meta, inventory.MaxMetaLen)
		f.Raw(p.Chart[:])
		f.Raw(p.Plan[:])
	})
}

func (r *settings) version() uint32 { return r.Changes + 1 }

// keep adds the present settings to the past ones, unless no hold was made with them. It returns false if there is no room.
func (r *settings) keep(e *inventory.Event) bool {
	lastCovered := uint32(0)
	if n := len(r.Past); n > 0 {
		lastCovered = r.Past[n-1].LastHold
	}
	if e.LastHold() == lastCovered {
		return true
	}
	size := len(e.Meta())
	for i := range r.Past {
		size += len(r.Past[i].Meta)
	}
	if len(r.Past) == MaxPastSettings || size > maxPastBytes {
		return false
	}

	// Snapshots share the list.
	r.Past = append(slices.Clip(r.Past), PastSettings{LastHold: e.LastHold(), Meta: e.Meta(), Chart: e.Chart(), Plan: e.PlanSum()})
	return true
}

func (r *settings) check(e *inventory.Event) error {
	for i := range r.Past {
		last := r.Past[i].LastHold
		isOutOfOrder := i > 0 && last <= r.Past[i-1].LastHold
		if last > e.LastHold() || isOutOfOrder {
			return fmt.Errorf("past settings %d end with hold %d", i, last)
		}
	}
	return nil
}

// SettingsVersion returns the version of an event's settings, which counts from 1, or 0 once the event is deleted. Read-only.
func (o *Office) SettingsVersion(event uint32) uint32 {
	switch s := o.slot(event); {
	case s.file != nil:
		return s.file.header.settings.version()
	case s.archived != nil:
		return s.archived.version
	case o.seats.Deleted(event):
		return 0
	}
	return 1
}

// NoteSettings sets out.Count, in the result of a granted claim, to how often the event's settings had been changed. The caller then
// knows the hold's price without another read. Read-only.
func (o *Office) NoteSettings(event uint32, out *shard.Result) {
	if out.Err == nil && !out.Replayed {
		out.Count = o.SettingsVersion(event) - 1
	}
}

// PastSettings returns an event's earlier settings that holds were made with, oldest first. Callers must not change them. Read-only.
func (o *Office) PastSettings(event uint32) []PastSettings { return o.headerOf(event).settings.Past }

func (o *Office) refusesChannels(now int64, c *ChangeEvent, out *shard.Result) bool {
	if len(c.Channels) == 0 {
		return false
	}
	o.seats.EndExpired(now, c.Event)
	out.Err = c.refuseChannels(o.seats.Event(c.Event), now, out)
	return out.Err != nil
}

// refuseChannels checks the new channels. Without Override, general sale must keep what a waiting room has promised. Read-only.
func (c *ChangeEvent) refuseChannels(e *inventory.Event, now int64, out *shard.Result) error {
	if err := e.RefuseChannels(c.Channels, &out.Outcome); err != nil {
		return err
	}
	if c.Override || !e.Guarantees(now) {
		return nil
	}
	return e.RefusePromised(now, nil, e.GeneralLostToChannels(c.Channels), &out.Outcome)
}

package boxoffice

import (
	"errors"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
)

// An event's settings are an opaque document to the log: its Meta. The event itself has the present one. The office keeps
// the earlier ones whose prices holds and bookings were made with.

// ErrSettingsChanged means that an event's settings are not of the version that a command requires.
var ErrSettingsChanged = errors.New("usher: the event's settings have changed")

// MaxPastSettings is how many earlier settings an event keeps.
const MaxPastSettings = 1_000

// maxPastBytes limits the earlier settings of an event together.
const maxPastBytes = 4 << 20

// ErrTooManySettings means that an event has no room for another change of its prices.
var ErrTooManySettings = errors.New("usher: the event's prices were changed too often")

// ChangeEvent replaces an event's settings. Holds and bookings keep the prices that they were made with.
type ChangeEvent struct {
	Event     uint32
	IfVersion uint32 // the version that the settings must have; 0: any
	Meta      []byte // as in inventory.Spec, like the next three
	OnsaleAt  int64
	OffsaleAt int64
	Rules     inventory.Rules
	Priced    bool // prices differ, so that the settings until now must be kept
	Key       inventory.Key
	Channels  inventory.ChannelChanges
}

// Number is the number of the command.
func (*ChangeEvent) Number() uint8 { return 2 }

// Fields lists the fields of the command.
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
}

// apply changes the settings. out.Count is their new version. The error is ErrSettingsChanged if they are not at
// IfVersion; out.Count is then their version. Settings of a cancelled event stay as they are.
func (c *ChangeEvent) apply(o *Office, now int64, out *shard.Result) {
	o.seats.Once(now, c.Event, &c.Key, out, func(e *inventory.Event) {
		r := o.settings.of(c.Event)
		out.Count = r.version()
		switch {
		case o.cancelled.of(c.Event) != nil:
			out.Err = ErrEventCancelled
		case !c.Rules.Valid() || c.Rules.Gated != e.Rules().Gated || c.OffsaleAt < 0:
			out.Err = inventory.ErrBadRequest
		case c.IfVersion != 0 && c.IfVersion != r.version():
			out.Err = ErrSettingsChanged
		case o.refusesChannels(now, c, out):
		case c.Priced && !r.keep(e):
			out.Err = ErrTooManySettings
		default:
			r.Changes++
			out.Count = r.version()
			o.settings.store(o.gen, r)
			e.ChangeSettings(c.Meta, c.OnsaleAt, c.OffsaleAt, c.Rules)
			e.ChangeChannels(c.Channels)
			o.changed = append(o.changed, c.Event)
			o.seats.TellNews(now, c.Event, inventory.NewsEventChanged, 0)
		}
	})
}

// settingsRecord is what the office keeps about the settings of an event that were changed.
type settingsRecord struct {
	Event   uint32
	Changes uint32 // how often they were changed
	Past    []PastSettings
}

// PastSettings are settings that an event had before.
type PastSettings struct {
	LastHold uint32 // number of the last hold that was made with them
	Meta     []byte
	Chart    [32]byte // that the event had then, and its plan
	Plan     [32]byte
}

// Fields lists the fields of the record.
func (r *settingsRecord) Fields(f *fields.Fields) {
	f.U32(&r.Event)
	f.U32(&r.Changes)
	fields.List(f, &r.Past, MaxPastSettings, func(f *fields.Fields, p *PastSettings) {
		f.U32(&p.LastHold)
		f.Bytes(&p.Meta, inventory.MaxMetaLen)
		f.Raw(p.Chart[:])
		f.Raw(p.Plan[:])
	})
}

func (r *settingsRecord) keptUntil() int64 { return never }

// version is 1 for the settings that an event was created with.
func (r *settingsRecord) version() uint32 { return r.Changes + 1 }

// keep adds the event's present settings to the past ones, unless no hold was made with them. It returns false if there is
// no room.
func (r *settingsRecord) keep(e *inventory.Event) bool {
	before := uint32(0)
	if n := len(r.Past); n > 0 {
		before = r.Past[n-1].LastHold
	}
	if e.LastHold() == before {
		return true
	}
	size := len(e.Meta())
	for i := range r.Past {
		size += len(r.Past[i].Meta)
	}
	if len(r.Past) == MaxPastSettings || size > maxPastBytes {
		return false
	}
	r.Past = append(r.Past[:len(r.Past):len(r.Past)], PastSettings{LastHold: e.LastHold(), Meta: e.Meta(), Chart: e.Chart(), Plan: e.PlanSum()})
	return true
}

// settings has the settings of all events that were changed.
type settings struct {
	*ledger[settingsRecord, *settingsRecord]
	byEvent map[uint32]uint32 // record numbers
}

func (s *settings) init() {
	s.byEvent = make(map[uint32]uint32)
	s.ledger = newLedger(frameSettings, func(n uint32, r *settingsRecord) { s.byEvent[r.Event] = n }, nil)
}

// of returns a copy of an event's record, which may be new.
func (s *settings) of(event uint32) settingsRecord {
	if r := s.get(s.byEvent[event]); r != nil {
		return *r
	}
	return settingsRecord{Event: event}
}

func (s *settings) store(gen uint64, r settingsRecord) {
	if n := s.byEvent[r.Event]; n != 0 {
		s.put(gen, n, r)
		return
	}
	s.add(gen, r)
}

// SettingsVersion returns the version of an event's settings. It begins at 1, and grows with each change. It is a read.
func (o *Office) SettingsVersion(event uint32) uint32 {
	r := o.settings.of(event)
	return r.version()
}

// PastSettings returns the settings that an event had before and that holds were made with, the oldest first. Callers must
// not change them. It is a read.
func (o *Office) PastSettings(event uint32) []PastSettings { return o.settings.of(event).Past }

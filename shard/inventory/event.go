package inventory

import (
	"maps"

	"github.com/usherhq/usher/shard/seating"
)

// Counts are the numbers of an event's seats by status. They add up to all its seats.
type Counts struct{ Available, Held, Booked, Blocked uint32 }

// Event is one event. Call methods that change it only on the result of [Event.Own].
type Event struct {
	gen   uint64 // copy-on-write generation: a snapshot may still read pages with a lower one
	dirty bool

	no          uint32
	id          string
	chart       [32]byte
	epoch       [16]byte
	secret      [32]byte // key for the unguessable part of ids
	seats       uint32   // number of seats
	era         Era      // the current one
	pastEras    []Era    // earlier ones, oldest first; replaced, never written in place
	created     int64    // unix ms
	onsale      int64    // unix ms; 0: immediately
	offsale     int64    // unix ms when the sale ends; never: no end
	maxKeys     uint32
	meta        []byte // opaque settings; never written in place
	planSum     [32]byte
	plan        *seating.Plan // shared by all events of the chart; nil for events older than plans
	rules       Rules
	limits      HoldLimits
	room        RoomRules // derived
	version     uint64    // number of seat changes so far
	counts      Counts
	lastHold    uint32 // number of the newest hold; numbers start at 1
	lastBooking uint32 // number of the newest booking; numbers start at 1
	due         int64  // unix ms; nothing here expires or can be forgotten earlier
	renewalsDue int64  // see RenewalsDue; 0: never
	sum         uint64 // additive digest of seats, areas, channels, holds, bookings, keys and reasons

	areas          []area    // standing areas, numbered as in the plan; clone copies them
	channels       []channel // numbers 1…len; clone copies them
	seatPages      []*seatPage
	holdBlocks     []*holdBlock
	bookingPages   []*bookingPage
	keys           keyTable
	reasons        map[uint32]*reasonPage      // by the number of the page of seats; clone copies the map
	lots           Lots                        // the places of areas that are off general sale; clone copies them
	nextEnd        int64                       // derived, unix ms: no block or allotment ends earlier
	ring           []uint32                    // the seat that version v changed is at v % len(ring); derived, see recordChange
	ringFrom       uint64                      // the ring holds versions above this one
	history        *history                    // derived; replaced to invalidate cached searches, see search.go
	holders        *holderCounts               // derived; nil without Rules.PerHolder
	allotted       *[MaxChannels + 1]allotment // derived, by channel; may be nil if no seat has one
	buyerSeats     tally                       // derived: the seats and places of holds with HoldBuyer that are held, by holderID
	networkSeats   tally                       // derived: the seats and places of holds with a mark that are held, by network
	ended          endedHolds                  // ended holds that the group has yet to handle; empty between commands
	freed          *[]uint32                   // where to note that seats have come back on sale; nil: nowhere
	bookingAmended func(event, booking uint32) // see WatchBookings; may be nil
	holdEnded      func(event, hold uint32)    // see WatchHolds; may be nil
}

// Spec is what New makes an event from.
type Spec struct {
	ID        string
	Chart     [32]byte
	Epoch     [16]byte
	Secret    [32]byte
	TokenBase uint64   // all fencing tokens are above it
	OnsaleAt  int64    // unix ms; 0: immediately
	OffsaleAt int64    // unix ms; 0: the sale has no end
	MaxKeys   uint32   // 0: DefaultMaxKeys
	Meta      []byte   // opaque settings
	Plan      [32]byte // hash of the chart's plan; zero: none
	Rules     Rules
	Limits    HoldLimits
	Channels  ChannelChanges // New leaves them to the caller, because they can be refused
}

// Valid reports whether all numbers and lengths are in range.
func (c *Spec) Valid() bool {
	return c.ID != "" && len(c.ID) <= MaxEventIDLen && len(c.Meta) <= MaxMetaLen && c.TokenBase <= MaxToken/2 &&
		c.OffsaleAt >= 0 && c.OffsaleAt != never
}

// New returns event number no of a group, for writing in generation gen. The plan is the one whose hash is
// c.Plan, or nil.
func New(c *Spec, no, seats uint32, plan *seating.Plan, now int64, gen uint64) *Event {
	e := &Event{
		gen: gen, no: no, id: c.ID, chart: c.Chart, epoch: c.Epoch, secret: c.Secret,
		seats: seats, era: Era{Base: c.TokenBase}, created: now, onsale: c.OnsaleAt, offsale: orNever(c.OffsaleAt), maxKeys: c.MaxKeys,
		meta: append([]byte(nil), c.Meta...), due: never, nextEnd: never, planSum: c.Plan, plan: plan, rules: c.Rules, limits: c.Limits, history: new(history),
	}
	e.areas, e.holders = newAreas(plan), e.countHolders()
	if e.maxKeys == 0 {
		e.maxKeys = DefaultMaxKeys
	}
	e.counts.Available = seats
	e.seatPages = newSeatPages(gen, seats)
	return e
}

// Own returns the event for writing in generation gen. If the event has an older generation, the result is a
// copy, because a frozen group may still read the old one.
func (e *Event) Own(gen uint64) *Event {
	if e.gen == gen {
		return e
	}
	return e.clone(gen)
}

// MarkDirty marks the event as touched by a command, and reports whether it was unmarked before.
func (e *Event) MarkDirty() bool {
	was := e.dirty
	e.dirty = true
	return !was
}

// ClearDirty removes the mark.
func (e *Event) ClearDirty() { e.dirty = false }

// clone copies the slices that are written in place, so that the old event can still be read. Derived indexes now
// belong to the copy, because a frozen event does not use them.
func (e *Event) clone(gen uint64) *Event {
	n := *e
	n.gen = gen
	n.seatPages = append([]*seatPage(nil), e.seatPages...)
	n.holdBlocks = append([]*holdBlock(nil), e.holdBlocks...)
	n.bookingPages = append([]*bookingPage(nil), e.bookingPages...)
	n.keys.pages = append([]keyPage(nil), e.keys.pages...)
	n.areas = append([]area(nil), e.areas...)
	n.channels = append([]channel(nil), e.channels...)
	n.reasons = maps.Clone(e.reasons)
	n.lots = e.lots.Clone()
	return &n
}

// No returns the event's number in its group.
func (e *Event) No() uint32 { return e.no }

// ID returns the event's id.
func (e *Event) ID() string { return e.id }

// Chart returns the identity of the event's chart.
func (e *Event) Chart() [32]byte { return e.chart }

// Epoch returns the event's epoch, which changes when the event is restored from a backup.
func (e *Event) Epoch() [16]byte { return e.epoch }

// Secret returns the key for the unguessable part of the event's ids.
func (e *Event) Secret() [32]byte { return e.secret }

// Seats returns the number of seats.
func (e *Event) Seats() uint32 { return e.seats }

// Version returns the number of seat changes so far.
func (e *Event) Version() uint64 { return e.version }

// Counts returns the numbers of seats by status.
func (e *Event) Counts() Counts { return e.counts }

// CreatedAt returns when the event was created, in unix milliseconds.
func (e *Event) CreatedAt() int64 { return e.created }

// OnsaleAt returns when the sale begins, in unix milliseconds; 0: immediately.
func (e *Event) OnsaleAt() int64 { return e.onsale }

// OffsaleAt returns when the sale ends, in unix milliseconds; 0: never.
func (e *Event) OffsaleAt() int64 {
	if e.offsale == never {
		return 0
	}
	return e.offsale
}

// SaleOver reports whether the event's sale has ended at now.
func (e *Event) SaleOver(now int64) bool { return now >= e.offsale }

// Meta returns the event's opaque settings. The caller must not write to them.
func (e *Event) Meta() []byte { return e.meta }

// Plan returns the event's seating plan, or nil.
func (e *Event) Plan() *seating.Plan { return e.plan }

// PlanSum returns the hash of the event's seating plan; zero: it has none.
func (e *Event) PlanSum() [32]byte { return e.planSum }

// Due returns a time in unix milliseconds before which nothing expires or can be forgotten.
func (e *Event) Due() int64 { return e.due }

// orNever returns at, or never if at is 0.
func orNever(at int64) int64 {
	if at == 0 {
		return never
	}
	return at
}

// LastHold returns the number of the newest hold; 0: there was none. Numbers start at 1.
func (e *Event) LastHold() uint32 { return e.lastHold }

// ChangeSettings replaces the event's metadata, sale period and rules, which are as in Spec. The caller has validated them.
func (e *Event) ChangeSettings(meta []byte, onsaleAt, offsaleAt int64, rules Rules) {
	e.meta = append([]byte(nil), meta...)
	e.onsale = onsaleAt
	e.offsale = orNever(offsaleAt)
	counted := e.rules.PerHolder > 0
	e.rules = rules
	if counted != (rules.PerHolder > 0) {
		e.holders = e.countHolders()
	}
}

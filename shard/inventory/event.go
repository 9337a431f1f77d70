package inventory

import (
	"cmp"
	"maps"

	"github.com/usherhq/usher/shard/frame"
	"github.com/usherhq/usher/shard/lookup"
	"github.com/usherhq/usher/shard/seating"
)

// Event is the inventory of one event: its seats and standing areas, and their holds and bookings. Call methods that change it
// only on the result of [Event.Own].
//
// Times are unix milliseconds. A field that is marked as derived is not stored in snapshots, but rebuilt.
type Event struct {
	gen   uint64 // the copy-on-write generation
	dirty bool

	no       uint32
	id       string
	chart    [32]byte
	epoch    [16]byte // versions are comparable only within one epoch
	secret   [32]byte
	seats    uint32
	era      Era
	pastEras []Era // earlier eras, oldest first; the slice is replaced, and never modified
	created  int64
	onsale   int64  // 0 means immediately
	offsale  int64  // when the sale ends, or never
	maxKeys  uint32 // the capacity of the idempotency table
	meta     []byte // settings that are opaque to this package; replaced, and never modified
	planSum  [32]byte
	plan     *seating.Plan // the seats' layout, shared by all events of the chart; nil for events older than plans
	rules    Rules
	limits   HoldLimits
	room     RoomRules // derived from the event's waiting room

	// Every change keeps these summaries current.
	version     uint64
	counts      Counts
	lastHold    uint32
	lastBooking uint32
	due         int64  // nothing expires or can be forgotten before this time
	renewalsDue int64  // no season renewal expires before this time; 0 means never
	sum         uint64 // the sum of the hashes of all records; see Digest

	// clone copies these slices, the map and the lots, but not the pages.
	areas        []area // numbered as in the plan
	channels     []channel
	seatPages    []*seatPage
	holdBlocks   []*holdBlock
	bookingPages []*bookingPage // nil for an evicted page
	keys         keyTable
	reasons      map[uint32]*reasonPage // why seats are blocked, by the number of their page
	lots         Lots

	beneficiaries []beneficiary // ascending by hold; the slice is replaced, and never modified

	// What this replica has evicted.
	evictedPages []frame.Stored // by the number of the page, and nil for a page in memory; it may be shorter than bookingPages
	evictedUpTo  uint64

	// These indexes are derived from the contents.
	nextEnd      int64                       // no block or allotment of seats ends before this time
	ring         []uint32                    // recent changes: the seat that version v changed is at v % len(ring)
	ringFrom     uint64                      // the ring holds only versions above this one
	history      *history                    // replaced to invalidate cached searches
	holders      *holderCounts               // what each holder has, held plus booked; nil without Rules.PerHolder
	products     productCounts               // what each holder has of the products in HoldLimits.Products
	allotted     *[MaxChannels + 1]allotment // the seats of each channel; may be nil if no seat has a channel
	buyerSeats   tally                       // the seats and places that each buyer holds, by holderID
	networkSeats tally                       // the seats and places that guests hold, by network

	// These fields tell the group about changes. The watchers may be nil.
	ended          endedHolds                  // ended holds that the group has yet to handle; empty between commands
	freed          *[]uint32                   // see WatchFreed
	bookingAmended func(event, booking uint32) // see WatchBookings
	holdEnded      func(event, hold uint32)    // see WatchHolds
	holdIndex      *lookup.Index               // see WatchHolders
	bookingIndex   *lookup.Index               // see WatchHolders
}

// Counts are the numbers of an event's seats by status. They add up to all its seats.
type Counts struct{ Available, Held, Booked, Blocked uint32 }

// Spec describes a new event.
type Spec struct {
	ID        string
	Chart     [32]byte
	Epoch     [16]byte
	Secret    [32]byte
	TokenBase uint64   // all fencing tokens are above it
	OnsaleAt  int64    // unix ms; 0 means immediately
	OffsaleAt int64    // unix ms; 0 means the sale has no end
	MaxKeys   uint32   // 0 means DefaultMaxKeys
	Meta      []byte   // opaque settings
	Plan      [32]byte // hash of the chart's plan; zero means none
	Rules     Rules
	Limits    HoldLimits
	Channels  ChannelChanges // New leaves them to the caller, because they can be refused
}

// Valid reports whether all numbers and lengths are in range.
func (s *Spec) Valid() bool {
	validID := s.ID != "" && len(s.ID) <= MaxEventIDLen
	validSaleEnd := s.OffsaleAt >= 0 && s.OffsaleAt != never
	withinLimits := len(s.Meta) <= MaxMetaLen && s.TokenBase <= MaxToken/2
	return validID && validSaleEnd && withinLimits
}

// New returns a new event with all its seats available, for writing in generation gen. no is the event's number in its group.
// plan is the plan whose hash is spec.Plan, or nil.
func New(spec *Spec, no, seats uint32, plan *seating.Plan, now int64, gen uint64) *Event {
	e := &Event{
		gen:     gen,
		no:      no,
		id:      spec.ID,
		chart:   spec.Chart,
		epoch:   spec.Epoch,
		secret:  spec.Secret,
		seats:   seats,
		era:     Era{Base: spec.TokenBase},
		created: now,
		onsale:  spec.OnsaleAt,
		offsale: orNever(spec.OffsaleAt),
		maxKeys: spec.MaxKeys,
		meta:    append([]byte(nil), spec.Meta...),
		due:     never,
		nextEnd: never,
		planSum: spec.Plan,
		plan:    plan,
		rules:   spec.Rules,
		limits:  spec.Limits,
		history: new(history),
	}
	e.areas = newAreas(plan)
	e.holders = e.countHolders()
	e.maxKeys = cmp.Or(e.maxKeys, DefaultMaxKeys)
	e.counts.Available = seats
	e.seatPages = newSeatPages(gen, seats)
	return e
}

// Own returns the event for writing in generation gen. If the event is of an older generation, the result is a copy, because a
// snapshot may still read the original.
func (e *Event) Own(gen uint64) *Event {
	if e.gen == gen {
		return e
	}
	return e.clone(gen)
}

// clone copies the event for generation gen. The derived indexes pass to the copy, because a frozen event does not use them.
func (e *Event) clone(gen uint64) *Event {
	copied := *e
	copied.gen = gen
	copied.seatPages = append([]*seatPage(nil), e.seatPages...)
	copied.holdBlocks = append([]*holdBlock(nil), e.holdBlocks...)
	copied.bookingPages = append([]*bookingPage(nil), e.bookingPages...)
	copied.evictedPages = append([]frame.Stored(nil), e.evictedPages...)
	copied.keys.pages = append([]keyPage(nil), e.keys.pages...)
	copied.areas = append([]area(nil), e.areas...)
	copied.channels = append([]channel(nil), e.channels...)
	copied.reasons = maps.Clone(e.reasons)
	copied.lots = e.lots.Clone()
	return &copied
}

// MarkDirty marks the event as touched by a command, and reports whether it was unmarked before.
func (e *Event) MarkDirty() bool {
	wasDirty := e.dirty
	e.dirty = true
	return !wasDirty
}

// ClearDirty removes the mark that MarkDirty has set.
func (e *Event) ClearDirty() { e.dirty = false }

// ChangeSettings replaces the event's metadata, sale period and rules, which are as in Spec. The caller has validated them.
func (e *Event) ChangeSettings(meta []byte, onsaleAt, offsaleAt int64, rules Rules) {
	e.meta = append([]byte(nil), meta...)
	e.onsale = onsaleAt
	e.offsale = orNever(offsaleAt)

	hadLimit := e.rules.PerHolder > 0
	e.rules = rules
	if hadLimit != (rules.PerHolder > 0) {
		e.holders = e.countHolders()
	}
}

// No returns the event's number in its group.
func (e *Event) No() uint32 { return e.no }

// ID returns the event's id.
func (e *Event) ID() string { return e.id }

// Chart returns the identity of the event's chart.
func (e *Event) Chart() [32]byte { return e.chart }

// Epoch returns the event's epoch, which changes when the event is restored from a backup or gets another chart.
func (e *Event) Epoch() [16]byte { return e.epoch }

// Secret returns the key that makes the IDs of the event's holds and bookings unguessable.
func (e *Event) Secret() [32]byte { return e.secret }

// Seats returns the number of seats.
func (e *Event) Seats() uint32 { return e.seats }

// Version returns the number of seat changes so far.
func (e *Event) Version() uint64 { return e.version }

// Counts returns the numbers of seats by status.
func (e *Event) Counts() Counts { return e.counts }

// CreatedAt returns when the event was created, in unix milliseconds.
func (e *Event) CreatedAt() int64 { return e.created }

// OnsaleAt returns when the sale begins, in unix milliseconds; 0 means immediately.
func (e *Event) OnsaleAt() int64 { return e.onsale }

// OffsaleAt returns when the sale ends, in unix milliseconds; 0 means never.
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

// PlanSum returns the hash of the event's seating plan; zero means it has none.
func (e *Event) PlanSum() [32]byte { return e.planSum }

// Due returns a time in unix milliseconds before which nothing expires or can be forgotten.
func (e *Event) Due() int64 { return e.due }

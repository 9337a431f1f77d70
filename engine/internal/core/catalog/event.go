package catalog

import (
	"context"
	"encoding/binary"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/heat"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/publicid"
	"github.com/usherhq/usher/engine/internal/core/queue"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/settings"
	"github.com/usherhq/usher/engine/router"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// Event holds one version of an event's settings, and what follows from them. They are read once, so that claims work with numbers
// in place of names. When the settings change, the catalog makes a new Event. Only Attempts, Signals, Room and the caches are
// mutable.
type Event struct {
	Replicas *replicas.Set
	Catalog  *Catalog
	ID       string
	Group    int
	No       uint32   // in its group
	Nonce    [16]byte // as in directory.Listed, like SeriesNo
	SeriesNo uint32
	Epoch    string // RawEpoch in hex
	RawEpoch [16]byte
	Created  int64 // unix ms
	Offsale  int64 // unix ms; 0: the sale has no end
	Settings settings.Settings
	Version  uint32       // of the settings, from 1
	Gated    bool         // a claim needs an admission token
	Evicted  bool         // the event was evicted when this Event was made; the catalog makes a new Event after an eviction
	Chart    *chart.Index // by the numbers that seats have in the log; Chart.Shown is in chart order
	Shape    *heat.Shape  // of Chart.Shown
	Scale    *Scale       // of Chart.Shown
	Attempts *heat.Counter
	ChartSum [32]byte
	ChartSHA string   // ChartSum in hex
	PlanSum  [32]byte // hash of the seating plan
	Ciphers  publicid.Ciphers
	Prices   *PriceList
	// OverridesVouchers means that the event's voucher list has a code that Settings has too. That changes only with Version.
	OverridesVouchers bool
	Signals           Signals
	Room              atomic.Pointer[Room] // nil until events.Manager.Room has found it

	hasVoucherList bool          // the event had vouchers outside its settings when this Event was made
	prunedAt       atomic.Uint64 // one more than the version of its seats at the last Prune

	past       []boxoffice.PastSettings // earlier settings that holds were made with, the oldest first
	pastLists  pastPrices               // by index in past
	pastCharts []*chart.Index           // by index in past
	packages   sync.Map                 // name → *Package, for the packages whose first night to come is this event
}

// Signals caches the router's inputs for an event. claims.Router maintains it.
type Signals struct {
	Mu        sync.Mutex
	ReadAt    time.Duration // when the signals were last read (monotonic); 0: never
	CountedAt time.Duration // when the series' events were last counted
	Shows     int
	State     router.State
	Inputs    router.Inputs // the last signals, without the fields about a request
}

// Room is an event's waiting room, with the event's index among the room's events.
type Room struct {
	*queue.Room
	Night int
}

// Stale reports whether this replica has other settings of the event, or has deleted it.
func (ref *Event) Stale() (stale bool) {
	_ = ref.Replicas.Reader(ref.Group).ViewOffice(func(o *boxoffice.Office) { stale = o.SettingsVersion(ref.No) != ref.Version }) // a halted one fails the next read
	return stale
}

// HoldID returns the public id of one of the event's holds.
func (ref *Event) HoldID(number uint32) string {
	return ref.Ciphers.ID(publicid.Hold, ref.Group, ref.No, number)
}

// BookingID returns the public id of one of the event's bookings.
func (ref *Event) BookingID(number uint32) string {
	return ref.Ciphers.ID(publicid.Booking, ref.Group, ref.No, number)
}

// BookingCode returns the short code of one of the event's bookings.
func (ref *Event) BookingCode(number uint32) string {
	return ref.Ciphers.Code(ref.Group, ref.No, number).String()
}

// SeatIDs returns the ids of seats.
func (ref *Event) SeatIDs(seats []uint32) []string {
	ref, seats = ref.Covering(seats)
	out := make([]string, len(seats))
	for i, s := range seats {
		out[i] = ref.Chart.ID(s)
	}
	return out
}

// PlaceID returns the id of a seat, or of the area that a place is in. code is a seat's number, or an inventory code for places in
// an area.
func (ref *Event) PlaceID(code uint32) string {
	if no, _, ok := inventory.SplitCode(code); ok {
		return ref.Chart.Areas()[no].AreaID
	}
	return ref.Chart.ID(code)
}

// Resolve converts up to limit seat ids to numbers in ascending order.
func (ref *Event) Resolve(ids []string, limit int) ([]uint32, error) {
	return input.Seats(ref.Chart, ids, limit, nil)
}

// Covering returns an Event whose chart has all the seats and places in codes, and the codes themselves. That Event is ref, unless
// the event has moved to another chart since ref was read. If this replica has not applied that change yet, Covering waits. If the
// engine ends meanwhile, the codes that ref cannot name are left out.
func (ref *Event) Covering(codes []uint32) (*Event, []uint32) {
	for ref.lacks(codes) {
		newer, err := ref.Catalog.ByNumber(context.Background(), ref.Group, ref.No)
		if err != nil {
			return ref, slices.DeleteFunc(slices.Clone(codes), func(c uint32) bool { return ref.lacks([]uint32{c}) })
		}
		if newer == ref {
			time.Sleep(time.Millisecond)
		}
		ref = newer
	}
	return ref, codes
}

// lacks reports whether any of the codes is beyond the seats and areas of ref's chart.
func (ref *Event) lacks(codes []uint32) bool {
	for _, c := range codes {
		no, _, area := inventory.SplitCode(c)
		if area && int(no) >= len(ref.Chart.Areas()) || !area && int(c) >= ref.Chart.Len() {
			return true
		}
	}
	return false
}

// InChartOrder reorders a seat map, with two bits for each seat, from the order of the seats' numbers in the log to chart order.
func (ref *Event) InChartOrder(packed []byte) []byte {
	x := ref.Chart
	if x.Shown() == x {
		return packed
	}
	out := make([]byte, (x.Shown().Len()+3)/4)
	for position := range uint32(x.Shown().Len()) {
		n := x.Number(position)
		status := (packed[n/4] >> (2 * (n % 4))) & 3
		out[position/4] |= status << (2 * (position % 4))
	}
	return out
}

// NumbersSeatsLike reports whether both events have one chart, and the same numbers for its seats.
func (ref *Event) NumbersSeatsLike(other *Event) bool {
	asDrawn := ref.Chart.Shown() == ref.Chart && other.Chart.Shown() == other.Chart
	return ref.ChartSum == other.ChartSum && (asDrawn || ref.PlanSum == other.PlanSum)
}

// Cancellation returns whether the event was cancelled.
func (ref *Event) Cancellation() (c boxoffice.Cancellation, err error) {
	err = ref.Replicas.Reader(ref.Group).ViewOffice(func(o *boxoffice.Office) { c = o.Cancellation(ref.No) })
	return c, err
}

// HeatKey identifies the event with its current chart in package heat.
func (ref *Event) HeatKey() heat.Key {
	return heat.Key{Group: ref.Group, Event: ref.No, Shape: binary.LittleEndian.Uint32(ref.PlanSum[:])}
}

// Preload parses an evicted event without its group's lock, for the reads that follow: see raftfsm.Group.Preload.
func (ref *Event) Preload() { ref.Replicas.Reader(ref.Group).Preload(ref.No) }

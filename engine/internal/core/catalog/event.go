package catalog

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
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

// This file defines Event, which the rest of the engine calls ref: a node's cached copy of an event. The log knows seats only by
// number. A "code" is either a seat's number, or a standing area packed together with a count of places, which inventory.SplitCode
// unpacks. Seats keep their numbers when an event moves to another chart, so the order of the numbers can differ from "chart order",
// in which the chart shows the seats.

// Event holds one version of an event's settings, and what follows from them. They are read once, so that claims work with numbers
// in place of names. When the settings change, the catalog makes a new Event. Only Attempts, Signals, Room and the caches are
// mutable.
type Event struct {
	Replicas *replicas.Set
	Catalog  *Catalog

	// These fields identify the event.
	ID       string
	Group    int      // the Raft group that holds it
	No       uint32   // its number in that group
	Nonce    [16]byte // tells it from a deleted event with the same ID
	SeriesNo uint32   // identifies its series, together with Settings.Series
	Epoch    string   // RawEpoch in hex
	RawEpoch [16]byte // changes with the chart and after a restore; versions of the seat map compare only within one epoch

	// These fields describe its sale.
	Created  int64 // unix ms
	Offsale  int64 // the end of the sale in unix ms, or 0 if it has none
	Settings settings.Settings
	Version  uint32 // the version of Settings, from 1
	Gated    bool   // a claim needs an admission token from a waiting room
	Evicted  bool   // the event was evicted from memory when this Event was made; the catalog makes a new Event after an eviction

	// These fields describe its chart.
	Chart    *chart.Index  // indexed by the seats' numbers in the log; Chart.Shown is in chart order
	Shape    *heat.Shape   // how Chart.Shown is divided into sections
	Scale    *Scale        // converts the coordinates of Chart.Shown to those of the floor plan
	Attempts *heat.Counter // counts claims, to show which seats are contested
	ChartSum [32]byte      // the chart's SHA-256
	ChartSHA string        // ChartSum in hex
	PlanSum  [32]byte      // the SHA-256 of the floor plan, the form of the chart in which the log searches for seats

	Ciphers publicid.Ciphers // make and verify the public ids of its holds, bookings and tickets
	Prices  *PriceList
	// OverridesVouchers means that the event's voucher list has a code that Settings has too. That changes only with Version.
	OverridesVouchers bool
	Signals           Signals
	Room              atomic.Pointer[Room] // its waiting room; nil until events.Manager.Room has found it
	BuyerSeatsStored  atomic.Bool          // the log is known to have the BuyerSeats that follow from Settings

	rulesSum       [sha256.Size]byte // see SellsLike; zero outside a series
	rank           rank              // its position in its series
	hasVoucherList bool              // the event had vouchers outside its settings when this Event was made
	prunedAt       atomic.Uint64     // 1 + the version of its seat map at the last Catalog.Prune, which detects idle events

	past       []boxoffice.PastSettings // earlier settings that holds were made with, the oldest first
	pastLists  pastPrices               // by index in past
	pastCharts []*chart.Index           // by index in past
	packages   sync.Map                 // name → *Package; a package of several events is cached by its next event
}

// Signals caches the inputs from which the router chooses how a claim competes for the event's seats. claims.Router maintains it,
// under Mu.
type Signals struct {
	Mu        sync.Mutex
	ReadAt    time.Duration // when the signals were last read (monotonic); 0: never
	CountedAt time.Duration // when the series' events were last counted
	Shows     int           // the events of the series in the week around this event
	State     router.State  // what the router remembers between two readings
	Inputs    router.Inputs // the last signals, without the fields about a request
}

// Room is an event's waiting room, with the event's index among the room's events.
type Room struct {
	*queue.Room
	Night int
}

// Stale reports whether this replica has other settings of the event, or has deleted it.
func (ref *Event) Stale() (stale bool) {
	_ = ref.Replicas.Reader(ref.Group).ViewOffice(func(o *boxoffice.Office) { stale = o.SettingsVersion(ref.No) != ref.Version }) // a halted replica fails the caller's next read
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

// Covering returns an Event that can name all the seats and places in codes. Usually that is ref. But the event may have moved to a chart
// with more seats since ref was loaded, and Covering then waits until this node has the newer Event. It also returns the codes. If the
// newer Event cannot be loaded, as when the engine closes, it leaves out the codes that are not in the old chart.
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
		if area, _, inArea := inventory.SplitCode(c); inArea {
			if int(area) >= len(ref.Chart.Areas()) {
				return true
			}
		} else if int(c) >= ref.Chart.Len() {
			return true
		}
	}
	return false
}

// PackedCapacity returns the bytes that the inventory needs to copy the statuses of the event's seats. It copies whole pages of 256
// seats, which take 64 bytes each.
func (ref *Event) PackedCapacity() int { return (ref.Chart.Len() + 255) / 256 * 64 }

// StatusIn returns the status of seat n in a seat map with two bits for each seat.
func StatusIn(packed []byte, n uint32) inventory.Status {
	return inventory.Status(packed[n/4]>>(2*(n%4))) & 3
}

// InChartOrder reorders a seat map, with two bits for each seat, from the order of the seats' numbers in the log to chart order.
func (ref *Event) InChartOrder(packed []byte) []byte {
	x := ref.Chart
	if x.Shown() == x {
		return packed
	}
	out := make([]byte, (x.Shown().Len()+3)/4)
	for position := range uint32(x.Shown().Len()) {
		status := StatusIn(packed, x.Number(position))
		out[position/4] |= byte(status) << (2 * (position % 4))
	}
	return out
}

// SellsLike reports whether two events of a series turn a request into the same places and terms, at the same price.
func (ref *Event) SellsLike(other *Event) bool {
	return ref.Chart == other.Chart && ref.rulesSum == other.rulesSum
}

// NumbersSeatsLike reports whether both events have one chart, and the same numbers for its seats.
func (ref *Event) NumbersSeatsLike(other *Event) bool {
	if ref.ChartSum != other.ChartSum {
		return false
	}
	// Shown returns the index itself if the numbers follow chart order. Otherwise the floor plan determines the numbers.
	asDrawn := ref.Chart.Shown() == ref.Chart && other.Chart.Shown() == other.Chart
	return asDrawn || ref.PlanSum == other.PlanSum
}

// Cancellation returns the record of the event's cancellation, if any.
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

// ErrUnknownItem is the inventory.ErrUnknownArea of a stock.
var ErrUnknownItem error = unknownItem{}

type unknownItem struct{}

func (unknownItem) Error() string { return "usher: no such item" }
func (unknownItem) Unwrap() error { return inventory.ErrUnknownArea }

// UnknownArea returns the error for an area that the event lacks.
func (ref *Event) UnknownArea(id string) error {
	if ref.Settings.IsStock() {
		return fmt.Errorf("%w: %s", ErrUnknownItem, id)
	}
	return fmt.Errorf("%w: %s", inventory.ErrUnknownArea, id)
}

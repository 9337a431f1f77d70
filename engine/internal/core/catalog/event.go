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
	"github.com/usherhq/usher/engine/internal/core/syncmap"
	"github.com/usherhq/usher/engine/router"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// Event is a node's cached copy of one version of an event's settings, and of what follows from them. When the settings change,
// the catalog makes a new Event. Only Attempts, Signals, Room and the caches are mutable.
type Event struct {
	Replicas *replicas.Set
	Catalog  *Catalog

	ID       string
	Group    int
	No       uint32
	Nonce    [16]byte // tells it from a deleted event with the same ID
	SeriesNo uint32   // identifies its series, together with Settings.Series
	Epoch    string   // RawEpoch in hex
	RawEpoch [16]byte // see MapEpoch; versions of the seat map compare only within one epoch

	Created  int64 // unix ms
	Offsale  int64 // the end of the sale in unix ms, or 0 if it has none
	Settings settings.Settings
	Version  uint32 // the version of Settings, from 1
	Gated    bool   // a claim needs an admission token from a waiting room
	// Cancelled makes every report count the event's free places as blocked. The log leaves them free, and ends the sale.
	Cancelled bool
	Evicted   bool // as of when this Event was made; the catalog makes a new Event after an eviction

	Chart    *chart.Index // indexed by the seats' numbers in the log; Chart.Shown is in chart order
	Shape    *heat.Shape
	Scale    *Scale
	Attempts *heat.Counter
	ChartSum [32]byte
	ChartSHA string // ChartSum in hex
	PlanSum  [32]byte

	Ciphers publicid.Ciphers
	Prices  *PriceList
	// OverridesVouchers means that the event's voucher list has a code that Settings has too. That changes only with Version.
	OverridesVouchers bool
	Signals           Signals
	room              atomic.Value // *Room; see KnownRoom
	BuyerSeatsStored  atomic.Bool  // the log is known to have the BuyerSeats that follow from Settings

	rulesSum       [sha256.Size]byte // see SellsLike; zero outside a series
	rank           rank
	hasPrices      bool          // caches Settings.HasPrices
	hasVoucherList bool          // the event had vouchers outside its settings when this Event was made
	prunedAt       atomic.Uint64 // 1 + the version of its seat map at the last Catalog.Prune; 0 means never

	past       []boxoffice.PastSettings // earlier settings that holds were made with, the oldest first
	pastLists  pastPrices               // by index in past
	pastCharts []*chart.Index           // by index in past
	packages   syncmap.Map              // name → *Package; a package of several events is cached by its next event
}

// Signals caches the router's inputs. claims.Router maintains it, under Mu.
type Signals struct {
	Mu        sync.Mutex
	ReadAt    time.Duration // monotonic; 0 means never
	CountedAt time.Duration // when Shows was counted
	Shows     int           // the events of the series in the week around this event
	State     router.State
	Inputs    router.Inputs // the last signals, without the fields about a request
}

// Room is an event's waiting room, with the event's index among the room's events.
type Room struct {
	*queue.Room
	Night int
}

// KnownRoom returns nil until events.Manager.Room has found the room.
//
// The field is no atomic.Pointer: for one to a struct with an embedded field, Go compiles each promoted method in every package that
// can reach it.
func (ref *Event) KnownRoom() *Room {
	room, _ := ref.room.Load().(*Room)
	return room
}

func (ref *Event) RememberRoom(room *Room) { ref.room.Store(room) }

// MapEpoch returns the epoch of an event's seat map, given that of the log, which changes with the chart and after a restore. A
// cancellation changes the map without a new version, so it begins an epoch too, and every cache and watcher reads the map again.
// Only the first byte differs, by which the browser's elements know that the chart has stayed.
func MapEpoch(epoch [16]byte, cancelled bool) [16]byte {
	if cancelled {
		epoch[0] ^= 0xff
	}
	return epoch
}

// IsStaleIn reports whether a state has other settings of the event, or has cancelled or deleted it since.
func (ref *Event) IsStaleIn(o *boxoffice.Office) bool {
	return o.SettingsVersion(ref.No) != ref.Version || o.IsCancelled(ref.No) != ref.Cancelled
}

// Stale is IsStaleIn for this replica.
func (ref *Event) Stale() (stale bool) {
	_ = ref.Replicas.Reader(ref.Group).ViewOffice(func(o *boxoffice.Office) { stale = ref.IsStaleIn(o) }) // a halted replica fails the caller's next read
	return stale
}

func (ref *Event) HoldID(number uint32) string {
	return ref.Ciphers.ID(publicid.Hold, ref.Group, ref.No, number)
}

func (ref *Event) BookingID(number uint32) string {
	return ref.Ciphers.ID(publicid.Booking, ref.Group, ref.No, number)
}

func (ref *Event) BookingCode(number uint32) string {
	return ref.Ciphers.Code(ref.Group, ref.No, number).String()
}

func (ref *Event) SeatIDs(seats []uint32) []string {
	ref, seats = ref.Covering(seats)
	out := make([]string, len(seats))
	for i, s := range seats {
		out[i] = ref.Chart.ID(s)
	}
	return out
}

// PlaceID returns the id of the seat or the area in a code. A code is a seat's number, or an area packed with a count of places:
// see inventory.SplitCode.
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

// Covering returns an Event that can name all the codes. If the event has moved to a larger chart since ref was loaded, Covering
// waits for the newer Event. If that cannot be loaded, as when the engine closes, the returned codes leave out those that the old
// chart lacks.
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

// PackedCapacity returns the bytes needed for a copy of the seats' statuses. The inventory copies whole pages of 256 seats, at 64
// bytes each.
func (ref *Event) PackedCapacity() int { return (ref.Chart.Len() + 255) / 256 * 64 }

// StatusIn returns the status of seat n in a seat map with two bits for each seat.
func StatusIn(packed []byte, n uint32) inventory.Status {
	return inventory.Status(packed[n/4]>>(2*(n%4))) & 3
}

// InChartOrder reorders a packed seat map from the order of the seats' numbers to the order in which the chart shows them.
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

func (ref *Event) NumbersSeatsLike(other *Event) bool {
	if ref.ChartSum != other.ChartSum {
		return false
	}
	// Shown returns the index itself if the numbers follow chart order. Otherwise the floor plan determines the numbers.
	asDrawn := ref.Chart.Shown() == ref.Chart && other.Chart.Shown() == other.Chart
	return asDrawn || ref.PlanSum == other.PlanSum
}

func (ref *Event) Cancellation() (c boxoffice.Cancellation, err error) {
	err = ref.Replicas.Reader(ref.Group).ViewOffice(func(o *boxoffice.Office) { c = o.Cancellation(ref.No) })
	return c, err
}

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

func (ref *Event) UnknownArea(id string) error {
	if ref.Settings.IsStock() {
		return fmt.Errorf("%w: %s", ErrUnknownItem, id)
	}
	return fmt.Errorf("%w: %s", inventory.ErrUnknownArea, id)
}

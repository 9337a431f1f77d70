package engine

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard/inventory"
)

// An event's epoch changes with a restore, a new chart or its cancellation. The log knows a seat by a number that never changes, and callers by its
// position in the current chart, ref.Chart.Shown(), which may lack it (chart.NoSeat).

// SeatStatus is a seat's status, in the two-bit code of SeatMap.Packed.
type SeatStatus uint8

// The status codes of a seat.
const (
	SeatAvailable SeatStatus = 0
	SeatHeld      SeatStatus = 1
	SeatBooked    SeatStatus = 2
	SeatBlocked   SeatStatus = 3
)

// String returns the status as the API names it.
func (s SeatStatus) String() string {
	return [...]string{"available", "held", "booked", "blocked"}[s&3]
}

// SeatMap holds the status of every seat at one version of the event.
type SeatMap struct {
	EventID string
	Epoch   string // 32 hex digits
	Version uint64
	Seats   int          // number of seats
	Packed  []byte       // ⌈Seats/4⌉ bytes: seat i is in byte i/4, from bit 2·(i mod 4); the caller may change it
	Chart   *chart.Index // the event's chart; shared, read only

	// Areas is in chart order, and empty for events created before areas were counted. All callers share a seat map, so that of a
	// stock has only the free units: see AreaCount.
	Areas []AreaCount

	// Stale is how long this process had not heard from the group's leader, which bounds the map's age. It is 0 if there was a leader.
	Stale time.Duration

	// Versions and AreaVersions hold the version of each seat's and area's last change, or 0 for none. Only Engine.SeatVersions
	// fills them.
	Versions, AreaVersions []uint64
}

// Status returns the status of seat i, 0 ≤ i < Seats.
func (m *SeatMap) Status(i int) SeatStatus {
	return SeatStatus(m.Packed[i>>2]>>(2*uint(i&3))) & 3
}

func (m *SeatMap) blockAvailable() {
	for i := range m.Seats {
		if m.Status(i) == SeatAvailable {
			m.Packed[i>>2] |= byte(SeatBlocked) << (2 * uint(i&3))
		}
	}
}

// SeatChange is a seat's status after a change.
type SeatChange struct {
	Seat   uint32 // index in chart order
	Status SeatStatus
}

// AreaFree is the number of free places in an area after a change.
type AreaFree struct {
	Index uint32 // in chart order
	Free  int
}

// Cursor is a position in an event's history of seat changes.
type Cursor struct {
	Epoch   string
	Version uint64
}

// Delta is the net change between two versions. It lists each seat at most once, in ascending order, and may include one that has
// changed back.
type Delta struct {
	From, To uint64 // versions of the event
	Seats    []SeatChange
	Areas    []AreaFree // also at most once, ascending
}

// Changes holds the changes since several versions, all read at the same moment.
type Changes struct {
	Epoch   string
	Version uint64  // the current version: To of every delta
	Deltas  []Delta // one for each version in the request, in the same order
}

// SeatMap returns the status of every seat from the local replica; it works without a quorum. With minVersion > 0 it
// waits until the event has this version, or ctx ends. Errors: ErrUnknownEvent, read errors.
func (eng *Engine) SeatMap(ctx context.Context, eventID string, minVersion uint64) (*SeatMap, error) {
	return instanceOf(eng).seatMap(ctx, eventID, minVersion, func(*catalog.Event, *SeatMap, *inventory.Event) {})
}

// SeatVersions returns what SeatMap returns, and also the version of each seat and area.
func (eng *Engine) SeatVersions(ctx context.Context, eventID string, minVersion uint64) (*SeatMap, error) {
	return instanceOf(eng).seatMap(ctx, eventID, minVersion, func(ref *catalog.Event, m *SeatMap, ev *inventory.Event) {
		m.Versions = make([]uint64, m.Seats)
		for position := range m.Versions {
			m.Versions[position] = ev.SeatVersion(ref.Chart.Number(uint32(position)))
		}
		m.AreaVersions = make([]uint64, len(m.Areas))
		for i := range ev.Areas() {
			if position := ref.Chart.AreaPlace(uint32(i)); position != chart.NoSeat {
				m.AreaVersions[position] = ev.Area(i).Version
			}
		}
	})
}

func (e *instance) seatMap(ctx context.Context, eventID string, minVersion uint64, readMore func(*catalog.Event, *SeatMap, *inventory.Event)) (*SeatMap, error) {
	ref, _, err := e.find(ctx, catalog.EventID(eventID))
	if err == nil && minVersion > 0 {
		err = e.AwaitVersion(ctx, ref, minVersion)
	}
	if err != nil {
		return nil, err
	}

	// The statuses are put in chart order outside the lock.
	var result *SeatMap
	if err := txn.Read(ctx, ref, func(v txn.View) error {
		ev := v.Inventory()
		shown := v.Chart.Shown()
		result = &SeatMap{
			EventID: v.ID, Epoch: v.Epoch, Version: ev.Version(), Chart: shown, Seats: shown.Len(),
			Packed: ev.Packed(make([]byte, 0, v.PackedCapacity())), Areas: areaCounts(v.Event, ev),
		}
		ref = v.Event
		readMore(ref, result, ev)
		return nil
	}); err != nil {
		return nil, err
	}
	result.Packed = ref.InChartOrder(result.Packed)
	if ref.Cancelled {
		result.blockAvailable()
	}
	if ref.Settings.IsStock() {
		hideSales(result.Areas)
	}
	result.Stale = e.replicas.StaleFor(ref.Group)
	return result, nil
}

func (e *instance) AwaitVersion(ctx context.Context, ref *catalog.Event, version uint64) error {
	watcher := e.watch(ref, 0)
	defer watcher.close()
	for {
		current, err := watcher.cursor()
		if err != nil || current.Version >= version {
			return err
		}
		if err := watcher.wait(ctx); err != nil {
			return fmt.Errorf("usher: event %s is at version %d, but %d was requested: %w", ref.ID, current.Version, version, err)
		}
	}
}

// SeatVersion returns the event's epoch and version. It is much cheaper than SeatMap, and has the same errors.
func (eng *Engine) SeatVersion(ctx context.Context, eventID string) (Cursor, error) {
	return read(ctx, instanceOf(eng), catalog.EventID(eventID), func(v txn.View, _ uint32) (Cursor, error) {
		return Cursor{v.Epoch, v.Inventory().Version()}, nil
	})
}

// Changes returns the changes since each of the versions, all read at one moment. If this replica has not
// reached one of them, the error wraps ErrEpochChanged.
func (eng *Engine) Changes(ctx context.Context, eventID string, since ...uint64) (Changes, error) {
	ref, _, err := instanceOf(eng).find(ctx, catalog.EventID(eventID))
	if err != nil {
		return Changes{}, err
	}
	_, changes, err := changesSince(ctx, ref, txn.Fresh, since...)
	return changes, err
}

func changesSince(ctx context.Context, ref *catalog.Event, reader txn.Reader, since ...uint64) (*catalog.Event, Changes, error) {
	out := Changes{Deltas: make([]Delta, len(since))}
	raw := make([][]inventory.Change, len(since))
	if err := reader.View(ctx, ref, func(v txn.View) error {
		ev := v.Inventory()
		ref = v.Event
		out.Epoch = v.Epoch
		out.Version = ev.Version()
		for i, from := range since {
			if from > out.Version {
				return fmt.Errorf("%w: event %s is at version %d, not at %d", ErrEpochChanged, ref.ID, out.Version, from)
			}
			raw[i] = seatsSince(ref, ev, from)
			out.Deltas[i] = Delta{From: from, To: out.Version, Areas: areasSince(ref, ev, from)}
		}
		return nil
	}); err != nil {
		return nil, Changes{}, err
	}
	for i := range raw { // outside the lock
		out.Deltas[i].Seats = seatChanges(ref, raw[i])
	}
	return ref, out, nil
}

func areaCounts(ref *catalog.Event, ev inventory.Head) []AreaCount {
	if ev.Areas() == 0 {
		return nil
	}
	out := make([]AreaCount, len(ref.Chart.Shown().Areas()))
	for i := range ev.Areas() {
		a := areaOf(ref, ev, i)
		position := ref.Chart.AreaPlace(uint32(i))
		if position == chart.NoSeat {
			continue
		}
		out[position] = AreaCount{
			AreaID: ref.Chart.Areas()[i].AreaID, Capacity: int(a.Capacity), Free: int(a.Free()),
			Held: int(a.Held), Booked: int(a.Booked), Blocked: int(a.Blocked),
		}
	}
	return out
}

// areaOf counts the free places of a cancelled event as blocked.
func areaOf(ref *catalog.Event, ev inventory.Head, no int) inventory.AreaInfo {
	a := ev.Area(no)
	if ref.Cancelled {
		a.Blocked += a.Free()
	}
	return a
}

// seatsSince and areasSince count all places of a cancelled event as changed since version 0, at which callers take them to be free.
func seatsSince(ref *catalog.Event, ev *inventory.Event, version uint64) []inventory.Change {
	if !ref.Cancelled || version > 0 {
		return ev.ChangedSince(version, nil)
	}
	all := make([]inventory.Change, ev.Seats())
	for seat := range ev.Seats() {
		all[seat] = inventory.Change{Seat: seat, Status: ev.Status(seat)}
	}
	return all
}

func areasSince(ref *catalog.Event, ev *inventory.Event, version uint64) []AreaFree {
	changed := ev.AreasChangedSince(version, nil)
	if ref.Cancelled && version == 0 {
		changed = nil
		for no := range ev.Areas() {
			changed = append(changed, uint32(no))
		}
	}
	var out []AreaFree
	for _, no := range changed {
		if position := ref.Chart.AreaPlace(no); position != chart.NoSeat {
			out = append(out, AreaFree{Index: position, Free: int(areaOf(ref, ev, int(no)).Free())})
		}
	}
	slices.SortFunc(out, func(a, b AreaFree) int { return cmp.Compare(a.Index, b.Index) })
	return out
}

func seatChanges(ref *catalog.Event, raw []inventory.Change) []SeatChange {
	out := make([]SeatChange, 0, len(raw))
	for _, c := range raw {
		if ref.Cancelled && c.Status == inventory.Available {
			c.Status = inventory.Blocked
		}
		if position := ref.Chart.Place(c.Seat); position != chart.NoSeat {
			out = append(out, SeatChange{Seat: position, Status: SeatStatus(c.Status)})
		}
	}
	if ref.Chart.Shown() != ref.Chart {
		slices.SortFunc(out, func(a, b SeatChange) int { return cmp.Compare(a.Seat, b.Seat) })
	}
	return out
}

// MaxAlternatives is the most groups of seats that Alternatives returns.
const MaxAlternatives = 10

// Alternatives proposes up to max groups of len(seatIDs) adjacent seats in the first wanted seat's category, nearest first. All
// were free at one moment on the local replica, and none is reserved. It may scan every seat, so call it when a buyer asks, not
// for every rejection.
func (eng *Engine) Alternatives(ctx context.Context, eventID string, seatIDs []string, max int) ([][]string, error) {
	e := instanceOf(eng)
	ref, _, err := e.find(ctx, catalog.EventID(eventID))
	if err = cmp.Or(err, input.InRange("max", max, 1, MaxAlternatives)); err != nil {
		return nil, err
	}

	var wanted []uint32
	if err := txn.Confirm(ctx, ref, func(current *catalog.Event) (err error) {
		ref = current
		wanted, err = ref.Resolve(seatIDs, MaxSeatsPerHold)
		return err
	}); err != nil {
		return nil, err
	}
	seatMap, err := e.SeatMap(ctx, eventID, 0)
	if err != nil {
		return nil, err
	}

	var out [][]string
	wanted = ref.Chart.Places(wanted) // from numbers to positions
	if len(wanted) < len(seatIDs) || ref.Chart.Shown() != seatMap.Chart {
		return nil, nil // the event's chart has changed a moment ago
	}
	free := func(seat uint32) bool { return seatMap.Status(int(seat)) == SeatAvailable }
	for _, first := range catalog.Neighbours(seatMap.Chart, e.charts.Apart(seatMap.Chart), free, wanted, max) {
		group := make([]string, len(wanted))
		for i := range group {
			group[i] = seatMap.Chart.ID(first + uint32(i))
		}
		out = append(out, group)
	}
	return out, nil
}

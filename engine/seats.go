package engine

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/floorplan"
	"github.com/usherhq/usher/raftfsm/propose"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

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

// SeatMap has the status of every seat at one version of the event.
type SeatMap struct {
	EventID string
	Epoch   string // 32 hex digits
	Version uint64
	Seats   int          // number of seats
	Packed  []byte       // ⌈Seats/4⌉ bytes: seat i is in byte i/4, from bit 2·(i mod 4); the caller may change it
	Chart   *chart.Index // the event's chart; shared, read only

	Areas []AreaCount // in chart order; empty for events created before areas were counted

	// Stale is the result of Engine.Stale at the time of the read: 0 unless the map may be old.
	Stale time.Duration

	// Versions has the event's version at the last change of each seat, AreaVersions that of each area; 0
	// means never changed. Only Engine.SeatVersions fills them.
	Versions, AreaVersions []uint64
}

// Status returns the status of seat i, 0 ≤ i < Seats.
func (m *SeatMap) Status(i int) SeatStatus {
	return SeatStatus(m.Packed[i>>2]>>(2*uint(i&3))) & 3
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

// Delta is the net change of an event's seats and areas between two versions. Each seat is in it at most
// once, in ascending order; a seat that changed and changed back may be included.
type Delta struct {
	From, To uint64 // versions of the event
	Seats    []SeatChange
	Areas    []AreaFree // also at most once, ascending
}

// Changes has the changes since several versions, all read at the same moment.
type Changes struct {
	Epoch   string
	Version uint64  // the current version: To of every delta
	Deltas  []Delta // one for each version in the request, in the same order
}

// SeatMap returns the status of every seat from the local replica; it works without a quorum. With
// minVersion > 0 it waits until the event has this version, or ctx ends. Errors: ErrUnknownEvent, those of reads.
func (e *Engine) SeatMap(ctx context.Context, eventID string, minVersion uint64) (*SeatMap, error) {
	if err := e.check(ctx); err != nil {
		return nil, err
	}
	return e.seatMap(ctx, eventID, minVersion, func(*eventRef, *SeatMap, *inventory.Event) {})
}

// SeatVersions is SeatMap with the versions of all seats and areas.
func (e *Engine) SeatVersions(ctx context.Context, eventID string, minVersion uint64) (*SeatMap, error) {
	if err := e.check(ctx); err != nil {
		return nil, err
	}
	return e.seatMap(ctx, eventID, minVersion, func(ref *eventRef, m *SeatMap, ev *inventory.Event) {
		m.Versions = make([]uint64, m.Seats)
		for place := range m.Versions {
			m.Versions[place] = ev.SeatVersion(ref.chart.Number(uint32(place)))
		}
		m.AreaVersions = make([]uint64, len(m.Areas))
		for i := range ev.Areas() {
			if place := ref.chart.AreaPlace(uint32(i)); place != chart.NoSeat {
				m.AreaVersions[place] = ev.Area(i).Version
			}
		}
	})
}

// seatMap reads the seat map. more can read other data of the event at the same moment.
func (e *Engine) seatMap(ctx context.Context, eventID string, minVersion uint64, more func(*eventRef, *SeatMap, *inventory.Event)) (*SeatMap, error) {
	ref, err := e.catalogue.event(ctx, eventID)
	if err != nil {
		return nil, err
	}
	if minVersion > 0 {
		if err := e.awaitVersion(ctx, ref, minVersion); err != nil {
			return nil, err
		}
	}
	if err := e.replicas.AwaitFreshness(ctx, ref.group); err != nil {
		return nil, err
	}
	m := &SeatMap{EventID: ref.id, Stale: e.replicas.StaleFor(ref.group)}
	ref, err = e.viewEvent(ctx, ref, func(ref *eventRef, ev *inventory.Event) {
		m.Epoch, m.Chart = ref.epoch, ref.chart.Shown()
		m.Seats, m.Version = m.Chart.Len(), ev.Version()
		m.Packed = ev.Packed(make([]byte, 0, len256(ref.chart.Len())))
		m.Areas = ref.areaCounts(ev)
		more(ref, m, ev)
	})
	if err != nil {
		return nil, err
	}
	m.Packed = ref.byPlace(m.Packed)
	return m, nil
}

// len256 returns the capacity that Packed needs, since it copies pages of 256 seats.
func len256(seats int) int { return (seats + 255) / 256 * 64 }

func (e *Engine) awaitVersion(ctx context.Context, ref *eventRef, version uint64) error {
	w := e.watch(ref, 0)
	defer w.Close()
	for {
		at, err := e.version(ref)
		if err != nil || at >= version {
			return err
		}
		if err := w.wait(ctx); err != nil {
			return fmt.Errorf("usher: event %s is at version %d, %d was asked for: %w", ref.id, at, version, err)
		}
	}
}

func (e *Engine) version(ref *eventRef) (v uint64, err error) {
	err = e.replicas.Reader(ref.group).View(func(s *shard.State) { v = s.Event(ref.no).Version() })
	return v, err
}

// SeatVersion returns the event's epoch and version. It is much cheaper than SeatMap, and has the same errors.
func (e *Engine) SeatVersion(ctx context.Context, eventID string) (Cursor, error) {
	if err := e.check(ctx); err != nil {
		return Cursor{}, err
	}
	ref, err := e.catalogue.event(ctx, eventID)
	if err != nil {
		return Cursor{}, err
	}
	if err := e.replicas.AwaitFreshness(ctx, ref.group); err != nil {
		return Cursor{}, err
	}
	return e.cursor(ref)
}

// Changes returns the changes since each of the versions, all read at one moment. If this replica has not
// reached one of them, the error wraps ErrEpochChanged.
func (e *Engine) Changes(ctx context.Context, eventID string, since ...uint64) (Changes, error) {
	if err := e.check(ctx); err != nil {
		return Changes{}, err
	}
	ref, err := e.catalogue.event(ctx, eventID)
	if err != nil {
		return Changes{}, err
	}
	if err := e.replicas.AwaitFreshness(ctx, ref.group); err != nil {
		return Changes{}, err
	}
	return e.changes(ctx, ref, since)
}

func (e *Engine) changes(ctx context.Context, ref *eventRef, since []uint64) (Changes, error) {
	_, out, err := e.changesIn(ctx, ref, since)
	return out, err
}

// changesIn is changes. It also returns the eventRef whose chart the changes refer to.
func (e *Engine) changesIn(ctx context.Context, ref *eventRef, since []uint64) (*eventRef, Changes, error) {
	out := Changes{Deltas: make([]Delta, len(since))}
	raw := make([][]inventory.Change, len(since))
	areas := make([][]AreaFree, len(since))
	ref, err := e.viewEvent(ctx, ref, func(ref *eventRef, ev *inventory.Event) {
		out.Epoch, out.Version = ref.epoch, ev.Version()
		for i, v := range since {
			raw[i] = ev.ChangedSince(v, nil)
			areas[i] = ref.areasSince(ev, v)
		}
	})
	if err != nil {
		return nil, Changes{}, err
	}
	for i, v := range since {
		if v > out.Version {
			return nil, Changes{}, fmt.Errorf("%w: event %s is at version %d, not at %d", ErrEpochChanged, ref.id, out.Version, v)
		}
		out.Deltas[i] = Delta{From: v, To: out.Version, Seats: ref.changesByPlace(raw[i]), Areas: areas[i]}
	}
	return ref, out, nil
}

// areaCounts returns the present counts of all areas.
func (ref *eventRef) areaCounts(ev *inventory.Event) []AreaCount {
	if ev.Areas() == 0 {
		return nil
	}
	out := make([]AreaCount, len(ref.chart.Shown().Areas()))
	for i := range ev.Areas() {
		a, place := ev.Area(i), ref.chart.AreaPlace(uint32(i))
		if place == chart.NoSeat {
			continue
		}
		out[place] = AreaCount{
			AreaID: ref.chart.Areas()[i].AreaID, Capacity: int(a.Capacity), Free: int(a.Capacity - a.Held - a.Booked),
			Held: int(a.Held), Booked: int(a.Booked),
		}
	}
	return out
}

func (ref *eventRef) areasSince(ev *inventory.Event, version uint64) []AreaFree {
	var out []AreaFree
	for _, no := range ev.AreasChangedSince(version, nil) {
		if place := ref.chart.AreaPlace(no); place != chart.NoSeat {
			a := ev.Area(int(no))
			out = append(out, AreaFree{Index: place, Free: int(a.Capacity - a.Held - a.Booked)})
		}
	}
	slices.SortFunc(out, func(a, b AreaFree) int { return cmp.Compare(a.Index, b.Index) })
	return out
}

// MaxAlternatives is the most groups that Alternatives returns.
const MaxAlternatives = 10

// Alternatives proposes up to max groups of as many seats as seatIDs has. Each group is side by side in one
// row, in the price category of the first wanted seat; the nearest groups come first. All were free at one
// moment on the replica that answered, and none is reserved. It scans every seat, so call it when a buyer
// asks, not for every refusal.
func (e *Engine) Alternatives(ctx context.Context, eventID string, seatIDs []string, max int) ([][]string, error) {
	if err := e.check(ctx); err != nil {
		return nil, err
	}
	ref, err := e.catalogue.event(ctx, eventID)
	if err != nil {
		return nil, err
	}
	if max < 1 || max > MaxAlternatives {
		return nil, &InvalidError{"max", fmt.Sprintf("%d is not between 1 and %d", max, MaxAlternatives)}
	}
	wanted, err := ref.resolve(seatIDs, MaxSeatsPerHold)
	if err != nil {
		return nil, err
	}
	m, err := e.SeatMap(ctx, eventID, 0)
	if err != nil {
		return nil, err
	}
	var out [][]string
	if wanted = ref.chart.Places(wanted); len(wanted) < len(seatIDs) || ref.chart.Shown() != m.Chart {
		return nil, nil // the event's chart has changed a moment ago
	}
	free := func(seat uint32) bool { return m.Status(int(seat)) == SeatAvailable }
	for _, first := range floorplan.Neighbours(m.Chart, e.charts.Apart(m.Chart), free, wanted, max) {
		group := make([]string, len(wanted))
		for i := range group {
			group[i] = m.Chart.ID(first + uint32(i))
		}
		out = append(out, group)
	}
	return out, nil
}

// Block takes seats off sale, reserves them for a channel, or puts them back on sale; all or none. If one
// of them is held or booked, nothing changes and the error is a *SeatsUnavailableError.
func (e *Engine) Block(ctx context.Context, r BlockRequest) (BlockResult, error) {
	if err := e.check(ctx); err != nil {
		return BlockResult{}, err
	}
	ref, err := e.catalogue.event(ctx, r.EventID)
	if err != nil {
		return BlockResult{}, err
	}
	if !printable(r.Reason, maxReason) {
		return BlockResult{}, &InvalidError{"reason", fmt.Sprintf("has control characters, or more than %d bytes", maxReason)}
	}
	if err := r.checkChannel(); err != nil {
		return BlockResult{}, err
	}
	fields := append([]string{strconv.FormatBool(r.Unblock), r.Reason}, r.SeatIDs...)
	if r.Channel != "" {
		fields = append(fields, r.Channel, r.ChannelKey)
	}
	key, former, err := requestKey(ctx, "block", ref, r.IdempotencyKey, fields...)
	if err != nil {
		return BlockResult{}, err
	}
	seats, err := ref.resolve(r.SeatIDs, inventory.MaxBlockSeats)
	if err != nil {
		return BlockResult{}, err
	}
	req := propose.NewRequest()
	req.FormerKey = former
	if r.Channel != "" {
		req.Cmd = &shard.Allot{
			Event: ref.no, Seats: seats, Name: []byte(r.Channel), Hash: channelHash(ref.id, r.ChannelKey), Reason: []byte(r.Reason), Key: key,
		}
	} else {
		req.Cmd = &shard.Block{Event: ref.no, Seats: seats, Unblock: r.Unblock, Reason: []byte(r.Reason), Key: key}
	}
	// repeatable: blocking a blocked seat changes nothing
	res, err := e.replicas.Propose(ctx, ref.group, req, true)
	switch {
	case err == nil && r.Channel != "" && errors.Is(res.Err, inventory.ErrBadRequest): // all other fields have been checked
		err = &InvalidError{"channel_key", fmt.Sprintf("is the key of another channel of the event, or the event already has %d channels, the most possible", inventory.MaxChannels)}
	case err == nil && res.Err != nil:
		err = ref.refusal(&res, r.SeatIDs)
	}
	if err != nil {
		return BlockResult{}, err
	}
	return BlockResult{EventID: ref.id, Changed: res.Changed(), Version: res.Version}, nil
}

func (r *BlockRequest) checkChannel() error {
	switch {
	case r.Channel == "" && r.ChannelKey == "":
		return nil
	case r.Unblock:
		return &InvalidError{"channel", "cannot be combined with unblock: seats that are unblocked are on sale to everyone"}
	case !chart.IsID(r.Channel):
		return badID("channel", r.Channel)
	}
	return checkChannelKey("channel_key", r.ChannelKey)
}

// BlockList lists the seats of an event that are not on general sale.
type BlockList struct {
	EventID string       `json:"event_id"`
	Version uint64       `json:"version"`
	Items   []BlockGroup `json:"items"` // ordered by their first seats in the chart
}

// BlockGroup is a set of seats, in chart order, that are off general sale for the same reason: blocked, or
// reserved for a channel. A channel's seats are listed even while held or booked.
type BlockGroup struct {
	SeatIDs []string `json:"seat_ids"`
	Reason  string   `json:"reason,omitempty"`
	Channel string   `json:"channel,omitempty"`
}

// Blocks lists the seats that are not on general sale, from the local replica. It scans every seat.
func (e *Engine) Blocks(ctx context.Context, eventID string) (BlockList, error) {
	if err := e.check(ctx); err != nil {
		return BlockList{}, err
	}
	ref, err := e.catalogue.event(ctx, eventID)
	if err != nil {
		return BlockList{}, err
	}
	if err := e.replicas.AwaitFreshness(ctx, ref.group); err != nil {
		return BlockList{}, err
	}
	list := BlockList{EventID: ref.id}
	var groups blockGroups
	ref, err = e.viewEvent(ctx, ref, func(ref *eventRef, ev *inventory.Event) {
		list.Version = ev.Version()
		groups.read(ref.chart, ev)
	})
	if err != nil {
		return BlockList{}, err
	}
	for _, g := range groups.list {
		list.Items = append(list.Items, BlockGroup{SeatIDs: ref.ids(g.seats), Reason: g.why.reason, Channel: g.why.channel})
	}
	return list, nil
}

// blockGroups groups seats by the reason why they are off sale. The seats' names are looked up later, to
// keep the lock on the state machine short.
type blockGroups struct {
	list []blockGroup
	at   map[blockWhy]int // index in list
}

type blockGroup struct {
	why   blockWhy
	seats []uint32
}

type blockWhy struct{ reason, channel string }

func (b *blockGroups) read(x *chart.Index, ev *inventory.Event) {
	b.at = map[blockWhy]int{}
	for place := range uint32(x.Shown().Len()) {
		seat := x.Number(place)
		channel := ev.KeptFor(seat)
		if channel == "" && ev.Status(seat) != inventory.Blocked {
			continue
		}
		why := blockWhy{ev.Reason(seat), channel}
		i, ok := b.at[why]
		if !ok {
			i = len(b.list)
			b.at[why] = i
			b.list = append(b.list, blockGroup{why: why})
		}
		b.list[i].seats = append(b.list[i].seats, seat)
	}
}

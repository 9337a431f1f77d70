package bench

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/usherhq/usher/cmd/internal/buyer"
	"github.com/usherhq/usher/engine"
)

// boardView is a seat map as buyers see it. It is never modified.
type boardView struct {
	seats *engine.SeatMap
	room  []uint8 // longest run of free seats in each row, in the buyers' order of preference; 255 means 255 or more
	read  time.Time
}

// board caches the seat map that the buyers of a sale share. It may be as old as stale, like a browser's.
type board struct {
	stadium *rankedStadium
	event   string
	stale   time.Duration
	view    atomic.Pointer[boardView]
	mu      sync.Mutex // held by the buyer who reads the map

	heat heatBoard
}

// look returns a view that is not stale, and has at least the given version.
func (b *board) look(ctx context.Context, version uint64) (*boardView, error) {
	if v := b.view.Load(); b.isFresh(v, version) {
		return v, nil
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	old := b.view.Load()
	if b.isFresh(old, version) {
		return old, nil
	}
	read := time.Now()
	v, err := b.next(ctx, old)
	if err != nil {
		return nil, err
	}
	v.read = read
	b.view.Store(v)
	return v, nil
}

func (b *board) isFresh(v *boardView, version uint64) bool {
	return v != nil && v.seats.Version >= version && time.Since(v.read) <= b.stale
}

// next applies the changes since old to a copy, because reading the whole map each time would cost more than the measured claims.
func (b *board) next(ctx context.Context, old *boardView) (*boardView, error) {
	if old == nil {
		return b.first(ctx)
	}
	changes, err := b.stadium.Engine.Changes(ctx, b.event, old.seats.Version)
	if err != nil {
		return nil, err
	}

	// Other buyers may still be reading the old view.
	seats := *old.seats
	seats.Packed = append([]byte(nil), seats.Packed...)
	v := &boardView{seats: &seats, room: append([]uint8(nil), old.room...)}
	touched := make(map[uint16]struct{}, 64)
	for _, c := range changes.Deltas[0].Seats {
		buyer.Map(seats.Packed).Set(c.Seat, byte(c.Status))
		touched[b.stadium.RankOf[c.Seat]] = struct{}{}
	}
	seats.Version = changes.Version
	for rank := range touched {
		v.room[rank] = buyer.Map(seats.Packed).LongestRun(b.stadium.Rows[rank])
	}
	return v, nil
}

func (b *board) first(ctx context.Context) (*boardView, error) {
	m, err := b.stadium.Engine.SeatMap(ctx, b.event, 0)
	if err != nil {
		return nil, err
	}
	return &boardView{seats: m, room: b.stadium.Room(m.Packed)}, nil
}

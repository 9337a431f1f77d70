package crowd

import (
	"bytes"
	"context"
	"encoding/hex"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/usherhq/usher/cmd/internal/buyer"
	"github.com/usherhq/usher/cmd/usher/internal/tools/bench"
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport"
)

// seatMap is a browser's own copy of the seats. Packed is nil before the first snapshot.
type seatMap engine.SeatMap

func (m *seatMap) apply(f transport.BinFrame) error {
	if f.Delta == nil {
		m.Epoch = hex.EncodeToString(f.Epoch[:])
		m.Version = f.Version
		m.Seats = f.Seats
		m.Packed = append(m.Packed[:0], f.Packed...)
		return nil
	}
	if f.Delta.From != m.Version {
		return fmt.Errorf("a delta from version %d came for a map of version %d", f.Delta.From, m.Version)
	}
	for _, c := range f.Delta.Seats {
		if int(c.Seat) >= m.Seats {
			return fmt.Errorf("a delta has seat %d of %d", c.Seat, m.Seats)
		}
		buyer.Map(m.Packed).Set(c.Seat, byte(c.Status))
	}
	m.Version = f.Delta.To
	return nil
}

func (b *browser) followsSeats() bool {
	if b.watcher {
		return true
	}
	return b.isBuying() && !b.offered
}

func (b *browser) seatsRequest() string {
	since := ""
	if b.seats.Packed != nil {
		since = fmt.Sprintf(`,"since":{"epoch":"%s","version":%d}`, b.seats.Epoch, b.seats.Version)
	}
	return fmt.Sprintf(`{"id":%d,"subscribe":{"event_id":"%s"%s}}`, seatsID, b.share.EventID, since)
}

func (b *browser) onSeats(frame []byte) error {
	f, err := transport.ParseBinFrame(frame)
	if err != nil {
		return err
	}
	from := b.seats.Version
	if err := b.seats.apply(f); err != nil {
		return err
	}
	b.share.record(func(t *tally) {
		if b.timed {
			t.Arrivals = append(t.Arrivals, frameArrival{From: from, To: b.seats.Version, At: time.Now()})
		}
		t.MapBytes += int64(len(frame))
		if f.Delta == nil {
			t.Snapshots++
		} else {
			t.Deltas++
		}
	})

	if !b.isBuying() || b.pending != nil {
		return nil
	}
	return b.advance(buyer.Entered)
}

func (s *share) watch(p *person) error {
	b := p.browser.Load()
	b.mu.Lock()
	if !b.watcher {
		b.watcher = true
		b.request(b.seatsRequest())
		b.prioritize()
	}
	b.mu.Unlock()
	return s.await([]*person{p}, "a seat map", func(b *browser) bool { return b.seats.Packed != nil })
}

// timeMaps picks about n browsers at random, since a server may serve its watchers in order.
func (s *share) timeMaps(n int) {
	for _, p := range s.first(s.Connected) {
		b := p.browser.Load()
		b.mu.Lock()
		b.timed = rand.IntN(s.Connected) < n
		b.mu.Unlock()
	}
}

func (s *share) compareMaps(n int, want []byte, lag time.Duration) error {
	behind := slices.Clone(s.first(n))
	_, err := bench.Settled(s.ctx, time.Now().Add(lag), func(context.Context) (int64, error) {
		behind = slices.DeleteFunc(behind, func(p *person) bool {
			b := p.browser.Load()
			b.mu.Lock()
			defer b.mu.Unlock()
			return bytes.Equal(b.seats.Packed, want)
		})
		return int64(len(behind)), s.ctx.Err()
	})
	s.record(func(t *tally) { t.WrongMaps += len(behind) })
	return err
}

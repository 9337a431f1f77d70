package mirror

import (
	"context"
	"fmt"
	"log/slog"
	"sync"
	"time"
	"weak"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/internal/serving"
	"github.com/usherhq/usher/transport/internal/backend"
)

// Writes numbers the writes that have passed through a gateway. Its methods are called concurrently.
type Writes interface {
	// Count returns the number of the latest write. The response to any later request to the SeatSource, other than a long poll,
	// shows all writes up to that number.
	Count() uint64
	// Of returns the number of the write that the caller's reads must show, or 0 if there is none.
	Of(ctx context.Context) uint64
}

// writesTimeout is how long a read waits for its caller's writes, before it serves what there is.
const writesTimeout = 500 * time.Millisecond

// Seats is a copy of the published events that are being read. Its methods are safe for concurrent use, and behave like those of
// [engine.Engine] for a visitor. A read at engine.Local takes the loaded copy as it is. Higher levels count as engine.Stale, and
// wait briefly for the caller's own writes. The first read of an event may also fail with the SeatSource's error, or with
// engine.ErrOverloaded.
type Seats struct {
	src     SeatSource
	writes  Writes
	log     *slog.Logger
	ctx     context.Context
	stop    context.CancelFunc // called under mu, so that no goroutine starts afterwards
	running sync.WaitGroup
	layouts layouts
	events  sync.Map // *event by id; added under mu

	// mu guards the accounting of memory.
	mu      sync.Mutex
	limits  limits
	loading int                // the number of events whose seats have not arrived yet
	loaded  map[*event]*layout // the events whose seats have arrived, each with its chart
}

// NewSeats returns an empty mirror, which must be closed.
func NewSeats(src SeatSource, w Writes, log *slog.Logger) *Seats {
	m := &Seats{
		src: src, writes: w, log: log, loaded: map[*event]*layout{},
		limits:  limits{events: MaxEvents, loading: maxLoading, bytes: maxBytes},
		layouts: layouts{known: map[string]weak.Pointer[layout]{}, fetching: map[string]chan struct{}{}},
	}
	m.ctx, m.stop = context.WithCancel(context.Background())
	return m
}

// Close stops all goroutines and signals all watchers. Reads then return engine.ErrClosed.
func (m *Seats) Close() {
	m.mu.Lock()
	m.stop()
	m.mu.Unlock()
	m.running.Wait()
}

// find returns an event, and a state of it that the caller may read. Usually it takes no lock and allocates nothing.
func (m *Seats) find(ctx context.Context, id string) (*event, *state, error) {
	local := engine.ConsistencyFrom(ctx) == engine.Local
	write := uint64(0)
	if !local {
		write = m.writes.Of(ctx)
	}
	for {
		ev, err := m.open(id)
		if err != nil {
			return nil, nil, err
		}

		st := ev.state.Load()
		if st.needsRefresh(local, write) {
			briefly := st.status == published // there is a state to serve if the upstream is slow
			err = ev.awaitRefresh(ctx, write, briefly)
			st = ev.state.Load()
		}
		switch {
		case err == errDropped:
		case st.status == published:
			return ev, st, nil
		case st.status == unpublished && isHub(ctx):
			return ev, st, nil
		case st.status == loading:
			return nil, nil, err
		default:
			return nil, nil, fmt.Errorf("%w: %s", engine.ErrUnknownEvent, id)
		}
	}
}

func (st *state) needsRefresh(local bool, write uint64) bool {
	if local {
		return st.status == loading
	}
	return st.status != published || st.writes < write
}

// isHub reports whether a read is made by an event's hub, the goroutine that sends its changes to websockets.
func isHub(ctx context.Context) bool {
	return engine.ConsistencyFrom(ctx) == engine.Local && engine.CallerFrom(ctx) == engine.Caller{}
}

func (m *Seats) SeatVersion(ctx context.Context, eventID string) (engine.Cursor, error) {
	_, st, err := m.find(ctx, eventID)
	if err != nil {
		return engine.Cursor{}, err
	}
	return st.table.cursor(), nil
}

// Stale returns how long the event has been without an upstream, plus the upstream's own staleness.
func (m *Seats) Stale(ctx context.Context, eventID string) (time.Duration, error) {
	_, st, err := m.find(ctx, eventID)
	if err != nil {
		return 0, err
	}
	return st.staleFor(), nil
}

// Published returns true for a published event, and an error for any other. Only the hub of an event that has just been unpublished
// gets false without an error.
func (m *Seats) Published(ctx context.Context, eventID string) (bool, error) {
	_, st, err := m.find(ctx, eventID)
	return err == nil && st.status == published, err
}

// Settings returns the event's mirrored settings, whatever revision the caller already knows.
func (m *Seats) Settings(ctx context.Context, eventID string, _ serving.EventRevision) (backend.Settings, error) {
	_, st, err := m.find(ctx, eventID)
	if err != nil {
		return backend.Settings{}, err
	}
	return st.settings, nil
}

// Changes returns the changes since each of the versions. A delta may include seats that changed shortly before its version.
func (m *Seats) Changes(ctx context.Context, eventID string, since ...uint64) (engine.Changes, error) {
	_, st, err := m.find(ctx, eventID)
	if err != nil {
		return engine.Changes{}, err
	}
	return st.table.changes(since)
}

// SeatMap returns the status of every seat. It waits until the event has minVersion, or ctx ends.
func (m *Seats) SeatMap(ctx context.Context, eventID string, minVersion uint64) (*engine.SeatMap, error) {
	const withVersions = false
	return m.seatMap(ctx, eventID, minVersion, withVersions)
}

// SeatVersions returns the same map as SeatMap, and also an upper bound of the version of each seat and area. These bounds are good
// for finding changes, but not for claims that require an exact version.
func (m *Seats) SeatVersions(ctx context.Context, eventID string, minVersion uint64) (*engine.SeatMap, error) {
	const withVersions = true
	return m.seatMap(ctx, eventID, minVersion, withVersions)
}

func (m *Seats) seatMap(ctx context.Context, eventID string, minVersion uint64, withVersions bool) (*engine.SeatMap, error) {
	_, st, err := m.find(ctx, eventID)
	if err == nil && st.table.version.Load() < minVersion {
		st, err = m.AwaitVersion(engine.WithConsistency(ctx, engine.Local), eventID, minVersion)
	}
	if err != nil {
		return nil, err
	}
	seats := st.table.seatMap(withVersions)
	seats.Stale = st.staleFor()
	return seats, nil
}

func (m *Seats) AwaitVersion(ctx context.Context, eventID string, version uint64) (*state, error) {
	w, err := m.Signals(ctx, eventID, "")
	if err != nil {
		return nil, err
	}
	defer w.Close()
	for {
		_, st, err := m.find(ctx, eventID)
		if err != nil || st.table.version.Load() >= version {
			return st, err
		}
		select {
		case <-w.Signal():
		case <-ctx.Done():
			return nil, fmt.Errorf("usher: event %s is at version %d, but %d was requested: %w", eventID, st.table.version.Load(), version, ctx.Err())
		}
	}
}

// Signals returns a watcher, which keeps the event in memory until it is closed. Meanwhile, reads of the event at level engine.Local never
// wait for the upstream.
func (m *Seats) Signals(ctx context.Context, eventID, epoch string) (serving.Watcher, error) {
	for {
		ev, st, err := m.find(ctx, eventID)
		if err != nil {
			return nil, err
		}
		if epoch != "" && epoch != st.table.epoch {
			return nil, engine.ErrEpochChanged
		}
		if m.pin(ev) { // false if the event has just been evicted; it is then opened again
			return ev.watch(), nil
		}
	}
}

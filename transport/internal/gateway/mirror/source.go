package mirror

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"sync"
	"sync/atomic"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/internal/serving"
	"github.com/usherhq/usher/transport/internal/backend"
)

const (
	// recheckInterval is how often a long poll checks what no watcher is signalled for: staleness and unpublishing.
	recheckInterval = time.Second
	// maxPolls leaves room for polls whose cancellation is still in flight.
	maxPolls = 2 * MaxEvents
)

// BackendSource serves one mirror from a node's engine, or from another mirror. It does not trust the requests, and reads as a
// visitor, so that a gateway gets only what is public.
type BackendSource struct {
	b      *backend.Backend
	tick   time.Duration
	polls  atomic.Int32
	closed chan struct{} // closed under mu

	// mu guards the mirror's heat reports.
	mu        sync.Mutex
	audiences map[string]*audience // by event id
	sights    int
}

var _ SeatSource = (*BackendSource)(nil)

// NewSeatSource returns the upstream side of one link. Its mirror polls each event at most once in a tick.
func NewSeatSource(b *backend.Backend, tick time.Duration) *BackendSource {
	return &BackendSource{b: b, tick: tick, closed: make(chan struct{}), audiences: map[string]*audience{}}
}

// Close ends the long polls, and removes the mirror's viewers from the heat.
func (s *BackendSource) Close() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.audiences == nil {
		return
	}
	for id := range s.audiences {
		s.dismiss(id)
	}
	s.audiences = nil
	close(s.closed)
}

var visitor = &access.Identity{Role: access.Nobody}

func asVisitor(ctx context.Context, level engine.Consistency) context.Context {
	c := engine.CallerFrom(ctx)
	c.Identity = visitor
	return engine.WithConsistency(engine.WithCaller(ctx, c), level)
}

func (s *BackendSource) Seats(ctx context.Context, req SeatsRequest) (SeatsResponse, error) {
	local := asVisitor(ctx, engine.Local)
	var res SeatsResponse
	at, err := s.cursorFor(ctx, req)
	if err == nil {
		res, err = s.read(local, req, at)
	}
	if errors.Is(err, engine.ErrUnknownEvent) && s.stillExists(local, req) {
		return SeatsResponse{Unpublished: true}, nil
	}
	return res, err
}

func (s *BackendSource) cursorFor(ctx context.Context, req SeatsRequest) (engine.Cursor, error) {
	if req.Wait {
		at, err := s.await(asVisitor(ctx, engine.Local), req)
		if !errors.Is(err, engine.ErrUnknownEvent) {
			return at, err
		}
		// The local state may not have a new event yet.
	}

	// At level engine.Stale, a replica catches up before it reports an event as unknown.
	return s.b.SeatVersion(asVisitor(ctx, engine.Stale), req.EventID)
}

// stillExists reports whether a hidden event has only been unpublished, and not deleted. It requires the current epoch, which
// proves that the mirror has seen the event, so that nobody else learns of it.
func (s *BackendSource) stillExists(ctx context.Context, req SeatsRequest) bool {
	if req.Epoch == "" {
		return false
	}
	at, err := s.b.SeatVersion(engine.WithCaller(ctx, engine.Caller{}), req.EventID)
	return err == nil && at.Epoch == req.Epoch
}

func (s *BackendSource) await(ctx context.Context, req SeatsRequest) (engine.Cursor, error) {
	defer s.polls.Add(-1)
	if s.polls.Add(1) > maxPolls {
		return engine.Cursor{}, fmt.Errorf("%w: a gateway may follow %d events", engine.ErrOverloaded, MaxEvents)
	}
	w, err := s.b.Signals(ctx, req.EventID, "")
	if err != nil {
		return engine.Cursor{}, err
	}
	defer w.Close()
	recheck := time.NewTicker(recheckInterval)
	defer recheck.Stop()

	for start := time.Now(); ; {
		at, err := s.b.SeatVersion(ctx, req.EventID)
		seatsChanged := at.Epoch != req.Epoch || at.Version > req.Version
		if err != nil || seatsChanged || time.Since(start) >= pollTimeout {
			return at, err
		}
		if outdated, err := s.detailsOutdated(ctx, req, at); err != nil || outdated {
			return at, err
		}
		select {
		case <-w.Signal():
		case <-recheck.C:
		case <-ctx.Done():
			return at, ctx.Err()
		case <-s.closed:
			return at, engine.ErrClosed
		}
	}
}

func (s *BackendSource) detailsOutdated(ctx context.Context, req SeatsRequest, at engine.Cursor) (bool, error) {
	staleFor, err := s.b.Stale(ctx, req.EventID)
	if err != nil {
		return false, err
	}
	if isStale := staleFor > 0; isStale != req.Stale {
		return true, nil
	}
	newer, limited, err := s.settings(ctx, req, at)
	return newer != nil || !maps.Equal(limited, req.Limited), err
}

func (s *BackendSource) read(ctx context.Context, req SeatsRequest, at engine.Cursor) (res SeatsResponse, err error) {
	// A mirror of another epoch gets a snapshot, even if the epoch changes only while the delta is read.
	res = SeatsResponse{Epoch: at.Epoch, Version: at.Version}
	if at.Epoch == req.Epoch && at.Version > req.Version {
		res, err = s.delta(ctx, req)
	}
	if at.Epoch != req.Epoch || errors.Is(err, engine.ErrEpochChanged) {
		res, err = s.snapshot(ctx, req.EventID)
	}
	if err != nil {
		return SeatsResponse{}, err
	}
	res.Tick = s.tick
	res.Stale, err = s.b.Stale(ctx, req.EventID)
	if err != nil {
		return SeatsResponse{}, err
	}
	res.Settings, res.Limited, err = s.settings(ctx, req, at)
	if err != nil {
		return SeatsResponse{}, err
	}
	return res, nil
}

// settings returns nil settings unless the mirror's are older. If this server is behind the mirror, as after a failover, it
// returns req.Limited, so that the mirror does not go back to an older state.
func (s *BackendSource) settings(ctx context.Context, req SeatsRequest, at engine.Cursor) (*backend.Settings, serving.LimitedTypes, error) {
	switch now, err := s.b.Settings(ctx, req.EventID, req.Settings); {
	case err != nil:
		return nil, nil, err
	case now.Newer(req.Settings):
		return &now, now.Limited, nil
	case now.Revision != req.Settings || at.Version < req.Version:
		return nil, req.Limited, nil
	default:
		return nil, now.Limited, nil
	}
}

func (s *BackendSource) snapshot(ctx context.Context, eventID string) (SeatsResponse, error) {
	seats, err := s.b.SeatVersions(ctx, eventID, 0)
	if err != nil {
		return SeatsResponse{}, err
	}
	versions := make([]byte, 0, 2*seats.Seats)
	for _, v := range seats.Versions {
		versions = binary.AppendUvarint(versions, v)
	}
	res := SeatsResponse{Epoch: seats.Epoch, Version: seats.Version, Snapshot: &Snapshot{Chart: encode(seats.Chart).sum, Packed: seats.Packed, Versions: versions}}
	for i, a := range seats.Areas {
		res.Areas = append(res.Areas, Area{a, uint32(i), seats.AreaVersions[i]})
	}
	return res, nil
}

func (s *BackendSource) delta(ctx context.Context, req SeatsRequest) (SeatsResponse, error) {
	changed, err := s.changes(ctx, req)
	if err != nil || len(changed.Areas) == 0 {
		return SeatsResponse{Epoch: req.Epoch, Version: changed.To, Changed: encodeChanges(changed.Seats)}, err
	}

	// Only a seat map has an area's held and booked counts. To be consistent, take all values from one map. The delta only says
	// which to send, and is read again if the map has another version.
	seats, err := s.b.SeatMap(ctx, req.EventID, 0)
	switch {
	case err != nil:
	case seats.Epoch != req.Epoch:
		err = engine.ErrEpochChanged
	case seats.Version != changed.To:
		changed, err = s.changes(ctx, req)
	}
	if err != nil {
		return SeatsResponse{}, err
	}
	for i, c := range changed.Seats {
		changed.Seats[i].Status = seats.Status(int(c.Seat))
	}
	res := SeatsResponse{Epoch: seats.Epoch, Version: seats.Version, Changed: encodeChanges(changed.Seats)}
	for _, a := range changed.Areas {
		res.Areas = append(res.Areas, Area{seats.Areas[a.Index], a.Index, seats.Version})
	}
	return res, nil
}

func (s *BackendSource) changes(ctx context.Context, req SeatsRequest) (engine.Delta, error) {
	c, err := s.b.Changes(ctx, req.EventID, req.Version)
	if err != nil {
		return engine.Delta{}, err
	}
	if c.Epoch != req.Epoch {
		return engine.Delta{}, engine.ErrEpochChanged
	}
	return c.Deltas[0], nil
}

func (s *BackendSource) Chart(ctx context.Context, req ChartRequest) (ChartResponse, error) {
	m, err := s.b.SeatMap(asVisitor(ctx, engine.Local), req.EventID, 0)
	if err != nil {
		return ChartResponse{}, err
	}
	return ChartResponse{Zstd: encode(m.Chart).zstd}, nil
}

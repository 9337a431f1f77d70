package mirror

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/heat"
	"github.com/usherhq/usher/internal/serving"
	"github.com/usherhq/usher/transport/internal/backend"
)

func (s *BackendSource) Heat(ctx context.Context, req HeatRequest) (HeatResponse, error) {
	ctx = asVisitor(ctx, engine.Local)

	// If this server is itself a gateway, the watcher keeps the event in memory, so that no read under mu waits for the network.
	watcher, err := s.b.Signals(ctx, req.EventID, req.Epoch)
	if err != nil {
		return HeatResponse{}, err
	}
	defer watcher.Close()
	s.mu.Lock()
	defer s.mu.Unlock()

	reported, err := s.audience(ctx, req)
	if err != nil {
		return HeatResponse{}, err
	}
	foci, err := s.count(ctx, reported, req)
	if err != nil {
		s.dismiss(req.EventID)
		return HeatResponse{}, err
	}
	if !req.Follow {
		reported.frames = nil
		return HeatResponse{}, nil
	}
	return s.nextFrame(ctx, reported, req, foci)
}

// maxLinkSights bounds the sights of one mirror in all events.
const maxLinkSights = 32 * maxSights

// audience is a mirror's last report about an event. Each sight's crowd is registered in the backend as one viewer that stands
// for many people. BackendSource.mu guards it.
type audience struct {
	epoch  string
	chart  *chart.Index
	crowds map[string]*crowd  // by Sight.key
	frames serving.HeatFrames // nil unless the mirror asks for the heat
	frame  uint64
	expiry *time.Timer
}

type crowd struct {
	viewer serving.HeatViewer
	people int
}

// audience finds or makes the audience that a report replaces, and postpones its expiry.
func (s *BackendSource) audience(ctx context.Context, req HeatRequest) (*audience, error) {
	id := req.EventID
	if a := s.audiences[id]; a != nil && a.epoch == req.Epoch {
		if notExpiredYet := a.expiry.Reset(heatExpiry); notExpiredYet {
			return a, nil
		}
	}

	s.dismiss(id)
	const anyVersion = 0
	seats, err := s.b.SeatMap(ctx, id, anyVersion)
	switch {
	case err != nil:
		return nil, err
	case seats.Epoch != req.Epoch:
		return nil, engine.ErrEpochChanged
	case s.audiences == nil: // the source has been closed
		return nil, engine.ErrClosed
	case len(s.audiences) >= MaxEvents:
		return nil, errFull
	}
	a := &audience{epoch: seats.Epoch, chart: seats.Chart, crowds: map[string]*crowd{}}
	a.expiry = time.AfterFunc(heatExpiry, func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		if s.audiences[id] == a {
			s.dismiss(id)
		}
	})
	s.audiences[id] = a
	return a, nil
}

// dismiss removes an event's audience. The caller holds mu.
func (s *BackendSource) dismiss(eventID string) {
	if a := s.audiences[eventID]; a != nil {
		a.expiry.Stop()
		s.keepOnly(a, nil)
		delete(s.audiences, eventID)
	}
}

// keepOnly removes an audience's crowds, except those in keep. The caller holds mu.
func (s *BackendSource) keepOnly(a *audience, keep map[*crowd]bool) {
	for key, c := range a.crowds {
		if !keep[c] {
			c.viewer.Close()
			delete(a.crowds, key)
			s.sights--
		}
	}
}

// count replaces an audience's viewers with those of a report, and returns the focus of each sight. The caller holds mu.
func (s *BackendSource) count(ctx context.Context, a *audience, req HeatRequest) ([]heat.Focus, error) {
	if err := checkSights(req.Sights, a.chart); err != nil {
		return nil, err
	}
	sightsOfOtherEvents := s.sights - len(a.crowds)
	if sightsOfOtherEvents+len(req.Sights) > maxLinkSights {
		return nil, fmt.Errorf("%w: a gateway may report %d sights", engine.ErrOverloaded, maxLinkSights)
	}

	foci := make([]heat.Focus, len(req.Sights))
	reported := make(map[*crowd]bool, len(req.Sights))
	for i, sight := range req.Sights {
		key := sight.key()
		c := a.crowds[key]
		if c == nil {
			v, err := s.b.HeatViewer(ctx, req.EventID)
			if err != nil {
				return nil, err
			}
			c = &crowd{viewer: v}
			a.crowds[key] = c
			s.sights++
		}
		if err := c.look(sight, a.chart); err != nil {
			return nil, err
		}
		foci[i] = c.viewer.Focus()
		reported[c] = true
	}
	s.keepOnly(a, reported)
	return foci, nil
}

func checkSights(sights []Sight, index *chart.Index) error {
	if len(sights) > maxSights {
		return &engine.InvalidError{Field: "sights", Problem: fmt.Sprintf("has %d items; at most %d are allowed", len(sights), maxSights)}
	}
	viewersLeft := maxViewers
	for i, s := range sights {
		badViewers := s.Viewers < 1 || s.Viewers > viewersLeft
		badSection := s.Section < 0 || s.Section > len(index.Chart().Sections)
		hasUnknownSeat := len(s.Seats) > 0 && int(slices.Max(s.Seats)) >= index.Len()
		badSeats := hasUnknownSeat || len(s.Seats) > heat.MaxFocus
		if badViewers || badSection || badSeats {
			return &engine.InvalidError{Field: fmt.Sprintf("sights[%d]", i), Problem: "its viewers, section or seats are out of range"}
		}
		viewersLeft -= s.Viewers
	}
	return nil
}

func (c *crowd) look(s Sight, index *chart.Index) error {
	if c.people == s.Viewers {
		return nil
	}
	c.people = s.Viewers
	var at heat.Sight
	if s.Section > 0 {
		at.Section = index.Chart().Sections[s.Section-1].Name
	}
	for _, seat := range s.Seats {
		at.SeatIDs = append(at.SeatIDs, index.ID(seat))
	}
	return c.viewer.LookAs(c.people, at)
}

// nextFrame returns the heat for a mirror: all of it, or only the changes if the mirror has applied the previous response.
func (s *BackendSource) nextFrame(ctx context.Context, a *audience, req HeatRequest, foci []heat.Focus) (res HeatResponse, err error) {
	if a.frames != nil && a.frame == req.Frame {
		res.Change = a.frames.Next()
	} else {
		frames, err := s.b.HeatFrames(ctx, req.EventID)
		if errors.Is(err, backend.ErrHeatPending) {
			return res, nil
		} else if err != nil {
			return res, err
		}
		res.Classes = new(frames.Classes())
		a.frames = frames
	}
	a.frame = rand.Uint64() | 1 // never 0, which marks an empty response
	res.Frame = a.frame
	res.Looks, res.Viewers, err = a.frames.Looks(foci)
	return res, err
}

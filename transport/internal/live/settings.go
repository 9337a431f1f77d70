package live

import (
	"context"
	"encoding/json"
	"maps"
	"math"
	"slices"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/backend"
	"github.com/usherhq/usher/transport/internal/problem"
	"github.com/usherhq/usher/transport/internal/scope"
)

// Clients that must read a changed event themselves are asked to spread their reads, so that a server gets readsPerSecond.
const (
	readsPerSecond = 500
	maxSpread      = 60 // seconds
)

type (
	settingsMessage struct {
		ID       *uint64      `json:"id,omitempty"` // only in the first frame, which responds to the client's request
		Settings settingsBody `json:"settings"`
	}
	settingsBody struct {
		EventID         string          `json:"event_id"`
		Epoch           string          `json:"epoch"`
		SettingsVersion uint32          `json:"settings_version"`
		Cancelled       bool            `json:"cancelled,omitempty"`
		Event           json.RawMessage `json:"event,omitempty"`
		SpreadSeconds   int             `json:"spread_seconds,omitempty"` // only without Event
	}
)

// checkSettings returns an error if this server cannot follow an event's settings, so that its clients poll instead.
func (l *Server) checkSettings(ctx context.Context, eventID string) error {
	if l.Tunnels == nil {
		return nil
	}
	s, err := l.engine.Settings(engine.WithConsistency(ctx, engine.Local), eventID, engine.EventRevision{})
	if err == nil && s.Revision.Epoch == "" {
		return problem.BadField("subscribe.topic", "is not available until the gateway's upstream has been upgraded")
	}
	return err
}

// settingsFeed tells the followers of an event's settings when these change, or the event is cancelled. A hub owns it.
// Invariant between ticks: every subscription in subs has been sent revision.
type settingsFeed struct {
	subs     map[*sub]struct{}
	pending  map[*sub]struct{} // not answered yet
	revision engine.EventRevision
	due      bool // they may have changed
}

func (f *settingsFeed) add(s *sub) {
	if f.subs == nil {
		f.subs, f.pending = map[*sub]struct{}{}, map[*sub]struct{}{}
	}
	f.pending[s] = struct{}{}
}

func (f *settingsFeed) remove(s *sub) {
	delete(f.subs, s)
	delete(f.pending, s)
}

func (f *settingsFeed) all() []*sub {
	return slices.AppendSeq(slices.Collect(maps.Keys(f.subs)), maps.Keys(f.pending))
}

func (f *settingsFeed) sendUpdates(h *hub) error {
	if len(f.pending) == 0 && (!f.due || len(f.subs) == 0) {
		return nil
	}
	now, err := h.server.engine.Settings(h.ctx, h.eventID, f.revision)
	if err != nil {
		return err
	}
	if f.due = false; now.Newer(f.revision) {
		f.revision = now.Revision
		f.broadcast(h.eventID, &now)
	}
	if len(f.pending) == 0 {
		return nil
	}
	body := f.body(h.eventID, len(f.pending))
	for s := range f.pending {
		said := jsonFrame("settings", settingsMessage{&s.id, body})
		said.sub, f.subs[s] = s, struct{}{}
		s.conn.send(said)
	}
	f.pending = map[*sub]struct{}{}
	return nil
}

// broadcast sends the event to all who would read the same, in one shared frame, and only its revision to the others.
func (f *settingsFeed) broadcast(eventID string, now *backend.Settings) {
	body := f.body(eventID, 0)
	body.Event = now.Event
	whole := jsonFrame("settings", settingsMessage{Settings: body})
	var readers []*sub
	for s := range f.subs {
		if i := scope.Of(s.caller); now.Event == nil || now.Private && (i.IsStaffOf(eventID) || len(i.Channels) > 0) {
			readers = append(readers, s)
		} else {
			whole.sub = s
			s.conn.send(whole)
		}
	}
	short := jsonFrame("settings", settingsMessage{Settings: f.body(eventID, len(readers))})
	for _, s := range readers {
		short.sub = s
		s.conn.send(short)
	}
}

// body returns the revision, for so many clients who may have to read the event.
func (f *settingsFeed) body(eventID string, readers int) settingsBody {
	r, spread := f.revision, min(int(math.Ceil(float64(readers)/readsPerSecond)), maxSpread)
	return settingsBody{EventID: eventID, Epoch: r.Epoch, SettingsVersion: r.SettingsVersion, Cancelled: r.Cancelled, SpreadSeconds: spread}
}

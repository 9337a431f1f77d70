package live

import (
	"context"
	"encoding/json"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/backend"
	"github.com/usherhq/usher/transport/internal/problem"
	"github.com/usherhq/usher/transport/internal/response"
	"github.com/usherhq/usher/transport/internal/scope"
)

// Clients that must read a changed event themselves are asked to spread their reads, so that a server gets readsPerSecond.
const (
	readsPerSecond = 500
	maxSpread      = 60 // seconds
)

// A ticket type at its cap changes with every hold that ends. So frames about limited types are at least limitedPause apart, and
// further if the event would get more than limitedPerSecond of them from this server.
const (
	limitedPause     = time.Second
	limitedPerSecond = 10_000
)

// mirroredSettings returns the settings with which a gateway responds to a subscription at once. It is nil on a node, whose hub reads
// them once for all newcomers. After an error, clients poll instead.
func (l *Server) mirroredSettings(ctx context.Context, eventID string) (*backend.Settings, error) {
	if l.Tunnels == nil {
		return nil, nil
	}
	s, err := l.backend.Settings(engine.WithConsistency(ctx, engine.Local), eventID, engine.EventRevision{})
	if err == nil && s.Revision.Epoch == "" {
		err = problem.BadField("subscribe.topic", "is not available until the gateway's upstream has been upgraded")
	}
	return &s, err
}

// settingsFeed tells the followers of an event's settings when these or the status of a limited ticket type change, or the event is
// cancelled. A hub owns it. Invariant between ticks: every subscription in subs has been sent revision and, unless unsent is set, limited.
type settingsFeed struct {
	subs     map[*sub]struct{}
	pending  map[*sub]struct{} // new subscriptions; those with sub.settings set already have their response
	revision engine.EventRevision
	due      bool // they may have changed

	limited backend.LimitedTypes
	unsent  bool      // stays set if limited changes back, since newcomers got what was in between
	sendAt  time.Time // the earliest time of the next frame about limited alone
}

func (f *settingsFeed) add(s *sub) {
	if f.subs == nil {
		f.subs = map[*sub]struct{}{}
		f.pending = map[*sub]struct{}{}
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
	current, err := h.server.backend.Settings(h.ctx, h.eventID, f.revision)
	if err != nil {
		return err
	}
	f.unsent = len(f.subs) > 0 && (f.unsent || !maps.Equal(current.Limited, f.limited))
	f.due = false
	f.limited = current.Limited
	switch {
	case current.Newer(f.revision):
		f.revision = current.Revision
		f.unsent = false
		broadcastSettings(f.subs, h.eventID, &current)
	case f.unsent && !time.Now().Before(f.sendAt): // otherwise the hub's check for staleness makes the feed due again
		f.sendAt = time.Now().Add(max(limitedPause, time.Duration(len(f.subs))*time.Second/limitedPerSecond))
		f.unsent = false
		broadcastRevision(f.subs, h.eventID, &current)
	}
	if len(f.pending) == 0 {
		return nil
	}
	behind := map[*sub]struct{}{}
	for s := range f.pending {
		if s.settings == nil {
			reply := revisionFrame(&s.id, h.eventID, &current, len(f.pending))
			reply.sub = s
			s.conn.send(reply)
		} else if current.Newer(s.settings.Revision) || !maps.Equal(current.Limited, s.settings.Limited) {
			behind[s] = struct{}{}
		}
		f.subs[s] = struct{}{}
		s.settings = nil
	}
	broadcastSettings(behind, h.eventID, &current)
	f.pending = map[*sub]struct{}{}
	return nil
}

// broadcastSettings sends the event to all who would read the same, in one shared frame, and only its revision to the others.
func broadcastSettings(subs map[*sub]struct{}, eventID string, current *backend.Settings) {
	if len(subs) == 0 {
		return
	}
	whole := textFrame("settings", append(response.AppendValue(appendRevision(nil, nil, eventID, current), `,"event":`, json.RawMessage(current.Event)), "}}"...))
	readers := map[*sub]struct{}{}
	for s := range subs {
		if i := scope.Of(s.caller); current.Event == nil || current.Private && (i.IsStaffOf(eventID) || len(i.Channels) > 0) {
			readers[s] = struct{}{}
		} else {
			whole.sub = s
			s.conn.send(whole)
		}
	}
	broadcastRevision(readers, eventID, current)
}

// broadcastRevision sends one shared frame without the event.
func broadcastRevision(subs map[*sub]struct{}, eventID string, current *backend.Settings) {
	short := revisionFrame(nil, eventID, current, len(subs))
	for s := range subs {
		short.sub = s
		s.conn.send(short)
	}
}

// revisionFrame makes a frame without the event. readers is how many clients may fetch it, and determines spread_seconds.
func revisionFrame(id *uint64, eventID string, s *backend.Settings, readers int) frame {
	spread := min(int(math.Ceil(float64(readers)/readsPerSecond)), maxSpread)
	text := appendRevision(make([]byte, 0, 256), id, eventID, s)
	return textFrame("settings", append(response.AppendInt(text, `,"spread_seconds":`, spread), "}}"...))
}

// appendRevision begins a settings frame. The caller must close its two JSON objects.
func appendRevision(to []byte, id *uint64, eventID string, s *backend.Settings) []byte {
	r := s.Revision
	to = response.AppendString(beginFrame(to, id), `"settings":{"event_id":`, eventID)
	to = response.AppendUint(response.AppendString(to, `,"epoch":`, r.Epoch), `,"settings_version":`, r.SettingsVersion)
	if r.Cancelled {
		to = append(to, `,"cancelled":true`...)
	}
	if len(s.Limited) > 0 {
		to = response.AppendValue(to, `,"limited_types":`, s.Limited)
	}
	return to
}

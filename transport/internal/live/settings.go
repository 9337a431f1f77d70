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
	"github.com/usherhq/usher/transport/internal/response"
	"github.com/usherhq/usher/transport/internal/scope"
)

// Clients that must read a changed event themselves are asked to spread their reads, so that a server gets readsPerSecond.
const (
	readsPerSecond = 500
	maxSpread      = 60 // seconds
)

// mirroredRevision returns the revision with which a gateway responds to a subscription at once. It is nil on a node, whose hub reads the
// settings once for all newcomers. After an error, clients poll instead.
func (l *Server) mirroredRevision(ctx context.Context, eventID string) (*engine.EventRevision, error) {
	if l.Tunnels == nil {
		return nil, nil
	}
	s, err := l.backend.Settings(engine.WithConsistency(ctx, engine.Local), eventID, engine.EventRevision{})
	if err == nil && s.Revision.Epoch == "" {
		err = problem.BadField("subscribe.topic", "is not available until the gateway's upstream has been upgraded")
	}
	return new(s.Revision), err
}

// settingsFeed tells the followers of an event's settings when these change, or the event is cancelled. A hub owns it.
// Invariant between ticks: every subscription in subs has been sent revision.
type settingsFeed struct {
	subs     map[*sub]struct{}
	pending  map[*sub]struct{} // new subscriptions; those with sub.revision set already have their response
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
	current, err := h.server.backend.Settings(h.ctx, h.eventID, f.revision)
	if err != nil {
		return err
	}
	if f.due = false; current.Newer(f.revision) {
		f.revision = current.Revision
		broadcastSettings(f.subs, h.eventID, &current)
	}
	if len(f.pending) == 0 {
		return nil
	}
	behind := map[*sub]struct{}{}
	for s := range f.pending {
		if s.revision == nil {
			reply := revisionFrame(&s.id, h.eventID, f.revision, len(f.pending))
			reply.sub = s
			s.conn.send(reply)
		} else if current.Newer(*s.revision) {
			behind[s] = struct{}{}
		}
		f.subs[s], s.revision = struct{}{}, nil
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
	whole := textFrame("settings", append(response.AppendValue(appendRevision(nil, nil, eventID, current.Revision), `,"event":`, json.RawMessage(current.Event)), "}}"...))
	var readers []*sub
	for s := range subs {
		if i := scope.Of(s.caller); current.Event == nil || current.Private && (i.IsStaffOf(eventID) || len(i.Channels) > 0) {
			readers = append(readers, s)
		} else {
			whole.sub = s
			s.conn.send(whole)
		}
	}
	short := revisionFrame(nil, eventID, current.Revision, len(readers))
	for _, s := range readers {
		short.sub = s
		s.conn.send(short)
	}
}

// revisionFrame makes a frame without the event. readers is how many clients may fetch it, and determines spread_seconds.
func revisionFrame(id *uint64, eventID string, r engine.EventRevision, readers int) frame {
	spread := min(int(math.Ceil(float64(readers)/readsPerSecond)), maxSpread)
	text := appendRevision(make([]byte, 0, 256), id, eventID, r)
	return textFrame("settings", append(response.AppendInt(text, `,"spread_seconds":`, spread), "}}"...))
}

// appendRevision begins a settings frame. The caller must close its two JSON objects.
func appendRevision(to []byte, id *uint64, eventID string, r engine.EventRevision) []byte {
	to = response.AppendString(beginFrame(to, id), `"settings":{"event_id":`, eventID)
	to = response.AppendUint(response.AppendString(to, `,"epoch":`, r.Epoch), `,"settings_version":`, r.SettingsVersion)
	if r.Cancelled {
		to = append(to, `,"cancelled":true`...)
	}
	return to
}

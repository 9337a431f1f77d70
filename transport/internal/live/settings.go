package live

import (
	"context"
	"encoding/json"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/internal/serving"
	"github.com/usherhq/usher/transport/internal/backend"
	"github.com/usherhq/usher/transport/internal/response"
	"github.com/usherhq/usher/transport/internal/scope"
)

// settingsSub follows an event's prices, date, cancellation and limited ticket types. A frame carries the whole event, or only
// its revision, and the client then reads the event itself.
type settingsSub struct {
	eventSub
	// firstSent is what a gateway has responded with. It is nil on a node, where the hub responds. Once the subscription is
	// posted, only the hub's goroutine uses it.
	firstSent *backend.Settings
}

func (s *settingsSub) detach() { s.hub.release(s) }

// subscribeSettings requires c.following.
func (c *conn) subscribeSettings(ctx context.Context, req clientFrame, cursor engine.Cursor) error {
	mirrored, err := c.server.mirroredSettings(ctx, req.eventID)
	if err != nil {
		return err
	}
	eventHub, err := c.server.attach(req.eventID, cursor)
	if err != nil {
		return err
	}
	s := &settingsSub{eventSub: c.newEventSub(req, eventHub), firstSent: mirrored}
	c.add(req.key(), s)
	if mirrored != nil {
		const readers = 1
		c.send(revisionFrame(&s.id, req.eventID, mirrored, readers))
	}
	eventHub.post(op{verb: join, sub: s})
	return nil
}

// Clients that must read a changed event themselves are asked to spread their reads, so that a server gets at most
// readsPerSecond of them, unless that would take longer than maxSpread.
const (
	readsPerSecond = 500
	maxSpread      = 60 // seconds
)

// The status of a limited ticket type can change with every hold that ends. These bound the frames about it for one event.
const (
	limitedPause     = time.Second
	limitedPerSecond = 10_000
)

// mirroredSettings returns nil on a node, whose hub reads the settings once for all newcomers.
func (l *Server) mirroredSettings(ctx context.Context, eventID string) (*backend.Settings, error) {
	if l.Tunnels == nil {
		return nil, nil
	}
	settings, err := l.backend.Settings(engine.WithConsistency(ctx, engine.Local), eventID, serving.EventRevision{})
	return &settings, err
}

// settingsFeed serves an event's settingsSubs, on the hub's goroutine. Between ticks, all of subs have the current revision and,
// unless limitedUnsent is set, the current limited types.
type settingsFeed struct {
	subs     settingsSubs
	pending  settingsSubs
	revision serving.EventRevision
	due      bool // the settings may have changed

	limited serving.LimitedTypes
	// limitedUnsent says that limited has changed since the last frame. It stays set if the status changes back, because new
	// subscribers may have been sent the status in between.
	limitedUnsent bool
	sendAt        time.Time // the earliest time for the next frame that is only about limited
}

type settingsSubs map[*settingsSub]struct{}

func (f *settingsFeed) add(s *settingsSub) {
	if f.subs == nil {
		f.subs = settingsSubs{}
		f.pending = settingsSubs{}
	}
	f.pending[s] = struct{}{}
}

func (f *settingsFeed) remove(s *settingsSub) {
	delete(f.subs, s)
	delete(f.pending, s)
}

func (f *settingsFeed) all() []*settingsSub {
	return slices.AppendSeq(slices.Collect(maps.Keys(f.subs)), maps.Keys(f.pending))
}

func (f *settingsFeed) sendUpdates(h *hub) error {
	mayHaveUpdate := f.due && len(f.subs) > 0
	if !mayHaveUpdate && len(f.pending) == 0 {
		return nil
	}
	current, err := h.server.backend.Settings(h.ctx, h.eventID, f.revision)
	if err != nil {
		return err
	}

	// Without subscribers, nobody has the old status.
	if len(f.subs) == 0 {
		f.limitedUnsent = false
	} else if !maps.Equal(current.Limited, f.limited) {
		f.limitedUnsent = true
	}
	f.due = false
	f.limited = current.Limited

	// Waiting for sendAt needs no timer, because the hub's periodic check for staleness makes this feed due again.
	switch {
	case current.Newer(f.revision):
		f.revision = current.Revision
		f.limitedUnsent = false
		broadcastSettings(f.subs, h.eventID, &current)
	case f.limitedUnsent && !time.Now().Before(f.sendAt):
		interval := max(limitedPause, time.Duration(len(f.subs))*time.Second/limitedPerSecond)
		f.sendAt = time.Now().Add(interval)
		f.limitedUnsent = false
		broadcastRevision(f.subs, h.eventID, &current)
	}

	if len(f.pending) > 0 {
		f.servePending(h.eventID, &current)
	}
	return nil
}

// servePending responds to new subscriptions on a node. On a gateway they need a frame only if the settings have changed since
// their response.
func (f *settingsFeed) servePending(eventID string, current *backend.Settings) {
	behind := settingsSubs{}
	for s := range f.pending {
		switch {
		case s.firstSent == nil:
			s.send(revisionFrame(&s.id, eventID, current, len(f.pending)))
		case current.Newer(s.firstSent.Revision) || !maps.Equal(current.Limited, s.firstSent.Limited):
			behind[s] = struct{}{}
		}
		f.subs[s] = struct{}{}
		s.firstSent = nil
	}
	broadcastSettings(behind, eventID, current)
	f.pending = settingsSubs{}
}

// broadcastSettings sends the whole event, or only the revision to those who must read the event themselves.
func broadcastSettings(subs settingsSubs, eventID string, current *backend.Settings) {
	if len(subs) == 0 {
		return
	}
	text := appendRevision(nil, nil, eventID, current)
	text = response.AppendValue(text, `,"event":`, json.RawMessage(current.Event))
	whole := textFrame("settings", append(text, "}}"...))

	readers := settingsSubs{}
	for s := range subs {
		if mustReadItself(scope.Of(s.caller), eventID, current) {
			readers[s] = struct{}{}
		} else {
			s.send(whole)
		}
	}
	broadcastRevision(readers, eventID, current)
}

// mustReadItself reports whether the shared frame lacks the event, or private details that the caller may see.
func mustReadItself(caller *access.Identity, eventID string, current *backend.Settings) bool {
	if current.Event == nil {
		return true
	}
	if !current.Private {
		return false
	}
	return caller.IsStaffOf(eventID) || len(caller.Channels) > 0
}

func broadcastRevision(subs settingsSubs, eventID string, current *backend.Settings) {
	short := revisionFrame(nil, eventID, current, len(subs))
	for s := range subs {
		s.send(short)
	}
}

// revisionFrame makes a frame without the event, which up to readers clients will fetch.
func revisionFrame(id *uint64, eventID string, settings *backend.Settings, readers int) frame {
	spread := min(int(math.Ceil(float64(readers)/readsPerSecond)), maxSpread)
	text := appendRevision(make([]byte, 0, 256), id, eventID, settings)
	return textFrame("settings", append(response.AppendInt(text, `,"spread_seconds":`, spread), "}}"...))
}

// appendRevision begins a settings frame. The caller must close its two JSON objects.
func appendRevision(to []byte, id *uint64, eventID string, settings *backend.Settings) []byte {
	revision := settings.Revision
	to = response.AppendString(beginFrame(to, id), `"settings":{"event_id":`, eventID)
	to = response.AppendUint(response.AppendString(to, `,"epoch":`, revision.Epoch), `,"settings_version":`, revision.SettingsVersion)
	if revision.Cancelled {
		to = append(to, `,"cancelled":true`...)
	}
	if len(settings.Limited) > 0 {
		to = response.AppendValue(to, `,"limited_types":`, settings.Limited)
	}
	return to
}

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

// This file tells pages when an event's settings change: its prices or its date, its cancellation, or the status of a ticket
// type that has a limit. A revision identifies a state of the settings. A frame carries either the whole event, or only the
// revision, and the client then reads the event itself. The event's hub, the goroutine that serves its subscribers, sends them.
//
// A gateway is a server that mirrors a node, its upstream. It responds to a subscription from its mirror at once, whereas on a node
// the hub responds.

// settingsSub is a subscription to an event's settings.
type settingsSub struct {
	eventSub
	// firstSent holds the settings with which a gateway has responded. It is nil on a node, where the hub responds. Once the
	// subscription is posted, only the hub's goroutine uses it.
	firstSent *backend.Settings
}

func (s *settingsSub) detach() { s.hub.release(s) }

// subscribeSettings starts a subscription to the settings of an event whose version is cursor. The connection's reader calls it,
// and holds c.following.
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

// The status of a ticket type that has reached its limit can change with every hold that ends. So frames about limited types are at least
// limitedPause apart, and further apart if this server would otherwise send more than limitedPerSecond of them for one event.
const (
	limitedPause     = time.Second
	limitedPerSecond = 10_000
)

// mirroredSettings returns the settings with which a gateway responds to a subscription at once. It is nil on a node, whose hub reads
// them once for all newcomers.
func (l *Server) mirroredSettings(ctx context.Context, eventID string) (*backend.Settings, error) {
	if l.Tunnels == nil {
		return nil, nil
	}
	settings, err := l.backend.Settings(engine.WithConsistency(ctx, engine.Local), eventID, serving.EventRevision{})
	return &settings, err
}

// settingsFeed serves an event's settingsSubs. Only the hub's goroutine uses it. Between ticks, every subscription in subs has been
// sent the current revision. It has also been sent the current status of the limited ticket types, unless limitedUnsent is set.
type settingsFeed struct {
	subs     settingsSubs
	pending  settingsSubs // new subscriptions, which the hub has not served yet
	revision serving.EventRevision
	due      bool // the settings may have changed

	limited serving.LimitedTypes // the status of the ticket types that have a limit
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

// sendUpdates reads the settings if anybody may need them, and sends what has changed.
func (f *settingsFeed) sendUpdates(h *hub) error {
	mayHaveUpdate := f.due && len(f.subs) > 0
	if !mayHaveUpdate && len(f.pending) == 0 {
		return nil
	}
	current, err := h.server.backend.Settings(h.ctx, h.eventID, f.revision)
	if err != nil {
		return err
	}

	// Note a change of the limited types. Without subscribers, nobody has their old status.
	if len(f.subs) == 0 {
		f.limitedUnsent = false
	} else if !maps.Equal(current.Limited, f.limited) {
		f.limitedUnsent = true
	}
	f.due = false
	f.limited = current.Limited

	// A new revision is sent at once. A change of the limited types alone waits until sendAt. No timer is needed for that,
	// because the hub's periodic check for staleness makes this feed due again.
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

// servePending brings the new subscriptions up to date, and moves them to subs. On a node they need their response. On a gateway
// they have it, and need a frame only if the settings have changed since.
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

// broadcastSettings sends the whole event in one shared frame. Some subscribers, such as staff, may see more of the event than that frame
// shows. They get only the revision, and fetch the event themselves.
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

// mustReadItself reports whether the shared frame is of no use to a caller. Either the settings lack the event, or the event has
// private details, which staff and the buyers of a sales channel may see.
func mustReadItself(caller *access.Identity, eventID string, current *backend.Settings) bool {
	if current.Event == nil {
		return true
	}
	if !current.Private {
		return false
	}
	return caller.IsStaffOf(eventID) || len(caller.Channels) > 0
}

// broadcastRevision sends one shared frame without the event.
func broadcastRevision(subs settingsSubs, eventID string, current *backend.Settings) {
	short := revisionFrame(nil, eventID, current, len(subs))
	for s := range subs {
		s.send(short)
	}
}

// revisionFrame makes a frame without the event. readers is how many clients may fetch it, and determines spread_seconds.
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

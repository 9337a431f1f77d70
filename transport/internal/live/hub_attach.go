package live

import (
	"context"

	"github.com/usherhq/usher/engine"
)

// attach returns an event's hub with a new reference, which hub.release gives back. cursor is a version that the event has
// reached. Only a connection's reader may call it: Server.running counts the reader, so the hub can safely be added to that
// WaitGroup.
func (l *Server) attach(eventID string, cursor engine.Cursor) (*hub, error) {
	if h := l.shareHub(eventID, nil); h != nil {
		return h, nil
	}

	// The engine is called without the lock, so another reader may start a hub meanwhile.
	watcher, err := l.backend.Signals(l.ctx, eventID, cursor.Epoch)
	if err != nil {
		return nil, err
	}
	return l.shareHub(eventID, newHub(l, eventID, cursor, watcher)), nil
}

func (l *Server) attachAtCurrentVersion(ctx context.Context, eventID string) (*hub, error) {
	cursor, err := l.backend.SeatVersion(ctx, eventID)
	if err != nil {
		return nil, err
	}
	return l.attach(eventID, cursor)
}

// shareHub takes a reference to the event's running hub and discards candidate, or else starts candidate. It returns nil if there
// is neither.
func (l *Server) shareHub(eventID string, candidate *hub) *hub {
	l.mu.Lock()
	defer l.mu.Unlock()
	if running := l.events[eventID]; running != nil {
		if candidate != nil {
			candidate.watcher.Close()
		}
		running.refs++
		return running
	}
	if candidate == nil {
		return nil
	}

	l.events[eventID] = candidate
	l.metrics.hubs.Inc()
	l.running.Go(candidate.run)
	candidate.refs++
	return candidate
}

// release ends a subscription and gives back its reference. Any goroutine may call it.
func (h *hub) release(s subscription) {
	h.post(op{verb: leave, sub: s})

	h.server.mu.Lock()
	defer h.server.mu.Unlock()
	h.refs--
	if h.refs == 0 {
		h.stop()
		h.server.forget(h)
	}
}

// forget makes the next subscriber start a new hub. The caller holds l.mu.
func (l *Server) forget(h *hub) {
	if l.events[h.eventID] == h {
		delete(l.events, h.eventID)
		l.metrics.hubs.Dec()
	}
}

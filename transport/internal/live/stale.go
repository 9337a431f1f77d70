package live

import (
	"time"

	"github.com/usherhq/usher/transport/internal/response"
)

// staleFeed tells subscribers when this server loses or regains contact with the leader or its upstream. Only the hub's goroutine
// uses it. Between ticks, every follower of a stale event has been told so after its snapshot.
type staleFeed struct {
	ticker *time.Ticker
	due    bool
	since  time.Time // zero if the event is not stale
}

func newStaleFeed(every time.Duration) staleFeed {
	return staleFeed{ticker: time.NewTicker(every), due: true} // due at once, for the first follower
}

// check tells the subscribers if the staleness has changed. The engine responds from memory, even when the event cannot be read.
func (f *staleFeed) check(h *hub) error {
	if !f.due {
		return nil
	}
	staleFor, err := h.seats.Stale(h.ctx, h.eventID)
	if err != nil {
		return err
	}
	f.due = false

	wasStale := !f.since.IsZero()
	isStale := staleFor > 0
	switch {
	case isStale:
		f.since = time.Now().Add(-staleFor)
		if !wasStale {
			f.sendAll(h, f.frame(h.eventID))
		}
	case wasStale:
		f.since = time.Time{}
		f.sendAll(h, jsonFrame("fresh", freshMessage{FreshBody{h.eventID}}))
	}
	return nil
}

func (f *staleFeed) sendIfStale(s *seatSub) {
	if f.since.IsZero() {
		return
	}
	s.send(f.frame(s.hub.eventID))
}

func (f *staleFeed) frame(eventID string) frame {
	return jsonFrame("stale", staleMessage{StaleBody{eventID, response.WholeSeconds(time.Since(f.since))}})
}

func (f *staleFeed) sendAll(h *hub, notification frame) {
	for _, s := range h.turns.all() {
		s.send(notification)
	}
}

type (
	staleMessage struct {
		Stale StaleBody `json:"stale"`
	}
	StaleBody struct {
		EventID string `json:"event_id"`
		Seconds uint64 `json:"seconds"`
	}
	freshMessage struct {
		Fresh FreshBody `json:"fresh"`
	}
	FreshBody struct {
		EventID string `json:"event_id"`
	}
)

const staleEvery = 2 * time.Second

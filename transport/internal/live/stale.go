package live

import (
	"time"

	"github.com/usherhq/usher/transport/internal/response"
)

// An event is stale on a server that has lost contact with the leader or, on a gateway, with its upstream node. The seat map may
// then be out of date. This file tells the subscribers to the event's seats when that begins, and when it ends.

// staleFeed tracks whether an event is stale. Only the event's hub, the goroutine that serves its subscribers, uses it. Between
// ticks, every subscriber that has a seat map of a stale event has been told so after its snapshot.
type staleFeed struct {
	ticker *time.Ticker
	due    bool      // the ticker has fired since the last check
	since  time.Time // since when the event is stale; zero if it is not
}

func newStaleFeed(every time.Duration) staleFeed {
	return staleFeed{ticker: time.NewTicker(every), due: true} // due at once, for the first follower
}

// check asks the engine whether the event is stale, if a check is due, and tells the subscribers of a change. The engine
// responds from memory, even when the event itself cannot be read.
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

// sendIfStale warns a subscriber that has just been sent its seat map, if the event is stale.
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
	// StaleBody says for how many seconds an event has been stale.
	StaleBody struct {
		EventID string `json:"event_id"`
		Seconds uint64 `json:"seconds"`
	}
	freshMessage struct {
		Fresh FreshBody `json:"fresh"`
	}
	// FreshBody says that an event is no longer stale.
	FreshBody struct {
		EventID string `json:"event_id"`
	}
)

// staleEvery is how often a hub checks whether its event is stale: this server has lost its leader or upstream.
const staleEvery = 2 * time.Second

package live

import (
	"time"

	"github.com/usherhq/usher/transport/internal/response"
)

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

// staleEvery is how often a hub checks whether its event is stale: this server has lost its leader or upstream.
const staleEvery = 2 * time.Second

// staleFeed tells the followers of an event when the event becomes stale, and when it is fresh again. A hub owns it.
// Invariant between ticks: while the event is stale, every follower has been told so after its snapshot.
type staleFeed struct {
	ticker *time.Ticker
	due    bool
	since  time.Time // since when the event is stale; zero if it is not
}

func newStaleFeed(every time.Duration) staleFeed {
	return staleFeed{ticker: time.NewTicker(every), due: true} // due at once, for the first follower
}

// look asks the engine if a check is due, and tells all followers if something has changed. The engine serves this from
// memory, even when the event itself cannot be read.
func (f *staleFeed) look(h *hub) error {
	if !f.due {
		return nil
	}
	stale, err := h.seats.Stale(h.ctx, h.eventID)
	if err != nil {
		return err
	}
	f.due = false
	wasStale := !f.since.IsZero()
	switch isStale := stale > 0; {
	case isStale:
		f.since = time.Now().Add(-stale)
		if !wasStale {
			f.sendAll(h, f.frame(h.eventID))
		}
	case wasStale:
		f.since = time.Time{}
		f.sendAll(h, jsonFrame("fresh", freshMessage{FreshBody{h.eventID}}))
	}
	return nil
}

func (f *staleFeed) frame(eventID string) frame {
	return jsonFrame("stale", staleMessage{StaleBody{eventID, response.WholeSeconds(time.Since(f.since))}})
}

func (f *staleFeed) sendAll(h *hub, notification frame) {
	for _, s := range h.turns.all() {
		notification.sub = s
		s.conn.send(notification)
	}
}

// sendIfStale tells a follower that has just been sent the event's seats if the event is stale.
func (f *staleFeed) sendIfStale(s *sub) {
	if f.since.IsZero() {
		return
	}
	notification := f.frame(s.hub.eventID)
	notification.sub = s
	s.conn.send(notification)
}

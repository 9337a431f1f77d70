package crowd

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"
)

func (p *person) authRequest() string {
	return fmt.Sprintf(`{"id":%d,"auth":{"token":"%s"}}`, authID, p.token)
}

func (b *browser) topicRequest(id int) string {
	if id == settingsID {
		return fmt.Sprintf(`{"id":%d,"subscribe":{"event_id":"%s","topic":"settings"}}`, id, b.share.EventID)
	}
	return fmt.Sprintf(`{"id":%d,"subscribe":{"event_id":"%s","topic":"holder","holder_id":"%s"}}`, id, b.share.EventID, b.holder())
}

// greet sends the token and the subscriptions that the buyers' real page would, without waiting for a response.
func (b *browser) greet() {
	requests := []string{b.authRequest(), fmt.Sprintf(`{"id":%d,"subscribe":{"ticket":"%s"}}`, ticketID, b.ticket)}
	if b.share.pages.Load() {
		requests = append(requests, b.topicRequest(settingsID), b.topicRequest(holderID))
	}
	if b.followsSeats() {
		requests = append(requests, b.seatsRequest())
	}
	b.low = false
	b.hasSettings = false
	b.hasHolder = false
	b.request(requests...)
	b.prioritize()
}

func (b *browser) request(requests ...string) {
	if len(requests) == 1 {
		send(b.ws, []byte(requests[0]))
		return
	}
	send(b.ws, fmt.Appendf(nil, `{"id":%d,"batch":[%s]}`, batchID, strings.Join(requests, ",")))
}

func (b *browser) prioritize() {
	if !b.followsSeats() {
		return
	}
	low := b.admission == "" || b.holdID != "" // the person still waits, or already has seats
	if low == b.low {
		return
	}
	b.low = low
	level := "normal"
	if low {
		level = "low"
	}
	b.request(fmt.Sprintf(`{"id":%d,"priority":{"event_id":"%s","level":"%s"}}`, priorityID, b.share.EventID, level))
}

// onRefusal handles a rejected request. An error ends the connection.
func (b *browser) onRefusal(id int, code string, frame []byte) error {
	switch {
	case code == "bad_request", code == "unknown_ticket": // a retry cannot help, so the benchmark fails
		err := fmt.Errorf("%s was rejected: %s", b.holder(), frame)
		b.share.fail(err)
		return err
	case id == settingsID, id == holderID: // as when a gateway loses its node
		b.retryAfter(200*time.Millisecond+rand.N(8*time.Second), func() { b.request(b.topicRequest(id)) })
	default:
		return fmt.Errorf("%s", frame)
	}
	return nil
}

func (s *share) followTopics() error {
	s.pages.Store(true)
	connected := slices.DeleteFunc(slices.Clone(s.first(s.Connected)), func(p *person) bool { return p.browser.Load() == nil })
	if err := s.each(connected, s.addTopics); err != nil { // as many at a time as when they connected
		return err
	}
	return s.awaitTopics(connected)
}

func (s *share) addTopics(p *person) error {
	b := p.browser.Load()
	b.mu.Lock()
	b.request(b.topicRequest(settingsID), b.topicRequest(holderID))
	b.mu.Unlock()
	return s.await([]*person{p}, "the settings", func(b *browser) bool { return b.hasSettings })
}

func (s *share) awaitTopics(people []*person) error {
	return s.await(people, "the settings and the holder", func(b *browser) bool {
		if !s.pages.Load() {
			return true
		}
		return b.hasSettings && b.hasHolder
	})
}

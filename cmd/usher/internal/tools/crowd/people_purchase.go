package crowd

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/usherhq/usher/cmd/internal/buyer"
)

// This file simulates the purchase of an admitted person in usher bench crowd. It is driven by the frames of the person's
// websocket: the admission, the seat map, and the response to each call. The browser's mutex is held in all on… methods.
//
// A browser is one person's websocket client, and a share is the set of people in this process. A watcher follows the seat map
// even while not buying. In a Browsing crowd, nobody with a websocket buys. prioritize asks the server for seat updates at normal
// priority while the buyer is choosing, and at low priority otherwise.

// purchase is the state of a buyer, who picks a pair on the live map, claims it and pays, without time to think. If the buyer asked
// for seats on joining and the admission has made a hold, called an offer, the buyer accepts that hold instead.
type purchase struct {
	buyer.Buyer
	admission string // the token; "" while waiting
	holdID    string
	offered   bool  // the admission has made the hold
	pending   *call // the call whose outcome is not known yet
}

func (b *browser) isBuying() bool { return b.admission != "" && !b.Paid && !b.share.Browsing }

// onAdmission begins the purchase.
func (b *browser) onAdmission(frame []byte) error {
	b.admission = string(field(frame, `"admission_token":`))
	if !b.isBuying() {
		return nil
	}

	// Record how long the admission took to arrive. Its time follows from its expiry.
	expires, err := time.Parse(time.RFC3339, string(field(frame, `"expires_at":`)))
	if err != nil {
		return err
	}
	admitted := expires.Add(-buyer.AdmissionTime) // by the leader's clock, which is this machine's
	b.share.record(func(t *tally) {
		if b.following.Before(admitted) {
			t.Delays = append(t.Delays, time.Since(admitted))
		} else {
			t.AwayDelays = append(t.AwayDelays, time.Since(admitted))
		}
	})

	// Accept the offer if there is one. Otherwise choose seats, which needs the live map.
	b.holdID = string(field(frame, `"hold_id":`))
	b.offered = b.holdID != ""
	if expected := b.share.getsOffer(b.person); b.offered != expected {
		return fmt.Errorf("%s has joined with %s, but got %s", b.holder(), b.share.joinBody(b.person), frame)
	}
	if b.offered {
		b.start(call{method: http.MethodPost, path: "/v1/reservations/" + b.holdID + "/accept", key: "accept-" + b.holdID, body: "{}"})
		return nil
	}
	if b.watcher {
		b.prioritize()
		return b.advance(buyer.Entered)
	}
	b.request(b.seatsRequest()) // onSeats claims once the snapshot arrives
	return nil
}

// advance asks the buyer model for the step that follows the last outcome, and sends that call at once. With empty buyer.Habits, the
// model never pauses or gives up, so the step is always a claim or the payment.
func (b *browser) advance(last buyer.Outcome) error {
	if next, _ := b.Next(&buyer.Habits{}, nil, last); next == buyer.Pay {
		b.prioritize()
		b.start(call{method: http.MethodPost, path: "/v1/bookings", key: "pay-" + b.holdID, body: `{"hold_id":"` + b.holdID + `","payment":{"method":"sandbox"}}`})
		return nil
	}
	seat := b.ChoosePair(b.seats.Packed, b.seats.Seats)
	if seat < 0 {
		return fmt.Errorf("the map of %s shows no free seats", b.holder())
	}
	b.start(b.share.claimCall(b.person, b.admission, seat, int(b.Refusals)+1))
	return nil
}

// claimCall returns the claim for seat and its neighbour. Each attempt has its own idempotency key.
func (s *share) claimCall(p *person, admission string, seat, attempt int) call {
	return call{
		method: http.MethodPost, path: "/v1/reservations", key: fmt.Sprint("order-", p.No, "-", attempt), admission: admission,
		body: buyer.ClaimBody(s.EventID, p.holder(), s.chart.ID(uint32(seat)), s.chart.ID(uint32(seat+1))),
	}
}

// start sends a call, and keeps it as pending so that it can be sent again.
func (b *browser) start(c call) {
	b.pending = &c
	send(b.ws, c.frame(callID))
}

// onResponse handles the response to the pending call, which is a claim, an acceptance or the payment.
func (b *browser) onResponse(status int, body []byte) (err error) {
	s := b.share
	code := string(field(body, `"code":`))
	offerAccepted := b.offered && status == http.StatusOK // accepting an offer creates nothing
	succeeded := status == http.StatusCreated || offerAccepted
	switch {
	case b.pending == nil:
		return fmt.Errorf("%s got a response without a call: %.300s", b.holder(), body)
	case status == http.StatusServiceUnavailable, status == http.StatusAccepted:
		b.retryAfter(retryDelay(), func() { // with the same idempotency key
			if b.pending != nil {
				send(b.ws, b.pending.frame(callID))
			}
		})
	case code == "seats_unavailable", code == "orphan_seats":
		s.record(func(t *tally) { t.Conflicts++ })
		return b.advance(buyer.Refused)
	case !succeeded:
		return b.pending.rejected(status, body)
	case b.Seats == nil: // the person has no seats yet, so the call was the claim or the acceptance
		b.holdID, err = s.granted(b.person, body)
		if err != nil {
			return err
		}
		return b.advance(buyer.Held)
	default: // the payment has succeeded
		b.Paid = true
		b.pending = nil
		s.record(func(t *tally) { t.Bookings++ })

		// A buyer who subscribed to the seats only to choose some unsubscribes now.
		if !b.watcher && !b.offered {
			b.low = false // the low priority ends with the subscription
			send(b.ws, fmt.Appendf(nil, `{"id":%d,"unsubscribe":{"event_id":"%s"}}`, unsubscribeID, s.EventID))
		}
	}
	return nil
}

// retryAfter calls retry after a delay. It does not if the connection has changed by then, because a new connection resends
// everything itself.
func (b *browser) retryAfter(delay time.Duration, retry func()) {
	ws := b.ws
	b.share.record(func(t *tally) { t.Retries++ })
	time.AfterFunc(delay, func() {
		b.mu.Lock()
		defer b.mu.Unlock()
		if b.ws == ws {
			retry()
		}
	})
}

// granted records the seats that the response to a claim or an acceptance names.
func (s *share) granted(p *person, body []byte) (holdID string, err error) {
	var hold struct {
		HoldID     string    `json:"hold_id"`
		HolderID   string    `json:"holder_id"`
		SeatIDs    []string  `json:"seat_ids"`
		Version    uint64    `json:"version"`
		ServerTime time.Time `json:"server_time"`
	}
	if err := json.Unmarshal(body, &hold); err != nil {
		return "", err
	}
	if hold.HolderID != p.holder() || len(hold.SeatIDs) != 2 {
		return "", fmt.Errorf("%s got the response to another claim: %.300s", p.holder(), body)
	}
	for _, id := range hold.SeatIDs {
		seat, ok := s.chart.Find(id)
		if !ok {
			return "", fmt.Errorf("the chart has no seat %q", id)
		}
		p.Seats = append(p.Seats, int(seat))
	}
	s.record(func(t *tally) {
		if s.getsOffer(p) {
			t.Offers++
			return
		}
		t.Claims++
		t.Changes = append(t.Changes, seatChange{hold.Version, hold.ServerTime})
	})
	return hold.HoldID, nil
}

// awaitBuyers waits until all admitted people have paid. It does not prompt them: they must notice their turn themselves.
func (s *share) awaitBuyers(admitted int) error {
	defer s.away.stop()
	buyers := slices.DeleteFunc(slices.Clone(s.people), func(p *person) bool { return p.Drawn > admitted })
	if err := s.await(buyers, "a booking", func(b *browser) bool { return b.Paid }); err != nil {
		return err
	}
	return s.await(s.first(s.Connected), "a connection", (*browser).isConnected)
}

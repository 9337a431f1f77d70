package crowd

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/usherhq/usher/cmd/internal/buyer"
)

// purchase is the state of a buyer, who picks a pair on the live map, claims it and pays, without time to think. A buyer whose
// admission has made a hold, an offer, accepts that instead.
type purchase struct {
	buyer.Buyer
	admission string // the token; "" while waiting
	holdID    string
	offered   bool
	pending   *call // the call whose outcome is not known yet
}

func (b *browser) isBuying() bool { return b.admission != "" && !b.Paid && !b.share.Browsing }

func (b *browser) onAdmission(frame []byte) error {
	b.admission = string(field(frame, `"admission_token":`))
	if !b.isBuying() {
		return nil
	}

	// The time of the admission follows from its expiry.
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

// advance sends the buyer's next call at once. With empty buyer.Habits, the model never pauses or gives up.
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

func (s *share) claimCall(p *person, admission string, seat, attempt int) call {
	return call{
		method: http.MethodPost, path: "/v1/reservations", key: fmt.Sprint("order-", p.No, "-", attempt), admission: admission,
		body: buyer.ClaimBody(s.EventID, p.holder(), s.chart.ID(uint32(seat)), s.chart.ID(uint32(seat+1))),
	}
}

func (b *browser) start(c call) {
	b.pending = &c
	send(b.ws, c.frame(callID))
}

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
	case b.Seats == nil: // the call was the claim or the acceptance
		b.holdID, err = s.granted(b.person, body)
		if err != nil {
			return err
		}
		return b.advance(buyer.Held)
	default:
		b.Paid = true
		b.pending = nil
		s.record(func(t *tally) { t.Bookings++ })

		if !b.watcher && !b.offered {
			b.low = false // the low priority ends with the subscription
			send(b.ws, fmt.Appendf(nil, `{"id":%d,"unsubscribe":{"event_id":"%s"}}`, unsubscribeID, s.EventID))
		}
	}
	return nil
}

// retryAfter calls retry after a delay, unless the connection has changed, because a new one resends everything itself.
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

// awaitBuyers waits until all admitted people have paid. They must notice their turn themselves.
func (s *share) awaitBuyers(admitted int) error {
	defer s.away.stop()
	buyers := slices.DeleteFunc(slices.Clone(s.people), func(p *person) bool { return p.Drawn > admitted })
	if err := s.await(buyers, "a booking", func(b *browser) bool { return b.Paid }); err != nil {
		return err
	}
	return s.await(s.first(s.Connected), "a connection", (*browser).isConnected)
}

//go:build slow && !race

package payments

import (
	"encoding/json"
	"fmt"
	"net/http"

	"github.com/usherhq/usher/proptest/process"
)

// checkoutCase is one buyer's hold, with what the buyer knows of its checkout.
type checkoutCase struct {
	s     *killStage
	event string
	seats []string
	hold  string
	token uint64
	key   string
	card  string

	paid   chan struct{} // closed when the call that pays has ended
	answer process.Response
	err    error
	booked string // the booking's id, once the buyer knows it
}

// hold takes n free seats for ttl seconds.
func (s *killStage) hold(n, ttl int) *checkoutCase {
	s.t.Helper()
	event := s.prices.events[s.next%len(s.prices.events)]
	row := s.next / (s.prices.seats / 4)
	first := 4 * (s.next % (s.prices.seats / 4))
	s.next++
	var seats []string
	for i := range n {
		seats = append(seats, process.Seat(row, first+i))
	}
	return s.holdOf(event, seats, ttl)
}

func (s *killStage) holdOf(event string, seats []string, ttl int) *checkoutCase {
	s.t.Helper()
	d := &checkoutCase{s: s, event: event, seats: seats, key: fmt.Sprintf("pay-%s-%s-%d", event, seats[0], len(s.cases)), paid: make(chan struct{})}
	body, err := json.Marshal(map[string]any{"event_id": event, "seat_ids": seats, "holder_id": "buyer", "ttl_seconds": ttl})
	if err != nil {
		s.t.Fatal(err)
	}
	a := s.must(http.StatusCreated, process.Post("/v1/reservations", string(body)))
	var h process.Hold
	if err := json.Unmarshal([]byte(a.Body), &h); err != nil {
		s.t.Fatal(err)
	}
	d.hold, d.token = h.HoldID, h.Token
	s.cases = append(s.cases, d)
	return d
}

func (d *checkoutCase) request() process.Request {
	body := fmt.Sprintf(`{"hold_id":%q,"fencing_token":%d,"payment":{"method":"stripe","payment_method":%q}}`, d.hold, d.token, d.card)
	return process.Request{Method: http.MethodPost, Path: "/v1/bookings", Body: body, Key: d.key}
}

// pay starts a payment with a card. paid is closed when the call has ended.
func (d *checkoutCase) pay(card string) {
	n := d.nodeCalled()
	s := d.s
	d.card = card
	s.buyers.Go(func() {
		defer close(d.paid)
		d.answer, d.err = n.Public().Do(d.request())
	})
}

// nodeCalled returns the node that the buyer calls. For every second case this is a node that does not lead,
// if there is one.
func (d *checkoutCase) nodeCalled() *process.Node {
	n := d.s.leader(d)
	if rest := process.Others(d.s.c.Running(), n); len(rest) > 0 && d.s.next%2 == 1 {
		return rest[0]
	}
	return n
}

// sell returns a case whose money was captured.
func (s *killStage) sell(n int) *checkoutCase {
	s.t.Helper()
	d := s.hold(n, 600)
	d.pay("pm_card_visa")
	<-d.paid
	if d.err != nil || d.answer.Status != http.StatusCreated {
		s.t.Fatalf("a sale without a fault: %d %s, %v", d.answer.Status, d.answer.Body, d.err)
	}
	d.findBooking()
	s.c.Eventually(func() error {
		b, err := d.booking()
		if err == nil && b.PaymentStatus != "captured" {
			err = fmt.Errorf("the booking is %+v", b)
		}
		return err
	})
	return d
}

func (d *checkoutCase) findBooking() {
	var b booking
	if err := json.Unmarshal([]byte(d.answer.Body), &b); err != nil || b.BookingID == "" {
		d.s.t.Fatalf("%s is no booking: %v", d.answer.Body, err)
	}
	d.booked = b.BookingID
}

// release releases the hold.
func (d *checkoutCase) release() {
	d.s.t.Helper()
	d.s.must(http.StatusNoContent, process.Request{Method: http.MethodDelete, Path: fmt.Sprintf("/v1/reservations/%s?fencing_token=%d", d.hold, d.token)})
}

// cancel starts to cancel some seats of the booking, or all. The response comes after the refund.
func (d *checkoutCase) cancel(seats ...string) {
	d.s.t.Helper()
	body := "{}"
	if len(seats) > 0 {
		raw, err := json.Marshal(map[string]any{"seat_ids": seats})
		if err != nil {
			d.s.t.Fatal(err)
		}
		body = string(raw)
	}
	n := d.nodeCalled()
	s := d.s
	s.buyers.Go(func() {
		w := process.Post("/v1/bookings/"+d.booked+"/cancel", body)
		a, err := n.Public().Do(w)
		if err == nil && a.Status != http.StatusOK && a.Status < 500 {
			s.t.Errorf("%s %s: %d %s", w.Path, body, a.Status, a.Body)
		}
	})
}

func (d *checkoutCase) booking() (b booking, err error) {
	err = d.s.ask("/v1/bookings/"+d.booked, &b)
	return b, err
}

func (d *checkoutCase) read() (h heldPayment, err error) {
	err = d.s.ask("/v1/reservations/"+d.hold, &h)
	return h, err
}

// awaitExpiry waits until the hold has expired while the result of its payment is unknown.
func (d *checkoutCase) awaitExpiry() {
	d.s.t.Helper()
	d.s.c.Eventually(func() error {
		h, err := d.read()
		if err == nil && (h.Status != "expired" || h.Payment.Status != "late") {
			err = fmt.Errorf("the hold is %+v", h)
		}
		return err
	})
}

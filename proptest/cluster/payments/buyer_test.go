//go:build slow

package payments

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/http"
	"time"

	"github.com/usherhq/usher/proptest/process"
)

// crowdBuyer is one buyer of the crowd.
type crowdBuyer struct {
	x     *crowd
	i     int
	rng   *rand.Rand
	event string
	seats []string
	hold  process.Hold
	card  string
	tries int // payments begun
}

// buy holds seats, pays for them, and sometimes cancels some.
func (b *crowdBuyer) buy() error {
	slot := b.i / len(b.x.prices.events)
	b.event = b.x.prices.events[b.i%len(b.x.prices.events)]
	for k := range 1 + b.rng.IntN(3) {
		b.seats = append(b.seats, process.Seat(slot/crowdSlots, 3*(slot%crowdSlots)+k))
	}
	ttl := 600
	if b.rng.IntN(10) == 0 {
		ttl = 2
	}
	b.card = b.chooses()
	if b.card == asksBuyer {
		ttl = 2 // some buyers never answer
	}
	body, err := json.Marshal(map[string]any{"event_id": b.event, "seat_ids": b.seats, "holder_id": fmt.Sprintf("buyer-%d", b.i), "ttl_seconds": ttl})
	if err != nil {
		return err
	}
	a, err := b.until(process.Request{Method: http.MethodPost, Path: "/v1/reservations", Body: string(body), Key: b.key("hold")}, http.StatusCreated)
	if err != nil {
		return err
	}
	if err := json.Unmarshal([]byte(a.Body), &b.hold); err != nil {
		return err
	}
	b.x.mu.Lock()
	b.x.holds = append(b.x.holds, b.hold.HoldID)
	b.x.mu.Unlock()
	booked, err := b.checkout()
	if err != nil || booked == "" || b.rng.IntN(10) > 0 {
		return err
	}
	return b.cancel(booked)
}

const asksBuyer = "pm_card_authenticationRequired"

func (b *crowdBuyer) chooses() string {
	switch n := b.rng.IntN(100); {
	case n < 4:
		return "pm_card_chargeDeclined"
	case n < 8:
		return asksBuyer
	case n < 10:
		return "pm_card_usherCaptureFails"
	}
	return visa
}

func (b *crowdBuyer) key(what string) string { return fmt.Sprintf("%s-%d-%d", what, b.i, b.tries) }

// do sends a request to any node. It retries the request once, with the same key, if the connection
// breaks: a server closes idle connections, and Go's client may be about to use one.
func (b *crowdBuyer) do(w process.Request) (a process.Response, err error) {
	nodes := b.x.c.Nodes
	for range 2 {
		a, err = nodes[b.rng.IntN(len(nodes))].Public().Do(w)
		if err == nil {
			return a, nil
		}
		b.x.count(noAnswer)
	}
	return a, err
}

const noAnswer = "no answer"

// answered retries a request until its result is known, because there may be an election.
func (b *crowdBuyer) answered(w process.Request) (a process.Response, err error) {
	for range 20 {
		a, err = b.do(w)
		if err == nil && a.Status < 500 {
			break
		}
		time.Sleep(50 * time.Millisecond)
	}
	return a, err
}

// until returns the response if it has the wanted status, and an error otherwise.
func (b *crowdBuyer) until(w process.Request, status int) (process.Response, error) {
	a, err := b.answered(w)
	if err == nil && a.Status == status {
		return a, nil
	}
	return a, fmt.Errorf("%s %s %s: %d %s, %w", w.Method, w.Path, w.Body, a.Status, a.Body, err)
}

// checkout pays until the result is known. It returns the booking's id, or "" if there is none.
func (b *crowdBuyer) checkout() (string, error) {
	for range 30 {
		body := fmt.Sprintf(`{"hold_id":%q,"fencing_token":%d,"payment":{"method":"stripe","payment_method":%q}}`, b.hold.HoldID, b.hold.Token, b.card)
		a, err := b.do(process.Request{Method: http.MethodPost, Path: "/v1/bookings", Body: body, Key: b.key("pay")})
		if err != nil {
			return "", err // failed twice, though no node is down
		}
		var said struct {
			BookingID string `json:"booking_id"`
			Code      string `json:"code"`
		}
		if err := json.Unmarshal([]byte(a.Body), &said); err != nil {
			return "", fmt.Errorf("%w in %d %s", err, a.Status, a.Body)
		}
		switch {
		case a.Status == http.StatusCreated:
			b.x.count("booked")
			b.x.mu.Lock()
			b.x.told[said.BookingID] = true
			b.x.mu.Unlock()
			return said.BookingID, nil
		case a.Status == http.StatusAccepted:
			b.x.count("pending")
			if left, err := b.pending(); left || err != nil {
				return "", err
			}
		case said.Code == "payment_failed":
			b.x.count(said.Code)
			b.tries++ // the next attempt needs another key
		case said.Code == "payment_declined", said.Code == "hold_expired", said.Code == "hold_released", said.Code == "already_booked":
			b.x.count(said.Code)
			return "", nil
		case a.Status == http.StatusServiceUnavailable, said.Code == "payment_in_progress":
			b.x.count(said.Code)
		default:
			return "", fmt.Errorf("%d %s", a.Status, a.Body)
		}
		time.Sleep(time.Duration(50+b.rng.IntN(200)) * time.Millisecond)
	}
	b.x.count("gave up asking")
	return "", nil
}

// pending simulates a buyer on their bank's page: most answer, some late, and some leave.
func (b *crowdBuyer) pending() (left bool, err error) {
	if b.card != asksBuyer {
		return false, nil
	}
	if b.rng.IntN(4) == 0 {
		b.x.count("left the bank's page")
		return true, nil
	}
	time.Sleep(time.Duration(b.rng.IntN(4000)) * time.Millisecond)
	for _, p := range b.x.provider.ofHold(b.hold.HoldID) {
		if b.x.provider.Authenticate(p.ID, true) == nil {
			b.x.count("authenticated")
		}
	}
	return false, nil
}

// cancel cancels one seat of the booking, or all.
func (b *crowdBuyer) cancel(booked string) error {
	body := "{}"
	if len(b.seats) > 1 && b.rng.IntN(2) == 0 {
		body = fmt.Sprintf(`{"seat_ids":[%q]}`, b.seats[0])
	}
	a, err := b.answered(process.Request{Method: http.MethodPost, Path: "/v1/bookings/" + booked + "/cancel", Body: body, Key: b.key("cancel")})
	switch {
	case err != nil:
		return err
	case a.Status == http.StatusOK:
		b.x.count("cancelled " + map[bool]string{true: "all", false: "one seat"}[body == "{}"])
	case a.Status == http.StatusBadRequest && body != "{}":
		b.x.count("uncollected before one seat was cancelled") // the booking has no seats any more
	default:
		return fmt.Errorf("cancelling %s of %s: %d %s", body, booked, a.Status, a.Body)
	}
	return nil
}

const visa = "pm_card_visa"

type heldPayment struct {
	Status  string `json:"status"`
	Payment struct {
		Status    string `json:"status"`
		Late      bool   `json:"late"`
		BookingID string `json:"booking_id"`
	} `json:"payment"`
	BookingID string `json:"booking_id"`
}

//go:build slow

package cluster

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/usherhq/usher/proptest/process"
)

// killClient is a client that buys, one request at a time.
type killClient struct {
	shop *killShop
	api  process.API
	t    *testing.T
	rng  *rand.Rand
	name string
	mine []*process.Hold // held
}

// killPending is a request without a response, and a function that handles the response.
type killPending struct {
	write process.Request
	then  func(process.Response)
}

// shopUntilCut buys until the connection breaks, and returns the request that got no response.
func (c *killClient) shopUntilCut() *killPending {
	for {
		p := c.next()
		p.write.Key = fmt.Sprintf("%s-%x", c.name, c.rng.Uint64())
		a, err := c.api.Do(p.write)
		if err != nil {
			return p
		}
		p.then(a)
		if a.Status < 300 && c.rng.IntN(10) == 0 {
			c.shop.mu.Lock()
			c.shop.acks = append(c.shop.acks, killAck{p.write, a})
			c.shop.mu.Unlock()
		}
	}
}

func (c *killClient) next() *killPending {
	if len(c.mine) == 0 || c.rng.IntN(3) == 0 {
		return c.hold()
	}
	i := c.rng.IntN(len(c.mine))
	h := c.mine[i]
	switch c.rng.IntN(10) {
	case 0, 1, 2:
		c.mine = slices.Delete(c.mine, i, i+1)
		return c.release(h)
	case 3, 4:
		return c.extend(h)
	case 5, 6, 7:
		c.mine = slices.Delete(c.mine, i, i+1)
		return c.book(h)
	}
	return c.hold()
}

// hold claims up to four neighbouring seats anywhere. Others may have them.
func (c *killClient) hold() *killPending {
	event, row, n := process.Events[c.rng.IntN(len(process.Events))], c.rng.IntN(process.Rows), 1+c.rng.IntN(4)
	first := c.rng.IntN(process.Seats - n)
	ids := make([]string, n)
	for i := range ids {
		ids[i] = process.Seat(row, first+i)
	}
	body, err := json.Marshal(map[string]any{"event_id": event, "seat_ids": ids, "holder_id": c.name, "ttl_seconds": 3600})
	if err != nil {
		c.t.Error(err)
	}
	return &killPending{process.Post("/v1/reservations", string(body)), func(a process.Response) {
		if a.Status == 409 {
			return
		}
		h := &process.Hold{}
		c.want(a, 201, h)
		if c.recordGrant(h) {
			c.mine = append(c.mine, h)
		}
	}}
}

// recordGrant records a grant. No other hold may have one of its seats.
func (c *killClient) recordGrant(h *process.Hold) bool {
	if h.HoldID == "" {
		return false
	}
	s := c.shop
	s.mu.Lock()
	defer s.mu.Unlock()
	s.holds[h.HoldID] = h
	for _, id := range h.SeatIDs {
		if other := s.owner[h.EventID+" "+id]; other != "" {
			c.t.Errorf("seat %s of %s was granted to %s, but %s has it", id, h.EventID, h.HoldID, other)
		}
		s.owner[h.EventID+" "+id] = h.HoldID
	}
	return true
}

// release releases a hold. Its seats count as free before the request is sent, because
// others may get them before the response arrives.
func (c *killClient) release(h *process.Hold) *killPending {
	s := c.shop
	s.mu.Lock()
	for _, id := range h.SeatIDs {
		delete(s.owner, h.EventID+" "+id)
	}
	s.mu.Unlock()
	path := fmt.Sprintf("/v1/reservations/%s?fencing_token=%d", h.HoldID, h.Token)
	return &killPending{process.Request{Method: "DELETE", Path: path}, func(a process.Response) {
		c.want(a, 204, nil)
		h.Status = "released"
	}}
}

func (c *killClient) extend(h *process.Hold) *killPending {
	body := fmt.Sprintf(`{"fencing_token":%d,"ttl_seconds":%d}`, h.Token, 3000+c.rng.IntN(600))
	return &killPending{process.Post("/v1/reservations/"+h.HoldID+"/extend", body), func(a process.Response) {
		var got process.Hold
		c.want(a, 200, &got)
		if got.Token != h.Token {
			c.t.Errorf("extending a hold must keep its fencing token, but %v became %v", *h, got)
		}
		h.ExpiresAt = got.ExpiresAt
	}}
}

func (c *killClient) book(h *process.Hold) *killPending {
	body := fmt.Sprintf(`{"hold_id":%q,"fencing_token":%d,"payment":{"method":"sandbox"}}`, h.HoldID, h.Token)
	return &killPending{process.Post("/v1/bookings", body), func(a process.Response) {
		var b struct {
			BookingID string `json:"booking_id"`
		}
		c.want(a, 201, &b)
		h.Status, h.BookingID = "booked", b.BookingID
		c.shop.booked.Add(1)
	}}
}

// want checks that a response has the only possible status, and decodes it.
func (c *killClient) want(a process.Response, status int, into any) {
	if a.Status != status {
		c.t.Errorf("%s: status %d, want %d: %s", c.name, a.Status, status, a.Body)
		return
	}
	if into != nil {
		if err := json.Unmarshal([]byte(a.Body), into); err != nil {
			c.t.Error(err)
		}
	}
}

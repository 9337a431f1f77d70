//go:build slow

package cluster

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"time"

	"github.com/usherhq/usher/proptest/process"
)

// clusterClient is a client that buys, one call at a time, at any node.
type clusterClient struct {
	load  *load
	no    int
	rng   *rand.Rand
	first *process.Node // where each call begins; nil: at any node
	held  []*stake
	paid  []*stake

	admission string // to the on-sale
}

// stake is a granted hold and its later states. It belongs to its client, and after the load
// to the test.
type stake struct {
	hold, booking, event, holder string
	token                        uint64
	seats                        []string
	nights                       []process.Night // of a stay: seats and token for each event
	order                        *order          // of a hold of the on-sale
	acks                         []stakeAck
	late                         bool   // granted after the checked backup was requested
	soldAnew                     bool   // booked after that: the backup may have the checkout open, and then book it again
	status                       string // held, booked, released, cancelled
	perhaps                      string // another possible status, after a call of unknown outcome
}

// stakeAck is an acknowledged status of a stake.
type stakeAck struct {
	status string
	at     time.Duration // of the history, when the response came
}

// run buys until the load is stopped.
func (c *clusterClient) run() {
	for !c.load.stopped() {
		c.load.calling.RLock()
		c.load.history.add(c.nextCall())
		c.load.calling.RUnlock()
		time.Sleep(c.load.pause/2 + rand.N(c.load.pause))
	}
}

func (c *clusterClient) nextCall() *clusterCall {
	switch n := c.rng.IntN(12); {
	case n < 2 && len(c.held) > 0:
		return c.release(c.any(&c.held))
	case n < 5 && len(c.held) > 0:
		return c.book(c.any(&c.held))
	case n < 7 && len(c.held) > 0:
		return c.extend(c.held[c.rng.IntN(len(c.held))])
	case n < 9 && len(c.paid) > 0:
		return c.cancel(c.any(&c.paid))
	}
	return c.load.want(c)
}

// any removes a random stake from a list, and returns it.
func (c *clusterClient) any(of *[]*stake) *stake {
	i := c.rng.IntN(len(*of))
	s := (*of)[i]
	*of = slices.Delete(*of, i, i+1)
	return s
}

// clusterRows is how many rows the clients buy from. It is small, so that they compete.
const clusterRows = 4

// hold claims seats, now and then several times in one request.
func (c *clusterClient) hold() *clusterCall {
	if c.rng.IntN(4) == 0 {
		return c.holdMany()
	}
	call, w := c.anyClaim()
	c.claimed(call, c.call(call, w))
	return call
}

// anyClaim returns a claim at any event. While the client waits for its admission to the on-sale, it claims at the hot event.
func (c *clusterClient) anyClaim() (*clusterCall, process.Request) {
	event, seats := c.anySeats()
	switch {
	case c.load.sale == nil || event != c.load.sale.event:
		return c.claim(event, seats)
	case c.admitted():
		return c.realClaim(seats)
	}
	return c.claim(c.load.events[0], seats)
}

// anySeats returns one to three neighbouring seats of an event. Others may have them.
func (c *clusterClient) anySeats() (event string, seats []string) {
	event = c.load.events[c.rng.IntN(len(c.load.events))]
	row := c.rng.IntN(clusterRows)
	n := 1 + c.rng.IntN(3)
	first := c.rng.IntN(process.Seats - n)
	for i := range n {
		seats = append(seats, process.Seat(row, first+i))
	}
	return event, seats
}

func (c *clusterClient) holdOf(event string, seats ...string) *clusterCall {
	call, w := c.claim(event, seats)
	c.claimed(call, c.call(call, w))
	return call
}

func (c *clusterClient) holder() string { return fmt.Sprintf("client-%d", c.no) }

// claim returns a call that claims seats, and its request.
func (c *clusterClient) claim(event string, seats []string) (*clusterCall, process.Request) {
	body, err := json.Marshal(map[string]any{"event_id": event, "seat_ids": seats, "holder_id": c.holder(), "ttl_seconds": 3600})
	if err != nil {
		panic(err) // never fails for strings and numbers
	}
	call := &clusterCall{client: c.no, verb: doHold, event: event, seats: seats}
	return call, process.Post("/v1/reservations", string(body))
}

// claimed records the response to a claim.
func (c *clusterClient) claimed(call *clusterCall, a process.Response) {
	switch call.last().verdict {
	case wasDone:
		var h process.Hold
		c.read(call, a, &h)
		call.hold, call.token = h.HoldID, h.Token
		if call.seats == nil {
			call.seats = h.SeatIDs
		}
		c.recordGrant(call, &stake{hold: h.HoldID, event: call.event, holder: c.holder(), token: h.Token, seats: call.seats, order: call.order})
		if call.order != nil {
			c.checkOrder(call, a)
		}
	case wasRefused:
		c.conflicts(call, a)
	}
}

// recordGrant records a hold that was granted.
func (c *clusterClient) recordGrant(call *clusterCall, s *stake) {
	s.setStatus("held", call)
	c.held = append(c.held, s)
	c.load.addStake(s)
}

// conflicts records the seats that a refusal names as taken.
func (c *clusterClient) conflicts(call *clusterCall, a process.Response) {
	var p struct {
		Code      string `json:"code"`
		Conflicts []struct {
			SeatID string `json:"seat_id"`
			Status string `json:"status"`
		} `json:"conflicts"`
	}
	c.read(call, a, &p)
	if call.order != nil && c.refusedByRule(call.order, p.Code) {
		return
	}
	if p.Code != "seats_unavailable" || len(p.Conflicts) == 0 {
		c.load.t.Errorf("a hold was refused, but the response names no taken seat: %v", call)
	}
	call.taken = map[string]string{}
	for _, s := range p.Conflicts {
		call.taken[s.SeatID] = s.Status
	}
}

func (c *clusterClient) extend(s *stake) *clusterCall {
	call := s.call(c.no, doExtend)
	body := fmt.Sprintf(`{"fencing_token":%d,"ttl_seconds":%d}`, s.token, 3000+c.rng.IntN(600))
	c.call(call, process.Post("/v1/reservations/"+s.hold+"/extend", body))
	c.granted(call, s, "held")
	return call
}

func (c *clusterClient) release(s *stake) *clusterCall {
	call := s.call(c.no, doRelease)
	c.mayEnd(s)
	c.call(call, process.Request{Method: http.MethodDelete, Path: fmt.Sprintf("/v1/reservations/%s?fencing_token=%d", s.hold, s.token)})
	c.granted(call, s, "released")
	return call
}

func (c *clusterClient) book(s *stake) *clusterCall {
	call := s.call(c.no, doBook)
	body := fmt.Sprintf(`{"hold_id":%q,"fencing_token":%d,"payment":{"method":"sandbox"}}`, s.hold, s.token)
	a := c.call(call, process.Post("/v1/bookings", body))
	if c.granted(call, s, "booked") {
		var b struct {
			BookingID string `json:"booking_id"`
		}
		c.read(call, a, &b)
		s.booking = b.BookingID
		c.paid = append(c.paid, s)
	}
	return call
}

func (c *clusterClient) cancel(s *stake) *clusterCall {
	call := s.call(c.no, doCancel)
	c.mayEnd(s)
	c.call(call, process.Request{Method: http.MethodDelete, Path: "/v1/bookings/" + s.booking})
	c.granted(call, s, "cancelled")
	return call
}

func (s *stake) call(client int, v verb) *clusterCall {
	return &clusterCall{client: client, verb: v, event: s.event, seats: s.seats, hold: s.hold, token: s.token}
}

// granted records the result of a call for a stake. No other client uses the stake, so a refusal is a fault.
func (c *clusterClient) granted(call *clusterCall, s *stake, status string) bool {
	switch call.verdict() {
	case wasDone:
		s.setStatus(status, call)
		return true
	case wasRefused:
		c.load.t.Errorf("only this client uses the hold, so the call must succeed, but it was refused: %v", call)
	case unknown:
		if status != s.status {
			s.perhaps = status
		}
	}
	return false
}

func (s *stake) setStatus(status string, by *clusterCall) {
	s.status = status
	s.acks = append(s.acks, stakeAck{status, by.last().end})
}

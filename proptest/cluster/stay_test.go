//go:build slow

package cluster

import (
	"encoding/json"
	"fmt"
	"slices"

	"github.com/usherhq/usher/proptest/process"
)

// keysOf returns the seats of nights, as event and seat.
func keysOf(nights []process.Night) (all []string) {
	for _, n := range nights {
		for _, seat := range n.SeatIDs {
			all = append(all, n.EventID+" "+seat)
		}
	}
	return all
}

// stay claims one seat or two neighbouring ones, on two nights or three. The group of the first
// night, which may be any of them, decides.
func (c *clusterClient) stay() *clusterCall {
	n := 1 + c.rng.IntN(2)
	row, first := c.rng.IntN(clusterRows), c.rng.IntN(process.Seats-n)
	var seats []string
	for i := range n {
		seats = append(seats, process.Seat(row, first+i))
	}
	events := c.load.events
	// Half of the calls are tried only once. A second try would finish the bundle of the first one.
	call := &clusterCall{client: c.no, verb: doHold, seats: seats, single: c.rng.IntN(2) == 0}
	for _, i := range c.rng.Perm(len(events))[:2+c.rng.IntN(len(events)-1)] {
		call.nights = append(call.nights, process.Night{EventID: events[i], SeatIDs: seats})
	}
	call.event = call.nights[0].EventID
	return c.holdNights(call)
}

func (c *clusterClient) holdNights(call *clusterCall) *clusterCall {
	body, err := json.Marshal(map[string]any{"items": call.nights, "holder_id": fmt.Sprintf("client-%d", c.no), "ttl_seconds": 3600})
	if err != nil {
		panic(err) // never fails for strings and numbers
	}
	a := c.call(call, process.Post("/v1/reservations", string(body)))
	switch call.last().verdict {
	case wasDone:
		s, err := call.granted(a)
		if err != nil {
			c.load.t.Errorf("%v in the response to %v", err, call)
			break
		}
		c.recordGrant(call, s)
	case wasRefused:
		c.conflicts(call, a)
	}
	return call
}

// granted reads the response to a granted stay, which must have everything that was asked for.
func (c *clusterCall) granted(a process.Response) (*stake, error) {
	var h process.Hold
	if err := json.Unmarshal([]byte(a.Body), &h); err != nil {
		return nil, err
	}
	c.hold, c.token = h.HoldID, h.Token
	if len(h.Items) != len(c.nights) {
		return nil, fmt.Errorf("%d items", len(h.Items))
	}
	for i, it := range h.Items {
		if want := c.nights[i]; it.EventID != want.EventID || !slices.Equal(it.SeatIDs, want.SeatIDs) {
			return nil, fmt.Errorf("item %d is %+v", i, it)
		}
	}
	return &stake{hold: h.HoldID, event: c.event, holder: h.HolderID, token: h.Token, seats: c.seats, nights: h.Items}, nil
}

// open returns the holds that may have been granted without the client knowing.
func (h *history) open() (out []*clusterCall) {
	for _, c := range h.all() {
		maybe := slices.ContainsFunc(c.tries, func(a attempt) bool { return a.verdict == unknown })
		if c.verb == doHold && maybe && c.last().verdict != wasDone {
			out = append(out, c)
		}
	}
	return out
}

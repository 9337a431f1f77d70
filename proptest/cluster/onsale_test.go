//go:build slow

package cluster

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"sync/atomic"
	"time"

	"github.com/usherhq/usher/proptest/process"
)

// The settings of the on-sale. Amounts are in cents.
const (
	adultPrice, childPrice, ticketFee = 8000, 4000, 250
	voucher, voucherOff, voucherUses  = "FRIEND", 1000, 3
	perHolder                         = 8
)

// onSale is an event that is sold as real ones are: with a waiting room, a fee, a ticket type, a voucher, a limit for each holder
// and the orphan rule.
type onSale struct {
	event    string
	vouchers atomic.Int32 // uses by holds and bookings that certainly exist
}

// order is what a claim at the on-sale asks for, besides named seats.
type order struct {
	people  int
	best    bool
	child   bool // one of the people
	voucher bool
}

func (o *order) amount() int {
	amount := o.people * (adultPrice + ticketFee)
	if o.child {
		amount -= adultPrice - childPrice
	}
	if o.voucher {
		amount -= voucherOff
	}
	return amount
}

// newRealLoad is newLoad with a third event, an on-sale. Events go to the groups in turn, so it is in the hot event's group.
func (c *cluster) newRealLoad() *load {
	c.T.Helper()
	l := c.newLoad()
	eur := func(amount int) string { return fmt.Sprintf(`{"amount":%d,"currency":"EUR"}`, amount) }
	body := fmt.Sprintf(`{"venue_id":"hall","event_date":"2031-01-03","show_time":"19:30","chart_id":"hall","orphans":"avoid",
		"prices":{"seat":%s},"ticket_types":{"child":{"seat":%s}},"fees":{"service":{"per":"ticket","amount":%s}},
		"vouchers":{%q:{"amount":%s,"uses":%d}},"limits":{"per_holder":%d},
		"waiting_room":{"max_active":1000,"new_per_minute":100000,"session_seconds":3600,"first_use_seconds":300}}`,
		eur(adultPrice), eur(childPrice), eur(ticketFee), voucher, eur(voucherOff), voucherUses, perHolder)
	create := process.Request{Method: http.MethodPost, Path: "/v1/events", Body: body, Key: "on-sale"}
	c.Eventually(func() error { // until the cluster's version has the box office
		_, err := c.Nodes[0].Public().Expect(http.StatusCreated, create, nil)
		return err
	})
	l.sale = &onSale{event: process.Events[2]}
	l.events = append(slices.Clone(l.events), l.sale.event)
	return l
}

// admitted reports whether the client has an admission to the on-sale. If it has none, it joins the waiting room, or asks for its
// place there, once.
func (c *clusterClient) admitted() bool {
	if c.admission == "" {
		join := process.Request{Method: http.MethodPost, Path: "/v1/events/" + c.load.sale.event + "/queue", Body: fmt.Sprintf(`{"holder_id":%q}`, c.holder())}
		var position struct {
			Token string `json:"admission_token"`
		}
		if a, err := c.node().Public().Do(join); err == nil && json.Unmarshal([]byte(a.Body), &position) == nil {
			c.admission = position.Token
		}
	}
	return c.admission != ""
}

// realClaim returns a claim at the on-sale, for these seats or for as many of the best ones near them.
func (c *clusterClient) realClaim(seats []string) (*clusterCall, process.Request) {
	type object = map[string]any
	o := &order{people: len(seats), best: c.rng.IntN(2) == 0, child: c.rng.IntN(2) == 0, voucher: c.rng.IntN(4) == 0}
	call := &clusterCall{client: c.no, verb: doHold, event: c.load.sale.event, order: o}
	body := object{"event_id": call.event, "holder_id": c.holder(), "ttl_seconds": 3600}
	if o.best {
		best := object{"quantity": o.people, "near": seats[0]}
		body["best"] = best
		if o.child {
			best["ticket_types"] = object{"child": 1}
		}
	} else {
		list := make([]object, len(seats))
		for i, id := range seats {
			list[i] = object{"seat_id": id}
		}
		call.seats = seats
		body["seats"] = list
		if o.child {
			list[0]["ticket_type"] = "child"
		}
	}
	if o.voucher {
		body["voucher"] = voucher
	}
	text, err := json.Marshal(body)
	if err != nil {
		panic(err) // never fails for strings and numbers
	}
	return call, process.Request{Method: http.MethodPost, Path: "/v1/reservations", Body: string(text), Admission: c.admission}
}

// checkOrder checks the price of a new hold of the on-sale, and that it exceeds neither the holder's limit nor the voucher's uses.
func (c *clusterClient) checkOrder(call *clusterCall, a process.Response) {
	var h struct{ Amount struct{ Amount int } }
	c.read(call, a, &h)
	o := call.order
	has := 0
	for _, s := range slices.Concat(c.held, c.paid) {
		if s.order != nil {
			has += s.order.people
		}
	}
	switch {
	case o.voucher && c.load.sale.vouchers.Add(1) > voucherUses:
		c.load.t.Errorf("the voucher is used more than %d times: %v", voucherUses, call)
	case has > perHolder:
		c.load.t.Errorf("the holder has %d seats, the limit is %d: %v", has, perHolder, call)
	case len(call.seats) != o.people || h.Amount.Amount != o.amount():
		c.load.t.Errorf("%+v must cost %d: %v", *o, o.amount(), call)
	}
}

// mayEnd is called before a call that may end a stake.
func (c *clusterClient) mayEnd(s *stake) {
	if s.order != nil && s.order.voucher {
		c.load.sale.vouchers.Add(-1)
	}
}

// refusedByRule reports whether a rule of the on-sale explains the code of a refusal.
func (c *clusterClient) refusedByRule(o *order, code string) bool {
	switch code {
	case "admission_replayed": // a booking has ended the session
		c.admission = ""
		return true
	case "voucher_used_up":
		return o.voucher
	case "orphan_seats":
		return !o.best
	}
	return code == "limit_exceeded"
}

// resolveSearches retries the claims of the best seats that may have been granted unnoticed. The history needs their seats, and the
// idempotency key gets the first response.
func (c *cluster) resolveSearches(l *load) {
	for _, call := range l.history.all() {
		if call.order == nil || call.seats != nil || !slices.ContainsFunc(call.tries, func(a attempt) bool { return a.verdict == unknown }) {
			continue
		}
		client := l.visitor(call.client-clusterClients, nil)
		var a process.Response
		c.Eventually(func() error {
			a = client.try(call, c.Running()[0])
			if call.failed() {
				return fmt.Errorf("no definite response: %v", call)
			}
			return nil
		})
		client.claimed(call, a)
	}
}

// soldBothWays returns an error unless a node has granted claims of named seats and of the best ones at the on-sale, among those
// that began after a given time. An empty node means any.
func (l *load) soldBothWays(node string, after time.Duration) error {
	best := map[bool]int{}
	for _, call := range l.history.all() {
		if a := call.last(); call.order != nil && a.verdict == wasDone && a.start >= after && (node == "" || a.node == node) {
			best[call.order.best]++
		}
	}
	if len(best) < 2 {
		return fmt.Errorf("node %q has granted %d claims of named seats at the on-sale, and %d of the best ones", node, best[false], best[true])
	}
	return nil
}

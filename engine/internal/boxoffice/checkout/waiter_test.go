package checkout

import (
	"encoding/json"
	"testing"

	"github.com/usherhq/usher/internal/saga"
	"github.com/usherhq/usher/raftfsm/jobs"
	"github.com/usherhq/usher/shard"
)

// TestUpdateIsNotOverwritten: a provider's answer may be out of date when the driver publishes it.
// A waiter that was told meanwhile that the seats are booked must not learn then that the payment
// is pending.
func TestUpdateIsNotOverwritten(t *testing.T) {
	t.Parallel()
	w := newWorker(New(Config{Jobs: jobs.New(nil).NewRunner(t.Context())}), 1)
	a := w.wait(7)
	defer a.leave()
	d := &driver{w: w, number: 7, mem: saga.Memory{Buyer: json.RawMessage(`{}`)}}
	w.drivers[d.number] = d
	w.sendUpdates([]shard.CheckoutInfo{{Number: 7, State: shard.CheckoutBooked}})
	d.publish()
	if n := <-a.updates; n.Info.State != shard.CheckoutBooked || len(n.Buyer) > 0 {
		t.Errorf("%+v", n)
	}
	w.sendUpdates([]shard.CheckoutInfo{{Number: 7, State: shard.CheckoutPaying}})
	if n := <-a.updates; string(n.Buyer) != `{}` {
		t.Errorf("of what is paying the buyer is told %+v", n)
	}
}

// TestOnlyAnswersWake: only an update that a call can answer with wakes a waiter, and the waiter
// gets the newest one. Any other update removes one that is out of date.
func TestOnlyAnswersWake(t *testing.T) {
	t.Parallel()
	of := func(s shard.CheckoutState) Update { return Update{Info: shard.CheckoutInfo{State: s}} }
	buyer := json.RawMessage(`{"type":"redirect"}`)
	for name, c := range map[string]struct {
		updates []Update
		want    bool
	}{
		"paying":                  {[]Update{of(shard.CheckoutPaying)}, false},
		"expired":                 {[]Update{of(shard.CheckoutLapsed)}, false},
		"pending for the buyer":   {[]Update{{Info: shard.CheckoutInfo{State: shard.CheckoutPaying}, Buyer: buyer}}, true},
		"no longer for the buyer": {[]Update{{Info: shard.CheckoutInfo{State: shard.CheckoutPaying}, Buyer: buyer}, of(shard.CheckoutLapsed)}, false},
		"booked":                  {[]Update{of(shard.CheckoutPaying), of(shard.CheckoutBooked)}, true},
		"captured":                {[]Update{of(shard.CheckoutBooked), of(shard.CheckoutCaptured)}, true},
		"declined, then booked":   {[]Update{of(shard.CheckoutDeclined), of(shard.CheckoutBooked)}, true},
		"failed":                  {[]Update{of(shard.CheckoutFailed)}, true},
		"voided":                  {[]Update{of(shard.CheckoutVoided)}, true},
		"gone":                    {[]Update{{Gone: true}}, true},
	} {
		w := &waiter{updates: make(chan Update, 1)}
		for _, n := range c.updates {
			w.put(n)
		}
		select {
		case n := <-w.updates:
			if last := c.updates[len(c.updates)-1]; !c.want || n.Info.State != last.Info.State {
				t.Errorf("%s: woken by %+v", name, n)
			}
		default:
			if c.want {
				t.Errorf("%s: not woken", name)
			}
		}
	}
}

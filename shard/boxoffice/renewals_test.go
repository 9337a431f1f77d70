package boxoffice

import (
	"testing"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

func TestRenewalsResumeAndExpireInSteps(t *testing.T) {
	w := newWorld(t)
	apply := func(c shard.Command) (out shard.Result) {
		w.s.Apply(w.s.Advance(w.now), c, &out)
		w.o.After(w.now)
		w.check()
		w.s, w.o = w.restore(nil)
		return out
	}
	apply(&shard.CreateEvent{ID: "scala:2030-06-02", Chart: [32]byte{1}, Epoch: [16]byte{2}})
	deadline := w.now + inventory.Retention
	w.do(&StartRenewals{Campaign: Campaign{Nights: []uint32{0, 1}, Deadline: deadline}})
	step := &Renew{Campaign: 1, Round: 1, Terms: Terms{[]EventTerms{{Event: 0, Settings: 1}, {Event: 1, Settings: 1}}}}
	for seat := range uint32(3) { // each step repeats the earlier subscribers, as a new leader may
		step.Subscribers = append(step.Subscribers, Subscriber{From: Subscription{Booking: seat}, Holder: []byte("ann"), Places: []WantedPlace{{Codes: []uint32{seat, seat}}}})
		w.do(step)
		w.s, w.o = w.restore(nil)
	}
	if err := w.o.RefuseRenewalGrowth(0, 1, []uint32{9}); err != ErrOffering {
		t.Errorf("another seat before all subscribers have theirs: %v", err)
	}
	paying := apply(&shard.Pay{Hold: 1, Token: w.s.Event(0).Token(1), Amount: 2, Parts: []int64{1, 1}, Currency: [3]byte([]byte("EUR")), Method: []byte("card"), Grace: 1000})
	deadline += inventory.Retention
	step.Round = 2
	w.do(&StartRenewals{Campaign: Campaign{Nights: []uint32{0, 1}, Deadline: deadline}})
	w.do(step)
	apply(&shard.Settle{Checkout: paying.Number, Word: shard.ReportDeclined})
	if h, _ := w.s.Event(1).HoldInfo(1); paying.Err != nil || h.Expires != deadline {
		t.Fatalf("the deadline was moved during a payment, and the hold is %+v: %v", h, paying.Err)
	}
	w.now = deadline
	if out := apply(&shard.Hold{Event: 1, Seats: []uint32{0}, TTL: 1000, Holder: []byte("bob"), Buyer: true}); out.Err != inventory.ErrSeatsUnavailable {
		t.Errorf("a claim has ended renewals: %v", out.Err)
	}
	for n := uint32(1); n <= 3; n++ {
		out := apply(&shard.Expire{Limit: 2})
		if held := w.s.Event(1).Counts().Held; held != 3-n || n < 3 && !out.More || w.o.Renewal(n).Status != RenewalExpired {
			t.Fatalf("step %d leaves %d seats held: %+v", n, held, w.o.Renewal(n))
		}
	}
}

func TestARenewalKeepsItsOnlyNight(t *testing.T) {
	w := newWorld(t)
	w.do(&StartRenewals{Campaign: Campaign{Nights: []uint32{0}, Deadline: w.now + 1000}})
	w.do(&Renew{Campaign: 1, Round: 1, Terms: Terms{[]EventTerms{{Settings: 1}}}, Subscribers: []Subscriber{{Holder: []byte("ann"), Places: []WantedPlace{{Codes: []uint32{0}}}}}})
	if out := w.do(&DeleteEvent{ID: w.s.Event(0).ID()}); out.Err != shard.ErrHasBundles {
		t.Error(out.Err)
	}
}

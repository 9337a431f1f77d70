package checkout

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"time"

	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/internal/saga"
	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
)

func Play(d property.Dice, steps int) (map[string]int, error) {
	x, err := NewRun(d)
	if err == nil && x.Roll(3) == 2 {
		err = x.allowDisputes()
	}
	if err != nil {
		return nil, err
	}
	for i := range steps {
		name, err := x.step()
		if err == nil {
			err = x.Verify()
		}
		if err != nil {
			return x.tally, fmt.Errorf("step %d, %s: %w", i, name, err)
		}
	}
	if err := x.finish(); err != nil {
		return x.tally, fmt.Errorf("at the end: %w", err)
	}
	return x.tally, x.failRefundsLate()
}

// Run simulates a small venue ("house") with its log, a provider that misbehaves, leaders that may crash, and buyers. Times are
// in Unix milliseconds.
type Run struct {
	property.Dice
	house, replica *shard.State // the replica gets the same commands, and is restored at other times
	now            int64
	events         int  // the number of events ("nights"), 1 or 2
	area           bool // the venue has a standing area
	disputes       bool // buyers dispute payments

	rates failureRates

	provider     *fakeProvider
	leaders      []*process // the last one leads; the one before it may not know that yet
	pendingCalls []*pendingCall
	reports      []shard.Settle
	notices      []pendingNotice

	purchases   []*purchase         // indexed by the checkout's number minus 1
	promised    map[[2]uint32]int64 // refunds promised for a booking that still stands, by event and number
	oldBookings int                 // number of bookings without a checkout

	noFailures bool
	calls      int
	chooseFate func(saga.Ask) fate // if set, decides what happens to each call, in place of chance
	tally      map[string]int
}

// failureRates says how often things fail in a run. A rate of n means once in n times, and 0 means never.
type failureRates struct {
	call, report, death int  // of provider calls, of writing their results to the log, and of leaders
	silent              bool // the provider sends only webhooks that nothing else can replace
}

// forCall returns the failure rate for a kind of call. Captures and refunds are rare, so they fail more often.
func (r *failureRates) forCall(a saga.Ask) int {
	if a == saga.Capture || a == saga.Refund {
		return min(r.call, 2)
	}
	return r.call
}

type purchase struct {
	event, hold, try uint32 // try tells the checkouts of one hold apart
	amount           int64
	currency         [3]byte
	key              inventory.Key
	toldState        shard.CheckoutState // the first definite result, or 0 before there is one
	lapsed           bool                // the hold expired during the payment
	released         bool                // the buyer released the hold during the payment
	charge           string              // the provider's key of the charge
}

// Steps is the number of random steps in a run, after which the failures stop.
const Steps = 120

const startTime = int64(1_700_000_000_000)

func NewRun(d property.Dice) (*Run, error) {
	x := &Run{Dice: d, house: shard.New(), replica: shard.New(), now: startTime, events: 1 + d.Roll(2), tally: map[string]int{}, promised: map[[2]uint32]int64{}}
	x.area = d.Roll(3) == 0
	x.rates = failureRates{
		call: property.Pick(d, 0, 4, 3, 2), report: property.Pick(d, 0, 6, 3, 2), death: property.Pick(d, 0, 16, 6, 2),
		silent: d.Roll(2) == 0,
	}
	x.provider = newProvider(x)
	x.leaders = []*process{{since: x.now}}
	return x, x.open()
}

func (x *Run) open() error {
	seats := uint32(2 + x.Roll(3))
	spec := &seating.PlanSpec{Categories: 1, Sections: 1}
	for i := range seats {
		spec.Seats = append(spec.Seats, seating.PlanSeat{Row: i == 0, X: int32(i)})
	}
	if x.area {
		spec.Areas = []seating.PlanArea{{Capacity: 3}}
	}
	chart, plan := chartOf(1, seats, []byte("house")), chartOf(2, seats, spec.Encode())
	for _, s := range []*shard.State{x.house, x.replica} {
		for _, c := range []*shard.ChartChunk{chart, plan} {
			if err := s.PutChart(c); err != nil {
				return err
			}
		}
	}
	rules := inventory.Rules{PerHolder: property.Pick[uint32](x.Dice, 0, 0, 0, 3)} // 0 is no limit
	keys := property.Pick[uint32](x.Dice, 0, 0, 0, 4)
	for night := range x.events {
		c := &shard.CreateEvent{ID: fmt.Sprint("night:", night), Chart: chart.Sum, Plan: plan.Sum, Epoch: [16]byte{1}, Rules: rules, MaxKeys: keys}
		if out, err := x.do(c); err != nil || out.Err != nil {
			return fmt.Errorf("create: %w, %w", err, out.Err)
		}
	}
	return nil
}

// chartOf returns the command that stores doc as a chart. id stands in for its checksum.
func chartOf(id byte, seats uint32, doc []byte) *shard.ChartChunk {
	return &shard.ChartChunk{Sum: [32]byte{id}, Blob: sha256.Sum256(doc), Seats: seats, Size: uint32(len(doc)), Data: doc}
}

func (x *Run) do(c shard.Command) (shard.Result, error) {
	var a, b shard.Result
	x.house.Advance(x.now)
	x.replica.Advance(x.now)
	x.house.Apply(x.now, c, &a)
	x.replica.Apply(x.now, c, &b)
	if a.Err != b.Err || a.Number != b.Number || a.Checkout != b.Checkout || a.Expires != b.Expires || a.Replayed != b.Replayed {
		return a, fmt.Errorf("the leader and its replica must return the same result, but the leader returned %+v, the replica %+v", a, b)
	}
	if x.house.Digest() != x.replica.Digest() {
		return a, fmt.Errorf("the leader and its replica must have the same digest, but have %x and %x", x.house.Digest(), x.replica.Digest())
	}
	return a, nil
}

func (x *Run) digest() uint64 {
	x.house.Advance(x.now)
	x.replica.Advance(x.now)
	return x.house.Digest()
}

func (x *Run) settle(w shard.Settle) (shard.Result, error) {
	was, _ := x.house.Checkout(w.Checkout)
	out, err := x.do(&w)
	if err == nil && out.Checkout != was.State {
		x.tally[checkoutNames[was.State]+" to "+checkoutNames[out.Checkout]]++
		x.wake(w.Checkout)
	}
	return out, err
}

func (x *Run) restore() error {
	var b bytes.Buffer
	if _, err := x.replica.Freeze().WriteTo(&b); err != nil {
		return err
	}
	s, err := shard.Restore(&b, nil, 0)
	if err != nil {
		return err
	}
	if s.Digest() != x.replica.Digest() {
		return fmt.Errorf("a restored snapshot has the digest %x instead of %x", s.Digest(), x.replica.Digest())
	}
	x.replica = s
	return nil
}

// times returns the times for package saga. The process's clock runs with the log's.
func (x *Run) times() saga.Times {
	return saga.Times{Log: x.now, Run: time.Duration(x.now-startTime) * time.Millisecond, Jitter: 0.5}
}

func holdName(event, hold uint32) string { return fmt.Sprintf("h%d-%d", event, hold) }

func (x *Run) checkoutOf(charge string) (uint32, *purchase) {
	for i, p := range x.purchases {
		if p != nil && p.charge == charge {
			return uint32(i + 1), p
		}
	}
	return 0, nil
}

func moneyOf(amount int64, currency [3]byte) payment.Money {
	if currency == [3]byte{} {
		return payment.Money{}
	}
	return payment.Money{Amount: amount, Currency: string(currency[:])}
}

// fails is true once in n times, but never after failures have stopped.
func (x *Run) fails(n int) bool { return !x.noFailures && n > 0 && x.Roll(n) == n-1 }

type action struct {
	name string
	do   func(*Run) error
}

// actions is built from lists keyed by weight.
var actions = weighted(map[int][]action{
	24: {{"drive", (*Run).drive}},
	4:  {{"hold", (*Run).hold}, {"pay", (*Run).pay}},
	2:  {{"land", (*Run).arrive}, {"time", (*Run).wait}, {"notice", (*Run).deliverNotice}, {"cancel", (*Run).cancel}, {"late report", (*Run).reportLate}, {"provider", (*Run).providerMoves}, {"dispute", (*Run).disputePayment}},
	1: {
		{"release", (*Run).release}, {"extend", (*Run).extend}, {"block", (*Run).block}, {"book without a checkout", (*Run).bookOld},
		{"pay again", (*Run).payAgain}, {"take over", (*Run).takeOver}, {"sweep", (*Run).sweep}, {"restore", (*Run).restore},
		{"other payment", (*Run).otherPayment},
	},
})

func weighted(by map[int][]action) (all []action) {
	for _, n := range []int{24, 4, 2, 1} {
		for range n {
			all = append(all, by[n]...)
		}
	}
	return all
}

func (x *Run) step() (string, error) {
	a := property.Pick(x.Dice, actions...)
	return a.name, a.do(x)
}

//go:build slow && !race

package checkout

import (
	"fmt"
	"strings"
	"testing"

	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/internal/saga"
	"github.com/usherhq/usher/shard"
)

// fixedDice dice always give the same number for the same n.
type fixedDice map[int]int

func (d fixedDice) Roll(n int) int { return d[n] }

// story is what one buyer and one provider do. ends has the first letters of all states in which the
// checkout may end, with any crash: captured, refunded, voided, declined, failed, uncollected.
type story struct {
	name  string
	dice  fixedDice
	begin func(*Run)
	then  func(x *Run, step int, c *shard.CheckoutInfo) error // called before each step
	ends  string
}

// Results of the roll of 8 in fakeProvider.decide.
const (
	rollDeclined = 6
	rollPending  = 7
)

var stories = []story{
	{name: "paid", ends: "c"},
	{name: "taken at once", begin: func(x *Run) { x.provider.capturesAtOnce = 4 }, ends: "c"},
	{name: "declined", dice: fixedDice{8: rollDeclined}, ends: "d"},
	{name: "rejected", begin: func(x *Run) { x.provider.rejected[holdName(0, 1)] = true }, ends: "f"},
	{name: "good for once", begin: func(x *Run) { x.provider.singleUse = true }, ends: "c"},
	{name: "pending, then yes", dice: fixedDice{8: rollPending}, then: func(x *Run, step int, _ *shard.CheckoutInfo) error {
		if d := x.provider.find(holdName(0, 1), ""); step > 3 && d != nil && d.status == payment.Pending {
			d.status = payment.Authorized
			d.reserved = true
		}
		return nil
	}, ends: "c"},
	{name: "pending permanently", dice: fixedDice{8: rollPending}, ends: "v"},
	{name: "another amount", dice: fixedDice{5: 4}, begin: func(x *Run) { x.rates.call = 1 }, ends: "fv"},
	{name: "another amount at once", dice: fixedDice{5: 4}, begin: func(x *Run) {
		x.rates.call = 1
		x.provider.capturesAtOnce = 4
	}, ends: "fr"},
	{name: "released at step 3", then: onStep(3, (*Run).releaseFirst), ends: "cv"},
	{name: "released at step 1", then: onStep(1, (*Run).releaseFirst), ends: "v"},
	{name: "late", then: onStep(2, func(x *Run) error { x.now += 60_000; return x.sweep() }), ends: "cv"},
	{name: "late, and others have the seat", then: onStep(3, (*Run).sellToOthers), ends: "cv"},
	{name: "late, taken at once, and others have the seat", begin: func(x *Run) { x.provider.capturesAtOnce = 4 }, then: onStep(1, (*Run).sellToOthers), ends: "rv"},
	{name: "cancelled once booked", then: onceBooked(0, (*Run).cancelWhole), ends: "v"},
	{name: "cancelled while it is captured", then: onceBooked(4, (*Run).cancelWhole), ends: "rv"},
	{name: "cancelled once captured", then: onceBooked(6, (*Run).cancelWhole), ends: "rv"},
	{name: "one of two seats cancelled once booked", then: onceBooked(0, func(x *Run, c *shard.CheckoutInfo) error {
		return x.cancelOf(&shard.CancelSeats{Event: c.Event, Booking: c.Booking, Seats: []uint32{1}, Refund: 5_00})
	}), ends: "c"},
	{name: "let go once booked", then: onceBooked(0, func(x *Run, _ *shard.CheckoutInfo) error {
		if d := x.provider.find(holdName(0, 1), ""); d.status == payment.Authorized {
			d.status = payment.Voided
		}
		return nil
	}), ends: "u"},
}

func onStep(when int, do func(*Run) error) func(*Run, int, *shard.CheckoutInfo) error {
	return func(x *Run, step int, _ *shard.CheckoutInfo) error {
		if step != when {
			return nil
		}
		return do(x)
	}
}

// onceBooked calls do once, when the checkout is booked and step from has been reached.
func onceBooked(from int, do func(*Run, *shard.CheckoutInfo) error) func(*Run, int, *shard.CheckoutInfo) error {
	return func(x *Run, step int, c *shard.CheckoutInfo) error {
		if step < from || c.Booking == 0 || x.tally["story"] > 0 {
			return nil
		}
		x.tally["story"]++
		return do(x, c)
	}
}

func (x *Run) releaseFirst() error {
	_, err := x.do(&shard.Release{Hold: 1})
	return err
}

func (x *Run) sellToOthers() error {
	x.now += 60_000
	_, err := x.do(&shard.Hold{Seats: []uint32{0}, TTL: 60_000, Holder: []byte("bob")})
	return err
}

func (x *Run) cancelWhole(c *shard.CheckoutInfo) error {
	return x.cancelOf(&shard.CancelSeats{Event: c.Event, Booking: c.Booking})
}

func (x *Run) cancelOf(c *shard.CancelSeats) error {
	out, err := x.cancelSeats(c)
	if err == nil {
		err = out.Err
	}
	return err
}

// tableCase is one cell of the table.
type tableCase struct {
	story        *story
	ask          saga.Ask // the first call of this kind has the fate
	fate         fate
	death        int  // the step before which the leader crashes; -1: it does not
	keepsRunning bool // the leader does not crash, but continues without knowing that another one leads
	voidIsFinal  bool // a Void also prevents a payment that has not arrived yet
}

// play returns the first letter of the state in which the checkout ends.
func (k *tableCase) play() (byte, error) {
	x, err := NewRun(k.story.dice)
	if err != nil {
		return 0, err
	}
	x.provider.voidIsFinal = k.voidIsFinal
	if k.story.begin != nil {
		k.story.begin(x)
	}
	x.chooseFate = func(a saga.Ask) fate {
		if a == k.ask && x.tally["had"] == 0 {
			x.tally["had"]++
			return k.fate
		}
		return fateAnswered
	}
	var held shard.Result
	held, err = x.do(&shard.Hold{Seats: []uint32{0, 1}, TTL: 20_000, Holder: []byte("ann")})
	if err != nil || held.Err != nil {
		return 0, fmt.Errorf("hold: %w, %w", err, held.Err)
	}
	x.now++
	if err := x.startCheckout(&shard.Pay{Hold: 1, Amount: 12_50, Currency: [3]byte{'E', 'U', 'R'}, Method: []byte("till"), Grace: 5_000}); err != nil {
		return 0, err
	}
	for step := range tableSteps {
		if err := k.step(x, step); err != nil {
			return 0, fmt.Errorf("step %d: %w", step, err)
		}
	}
	if err := x.finish(); err != nil {
		return 0, err
	}
	c, _ := x.house.Checkout(1)
	return checkoutNames[c.State][0], nil
}

// tableSteps is greater than the number of steps in the longest story.
const tableSteps = 14

func (k *tableCase) step(x *Run, step int) error {
	c, _ := x.house.Checkout(1)
	if k.story.then != nil {
		if err := k.story.then(x, step, &c); err != nil {
			return err
		}
	}
	if step == k.death {
		before := x.leader()
		x.now++
		x.crash(before)
		if k.keepsRunning {
			x.leaders = append([]*process{before}, x.leaders...)
		}
	}
	moved := false
	for _, l := range x.leaders {
		jobs := l.jobs
		if l == x.leader() {
			jobs = x.openJobs(l)
		}
		for _, j := range jobs {
			did, err := x.advance(l, j)
			if err != nil {
				return err
			}
			moved = moved || did
		}
	}
	if !moved {
		x.now += 50
		if err := x.arrive(); err != nil {
			return err
		}
	}
	return x.Verify()
}

// TestSagasEveryDeath plays each story with each fate of the first call of each kind. Before each step the
// leader crashes, or another one takes over without its knowledge. With -v it prints the final states.
func TestSagasEveryDeath(t *testing.T) {
	t.Parallel()
	cases := 0
	var table strings.Builder
	for i := range stories {
		story := &stories[i]
		seen := ""
		for _, ask := range []saga.Ask{saga.Authorize, saga.Lookup, saga.Capture, saga.Void, saga.Refund} {
			for f := fateAnswered; f <= fateNotDone; f++ {
				if f == fateAnswered && ask != saga.Authorize {
					continue
				}
				row := ""
				for death := -1; death < tableSteps; death++ {
					cell := ""
					for variant := range 4 {
						k := &tableCase{story, ask, f, death, variant&1 == 1, variant&2 == 2}
						cases++
						end, err := k.play()
						if err != nil {
							t.Fatalf("%s; %s of the first %v; death before step %d (old leader keeps running: %v); a void is final: %v: %v", story.name, fateNames[f], ask, death, k.keepsRunning, k.voidIsFinal, err)
						}
						if !strings.ContainsRune(story.ends, rune(end)) {
							t.Errorf("%s; %s of the first %v; death before step %d (old leader keeps running: %v); a void is final: %v: it ends as %c, not as one of %s", story.name, fateNames[f], ask, death, k.keepsRunning, k.voidIsFinal, end, story.ends)
						}
						if !strings.ContainsRune(cell, rune(end)) {
							cell += string(end)
						}
						if !strings.ContainsRune(seen, rune(end)) {
							seen += string(end)
						}
					}
					row += fmt.Sprintf(" %-2s", cell)
				}
				fmt.Fprintf(&table, "%-46s %-9v %-11s%s\n", story.name, ask, fateNames[f], row)
			}
		}
		if len(seen) != len(story.ends) {
			t.Errorf("%s ends only as %s, but %s are listed as possible", story.name, seen, story.ends)
		}
	}
	t.Logf("%d cases; the columns are: nobody dies, death before step 0, 1, 2 …\n%s", cases, table.String())
}

var fateNames = [...]string{"answered", "lost", "unanswered", "slow", "stray", "twice", "refused", "not done"}

package seats

import (
	"fmt"
	"slices"

	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/shard"
)

// BundleRun tests bundles across groups that each have their own clock and model.
type BundleRun struct {
	property.Dice
	runs         []*Run // group n is runs[n-1]
	coordinators []*coordinator
	delayed      []pendingCommand // commands that will arrive late or once more
	made         int              // number of coordinators so far
	tally        map[string]int

	accounts map[checkoutKey]*providerAccount
}

type pendingCommand struct {
	to uint16
	op Op
}

func NewBundleRun(d property.Dice) (*BundleRun, error) {
	x := &BundleRun{Dice: d, tally: map[string]int{}, accounts: map[checkoutKey]*providerAccount{}}
	for range 2 + d.Roll(2) {
		r, err := newGroup(d, int64(d.Roll(3))*700, 1+d.Roll(2))
		if err != nil {
			return nil, err
		}
		x.runs = append(x.runs, r)
	}
	return x, nil
}

func (x *BundleRun) state(group uint16) *shard.State { return x.runs[group-1].state }

// send may delay or duplicate the command, or lose its result. answered is false if the sender does not know the result.
func (x *BundleRun) send(to uint16, op Op) (out shard.Result, answered bool, err error) {
	switch x.Roll(14) {
	case 0:
		x.delayed = append(x.delayed, pendingCommand{to, op})
		return out, false, nil
	case 1:
		x.delayed = append(x.delayed, pendingCommand{to, op})
	case 2:
		return out, false, x.runs[to-1].Do(op) // the command arrived, but its result was lost
	}
	return x.sendReliably(to, op)
}

func (x *BundleRun) sendReliably(to uint16, op Op) (out shard.Result, answered bool, err error) {
	err = x.runs[to-1].Do(op)
	return x.runs[to-1].last, true, err
}

func (x *BundleRun) deliver() error {
	if len(x.delayed) == 0 {
		return nil
	}
	i := x.Roll(len(x.delayed))
	late := x.delayed[i]
	if x.Roll(3) > 0 { // otherwise it arrives once more later
		x.delayed = slices.Delete(x.delayed, i, i+1)
	}
	x.tally["late "+commandName(late.op)]++
	return x.runs[late.to-1].Do(late.op)
}

// Step makes a random step, and checks what must hold at any time. The number of cases for a step is its weight.
func (x *BundleRun) Step() error {
	run := x.runs[x.Roll(len(x.runs))]
	var err error
	switch x.Roll(21) {
	case 16, 17, 18:
		err = x.collect()
	case 0:
		err = x.start()
	case 1, 2, 3, 4, 5, 6:
		err = x.coordinate()
	case 7, 8:
		err = x.drive()
	case 9:
		err = x.deliver()
	case 10, 11, 19, 20:
		err = x.useHold()
	case 12:
		err = run.Wait()
	default:
		name := property.Pick(x.Dice, groupActions...)
		if err = run.Actions()[name](); err != nil {
			err = fmt.Errorf("%s: %w", name, err)
		}
	}
	if err == nil {
		err = run.Verify()
	}
	if err == nil {
		err = x.Check()
	}
	return err
}

var groupActions = []string{
	"claim", "claim", "choose", "choose", "extend", "release", "book", "pay", "pay again", "cancel", "trim", "deliver", "block", "allot", "expire", "sweep", "time",
	"clock back", "retry", "reload", "reload", "freeze", "thaw", "grind", "grind bundles",
}

func (x *BundleRun) useHold() error {
	home := uint16(1 + x.Roll(len(x.runs)))
	state := x.state(home)
	run := x.runs[home-1]

	var standing []*ModelBundle
	for _, bundle := range run.m.Bundles {
		if bundle.FirstHold() == nil {
			continue
		}
		if bundle.State != shard.BundleEnded || property.OneIn(x.Dice, 16) {
			standing = append(standing, bundle)
		}
	}
	if len(standing) == 0 {
		return nil
	}
	bundle := standing[len(standing)-1-x.Roll(min(3, len(standing)))]
	first := bundle.Parts[0]
	token := state.Event(first.Event).Token(first.Part.Hold)
	var amounts []int64
	for i := range bundle.Parts {
		amounts = append(amounts, int64(100+i))
	}

	// Commands on the first part act on the whole bundle.
	switch x.Roll(10) {
	case 0:
		return run.Do(&shard.Extend{Event: first.Event, Hold: first.Part.Hold, Token: token, TTL: run.TTL()})
	case 1:
		return run.Do(&shard.Release{Event: first.Event, Hold: first.Part.Hold, Token: token})
	case 2:
		return run.Do(&shard.Cancel{Event: first.Event, Booking: first.Booking})
	case 3:
		return run.Do(&shard.CancelSeats{Event: first.Event, Booking: first.Booking})
	case 4, 5, 6:
		return run.Do(x.payFor(first, token, amounts))
	}
	return run.Do(&shard.Book{
		Event: first.Event, Hold: first.Part.Hold, Token: token, Amount: amounts[0], Parts: amounts,
		Currency: [3]byte{'E', 'U', 'R'}, Payment: []byte("pay_1"),
	})
}

func (x *BundleRun) payFor(p ModelPart, token uint64, amounts []int64) Op {
	c := &shard.Pay{
		Event: p.Event, Hold: p.Part.Hold, Token: token, Parts: amounts, Currency: euros, Method: []byte("sandbox"), Grace: property.Pick[int64](x.Dice, 0, 900, 30_000),
	}
	for _, a := range amounts {
		c.Amount += a
	}
	return c
}

func playBundles(d property.Dice, steps int) (property.Tally, error) {
	x, err := NewBundleRun(d)
	if err != nil {
		return nil, err
	}
	return x.tally, property.Play(steps, x.Step, x.Finish)
}

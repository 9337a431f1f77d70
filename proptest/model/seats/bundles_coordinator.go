package seats

import (
	"fmt"
	"slices"

	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// coordinator makes a bundle by two-phase commit, one command a step. It prepares the groups in ascending order.
type coordinator struct {
	home   uint16
	send   sender
	begin  *shard.Begin
	wanted []wanted    // by group, ascending
	claim  shard.Claim // the terms that the claims in all groups share

	// These fields are the coordinator's progress, which a crash loses. bundle is the bundle's number in its home group.
	bundle uint32
	parts  []shard.Part     // the prepared parts, the home group's first
	next   int              // index of the next group to prepare
	failed bool             // a group has refused, so the bundle must be aborted
	unsent []pendingCommand // commands that still have to be sent and acknowledged
	step   coordinatorStep
}

type wanted struct {
	group uint16
	items []inventory.Item
}

type coordinatorStep int

const (
	stepBegin coordinatorStep = iota
	stepPrepare
	stepDecide
	stepTell
)

func (x *BundleRun) start() error {
	if len(x.coordinators) >= 3 {
		return nil
	}
	x.made++
	c := &coordinator{home: uint16(1 + x.Roll(len(x.runs))), send: x.send}
	home := x.runs[c.home-1]
	c.begin = &shard.Begin{Wait: 1 + int64(x.Roll(4_000)), Key: inventory.Key{Hash: [16]byte{7, byte(x.made), byte(x.made >> 8)}}}
	if property.OneIn(x.Dice, 5) {
		c.begin.Key = inventory.Key{}
	}
	c.claim = shard.Claim{TTL: home.TTL(), Holder: home.Holder(), Admitted: home.Admitted(), Lease: property.OneIn(x.Dice, 6)}

	for i, r := range x.runs {
		group := uint16(i + 1)
		if group != c.home && len(x.runs) > 2 && x.Roll(3) == 0 {
			continue
		}
		w := wanted{group: group}
		for no, e := range r.m.Events {
			if no == 0 || x.Roll(2) == 0 {
				w.items = append(w.items, inventory.Item{Event: uint32(no), Seats: r.Places(e, 2)})
			}
		}
		c.wanted = append(c.wanted, w)
		if group != c.home {
			c.begin.Groups = append(c.begin.Groups, group)
		}
	}
	x.coordinators = append(x.coordinators, c)
	return nil
}

// coordinate makes one coordinator's next step, after which the coordinator may crash.
func (x *BundleRun) coordinate() error {
	if len(x.coordinators) == 0 {
		return x.start()
	}
	i := x.Roll(len(x.coordinators))
	c := x.coordinators[i]
	done, err := x.advance(c)
	if err != nil {
		return fmt.Errorf("coordinator of bundle %d with home group %d, step %d: %w", c.bundle, c.home, c.step, err)
	}
	crashes := property.OneIn(x.Dice, 12)
	if done || crashes {
		x.coordinators = slices.Delete(x.coordinators, i, i+1)
	}
	if !crashes {
		return nil
	}
	if !done {
		x.tally[fmt.Sprintf("died at step %d", c.step)]++
	}
	if x.Roll(2) == 0 { // the caller may retry the request with the same key
		x.coordinators = append(x.coordinators, &coordinator{home: c.home, send: c.send, begin: c.begin, claim: c.claim, wanted: c.wanted})
	}
	return nil
}

// advance sends one command. Without a result, it sends the command again next time.
func (x *BundleRun) advance(c *coordinator) (done bool, err error) {
	switch c.step {
	case stepBegin:
		out, ok, err := c.send(c.home, c.begin)
		if ok {
			c.bundle = out.Number
			c.step = stepPrepare
			done = out.Err != nil || out.Bundle != shard.BundleOpen // or it was decided before
		}
		return done, err
	case stepPrepare:
		return false, x.prepare(c)
	case stepDecide:
		return false, x.decide(c)
	}
	return x.tellNext(c)
}

func (x *BundleRun) prepare(c *coordinator) error {
	next := c.wanted[c.next]
	claim := c.claim
	claim.Items = next.items
	claim.Txn = shard.Txn{Home: c.home, Bundle: c.bundle}
	if next.group == c.home {
		claim.Txn.Home = 0 // a group calls itself 0
	}
	out, answered, err := c.send(next.group, &claim)
	if err != nil || !answered {
		return err
	}
	if out.Err != nil {
		x.tally["prepare refused"]++
		c.failed = true
		c.step = stepDecide
		return nil
	}
	var parts []shard.Part
	for _, g := range out.Granted {
		p := shard.Part{Group: next.group, Event: g.Event, Hold: g.Hold}
		if next.group == c.home {
			p.Group = 0
		}
		parts = append(parts, p)
	}
	if next.group == c.home {
		c.parts = append(parts, c.parts...)
	} else {
		c.parts = append(c.parts, parts...)
	}
	c.next++
	if c.next == len(c.wanted) {
		c.step = stepDecide
	}
	return nil
}

func (x *BundleRun) decide(c *coordinator) error {
	d := &shard.Decide{Bundle: c.bundle, Commit: !c.failed, TTL: c.claim.TTL, Parts: c.parts}
	out, answered, err := c.send(c.home, d)
	if err != nil || !answered {
		return err
	}
	switch {
	case out.Err == inventory.ErrIdempotencyFull:
		c.failed = true // there is no room for the key's result, so give up
		return nil
	case out.Err == shard.ErrBundleEnded:
		x.tally["commit too late"]++
	case out.Err != nil:
		return fmt.Errorf("commit: %w", out.Err)
	default:
		x.tally[fmt.Sprintf("decided %d", out.Bundle)]++
	}
	c.step = stepTell
	for _, g := range c.begin.Groups {
		c.unsent = append(c.unsent, x.stateCommand(c.home, c.bundle, g))
	}
	return nil
}

func (x *BundleRun) stateCommand(home uint16, n uint32, group uint16) pendingCommand {
	resolve := &shard.Resolve{Txn: shard.Txn{Home: home, Bundle: n}, State: shard.BundleEnded}
	s := x.state(home)
	bundle, ok := s.Bundle(n)
	if !ok {
		return pendingCommand{group, resolve} // forgotten, so it ended long ago
	}
	resolve.State = bundle.State
	for _, p := range bundle.Parts {
		if p.Group == group {
			resolve.Parts = append(resolve.Parts, p)
		}
	}

	// The bundle's first part says whether it has expired, and how it was paid.
	if len(bundle.Parts) == 0 || bundle.Parts[0].Group != 0 {
		return pendingCommand{group, resolve}
	}
	first := bundle.Parts[0]
	h, _ := s.Event(first.Event).HoldInfo(first.Hold)
	resolve.Expired = h.State == inventory.HoldExpired
	if booking, ok := s.Event(first.Event).BookingInfo(first.Booking); ok {
		resolve.Currency = booking.Currency
		resolve.Payment = []byte(booking.Payment)
	}
	return pendingCommand{group, resolve}
}

func (x *BundleRun) tellNext(c *coordinator) (done bool, err error) {
	if len(c.unsent) == 0 {
		return true, nil
	}
	command := c.unsent[0]
	_, ok, err := c.send(command.to, command.op)
	if err != nil || !ok {
		return false, err
	}
	c.unsent = c.unsent[1:]
	if resolve, ok := command.op.(*shard.Resolve); ok {
		c.unsent = append(c.unsent, pendingCommand{c.home, &shard.Ack{Bundle: c.bundle, Group: command.to, State: resolve.State}})
	}
	return len(c.unsent) == 0, nil
}

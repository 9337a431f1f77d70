package seats

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

func (x *BundleRun) busy(group uint16) []shard.BundleInfo {
	list := x.state(group).BusyBundles(nil)
	slices.SortFunc(list, func(a, b shard.BundleInfo) int { return cmp.Compare(a.Number, b.Number) })
	return list
}

// drive makes one step of the driver, the leader's job that finishes bundles whose coordinator has crashed.
func (x *BundleRun) drive() error {
	group := uint16(1 + x.Roll(len(x.runs)))
	list := x.busy(group)
	if len(list) == 0 {
		return nil
	}
	err := x.advanceBundle(group, list[x.Roll(len(list))], x.send)
	if err != nil {
		err = fmt.Errorf("driver of group %d: %w", group, err)
	}
	return err
}

// sender sends a command to a group. The boolean is false if the caller gets no result.
type sender func(to uint16, op Op) (shard.Result, bool, error)

func (x *BundleRun) advanceBundle(group uint16, b shard.BundleInfo, send sender) error {
	switch {
	case b.Home != 0:
		return x.advanceParticipant(group, b, send)
	case b.State == shard.BundleOpen:
		_, _, err := send(group, &shard.Decide{Bundle: b.Number, Late: true})
		return err
	}

	to := property.Pick(x.Dice, b.Pending...)
	return x.tellAndAck(group, b.Number, to, send)
}

func (x *BundleRun) tellAndAck(home uint16, n uint32, to uint16, send sender) error {
	resolve := x.stateCommand(home, n, to)
	_, answered, err := send(to, resolve.op)
	if err != nil || !answered || property.OneIn(x.Dice, 6) { // the driver crashes before it can acknowledge
		return err
	}
	_, _, err = send(home, &shard.Ack{Bundle: n, Group: to, State: resolve.op.(*shard.Resolve).State})
	return err
}

// advanceParticipant asks the home group for a bundle's state. A Decide with Late aborts an open bundle only after its deadline.
func (x *BundleRun) advanceParticipant(group uint16, b shard.BundleInfo, send sender) error {
	out, ok, err := send(b.Home, &shard.Decide{Bundle: b.At, Late: true})
	if err != nil || !ok || out.Bundle == shard.BundleOpen {
		return err
	}
	x.tally["a guest asked"]++
	_, _, err = send(group, x.stateCommand(b.Home, b.At, group).op)
	return err
}

// Finish stops all coordinators, and lets a driver without failures finish everything. All groups must then agree.
func (x *BundleRun) Finish() error {
	x.coordinators = nil
	for range x.Roll(4) {
		if err := x.deliver(); err != nil {
			return err
		}
	}
	x.delayed = nil

	if err := errors.Join(x.finishCheckouts(), x.finishAll(4_001)); err != nil { // just past the longest Begin.Wait
		return err
	}
	if err := x.checkAgreed(); err != nil {
		return err
	}

	// Let every hold expire. No seat and no money may be left over.
	if err := x.finishAll(inventory.MaxTTL); err != nil {
		return err
	}
	for i, r := range x.runs {
		if err := r.Sweep(); err != nil {
			return fmt.Errorf("group %d: %w", i+1, err)
		}
	}
	if err := errors.Join(x.finishCheckouts(), x.finishAll(1), x.checkAgreed(), x.checkMoney(), x.checkNothingHeld()); err != nil {
		return err
	}
	for _, r := range x.runs {
		if err := errors.Join(r.Verify(), r.Thaw()); err != nil {
			return err
		}
	}
	return nil
}

func (x *BundleRun) finishAll(wait int64) error {
	for _, r := range x.runs {
		r.WaitUntil(r.Time() + wait)
	}
	for range 100 {
		left := 0
		for i := range x.runs {
			group := uint16(i + 1)
			for _, b := range x.busy(group) {
				left++
				if err := x.advanceBundle(group, b, x.sendReliably); err != nil {
					return err
				}
			}
		}
		if left == 0 {
			return nil
		}
	}
	for i := range x.runs {
		if left := x.busy(uint16(i + 1)); len(left) > 0 {
			return fmt.Errorf("a driver must finish every bundle, but after 100 rounds group %d still has unfinished ones: %+v", i+1, left)
		}
	}
	return nil
}

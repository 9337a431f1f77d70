//go:build linux

package main

import (
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/proptest/sim/internal/kernel"
	"github.com/usherhq/usher/proptest/sim/internal/plan"
)

// timeMayJump reports whether the clock by which a group expires holds may jump. That takes a wrong wall clock and a boot, since
// a node that boots has only its wall clock to tell how long it was off.
func timeMayJump() bool {
	if !hasFault(plan.ClockJump) {
		return false
	}
	if script.EarlyFaults { // the wall clock may already be wrong at the first boot
		return true
	}

	// These faults can make a node boot, or start with an empty disk.
	return hasFault(plan.PowerLoss, plan.PowerInSync, plan.CrashInInstall, plan.LoseDisk, plan.FlipBit, plan.FailedSync, plan.Join)
}

// expiryWindow returns the shortest and the longest time, by the simulator's clock, that a hold of shortTTL may last.
func expiryWindow() (shortest, longest time.Duration) {
	if timeMayJump() {
		return 0, never
	}
	var cutOff, delays time.Duration // how long a replica may get no entries, and how long it may get them late
	for _, f := range script.Faults {
		cutOff += f.For
		switch f.Kind {
		case plan.SlowDisk, plan.HungDisk, plan.Delay, plan.Pause:
			delays += f.For
		}
	}

	// Two clocks may drift in opposite directions, over the life of the hold, a margin of 3 s, and the time in which a replica
	// gets no entries.
	drift := (shortTTL + 3*time.Second + cutOff) * 2 * time.Duration(script.DriftPPM) / 1e6
	const followerLag = 200 * time.Millisecond // a follower's clock is corrected only beyond 100 ms, and entries take a while
	// The delays count both ways: a replica whose clock lags by them may stamp the hold while another reads it, or the reverse.
	return max(0, shortTTL-drift-delays-followerLag), shortTTL + drift + delays + 5*followerLag
}

// abandon records that a short hold's seats become free at some time after its earliest possible expiry.
func (b *buyer) abandon(claimed time.Duration) {
	count("hold expired")
	shortest, _ := expiryWindow()
	b.recordOp(free, claimed+shortest, never)
}

func (b *buyer) checkExpiry(claimed callTimes) {
	isOverAt := func(at time.Duration) bool {
		time.Sleep(at - kernel.Now())
		h := b.readHold(b.hold.HoldID)
		return h.Status != engine.HoldHeld || !h.ServerTime.Before(h.ExpiresAt) // the status waits for the leader's sweep
	}
	shortest, longest := expiryWindow()
	earliest := claimed.start + shortest
	justBefore := earliest - kernel.Between(0, 400*time.Millisecond)
	if isOverAt(justBefore) && kernel.Now() < earliest { // a slow read may end after earliest, and then proves nothing
		fail("expiry", "%s's hold of %v has expired after %v", b.holder, shortTTL, kernel.Now()-claimed.start)
	}
	if longest < 3*shortTTL && !isOverAt(claimed.end+longest) { // a longer wait would prolong the run
		fail("expiry", "%s's hold of %v has not expired after %v", b.holder, shortTTL, longest)
	}
}

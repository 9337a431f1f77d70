//go:build linux

package main

import (
	"context"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/proptest/sim/internal/kernel"
	"github.com/usherhq/usher/proptest/sim/internal/plan"
)

// timeMayJump reports whether a group's time may jump. A node has only its wall clock to tell how long it was off.
func timeMayJump() bool {
	return hasFault(plan.ClockJump) &&
		(script.EarlyFaults || hasFault(plan.PowerLoss, plan.PowerInSync, plan.CrashInInstall, plan.LoseDisk, plan.FlipBit, plan.FailedSync, plan.Join))
}

// expiryWindow returns the least and the most true time for which a hold of shortTTL may last.
func expiryWindow() (least, most time.Duration) {
	if timeMayJump() {
		return 0, never
	}
	var apart, delays time.Duration // for so long a replica may get no entries, or get them late
	for _, f := range script.Faults {
		if apart += f.For; f.Kind == plan.SlowDisk || f.Kind == plan.HungDisk || f.Kind == plan.Delay || f.Kind == plan.Pause {
			delays += f.For
		}
	}
	drift := (shortTTL + 3*time.Second + apart) * 2 * time.Duration(script.DriftPPM) / 1e6
	const following = 200 * time.Millisecond // a follower's clock is corrected only beyond 100 ms, and entries take a while
	// A replica that has lost the delays may stamp the hold, and one that has not may read it.
	return max(0, shortTTL-drift-delays-following), shortTTL + drift + delays + 5*following
}

// abandon lets a hold of shortTTL expire.
func (b *buyer) abandon(claimed time.Duration) {
	count("hold expired")
	least, _ := expiryWindow()
	b.did(free, claimed+least, never)
}

// checkExpiry reads such a hold shortly before it may expire, and when it must have.
func (b *buyer) checkExpiry(claimed span) {
	isOverAt := func(at time.Duration) bool {
		time.Sleep(at - kernel.Now())
		h := read(b.holder+" reads the hold", func(ctx context.Context, e *engine.Engine) (engine.Hold, error) {
			return e.HoldByID(ctx, b.hold.HoldID)
		})
		return h.Status != engine.HoldHeld || !h.ServerTime.Before(h.ExpiresAt) // the status waits for the leader's sweep
	}
	least, most := expiryWindow()
	earliest := claimed.start + least
	if isOverAt(earliest-kernel.Between(0, 400*time.Millisecond)) && kernel.Now() < earliest {
		fail("expiry", "%s's hold of %v has expired after %v", b.holder, shortTTL, kernel.Now()-claimed.start)
	}
	if most < 3*shortTTL && !isOverAt(claimed.end+most) { // a longer wait would prolong the run
		fail("expiry", "%s's hold of %v has not expired after %v", b.holder, shortTTL, most)
	}
}

//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/objectstore/storetest"
	"github.com/usherhq/usher/proptest/sim/internal/kernel"
	"github.com/usherhq/usher/proptest/sim/internal/plan"
	"github.com/usherhq/usher/raftfsm"
)

const restoredName = "restored"

var bucket = new(storetest.Memory)

var backupFaulted bool

// checkRestores restores the latest moment, which must have everything, and a moment of the sale, which must be a consistent cut.
func checkRestores() {
	moments := chooseMoments()

	// Flush the backup, and copy it. After a fault, its status must be truthful about gaps.
	var store *storetest.Memory
	var status engine.BackupStatus
	eventually("backup", func() error {
		return inspect(anyNode(), func(ctx context.Context, e *engine.Engine) error {
			err := e.Admin().FlushBackup(ctx)
			store = bucket.Clone()
			status = e.BackupStatus()
			if err != nil || !backupFaulted {
				return err
			}
			return checkPromises(ctx, store, status, moments)
		})
	})

	for _, n := range members() {
		n.stayDown()
	}
	oldest := restore(engine.BackupSource{Store: store}, checkState).Oldest

	// Pick a moment after the oldest that the restore and the status report. Only a fault excuses a gap.
	isCovered := func(at time.Time) bool {
		if backupFaulted && inGap(status, at) {
			return false
		}
		return at.After(oldest) && at.After(status.Oldest)
	}
	if i := slices.IndexFunc(moments, isCovered); i >= 0 {
		restore(engine.BackupSource{Store: store, At: moments[i]}, func(ctx context.Context, e *engine.Engine) error {
			return checkCut(ctx, e, moments[i].Sub(kernel.Start))
		})
		count("restore to a moment")
	}

	// mayChange is false while a node may have corrupt files, or is being replaced.
	if script.Disaster != "" && mayChange(nil) {
		checkDisaster(store)
	}
}

// chooseMoments returns some moments of the sale in a random order. It returns none if wall clocks jump, because a restore finds
// a moment by the wall clock of the node that wrote the backup.
func chooseMoments() (moments []time.Time) {
	const maxMoments = 8
	saleStart := saleEnd - script.Length
	first := saleStart + kernel.Between(0, 5*time.Second)
	if hasFault(plan.ClockJump) {
		return nil
	}
	for at := first; at < kernel.Now() && len(moments) < maxMoments; at += 5 * time.Second {
		moments = append(moments, kernel.Start.Add(at))
	}
	rand.Shuffle(len(moments), func(i, j int) { moments[i], moments[j] = moments[j], moments[i] })
	return moments
}

// damageBackup deletes or corrupts one object. It picks a directory first, since nearly all objects are log segments.
func damageBackup(f plan.Fault) {
	dirs := []string{"log/", "log/", "base/", "checkpoints/", "erasures/", ""}
	names := bucket.Names(dirs[rand.N(len(dirs))])
	if len(names) == 0 {
		return
	}
	name := names[rand.N(len(names))]
	announce(f, name)
	backupFaulted = true
	if f.Kind == plan.CorruptObject {
		bucket.Corrupt(name)
		return
	}
	until("the store has deleted "+name, func() bool { return bucket.Delete(context.Background(), name) == nil })
}

// checkBackupAlarm fails the run if a node logs a problem of the backup that no injected fault explains.
func checkBackupAlarm(line string) {
	if !strings.Contains(line, "continuous backup has") {
		return
	}
	reportsLoss := strings.Contains(line, "corrupt backup") || strings.Contains(line, "has lost")
	unexplainedLoss := reportsLoss && !backupFaulted
	if strings.Contains(line, "no vector clock") || unexplainedLoss {
		fail("backup", "%s", line)
	}
}

func startBucket() {
	bucket.SetFault(func(context.Context, storetest.Op, string) error {
		time.Sleep(kernel.Between(time.Millisecond, 50*time.Millisecond))
		if outages[plan.StoreDown] > 0 || kernel.OneIn(50) {
			return errors.New("the object store is down")
		}
		return nil
	})
}

func inGap(status engine.BackupStatus, at time.Time) bool {
	return slices.ContainsFunc(status.Gaps, func(g engine.BackupGap) bool { return !at.Before(g.From) && at.Before(g.To) })
}

// checkPromises checks that the backup can restore each moment that its status claims to cover.
func checkPromises(ctx context.Context, store *storetest.Memory, status engine.BackupStatus, moments []time.Time) error {
	for _, at := range append(moments, time.Time{}) { // the zero time asks for the latest moment
		if inGap(status, at) {
			count("moment in a gap")
		} else if at.IsZero() || !at.Before(status.Oldest) {
			if _, err := engine.VerifyFrom(ctx, engine.BackupSource{Store: store, At: at}); err != nil {
				return fmt.Errorf("the backup has the gaps %v, but a restore to %v fails: %w", status.Gaps, at, err)
			}
		}
	}
	return nil
}

func (n *node) restoreDisk(from engine.BackupSource, o engine.RestoreOptions) (report *engine.RestoreReport) {
	n.process = n.NewProcess()
	n.engine = nil
	n.process.Go(func() {
		var err error
		report, err = engine.RestoreFrom(context.Background(), from, n.dataDir(), o)
		if err != nil {
			fail("restore", "to %v: %v", from.At, err)
		}
		note("restored to %v", report.Cut.Sub(kernel.Start))
		n.process.Kill()
	})
	<-n.process.Ended()
	n.PowerOff() // what the restore has reported must be on the disk
	n.PowerOn()
	return report
}

// restore opens a restored node, and waits until it passes a check. The node cannot reach the provider, so its payments stay as
// they are.
func restore(from engine.BackupSource, check func(context.Context, *engine.Engine) error) *engine.RestoreReport {
	outages[plan.ProviderDown]++
	n := &node{Host: &kernel.Host{Name: restoredName, Disk: kernel.NewDisk(restoredName, script.SyncTime)}}
	report := n.restoreDisk(from, engine.RestoreOptions{Live: true})
	n.process = n.NewProcess()
	n.process.Go(func() {
		c := engine.Config{Dir: n.dataDir(), Clock: n.process, Logger: slog.New(&logHandler{source: n.Name}), Payments: providers()}
		tune(&c, raftfsm.Tuning{FileSystem: n.fileSystem})
		e, err := engine.Open(context.Background(), c)
		if err != nil {
			fail("restore", "to %v: the data directory does not open: %v", report.Cut, err)
		}
		n.engine = e
	})
	until("the restored node is ready", func() bool { return n.running() != nil })
	eventually("restore", func() error { return inspect(n, check) })
	n.process.Kill()
	return report
}

func checkCut(ctx context.Context, e *engine.Engine, moment time.Duration) error {
	// Creating a map draws from the run's seed. Both are created here, before any call, so that known seeds replay as they are.
	booked := map[string][]string{} // the seats of the restored bookings, by event
	missing := map[string]*buyer{}  // by event, the buyer of the earliest booking that the restore lacks
	if err := checkCutSeats(ctx, e, moment, booked); err != nil {
		return err
	}
	if err := checkCutBookings(ctx, e, moment, missing); err != nil {
		return err
	}
	const isLatest = false
	return errors.Join(checkImports(ctx, e, isLatest), checkRevocations(ctx, e), enginetest.Check(e))
}

// checkCutSeats checks that each seat map shows exactly the seats of the restored bookings, so that a multi-event booking is in
// all its events or in none. booked must be empty.
func checkCutSeats(ctx context.Context, e *engine.Engine, moment time.Duration, booked map[string][]string) error {
	var created []*event

	for _, ev := range events {
		if _, err := e.Event(ctx, ev.id); errors.Is(err, engine.ErrUnknownEvent) { // the cut may be from before the sale
			continue
		}
		created = append(created, ev)
		page, err := e.Bookings(ctx, engine.BookingQuery{EventID: ev.id, Status: engine.BookingBooked, Limit: 1000})
		if err != nil {
			return err
		}
		for _, b := range page.Items {
			checkWhole("a restore", b)
			for _, p := range partsOf(b.Items, engine.HoldItem{EventID: b.EventID, SeatIDs: b.SeatIDs}) {
				booked[p.EventID] = append(booked[p.EventID], p.SeatIDs...)
			}
		}
	}

	for _, ev := range created {
		m, err := ev.seatMap(ctx, e)
		if err != nil {
			return err
		}
		for no := range firstMoveTarget { // a move that waits for its capture has booked a seat that is in no booking yet
			if inBooking := slices.Contains(booked[ev.id], seatID(no)); inBooking != (m.Status(no) == engine.SeatBooked) {
				return fmt.Errorf("at %v, seat %s of %s is %s, but the bookings have %v", moment, seatID(no), ev.id, m.Status(no), booked[ev.id])
			}
		}
	}
	return nil
}

// checkCutBookings checks that the restore has no booking that began after its moment, and that with a booking it has all of that
// event that ended before the booking began. missing must be empty.
func checkCutBookings(ctx context.Context, e *engine.Engine, moment time.Duration, missing map[string]*buyer) error {
	var kept []*buyer
	for _, b := range customers() {
		switch _, err := e.BookingByID(ctx, b.booking.BookingID); {
		case err == nil:
			kept = append(kept, b)
		case !isAny(err, engine.ErrUnknownBooking, engine.ErrUnknownEvent):
			return err
		case missing[b.booking.EventID] == nil || b.booked.end < missing[b.booking.EventID].booked.end:
			missing[b.booking.EventID] = b
		}
	}
	for _, b := range kept {
		if b.booked.start > moment {
			return fmt.Errorf("the restore to %v has %s's booking, which began at %v", moment, b.holder, b.booked.start)
		}
		if m := missing[b.booking.EventID]; m != nil && m.booked.end < b.booked.start {
			return fmt.Errorf("the restore to %v has %s's booking, but lacks the earlier one of %s", moment, b.holder, m.holder)
		}
	}
	return nil
}

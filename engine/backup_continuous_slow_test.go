//go:build slow

package engine_test

import (
	"bytes"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/objectstore/storetest"
	"github.com/usherhq/usher/raftfsm/testkit"
)

// Package proptest/engine/restore has the tests of continuous backups that need nothing from export_test.go.

func shipTo(store *storetest.Memory) *engine.ContinuousBackup {
	return &engine.ContinuousBackup{Store: store, Plaintext: true, Interval: 10 * time.Millisecond}
}

// restoreLatest waits until the store has all that e has acknowledged, and opens a restored copy.
func restoreLatest(t *testing.T, e *engine.Engine, store *storetest.Memory) *engine.Engine {
	t.Helper()
	noError(t, e.Admin().FlushBackup(t.Context()))
	dir := filepath.Join(t.TempDir(), "restored")
	if r := must(engine.RestoreFrom(t.Context(), engine.BackupSource{Store: store.Clone()}, dir, engine.RestoreOptions{Live: true}))(t); len(r.Warnings) > 0 {
		t.Errorf("warnings: %q", r.Warnings)
	}
	return start(t, engine.Config{Dir: dir})
}

func TestContinuousBackupOfAHaltedGroup(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	store := new(storetest.Memory)
	cfg := engine.Config{Dir: t.TempDir(), Groups: 2, Backup: shipTo(store)}
	e, halting := open(t, cfg)
	selling := newEvent(t, e, "2099-06-01")
	noError(t, e.Admin().FlushBackup(ctx))
	holds := []engine.Hold{hold(t, e, halting, "A-2")}
	wantHolds := func() {
		t.Helper()
		restored := restoreLatest(t, e, store)
		for _, h := range holds {
			readHold(t, restored, h.HoldID)
		}
		if held := readCounts(t, restored, halting).Seats.Held + readCounts(t, restored, selling).Seats.Held; int(held) != len(holds) {
			t.Errorf("%d seats are held, want %d", held, len(holds))
		}
	}
	group, err := e.Panic(ctx, halting)
	wantIs(t, "the command that panics", err, engine.ErrHalted)
	holds = append(holds, hold(t, e, selling, "A-1"))
	wantHolds()

	// A new backup has to begin without the halted group's state.
	store = new(storetest.Memory)
	cfg.Backup = shipTo(store)
	e = reopen(t, e, cfg)
	holds = append(holds, hold(t, e, selling, "A-2"))
	wantHolds()

	p := e.Admin().Status()[group].Panic
	must(e.Admin().SkipCommand(ctx, engine.SkipRequest{Group: group, Entry: p.Entry, Command: p.Command}))(t)
	holds = append(holds, hold(t, e, halting, "A-3"))
	wantHolds()
}

// A node that starts with an erasure outstanding cuts its log at once, with entries in it that it has yet to ship.
func TestContinuousBackupOutlastsAPurge(t *testing.T) {
	t.Parallel()
	var log testkit.Log
	store := new(storetest.Memory)
	cfg := engine.Config{Dir: t.TempDir(), Groups: 1, Backup: shipTo(store), Logger: slog.New(slog.NewTextHandler(&log, nil))}
	cfg.Backup.Interval = 2 * time.Second // longer than a purge waits for followers
	e, event := open(t, cfg)
	booking := book(t, e, hold(t, e, event, "A-1"))
	erasure := must(e.Admin().Erase(t.Context(), engine.EraseRequest{HolderID: booking.HolderID}))(t)
	noError(t, e.Admin().FlushBackup(t.Context()))
	e = reopen(t, e, cfg)
	eventually(t, "the purge", func() bool {
		return must(e.Admin().Erasure(t.Context(), erasure.ErasureID))(t).Status == engine.ErasureDone
	})
	if got := must(restoreLatest(t, e, store).BookingByID(t.Context(), booking.BookingID))(t); got.HolderID == booking.HolderID {
		t.Errorf("the restored booking has the holder %q", got.HolderID)
	}
	if gaps := log.Lines("starts again from new snapshots"); len(gaps) > 0 {
		t.Errorf("the backup has a gap: %q", gaps)
	}
}

// A backup file may be older than the cluster version that has erasures.
func TestBackupFileGetsLaterErasures(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	const event = "hall:2099-05-01:20:00"
	file := must(os.ReadFile(filepath.Join(releases, releaseOfVersion9, "backup")))(t)
	store := new(storetest.Memory)
	cfg := engine.Config{Dir: unpackRelease(t, releaseOfVersion9), Backup: shipTo(store)}
	e := start(t, cfg)
	bookingOf := func(holder string) engine.Booking {
		return must(e.Bookings(ctx, engine.BookingQuery{EventID: event, HolderID: holder}))(t).Items[0]
	}
	erased, kept := bookingOf("ann"), bookingOf("cyd")
	later := bookFor(t, e, "ada", event, "A-10")
	must(e.Admin().Erase(ctx, engine.EraseRequest{HolderID: "ann"}))(t)
	noError(t, e.Admin().FlushBackup(ctx))

	from := engine.BackupSource{Store: store.Clone(), File: bytes.NewReader(file)}
	cfg = engine.Config{Dir: filepath.Join(t.TempDir(), "restored")}
	if r := must(engine.RestoreFrom(ctx, from, cfg.Dir, engine.RestoreOptions{Live: true}))(t); r.Erasures != 1 || len(r.Warnings) > 0 {
		t.Errorf("%+v, want one erasure", r)
	}
	restored := reopen(t, start(t, cfg), cfg)
	if got := must(restored.BookingByID(ctx, erased.BookingID))(t); !strings.HasPrefix(got.HolderID, "erased-") {
		t.Errorf("the erased booking has the holder %q", got.HolderID)
	}
	if got := must(restored.BookingByID(ctx, kept.BookingID))(t); got.HolderID != "cyd" {
		t.Errorf("the other booking has the holder %q", got.HolderID)
	}
	wantIs(t, "a booking after the file", errOf(restored.BookingByID(ctx, later.BookingID)), engine.ErrUnknownBooking)

	from.File = bytes.NewReader(file[:len(file)-1])
	wantIs(t, "a truncated file", errOf(engine.VerifyFrom(ctx, from)), engine.ErrBadBackup)
	from.At = time.Now()
	wantInvalid(t, "a file and a moment", errOf(engine.VerifyFrom(ctx, from)), "At")
}

func TestNewClusterAsksForNoUpgrade(t *testing.T) {
	t.Parallel()
	logger, log := newLog()
	store := new(storetest.Memory)
	openCluster(t, 1, func(cfg *engine.Config) {
		cfg.Backup = shipTo(store)
		cfg.Logger = logger
	})
	eventually(t, "the backup begins", func() bool { return len(store.Names("")) > 0 })
	if lines := log.Lines("upgrade all nodes"); len(lines) > 0 {
		t.Error(lines)
	}
}

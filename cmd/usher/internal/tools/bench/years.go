package bench

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/heap"
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/raftfsm/inspect"
)

// YearsCmd builds a node that has sold for ten years, and measures what that history costs in memory, starts, snapshots, backups
// and restores.
type YearsCmd struct {
	Evicted      int    `json:"evicted" default:"1000000" placeholder:"N" help:"Bookings of past events, in stadiums of 25000."`
	Current      int    `json:"current" default:"200000" placeholder:"N" help:"Bookings of events that are still to come."`
	Events       int    `json:"events" default:"10000" placeholder:"N" help:"Screenings of 150 seats, with one sale each."`
	Dir          string `json:"-" placeholder:"DIR" help:"A new or empty directory on the disk to measure. Its subdirectory node is kept, for usher serve. Default: a temporary directory."`
	cli.JSONFlag `json:"-"`
}

type yearsReport struct {
	Bench string `json:"bench"`
	YearsCmd

	// With only the past events.
	PastStart    cost    `json:"past_start"`
	PastSnapshot cost    `json:"past_snapshot"`
	PastLiveMB   float64 `json:"past_live_mb"`

	// With everything.
	LiveMB      float64 `json:"live_mb"`
	BookingKB   float64 `json:"booking_kb"`
	ScreeningKB float64 `json:"screening_kb"`
	afterCreation
	claimWaits
	Snapshot    cost    `json:"snapshot"`
	Start       cost    `json:"start"`
	Backup      cost    `json:"backup"`
	BackupMB    float64 `json:"backup_mb"`
	Check       cost    `json:"check"`
	Recover     cost    `json:"recover"`
	RestoreFile cost    `json:"restore_file"`
	RestoreFrom cost    `json:"restore_from"`

	Problems []string `json:"problems"` // what the check has found, and bookings that are missing
}

func (c *YearsCmd) Run(ctx context.Context, t *cli.Term) error {
	if err := cmp.Or(
		InRange("--evicted", c.Evicted, 2, 1_000_000_000),
		InRange("--current", c.Current, 0, 100_000_000),
		InRange("--events", c.Events, 0, 4_000_000),
	); err != nil {
		return err
	}
	dir, remove, err := EmptyDir(c.Dir)
	if err != nil {
		return err
	}
	defer remove()
	y := newYears(c, t, dir)
	r := &yearsReport{Bench: "years", YearsCmd: *c, Problems: []string{}}
	for _, step := range []func(context.Context, *yearsReport) error{y.measurePast, y.measurePresent, y.measureBackups, y.measureOffline} {
		if err := step(ctx, r); err != nil {
			return errors.Join(err, y.close())
		}
	}
	return Conclude(t, c.JSON, r)
}

func (y *years) measurePast(ctx context.Context, r *yearsReport) (err error) {
	if err := y.sellPast(ctx); err != nil {
		return err
	}
	y.term.Notef("measuring the history")
	// A node evicts past events when it starts, and after that only once a minute.
	if err := y.reopen(ctx); err != nil {
		return err
	}
	if err := y.awaitEvicted(ctx, y.stadiums); err != nil {
		return err
	}
	r.PastSnapshot, err = measureCost(func() error { return y.snapshot(ctx) })
	if err != nil {
		return err
	}
	if err := y.close(); err != nil {
		return err
	}
	r.PastStart, err = measureCost(func() error { return y.open(ctx) })
	r.PastLiveMB = liveMB()
	return err
}

func (y *years) measurePresent(ctx context.Context, r *yearsReport) (err error) {
	if err := y.sellCurrent(ctx); err != nil {
		return err
	}
	withBookings := liveMB()
	if err := y.sellScreenings(ctx); err != nil {
		return err
	}
	y.term.Notef("measuring the running node")
	r.LiveMB = liveMB()
	r.BookingKB = kilobytesEach(withBookings-r.PastLiveMB, r.Current)
	r.ScreeningKB = kilobytesEach(r.LiveMB-withBookings, r.Events)
	r.afterCreation, err = y.measureAfterCreation(ctx)
	if err != nil {
		return err
	}
	r.claimWaits, err = y.measureClaimWaits(ctx)
	if err != nil {
		return err
	}
	r.Snapshot, err = measureCost(func() error { return y.snapshot(ctx) })
	return err
}

func (y *years) measureBackups(ctx context.Context, r *yearsReport) (err error) {
	y.term.Notef("measuring a start and a backup")
	if err := y.close(); err != nil {
		return err
	}
	y.config.Backup, err = (&backupFlags{BackupTo: fileURL(y.path("store"))}).backup(ctx, y.config.Dir)
	if err != nil {
		return err
	}
	r.Start, err = measureCost(func() error { return y.open(ctx) })
	if err != nil {
		return err
	}
	if err := y.Admin().FlushBackup(ctx); err != nil {
		return err
	}

	file, err := os.Create(y.path("backup"))
	if err != nil {
		return err
	}
	r.Backup, err = measureCost(func() error { return y.Backup(ctx, file) })
	info, statErr := file.Stat()
	if err := errors.Join(err, statErr, file.Close(), y.close()); err != nil {
		return err
	}
	r.BackupMB = megabytes(uint64(info.Size()))
	return nil
}

// measureOffline measures the commands that need no node.
func (y *years) measureOffline(ctx context.Context, r *yearsReport) error {
	heap.SetSlack(heap.OfflineSlack) // as these commands do
	restored := y.path("restored")
	steps := []struct {
		name string
		cost *cost
		run  func() (bookings uint64, _ error)
	}{
		{"check", &r.Check, func() (uint64, error) { return y.check(ctx, r) }},
		{"recover", &r.Recover, func() (uint64, error) { return y.recover(ctx, restored) }},
		{"restore --file", &r.RestoreFile, func() (uint64, error) { return y.restoreFile(ctx, restored) }},
		{"restore --from", &r.RestoreFrom, func() (uint64, error) { return y.restoreFrom(ctx, restored) }},
	}

	for _, step := range steps {
		y.term.Notef("measuring %s", step.name)
		var bookings uint64
		var err error
		*step.cost, err = measureCost(func() (err error) {
			bookings, err = step.run()
			return err
		})
		if err := errors.Join(err, os.RemoveAll(restored)); err != nil {
			return fmt.Errorf("%s: %w", step.name, err)
		}
		if sold := uint64(r.Evicted + r.Current + r.Events); bookings != sold {
			r.Problems = append(r.Problems, fmt.Sprintf("%s has %d of %d bookings", step.name, bookings, sold))
		}
	}
	return errors.Join(os.RemoveAll(y.path("store")), os.Remove(y.path("backup")))
}

func (y *years) check(ctx context.Context, r *yearsReport) (bookings uint64, _ error) {
	found, err := inspect.Folders(ctx, y.config.Dir)
	if err != nil {
		return 0, err
	}
	r.Problems = append(r.Problems, found.Problems...)
	for _, g := range found.Replicas[0].Groups {
		bookings += g.Bookings
	}
	return bookings, nil
}

func (y *years) recover(ctx context.Context, into string) (bookings uint64, _ error) {
	recovered, err := engine.Recover(ctx, y.config.Dir, into, engine.RestoreOptions{})
	if err != nil {
		return 0, err
	}
	for _, g := range recovered.Groups {
		bookings += g.Bookings
	}
	return bookings, nil
}

func (y *years) restoreFile(ctx context.Context, into string) (uint64, error) {
	file, err := os.Open(y.path("backup"))
	if err != nil {
		return 0, err
	}
	defer file.Close()
	restored, err := engine.Restore(ctx, file, into, engine.RestoreOptions{})
	if err != nil {
		return 0, err
	}
	return countBookings(restored.Groups), nil
}

func (y *years) restoreFrom(ctx context.Context, into string) (uint64, error) {
	restored, err := engine.RestoreFrom(ctx, engine.BackupSource{Store: y.config.Backup.Store}, into, engine.RestoreOptions{})
	if err != nil {
		return 0, err
	}
	return countBookings(restored.Groups), nil
}

func countBookings(groups []engine.GroupTotals) (bookings uint64) {
	for _, g := range groups {
		bookings += g.Bookings
	}
	return bookings
}

func fileURL(path string) string { return "file:///" + strings.TrimPrefix(filepath.ToSlash(path), "/") }

func (r *yearsReport) Verdict() error {
	return Fault(len(r.Problems) > 0, "%s", cli.Joined(r.Problems...))
}

func (r *yearsReport) Print(t *cli.Term) {
	row := func(name string, c cost) {
		t.Printf("  %-16s %8.1f s %8.1f s of CPU %8.0f MB at the peak\n", name, c.Seconds, c.CPUSeconds, c.PeakMB)
	}
	perBooking := func(c cost) float64 {
		return microsEach(time.Duration(c.CPUSeconds*float64(time.Second)), int64(r.Evicted))
	}
	t.Printf("One node with %s: %.0f MB of live data\n", cli.Counted(r.Evicted, "evicted booking"), r.PastLiveMB)
	row("start", r.PastStart)
	row("snapshots", r.PastSnapshot)
	t.Printf("  CPU time for each booking: start %.2f µs, snapshots %.2f µs\n", perBooking(r.PastStart), perBooking(r.PastSnapshot))
	t.Printf("And with %s and %s: %.0f MB of live data\n", cli.Counted(r.Current, "current booking"), cli.Counted(r.Events, "screening"), r.LiveMB)
	row("start", r.Start)
	row("snapshots", r.Snapshot)
	row("backup", r.Backup)
	row("check", r.Check)
	row("recover", r.Recover)
	row("restore --file", r.RestoreFile)
	row("restore --from", r.RestoreFrom)
	t.Printf("  backup file %.0f MB\n", r.BackupMB)
	t.Printf("  memory of a current booking %.2f KB, of a screening %.1f KB\n", r.BookingKB, r.ScreeningKB)
	t.Printf("  creating an event %.2f ms; after it, a list %.2f ms, an auto claim %.2f ms (medians)\n", r.CreateMS, r.ListMS, r.AutoClaimMS)
	t.Printf("  longest claim: alone %.1f ms, while an old order is looked up %.1f ms, while an old event is erased %.1f ms\n", r.AloneMS, r.LookupMS, r.ErasureMS)
}

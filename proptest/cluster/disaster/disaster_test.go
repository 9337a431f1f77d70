//go:build slow && !race

package disaster

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"filippo.io/age"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/objectstore"
	"github.com/usherhq/usher/engine/objectstore/storetest"
	"github.com/usherhq/usher/proptest/process"
)

// mayLose is how far the backup may be behind while the store works.
const mayLose = 2 * time.Second

// disaster is a cluster that sells, with an encrypted backup.
type disaster struct {
	*process.Cluster
	t       *testing.T
	weed    *seaweed
	store   objectstore.Store
	sale    *sale
	restore []string // the command, up to the flags that differ
}

// TestDisksLost: three nodes sell through outages of the store and a failover, and then lose their disks at once.
func TestDisksLost(t *testing.T) {
	t.Parallel()
	d := &disaster{t: t, weed: startSeaweed(t, "backups")}
	identity := must(age.GenerateHybridIdentity())
	keyFile := filepath.Join(t.TempDir(), "backup.key")
	check(t, os.WriteFile(keyFile, []byte(identity.String()), 0o600))
	location := d.weed.location("backups/sale")
	d.store = d.weed.open(t, "backups/sale")
	d.restore = []string{"restore", "--json", "--from", location, "--identity-file", keyFile}
	d.Cluster = process.Start(t, process.Config{Flags: []string{
		"--backup-to", location, "--backup-public-key", identity.Recipient().String(), "--backup-snapshot-interval", "10s",
	}})
	d.sale = openSale(d.Cluster, t)
	d.awaitCaughtUp()
	d.sale.goOn("a healthy store", 3*time.Second)

	d.outage("the store is down", down)
	d.outage("the store is overloaded", overloaded)
	d.outage("responses are lost", mute)
	duringOutage := time.Now().Add(-mayLose)
	d.outage("responses take 3 s", slow(3*time.Second))

	shipper := d.shipper()
	shipper.Kill(t)
	d.sale.goOn("the node that shipped is dead", 3*time.Second)
	shipper.Start(t)
	d.WaitReady(shipper)
	d.awaitCaughtUp()

	d.weed.set(slow(200 * time.Millisecond))
	d.sale.goOn("responses take 0.2 s", 4*time.Second)
	lostAt := time.Now()
	for _, n := range d.Nodes {
		n.Kill(t)
	}
	allDead := time.Now()
	for _, n := range d.Nodes {
		check(t, os.RemoveAll(n.Dir))
	}
	d.sale.stop()

	// The store is still slow, and its first responses are errors.
	d.weed.set(overloaded)
	defer time.AfterFunc(time.Second, func() { d.weed.set(slow(50 * time.Millisecond)) }).Stop()
	latest, api := d.restored()
	firstLost := d.sale.compare(api, lostAt.Add(-mayLose), allDead)
	t.Logf("the cut is %v before the kill, and the oldest lost booking %v", lostAt.Sub(latest.Cut), max(0, lostAt.Sub(firstLost)))

	d.weed.set(nil)
	past, api := d.restored("--at", duringOutage.Format(time.RFC3339Nano))
	if past.Cut.After(duringOutage) {
		t.Errorf("the cut of %v is after %v", past.Cut, duringOutage)
	}
	d.sale.compare(api, duringOutage.Add(-mayLose), duringOutage)

	d.corruptSnapshot(latest)
	d.corruptLog(latest)
}

// outage has the store fail until every node reports that the backup is behind. Sales must go on, and the backup must catch up.
func (d *disaster) outage(what string, f fault) {
	d.t.Helper()
	d.weed.set(f)
	before := d.weed.faulted.Load()
	for _, n := range d.Nodes {
		d.Eventually(func() error {
			lag, err := n.Metric("usher_backup_lag_seconds")
			return process.Unless(lag > mayLose.Seconds() && d.weed.faulted.Load() > before, "%s: %s reports a lag of %v s: %v", what, n.ID, lag, err)
		})
	}
	d.sale.goOn(what, time.Second)
	d.weed.set(nil)
	d.awaitCaughtUp()
}

func (d *disaster) awaitCaughtUp() {
	d.t.Helper()
	for _, n := range d.Nodes {
		d.Eventually(func() error {
			out, _ := d.Usher("doctor", "--admin", n.Ops) // it fails for want of a key
			lag, err := n.Metric("usher_backup_lag_seconds")
			return process.Unless(err == nil && lag < 1 && strings.Contains(out, "s behind. Any moment since"), "%s is %v s behind: %v\n%s", n.ID, lag, err, out)
		})
	}
}

func (d *disaster) shipper() (found *process.Node) {
	d.Eventually(func() error {
		for _, n := range d.Nodes {
			if ships, _ := n.Metric("usher_backup_shipping"); ships == 1 {
				found = n
			}
		}
		return process.Unless(found != nil, "no node ships")
	})
	return found
}

func (d *disaster) run(flags ...string) (rep engine.RestoreReport, err error) {
	out, err := d.Usher(slices.Concat(d.restore, flags)...)
	if err == nil {
		err = json.Unmarshal([]byte(out), &rep)
	}
	return rep, err
}

// restored restores the backup, checks the data directory, and serves it.
func (d *disaster) restored(flags ...string) (engine.RestoreReport, process.API) {
	d.t.Helper()
	disk := d.t.TempDir()
	began := time.Now()
	dir := filepath.Join(disk, "n1")
	rep, err := d.run(append(flags, "--live", "--data", dir)...)
	check(d.t, err)
	d.t.Logf("restore %v took %v; warnings: %q", flags, time.Since(began).Round(time.Millisecond), rep.Warnings)
	d.Check(&process.Node{Dir: dir})
	return rep, process.Start(d.t, process.Config{Alone: true, Disks: map[string]string{"n1": disk}}).Nodes[0].Public()
}

// corrupt flips a bit in an object, and returns a function that repairs it.
func (d *disaster) corrupt(name string) (repair func()) {
	good := must(d.store.Get(d.t.Context(), name))
	bad := bytes.Clone(good)
	bad[len(bad)/2] ^= 1
	check(d.t, d.store.Put(d.t.Context(), name, bad))
	return func() { check(d.t, d.store.Put(d.t.Context(), name, good)) }
}

// corruptSnapshot: an older snapshot and the log replace the newest snapshot.
func (d *disaster) corruptSnapshot(latest engine.RestoreReport) {
	checkpoints := storetest.Names(d.t, d.store, "checkpoints/")
	newest := strings.TrimPrefix(checkpoints[len(checkpoints)-1], "checkpoints/")
	chunks := storetest.Names(d.t, d.store, "base/"+newest[:strings.LastIndex(newest, "-")]+"/")
	victim := chunks[len(chunks)-1]
	defer d.corrupt(victim)()
	rep, err := d.run("--verify")
	if err != nil || !slices.Equal(rep.Groups, latest.Groups) || !strings.Contains(strings.Join(rep.Warnings, " "), victim) {
		d.t.Errorf("with a corrupt %s: %+v, %v; want %+v and a warning", victim, rep, err, latest)
	}
}

// corruptLog: nothing replaces the newest part of the log, so the restore fails unless it may be partial.
func (d *disaster) corruptLog(latest engine.RestoreReport) {
	for _, name := range storetest.Names(d.t, d.store, "checkpoints/")[1:] { // each may be newer than the victim
		check(d.t, d.store.Delete(d.t.Context(), name))
	}
	victim := storetest.Names(d.t, d.store, "log/")[2] // the newest come first
	defer d.corrupt(victim)()
	dir := filepath.Join(d.t.TempDir(), "data")
	if _, err := d.run("--data", dir); err == nil || !strings.Contains(err.Error(), victim) || !strings.Contains(err.Error(), "--allow-partial") {
		d.t.Errorf("with a corrupt %s: %v", victim, err)
	}
	if left, _ := os.ReadDir(dir); len(left) > 0 {
		d.t.Errorf("the failed restore has left %v", left)
	}
	rep, api := d.restored("--allow-partial")
	if !rep.Partial || !rep.Cut.Before(latest.Cut) {
		d.t.Errorf("a partial restore: %+v, want a cut before %v", rep, latest.Cut)
	}
	d.sale.compare(api, rep.Cut.Add(-mayLose), rep.Cut.Add(time.Millisecond)) // cuts are in whole milliseconds
}

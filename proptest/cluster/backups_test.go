//go:build slow

package cluster

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/proptest/process"
	"github.com/usherhq/usher/raftfsm/testkit"
	"github.com/usherhq/usher/transport"
)

// backupEvery is the time from one backup to the next.
const backupEvery = 2 * time.Second

// backups makes backups of a cluster under load, one after the other, each from any node.
type backups struct {
	c    *cluster
	l    *load
	stop func()
	end  chan struct{} // closed by stop
	work sync.WaitGroup

	// Used only by the goroutine that makes the backups, until stop has returned.
	made   int
	failed []error // backups that failed, as nodes are killed
	last   []byte
	at     time.Duration // when the last backup was requested, in the history's time
}

func (c *cluster) keepBackups(l *load) *backups {
	b := &backups{c: c, l: l, end: make(chan struct{})}
	b.work.Go(b.run)
	b.stop = sync.OnceFunc(func() {
		close(b.end)
		b.work.Wait()
	})
	c.T.Cleanup(b.stop) // also when the test fails early
	return b
}

func (b *backups) run() {
	tick := time.NewTicker(backupEvery)
	defer tick.Stop()
	for {
		select {
		case <-b.end:
			return
		case <-tick.C:
		}
		b.any()
	}
}

// any makes a backup from any node. If that fails, it tries the other nodes.
func (b *backups) any() {
	nodes := b.l.open()
	for _, i := range rand.Perm(len(nodes)) {
		err := b.one(nodes[i])
		if err == nil {
			return
		}
		b.failed = append(b.failed, err)
	}
}

// one makes a backup from a node. A backup that has arrived completely must be valid, whatever else happened.
func (b *backups) one(n *process.Node) error {
	at := b.l.history.now()
	a, err := n.Admin().Expect(http.StatusOK, process.Get("/backup"), nil)
	if err != nil {
		return fmt.Errorf("a backup of node %s: %w", n.ID, err)
	}
	if _, err := engine.VerifyBackup(strings.NewReader(a.Body)); err != nil {
		b.c.T.Errorf("node %s sent a complete backup, but it cannot be used: %v", n.ID, err)
		return nil
	}
	b.made++
	b.last = []byte(a.Body)
	b.at = at
	return nil
}

// verify restores the last backup, and runs an engine on it that finishes what is due. Everything
// acknowledged before the backup has to be in it, and every stay has to be complete.
func (b *backups) verify() {
	c := b.c
	c.T.Helper()
	b.stop()
	c.T.Logf("%d backups, the last one begun at %v, of %d bytes; %d could not be made:\n%.600v", b.made, b.at.Round(time.Millisecond), len(b.last), len(b.failed), errors.Join(b.failed...))
	file, dir := filepath.Join(c.Folder, "last.backup"), filepath.Join(c.Folder, "restored")
	if err := os.WriteFile(file, b.last, 0o600); err != nil {
		c.T.Fatal(err)
	}
	if out, err := c.Usher("restore", "--live", "--file", file, "--data", dir); err != nil {
		c.T.Fatalf("%v: %s", err, out)
	}
	b.serve(dir, func(n *process.Node, clock *enginetest.Clock) {
		x := &census{c: c, l: b.l, node: n, stakes: b.stakes(), open: b.l.history.open(), checkStatus: b.checkStatus}
		clock.Advance(25 * time.Second) // the home group gives up after 15 s, the others ask after 20 s
		c.Eventually(x.take)
		if err := x.close(); err != nil {
			c.T.Error(err)
		}
		c.Eventually(x.take)
	})
	c.Check(&process.Node{Dir: dir})
}

// serve runs an engine on a directory in this process, with a clock that the test can advance.
func (b *backups) serve(dir string, do func(*process.Node, *enginetest.Clock)) {
	t := b.c.T
	t.Helper()
	clock := enginetest.NewRunningClock()
	e := enginetest.OpenOnDisk(t, enginetest.WithConfig(engine.Config{Dir: dir, Clock: clock}))
	defer testkit.Close(t, e) // before the directory is checked
	srv, err := transport.New(transport.Config{Engine: transport.View(e)})
	if err != nil {
		t.Error(err)
		return
	}
	defer srv.Close()
	site := httptest.NewServer(srv.Handler())
	defer site.Close()
	do(&process.Node{ID: "restored", API: site.URL}, clock)
}

// stakes returns copies of the load's stakes, marked by what the last backup may not have.
func (b *backups) stakes() (all []*stake) {
	for _, s := range b.l.stakes {
		one := *s
		one.late = len(s.acks) == 0 || s.acks[0].at >= b.at
		one.soldAnew = slices.ContainsFunc(s.acks, func(a stakeAck) bool { return a.status == "booked" && a.at >= b.at })
		all = append(all, &one)
	}
	return all
}

// checkStatus returns an error if a stake cannot have this status in the last backup. The status must not be
// older than the last acknowledgement before the backup was requested.
func (b *backups) checkStatus(s *stake, status string) error {
	age := map[string]int{"held": 1, "released": 2, "booked": 2, "cancelled": 3}
	least := ""
	for _, a := range s.acks {
		if a.at < b.at {
			least = a.status
		}
	}
	if least != "" && age[status] < age[least] {
		return fmt.Errorf("it is %s in a backup that was begun at %v", status, b.at)
	}
	return nil
}

//go:build slow

package cluster

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/usherhq/usher/proptest/process"
	"github.com/usherhq/usher/raftfsm/testkit"
)

// TestClusterFullDisk fills the disk of one node of three under load. The node reports that, leads no group, and can
// be stopped. Every client gets a response. Once the disk has room, the node leads again and has all data.
func TestClusterFullDisk(t *testing.T) {
	if !testkit.RunWithOwnMounts(t) {
		return
	}
	disk := testkit.MountSmall(t, 80<<20)
	ballast := filepath.Join(disk, "ballast")
	c := newCluster(t, process.Config{Disks: map[string]string{"n1": disk}})
	full := c.Nodes[0]
	l := c.newLoad()
	l.start()
	l.hotGroup(c)
	c.giveAll(full)

	from := full.LogSize()
	errs := c.logged("ERROR")
	testkit.FillDisk(t, ballast, 1<<20)
	c.Eventually(func() error {
		v, err := c.Status(c.Nodes[1])
		if err == nil && (v.Nodes[0].Leads > 0 || len(v.Nodes[0].Warnings) != 1 || !strings.Contains(v.Nodes[0].Warnings[0], disk)) {
			err = fmt.Errorf("node %s: %+v", full.ID, v.Nodes[0])
		}
		return err
	})
	if got := slices.DeleteFunc(errs(), func(l logLine) bool { return l.node != full.ID }); len(got) != 1 || !strings.Contains(got[0].text, disk) {
		t.Errorf("a full disk must be logged once at level ERROR, but the log has %v", got)
	}
	if s := c.spread(full.ID); len(s.Moved) > 0 {
		t.Errorf("the groups were spread evenly, but some were moved: %+v", s)
	}

	// Now nothing can be written any more, and the node is restarted.
	testkit.FillDisk(t, ballast, 0)
	c.Eventually(func() error {
		if !strings.Contains(full.LogFrom(from), syscall.ENOSPC.Error()) {
			return errors.New("the node has not logged that its disk is full")
		}
		return nil
	})
	full.Signal(t, syscall.SIGTERM)
	_ = full.AwaitEnd(process.Timeout) // fails, as the time of its groups could not be written
	full.Start(t)
	if err := os.Remove(ballast); err != nil {
		t.Fatal(err)
	}
	if err := full.AwaitEnd(0); err == nil || full.Runs() {
		t.Logf("it runs though its disk was full when it was started")
	} else {
		t.Logf("on a full disk: %v: %s", err, full.LogFrom(from))
		full.Start(t)
	}
	c.WaitReady(full)
	at := l.history.now()
	c.Eventually(func() error {
		v, err := c.Status(full)
		if err == nil && len(v.Nodes[0].Warnings) > 0 {
			err = fmt.Errorf("node %s: %+v", full.ID, v.Nodes[0])
		}
		return err
	})
	c.spread()
	l.waitAccepted(c, full.ID, at)
	l.stop()
	l.checkAllAnswered()
	c.verify(l)
}

//go:build slow && !race

package cluster

import (
	"context"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/proptest/process"
)

// TestClusterUnderPressure sells for USHER_PROPTEST_PRESSURE seconds (default 15), during bursts that saturate the CPUs
// and the disk, and logs the number of elections. If USHER_PROPTEST_BASELINE names another binary, a cluster of that one runs
// at the same time, under the same pressure. The test is not parallel, since it would disturb the others.
func TestClusterUnderPressure(t *testing.T) {
	type run struct {
		*cluster
		load   *load
		before uint64
	}
	binaries := []string{process.Binary(t)}
	if baseline := os.Getenv("USHER_PROPTEST_BASELINE"); baseline != "" {
		binaries = append(binaries, baseline)
	}
	length := time.Duration(property.FromEnv(t, "USHER_PROPTEST_PRESSURE", 15)) * time.Second
	var runs []run
	for _, binary := range binaries {
		c := newCluster(t, process.Config{Binary: binary})
		l := c.newLoad()
		l.pause = max(l.pause, length/10_000) // bounds the history
		l.start()
		runs = append(runs, run{c, l, c.terms()})
	}
	bursts := 0
	for end := time.Now().Add(length); time.Now().Before(end); bursts++ {
		time.Sleep(rand.N(min(length/4, time.Minute)))
		burst(t, 2*time.Second+rand.N(3*time.Second))
	}
	for i, r := range runs {
		t.Logf("%s: %d elections in %v, with %d bursts", binaries[i], r.terms()-r.before, length, bursts)
	}
	for _, r := range runs {
		r.load.stop()
	}
	runs[0].verify(runs[0].load)
}

// burst runs 64 processes that spin, and 4 writers that each flush 64 MiB at a time to the nodes' file system.
func burst(t *testing.T, length time.Duration) {
	ctx, cancel := context.WithTimeout(t.Context(), length)
	defer cancel()
	var wg sync.WaitGroup
	for range 64 {
		wg.Go(func() {
			spin := exec.CommandContext(ctx, "sh", "-c", "while :; do :; done")
			process.Tie(spin)
			if err := spin.Run(); ctx.Err() == nil {
				t.Errorf("a spinning process has ended early: %v", err)
			}
		})
	}
	dir := t.TempDir()
	data := make([]byte, 64<<20)
	for i := range 4 {
		wg.Go(func() {
			path := filepath.Join(dir, strconv.Itoa(i))
			defer os.Remove(path)
			f, err := os.OpenFile(path, os.O_CREATE|os.O_WRONLY|os.O_SYNC, 0o600)
			if err != nil {
				t.Error(err)
				return
			}
			defer f.Close()
			for ctx.Err() == nil && err == nil {
				_, err = f.WriteAt(data, 0)
			}
			if err != nil {
				t.Error(err)
			}
		})
	}
	wg.Wait()
}

// terms returns the sum of the groups' terms, which each election raises by one.
func (c *cluster) terms() (sum uint64) {
	c.T.Helper()
	for group := range c.Shards + 1 {
		c.Eventually(func() error {
			all, err := c.Groups(c.Leader(group))
			if err == nil {
				sum += all[group].Term
			}
			return err
		})
	}
	return sum
}

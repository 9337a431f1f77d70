package auditlog

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/outcome"
	"github.com/usherhq/usher/shard/audit"
)

// fakeCluster counts what is filed.
type fakeCluster struct {
	Cluster
	atBarrier bool

	mu                sync.Mutex
	down              bool
	commands, entries int
	actions           []string
}

func (c *fakeCluster) PassedBarrier() bool { return !c.atBarrier }

func (c *fakeCluster) CommitMany(_ context.Context, _ int, commands []command.Command) (int, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.down {
		return 0, outcome.ErrNoQuorum
	}
	for _, cmd := range commands {
		c.commands++
		c.entries += len(cmd.(*directory.FileAudit).Entries)
		for _, filing := range cmd.(*directory.FileAudit).Entries {
			c.actions = append(c.actions, filing.Action)
		}
	}
	return len(commands), nil
}

func endEntry(f *Filer) {
	e := &Entry{filer: f, action: audit.Entry{Action: "{}"}}
	e.End(http.StatusOK, "")
	e.Reject(http.StatusConflict) // only the first result counts
}

func TestNothingIsCarriedAtTheBarrier(t *testing.T) {
	if e := NewFiler(t.Context(), &fakeCluster{atBarrier: true}).Begin(1, true, "{}"); e != nil {
		t.Errorf("began %+v", e)
	}
}

func TestEntriesShareACommand(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := new(fakeCluster)
		f := NewFiler(t.Context(), c)
		for range 500 {
			endEntry(f)
		}
		time.Sleep(linger)
		synctest.Wait()
		if c.commands != 1 || c.entries != 500 || f.HasUnfiled() {
			t.Errorf("%d commands have filed %d entries", c.commands, c.entries)
		}
	})
}

func TestBacklogIsBoundedAndFiledAfterAnOutage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := &fakeCluster{down: true}
		f := NewFiler(t.Context(), c)
		ended := 0
		for ; f.backlog.Load() < maxBacklog; ended++ {
			endEntry(f)
		}
		ctx, cancel := context.WithTimeout(t.Context(), 4*linger)
		defer cancel()
		if err := f.Flush(ctx); !errors.Is(err, outcome.ErrNoQuorum) || f.Begin(1, true, "{}") != nil {
			t.Fatalf("a flush without a quorum gives %v, or an entry was begun", err)
		}

		c.mu.Lock()
		c.down = false
		c.mu.Unlock()
		if err := f.Flush(t.Context()); err != nil || c.entries != ended || f.HasUnfiled() {
			t.Errorf("%d of %d entries are filed: %v", c.entries, ended, err)
		}
	})
}

// An erasure may finish while a node is cut off. It finds the entries in outboxes, but not those that only this node has.
func TestEntryThatNoLogHasLosesPersonalDataWhenLate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := &fakeCluster{down: true}
		f := NewFiler(t.Context(), c)
		personal := directory.AuditRecord{Name: "shop", Action: "DELETE /v1/bookings/ann%40x.org?holder_id=ann", Holder: "ann", Reason: "ann is ill"}.Text()
		end := func(stored bool) {
			e := &Entry{filer: f, action: audit.Entry{Action: personal}}
			e.stored.Store(stored)
			e.End(http.StatusServiceUnavailable, "")
		}
		end(false)
		end(true)
		time.Sleep(2 * overdue)
		end(false)

		c.mu.Lock()
		c.down = false
		c.mu.Unlock()
		err := f.Flush(t.Context())
		want := []string{directory.AuditRecord{Name: "shop", Action: "DELETE /v1/bookings/-"}.Text(), personal, personal}
		if err != nil || !slices.Equal(c.actions, want) || f.HasUnfiled() {
			t.Errorf("filed %q: %v", c.actions, err)
		}
	})
}

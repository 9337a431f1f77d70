package engine_test

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/internal/serving"
	"github.com/usherhq/usher/raftfsm/disk"
)

func TestOpenRefuses(t *testing.T) {
	t.Parallel()
	_, err := engine.Open(t.Context(), engine.Config{})
	wantInvalid(t, "no folder", err, "Dir")
	for field, cfgs := range map[string][]engine.Config{
		"Groups":      {{Groups: -1}, {Groups: 65}},
		"Replicas":    {{Replicas: 2}, {Replicas: -1}, {Replicas: 7}},
		"LogStore":    {{LogStore: "paper"}},
		"MaxInFlight": {{MaxInFlight: -1}},

		"Payments":            {{Payments: map[string]payment.Provider{}}},
		`Payments["sandbox"]`: {{Payments: sandbox(nil)}},
	} {
		for _, cfg := range cfgs {
			cfg.Dir = t.TempDir()
			_, err := engine.Open(t.Context(), cfg)
			wantInvalid(t, fmt.Sprintf("%+v", cfg), err, field)
		}
	}
	cfg := engine.Config{Dir: t.TempDir(), Groups: 2, LogStore: engine.LogStoreBolt}
	e, _ := open(t, cfg)
	noError(t, e.Close())
	for _, c := range []struct {
		field  string
		change func(*engine.Config)
	}{
		{"Groups", func(c *engine.Config) { c.Groups = 3 }},
		{"Replicas", func(c *engine.Config) { c.Replicas = 3 }},
		{"LogStore", func(c *engine.Config) { c.LogStore = engine.LogStoreWAL }},
	} {
		other := cfg
		c.change(&other)
		_, err := engine.Open(t.Context(), other)
		wantInvalid(t, "opened as something else", err, c.field)
	}
	reopen(t, e, engine.Config{Dir: cfg.Dir}) // settings that are fixed need not be given again
}

// tree lists every file below dir with its size, to show that a refused Open changes nothing.
func tree(t *testing.T, dir string) string {
	t.Helper()
	var out strings.Builder
	noError(t, filepath.Walk(dir, func(path string, info os.FileInfo, err error) error {
		if err == nil && !info.IsDir() && !strings.Contains(path, "time.json") { // its owner writes this file every second
			fmt.Fprintln(&out, path, info.Mode(), info.Size())
		}
		return nil
	}))
	return out.String()
}

func TestDirInUse(t *testing.T) {
	t.Parallel()
	withReplicas(t, func(t *testing.T, replicas int) {
		cfg := engine.Config{Dir: t.TempDir(), Groups: 1, Replicas: replicas}
		e, id := open(t, cfg)
		before := tree(t, cfg.Dir)
		for _, other := range []engine.Config{cfg, {Dir: cfg.Dir, Groups: 9}, {Dir: cfg.Dir, Replicas: 5}} {
			_, err := engine.Open(t.Context(), other)
			var in *engine.DirInUseError
			if !errors.As(err, &in) || in.PID != os.Getpid() {
				t.Errorf("%d replicas: %v", replicas, err)
			}
		}
		if after := tree(t, cfg.Dir); after != before {
			t.Errorf("the folder in use was\n%sand is\n%s", before, after)
		}
		hold(t, e, id, "A-1")
	})
}

// TestFolderInUse: the folder that is in use can also be that of one replica, the target of a restore, or the
// source of a recovery.
func TestFolderInUse(t *testing.T) {
	t.Parallel()
	running := engine.Config{Dir: t.TempDir(), Groups: 1}
	e, _ := open(t, running)
	raw := backupOf(t, e)
	dir := t.TempDir()
	folder := filepath.Join(dir, "replica-1")
	noError(t, os.Mkdir(folder, 0o700))
	lock := must(disk.LockDir(folder))(t)
	defer lock.Close()
	for call, err := range map[string]error{
		"Open":    errOf(engine.Open(t.Context(), engine.Config{Dir: dir, Groups: 1, Replicas: 3})),
		"Restore": errOf(engine.Restore(t.Context(), bytes.NewReader(raw), folder, engine.RestoreOptions{})),
		"Recover": errOf(engine.Recover(t.Context(), running.Dir, filepath.Join(t.TempDir(), "new"), engine.RestoreOptions{})),
	} {
		var in *engine.DirInUseError
		if !errors.As(err, &in) || in.Dir != folder && call != "Recover" || !strings.Contains(err.Error(), in.Error()) {
			t.Errorf("%s: %v", call, err)
		}
	}
}

// TestOpenAtOnce: when several engines open the same new directory at once, one succeeds, and its data can
// be opened again.
func TestOpenAtOnce(t *testing.T) {
	t.Parallel()
	withReplicas(t, func(t *testing.T, replicas int) {
		cfg := engine.Config{Dir: filepath.Join(t.TempDir(), "new"), Groups: 1, Replicas: replicas}
		var won []*engine.Engine
		var mu sync.Mutex
		var wg sync.WaitGroup
		for range 6 {
			wg.Go(func() {
				e, err := engine.Start(t.Context(), cfg)
				mu.Lock()
				defer mu.Unlock()
				var in *engine.DirInUseError
				if err == nil {
					won = append(won, e)
				} else if !errors.As(err, &in) {
					t.Error(err)
				}
			})
		}
		wg.Wait()
		if len(won) != 1 {
			t.Fatalf("%d replicas: %d engines got the folder", replicas, len(won))
		}
		noError(t, won[0].WaitReady(t.Context()))
		reopen(t, won[0], cfg)
	})
}

func TestRestartKeepsAll(t *testing.T) {
	t.Parallel()
	withReplicas(t, func(t *testing.T, replicas int) {
		cfg := engine.Config{Dir: t.TempDir(), Groups: 2, Replicas: replicas, Registerer: prometheus.NewRegistry()}
		e, id := open(t, cfg)
		ctx := t.Context()
		held := hold(t, e, id, "A-1")
		b := book(t, e, hold(t, e, id, "A-2"))
		must(e.Block(ctx, engine.BlockRequest{EventID: id, SeatIDs: []string{"C-1"}}))(t)
		before := must(e.SeatMap(ctx, id, 0))(t)
		e = reopen(t, e, cfg) // with the same Registerer
		after, err := e.SeatMap(ctx, id, 0)
		if err != nil || string(after.Packed) != string(before.Packed) || after.Version != before.Version || after.Epoch != before.Epoch {
			t.Errorf("map %+v, was %+v, %v", after, before, err)
		}
		if h, err := e.HoldByID(ctx, held.HoldID); err != nil || h.Status != engine.HoldHeld || !h.ExpiresAt.Equal(held.ExpiresAt) || h.FencingToken != held.FencingToken {
			t.Errorf("hold %+v, was %+v, %v", h, held, err)
		}
		if got, err := e.BookingByID(ctx, b.BookingID); err != nil || got.PaymentID != b.PaymentID {
			t.Errorf("booking %+v, %v", got, err)
		}
		if h := hold(t, e, id, "A-3"); h.FencingToken != held.FencingToken+2 {
			t.Errorf("token %d after the restart, the last was %d", h.FencingToken, held.FencingToken+1)
		}
	})
}

// TestDamage changes a byte in a log, and removes the identity file.
func TestDamage(t *testing.T) {
	t.Parallel()
	withReplicas(t, func(t *testing.T, replicas int) {
		cfg := engine.Config{Dir: t.TempDir(), Groups: 1, Replicas: replicas}
		e, id := open(t, cfg)
		hold(t, e, id, "A-1")
		noError(t, e.Close())
		replica := flipInLog(t, cfg.Dir)
		_, err := engine.Open(t.Context(), cfg)
		if !errors.Is(err, engine.ErrDamaged) || !strings.Contains(err.Error(), "group 1") || replicas > 1 && !strings.Contains(err.Error(), replica) {
			t.Errorf("a corrupt log: %v", err)
		} else {
			t.Log(err)
		}
		noError(t, os.Remove(filepath.Join(cfg.Dir, "engine.json")))
		_, err = engine.Open(t.Context(), cfg)
		wantRefusal(t, "no identity", err, engine.ErrDamaged)
		noError(t, os.WriteFile(filepath.Join(cfg.Dir, "engine.json"), []byte(`{"node_ids":["../x"],"groups":1,"log_store":"wal"}`), 0o600))
		_, err = engine.Open(t.Context(), cfg)
		wantRefusal(t, "bad identity", err, engine.ErrDamaged)
	})
}

// flipInLog changes one byte of the event's id in the log of a replica that also has the hold after it, and returns
// that replica. One of three may have been closed earlier: damage in a log's last entry would be taken for a write
// that a crash cut off, which the other replicas make good.
func flipInLog(t *testing.T, dir string) (replica string) {
	t.Helper()
	done := errors.New("done")
	err := filepath.WalkDir(dir, func(path string, f fs.DirEntry, err error) error {
		if err != nil || f.IsDir() || !strings.Contains(path, filepath.Join("groups", "01")) {
			return err
		}
		raw, err := os.ReadFile(path)
		i := strings.Index(string(raw), "hall:2099-05-01")
		if err != nil || i < 0 || !strings.Contains(string(raw[i:]), "ada") {
			return err
		}
		raw[i] ^= 1
		replica, _, _ = strings.Cut(filepath.ToSlash(path[len(dir)+1:]), "/")
		return cmp.Or(os.WriteFile(path, raw, 0o600), done)
	})
	if !errors.Is(err, done) {
		t.Fatalf("no log entry to damage in %s: %v", dir, err)
	}
	return replica
}

func TestCancelledContext(t *testing.T) {
	t.Parallel()
	e, id := open(t, engine.Config{Groups: 1})
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	_, err := e.Hold(ctx, engine.HoldRequest{EventID: id, SeatIDs: []string{"A-1"}, HolderID: "ada"})
	wantRefusal(t, "hold", err, context.Canceled)
	_, err = e.SeatMap(ctx, id, 5)
	wantRefusal(t, "map", err, context.Canceled)
	_, err = engine.Open(ctx, engine.Config{Dir: t.TempDir()})
	wantRefusal(t, "open", err, engine.ErrStarting)
}

func TestStatus(t *testing.T) {
	t.Parallel()
	e, _ := open(t, engine.Config{Groups: 2, Replicas: 3})
	eventually(t, "each group has a leader", func() bool {
		leaders := map[int]int{}
		for _, s := range e.Admin().Status() {
			if s.State == "Leader" {
				leaders[s.Group]++
			}
			if !s.Ready || s.Problem != "" {
				t.Errorf("%+v", s)
			}
		}
		return len(leaders) == 3
	})
	if n := len(e.Admin().Status()); n != 9 {
		t.Errorf("%d replicas", n)
	}
}

// TestSetWarning: the program around the engine can add warnings, and take them back.
func TestSetWarning(t *testing.T) {
	t.Parallel()
	e, _ := open(t, engine.Config{})
	serving.Of(e).SetWarning("b", "Fix b.")
	serving.Of(e).SetWarning("a", "Look at a.")
	serving.Of(e).SetWarning("a", "Fix a.")
	if got := strings.Join(e.Admin().Warnings(), " "); got != "Fix a. Fix b." {
		t.Errorf("%q", got)
	}
	status, err := e.Admin().ClusterStatus(t.Context())
	if err != nil || strings.Join(status.Nodes[0].Warnings, " ") != "Fix a. Fix b." {
		t.Errorf("the cluster's status: %+v, %v", status.Nodes, err)
	}
	serving.Of(e).SetWarning("a", "")
	serving.Of(e).SetWarning("b", "")
	serving.Of(e).SetWarning("c", "")
	if got := e.Admin().Warnings(); len(got) > 0 {
		t.Errorf("%q", got)
	}
}

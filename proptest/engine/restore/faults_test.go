//go:build slow

package restore

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/objectstore/storetest"
)

func away(context.Context, storetest.Op, string) error { return errors.New("connection refused") }

func wantIs(t *testing.T, err, want error, texts ...string) {
	t.Helper()
	if !errors.Is(err, want) || slices.ContainsFunc(texts, func(s string) bool { return !strings.Contains(err.Error(), s) }) {
		t.Fatalf("got %v, want %v with %q", err, want, texts)
	}
}

func verifyErr(t *testing.T, from engine.BackupSource) error {
	_, err := engine.VerifyFrom(t.Context(), from)
	return err
}

func TestOutageKeepsItsMoments(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := openShop(t)
		s.store.SetFault(away)
		s.sell()
		first := s.clock.Now()
		sold := time.Now()
		enginetest.Eventually(t, "a status that shows the outage", func() bool {
			st := s.BackupStatus()
			return strings.Contains(st.Error, "connection refused") && st.Restorable && st.Lag > 200*time.Millisecond && time.Since(sold) > 200*time.Millisecond
		})
		var st engine.BackupStatus
		noError(t, json.Unmarshal(must(json.Marshal(s.BackupStatus()))(t), &st))
		if st.Lag < 200*time.Millisecond || !st.Enabled {
			t.Errorf("through JSON: %+v", st)
		}
		s.sell()
		wantBookings(t, engine.BackupSource{Store: s.store.Clone()}, 0)
		s.store.SetFault(nil)
		flush(t, s.Engine)
		enginetest.Eventually(t, "a status without a problem", func() bool { st := s.BackupStatus(); return st.Lag == 0 && st.Error == "" })
		wantBookings(t, engine.BackupSource{Store: s.store, At: first}, 1)
		wantBookings(t, engine.BackupSource{Store: s.store}, 2)
	})
}

// Scripts wait for a lag of 0 before they restore, so it must not be 0 even for a moment after a sale.
func TestLagShowsASaleAtOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := openShop(t)
		for range 10 {
			s.store.SetFault(nil)
			flush(t, s.Engine)
			s.store.SetFault(away)
			must(s.Hold(t.Context(), engine.HoldRequest{EventID: s.event, HolderID: "ada", Best: &engine.BestRequest{Quantity: 1}}))(t)
			var st engine.BackupStatus // through JSON, which rounds the lag
			noError(t, json.Unmarshal(must(json.Marshal(s.BackupStatus()))(t), &st))
			if st.Lag == 0 {
				t.Fatalf("the store lacks a hold: %+v", st)
			}
		}
		s.store.SetFault(nil)
	})
}

func TestStoreThatHangsOrPanics(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := openShop(t)
		var calls atomic.Int32
		resume := make(chan struct{})
		s.store.SetFault(func(ctx context.Context, op storetest.Op, _ string) error {
			if op == storetest.Put && calls.Add(1) == 1 {
				panic("a bug in the store")
			}
			select {
			case <-resume:
			case <-ctx.Done():
			}
			return nil
		})
		for range 5 {
			s.sell()
		}
		enginetest.Eventually(t, "a retry", func() bool { return calls.Load() > 1 })
		close(resume)
		flush(t, s.Engine)
		wantBookings(t, engine.BackupSource{Store: s.store}, 5)
	})
}

func TestCloseShipsTheRest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := openShop(t, func(c *engine.Config) { c.Backup.Interval = time.Hour })
		s.sell()
		noError(t, s.Close())
		wantBookings(t, engine.BackupSource{Store: s.store}, 1)
	})
}

func TestCorruptObjects(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := openShop(t)
		s.sellAndShip()
		s.nextCheckpoint(6 * time.Hour)
		s.sellAndShip()
		before := s.clock.Now()
		s.clock.Advance(time.Second)
		// One command, so that the segment has all of the sale's next step.
		must(s.Hold(t.Context(), engine.HoldRequest{EventID: s.event, SeatIDs: []string{"A-1"}, HolderID: "ada"}))(t)
		flush(t, s.Engine)
		segment := s.store.Names("log/")[0]
		s.sellAndShip()
		noError(t, s.Close())

		bases, manifests := s.store.Names("base/"), s.store.Names("checkpoints/")
		for _, name := range []string{bases[len(bases)-1], manifests[1]} {
			store := s.store.Clone()
			store.Corrupt(name)
			done := 0
			total := 0
			r := wantBookings(t, engine.BackupSource{Store: store, Progress: func(d, n int) {
				done = d
				total = n
			}}, 3)
			if r.Partial || len(r.Warnings) != 1 || !strings.Contains(r.Warnings[0], name) || done != total || done == 0 {
				t.Errorf("with corrupt %s: %+v, progress %d of %d", name, r, done, total)
			}
			store.Corrupt(bases[0])
			wantIs(t, verifyErr(t, engine.BackupSource{Store: store, AllowPartial: true}), engine.ErrBadBackup, name)
			if err := verifyErr(t, engine.BackupSource{Store: store}); errors.Is(err, engine.ErrBackupPartial) {
				t.Errorf("a partial restore would not help: %v", err)
			}
		}

		corrupt, missing := s.store.Clone(), s.store.Clone()
		corrupt.Corrupt(segment)
		noError(t, missing.Delete(t.Context(), segment))
		name := segment[:strings.LastIndex(segment, "/")+4] // what is known of a missing segment
		for _, store := range []*storetest.Memory{corrupt, missing} {
			dir := filepath.Join(t.TempDir(), "data")
			_, err := engine.RestoreFrom(t.Context(), engine.BackupSource{Store: store}, dir, engine.RestoreOptions{})
			wantIs(t, err, engine.ErrBadBackup, name)
			wantIs(t, err, engine.ErrBackupPartial)
			if _, err := os.Stat(dir); err == nil {
				t.Error("a restore that failed has left a directory")
			}
			if r := wantBookings(t, engine.BackupSource{Store: store, AllowPartial: true}, 2); !r.Partial || totals(r).Holds != 0 || !strings.Contains(r.Warnings[0], name) {
				t.Errorf("a partial restore: %+v", r)
			}
			wantBookings(t, engine.BackupSource{Store: store, At: before.Add(-time.Hour)}, 1)
		}
	})
}

func TestEncryption(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const key = "key"
		seal := func(plain []byte) ([]byte, error) {
			sealed := []byte(key)
			for _, b := range plain {
				sealed = append(sealed, ^b)
			}
			return sealed, nil
		}
		s := openShop(t, func(c *engine.Config) { c.Backup.Encrypt = seal })
		s.sellAndShip()
		for _, name := range s.store.Names("") {
			if data := must(s.store.Get(t.Context(), name))(t); bytes.Contains(data, []byte("buyer1")) || bytes.Contains(data, []byte("hall")) {
				t.Errorf("%s is readable", name)
			}
		}
		from := engine.BackupSource{Store: s.store}
		wantIs(t, verifyErr(t, from), engine.ErrBackupEncrypted)
		from.Decrypt = func([]byte) ([]byte, error) { return nil, errors.New("no identity matched") }
		wantIs(t, verifyErr(t, from), engine.ErrBackupEncrypted, "no identity matched")
		from.Decrypt = func(sealed []byte) ([]byte, error) {
			plain, err := seal(sealed[len(key):])
			return plain[len(key):], err
		}
		wantBookings(t, from, 1)
	})
}

func TestRetention(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := openShop(t, func(c *engine.Config) { c.Backup.Retention = 4 * time.Hour })
		segment := s.sellAndShip()
		early := s.clock.Now()
		first := append(s.store.Names("base/"), segment)
		for range 7 {
			s.nextCheckpoint(time.Hour)
			s.sellAndShip()
		}
		edge := s.clock.Now().Add(-4 * time.Hour)
		enginetest.Eventually(t, "pruning", func() bool {
			return len(s.store.Names("checkpoints/")) == 5 && len(s.store.Names("base/")) == 5*2 && len(s.store.Names(segment))+len(s.store.Names(first[0])) == 0
		})
		if r := wantBookings(t, engine.BackupSource{Store: s.store, At: edge}, 4); !r.Oldest.Equal(s.BackupStatus().Oldest) {
			t.Errorf("the oldest moment is %v, but the status says %v", r.Oldest, s.BackupStatus().Oldest)
		}
		wantBookings(t, engine.BackupSource{Store: s.store}, 8)
		wantIs(t, verifyErr(t, engine.BackupSource{Store: s.store, At: early}), engine.ErrNoBackup)
		wantIs(t, verifyErr(t, engine.BackupSource{Store: new(storetest.Memory)}), engine.ErrNoBackup)
	})
}

func TestOnePlaceHasOneCluster(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := openShop(t, func(c *engine.Config) { c.Dir = t.TempDir() })
		noError(t, s.Close())
		copied := s.cfg
		copied.Dir = t.TempDir()
		noError(t, os.CopyFS(copied.Dir, os.DirFS(s.cfg.Dir)))
		s.open()
		s.sellAndShip()
		noError(t, s.Close())
		if runs := s.runs(); len(runs) != 1 {
			t.Errorf("a restart began a new run: %q", runs)
		}
		objects := s.store.Names("")

		restored, _ := restore(t, engine.BackupSource{Store: s.store}, engine.Config{Backup: fast(s.store)})
		for name, e := range map[string]*engine.Engine{
			"a restored copy":         restored,
			"a copied data directory": enginetest.OpenOnDisk(t, enginetest.WithConfig(copied)),
			"a new cluster":           enginetest.Open(t, enginetest.WithConfig(engine.Config{Backup: fast(s.store)})),
		} {
			must(buy(t.Context(), e, "bob", newEvent(t, e, 1)))(t)
			wantIs(t, e.Admin().FlushBackup(t.Context()), engine.ErrBackupConflict)
			enginetest.Eventually(t, "a warning", func() bool {
				return slices.ContainsFunc(e.Admin().Warnings(), func(w string) bool { return strings.Contains(w, "another cluster") })
			})
			if st := e.BackupStatus(); !st.Conflict || st.Restorable || !slices.Equal(s.store.Names(""), objects) {
				t.Errorf("%s has the status %+v, and has written %d objects", name, st, len(s.store.Names(""))-len(objects))
			}
		}
	})
}

func TestTwoClustersClaimOnePlaceAtOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store := new(storetest.Memory)
		var claims atomic.Int32
		both := make(chan struct{})
		store.SetFault(func(ctx context.Context, op storetest.Op, name string) error {
			if op != storetest.Put || !strings.HasPrefix(name, "owner/") {
				return nil
			}
			if claims.Add(1) == 2 { // both have found the place empty
				close(both)
			}
			select {
			case <-both:
			case <-ctx.Done():
			}
			return nil
		})
		cfg := enginetest.WithConfig(engine.Config{Backup: fast(store)})
		a, b := enginetest.Open(t, cfg), enginetest.Open(t, cfg)
		enginetest.Eventually(t, "one owner", func() bool {
			sa := a.BackupStatus()
			sb := b.BackupStatus()
			if sa.Restorable && sb.Restorable {
				t.Fatal("both clusters ship")
			}
			return sa.Restorable && sb.Conflict || sb.Restorable && sa.Conflict
		})
	})
}

func TestInvalidSettings(t *testing.T) {
	store := new(storetest.Memory)
	for field, b := range map[string]*engine.ContinuousBackup{
		"Backup.Store":         {},
		"Backup.Interval":      {Store: store, Interval: time.Millisecond},
		"Backup.Retention":     {Store: store, Retention: -time.Hour},
		"Backup.SnapshotEvery": {Store: store, SnapshotEvery: time.Millisecond},
	} {
		_, err := engine.Open(t.Context(), engine.Config{Dir: t.TempDir(), Backup: b})
		if invalid, ok := errors.AsType[*engine.InvalidError](err); !ok || invalid.Field != field {
			t.Errorf("%s: %v", field, err)
		}
	}
}

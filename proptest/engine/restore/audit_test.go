//go:build slow

package restore

import (
	"context"
	"iter"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/objectstore/storetest"
)

// TestDamageIsRepairedAndReported damages an idle backup with two checkpoints. Three minutes later, the status must say of each sale's
// moment whether it can be restored, also after a restart.
func TestDamageIsRepairedAndReported(t *testing.T) {
	// Each prefix is of the objects to damage. The digits 0 to 4 stand for the segments of the sales.
	for prefix, want := range map[string]struct{ gap, repair bool }{
		"nothing": {}, "0": {gap: true}, "3": {true, true}, "4": {gap: true}, "": {gap: true}, "erasures/": {repair: true},
		"base/0000000001": {gap: true}, "checkpoints/0000000001": {gap: true}, "base/0000000002": {repair: true}, "checkpoints/0000000002": {repair: true},
	} {
		for _, how := range []string{"deleted", "corrupt"} {
			t.Run(prefix+" "+how, func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					metrics := prometheus.NewRegistry()
					s := openShop(t, func(c *engine.Config) {
						c.Dir = t.TempDir()
						c.Registerer = metrics
						c.Backup.Interval = 0
					})
					var moments []time.Time
					names := prefix
					for i := range 5 {
						if i == 2 {
							s.nextCheckpoint(6 * time.Hour)
							must(s.Admin().Erase(t.Context(), engine.EraseRequest{HolderID: "buyer1"}))(t)
						}
						if segment := s.sellAndShip(); prefix == string(rune('0'+i)) {
							names = segment
						}
						moments = append(moments, s.clock.Now())
					}
					s.clock.Advance(time.Second)
					for _, name := range s.store.Names(names) {
						s.store.Corrupt(name)
						if how == "deleted" {
							noError(t, s.store.Delete(t.Context(), name))
						}
					}
					time.Sleep(3 * time.Minute)

					values := map[string]float64{}
					for _, f := range must(metrics.Gather())(t) {
						values[strings.TrimPrefix(f.GetName(), "usher_backup_")] = f.Metric[0].GetCounter().GetValue() + f.Metric[0].GetGauge().GetValue()
					}
					gaps := s.BackupStatus().Gaps
					if (len(gaps) > 0) != want.gap || (values["gaps_total"] > 0) != want.gap || (values["gap_seconds"] > 0) != want.gap || want.repair && values["repairs_total"] != 1 {
						t.Errorf("gaps %v, %v counted, %v repairs; want %+v", gaps, values["gaps_total"], values["repairs_total"], want)
					}
					if r := wantBookings(t, engine.BackupSource{Store: s.store}, 5); len(r.Warnings) > 0 || len(s.store.Names("erasures/")) != 1 {
						t.Errorf("the backup was not repaired: %+v", r)
					}
					for i, at := range moments {
						r, err := engine.VerifyFrom(t.Context(), engine.BackupSource{Store: s.store, At: at})
						inGap := slices.ContainsFunc(gaps, func(g engine.BackupGap) bool { return !at.Before(g.From) && at.Before(g.To) })
						if lacks := err != nil || totals(r).Bookings != uint64(i+1); lacks != inGap && (lacks || !at.Equal(gaps[0].From)) { // the first moment of a gap may be intact
							t.Errorf("sale %d at %v: %v, but the gaps are %v", i, at, err, gaps)
						}
					}
					noError(t, s.Close())
					s.open()
					flush(t, s.Engine)
					if !slices.Equal(s.BackupStatus().Gaps, gaps) {
						t.Errorf("after a restart the gaps are %v, want %v", s.BackupStatus().Gaps, gaps)
					}
				})
			})
		}
	}
}

func TestOpenGapIsNotRestorable(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := openShop(t, func(c *engine.Config) { c.Backup.Retention = 4 * time.Hour })
		s.store.SetFault(func(ctx context.Context, op storetest.Op, name string) error {
			if op == storetest.Put && strings.HasPrefix(name, "base/") {
				return away(ctx, op, name)
			}
			return nil
		})
		s.store.Corrupt(s.sellAndShip())
		s.sell()
		enginetest.Eventually(t, "an open gap", func() bool {
			st := s.BackupStatus()
			return !st.Restorable && st.Lag >= time.Second && st.Gaps[0].To.IsZero()
		})
		s.store.SetFault(nil)
		flush(t, s.Engine)
		wantBookings(t, engine.BackupSource{Store: s.store}, 2)
		s.nextCheckpoint(5 * time.Hour)
		enginetest.Eventually(t, "the gap to leave the retention time", func() bool { return len(s.BackupStatus().Gaps)+len(s.store.Names("gaps/")) == 0 })
	})
}

// mount is one node's way to a store. It can lead to another store, as the mount point of a share that is gone does.
type mount struct {
	atomic.Pointer[storetest.Memory]
}

func (m *mount) Put(ctx context.Context, name string, data []byte) error {
	return m.Load().Put(ctx, name, data)
}
func (m *mount) Get(ctx context.Context, name string) ([]byte, error) { return m.Load().Get(ctx, name) }
func (m *mount) Delete(ctx context.Context, name string) error        { return m.Load().Delete(ctx, name) }
func (m *mount) List(ctx context.Context, dir string) iter.Seq2[string, error] {
	return m.Load().List(ctx, dir)
}

// TestShipperHandsOver leaves the store to one node that does not ship. The others get errors, and the next time an empty store.
func TestShipperHandsOver(t *testing.T) {
	store := new(storetest.Memory)
	broken := new(storetest.Memory)
	mounts := make([]mount, 3)
	broken.SetFault(away)
	for i := range mounts {
		mounts[i].Store(store)
	}
	nodes := openCluster(t, 3, 1, fast(&mounts[0]), fast(&mounts[1]), fast(&mounts[2]))
	event := newEvent(t, nodes[0], 0)
	flush(t, nodes[0])
	only := nodeNumber(nodes[0].BackupStatus().Shipper)
	for round, other := range []*storetest.Memory{broken, new(storetest.Memory)} {
		only = (only + 2 - round) % 3
		for i, s := range []*storetest.Memory{store, other, other} {
			mounts[(only+i)%3].Store(s)
		}
		must(buy(t.Context(), nodes[0], "ada", event))(t)
		enginetest.Eventually(t, "the sale in the store, and a healthy status", func() bool {
			r, err := engine.VerifyFrom(t.Context(), engine.BackupSource{Store: store})
			return err == nil && totals(r).Bookings == uint64(round+1) && !slices.ContainsFunc(nodes, func(e *engine.Engine) bool {
				st := e.BackupStatus()
				return st.Shipper == "" || nodeNumber(st.Shipper) != only || st.Error != "" || st.Lag > 0 || other == broken && st.Gaps != nil
			})
		})
	}
}

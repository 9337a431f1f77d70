//go:build slow

package engine_test

import (
	"slices"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
)

func TestPaceSurvivesAFailover(t *testing.T) {
	clock := enginetest.NewRunningClock()
	nodes := openCluster(t, 1, func(c *engine.Config) { c.Clock = clock })
	event := enginetest.Hall(t, nodes[0], withAutoPace)
	allShow := func(pace int) {
		t.Helper()
		for _, node := range nodes {
			eventually(t, "the node shows the pace", func() bool { return roomOf(t, node, event).Pace == pace })
			wantPace(t, roomOf(t, node, event), pace, "shop", "arriving")
		}
	}
	leader := leaderOf(t, nodes, 1)
	reportHealth(t, nodes[(leader+1)%3], event, 1000, 50)
	allShow(420)

	noError(t, nodes[leader].Close())
	nodes = slices.Delete(slices.Clone(nodes), leader, leader+1)
	eventually(t, "the new leader misses the reports", func() bool {
		clock.Advance(time.Second)
		room, err := nodes[0].Rooms().Room(t.Context(), event)
		return err == nil && room.HealthReports == "stopped"
	})
	wantPace(t, roomOf(t, nodes[0], event), 420, "shop", "stopped")
	reportHealth(t, nodes[1-leaderOf(t, nodes, 1)], event, 1000, 10)
	allShow(462)
}

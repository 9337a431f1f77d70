//go:build slow

package transport

import (
	"sync"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/raftfsm/testkit"
)

// A node that is cut off learns of no revocation, so it must not go on believing its copy of the keys.
func TestCutOffNodeShowsOnlyWhatIsPublic(t *testing.T) {
	addresses := []string{testkit.ReservePort(t), testkit.ReservePort(t), testkit.ReservePort(t)}
	nodes := make([]*engine.Engine, len(addresses))
	var starting sync.WaitGroup
	for i, id := range []string{"a", "b", "c"} {
		cluster := &engine.Cluster{NodeID: id, Listen: addresses[i], Join: addresses, BootstrapExpect: len(addresses), Insecure: true}
		cfg := engine.Config{Dir: t.TempDir(), Groups: 1, Cluster: cluster}
		starting.Go(func() { nodes[i] = must(engine.Start(t.Context(), cfg)) })
	}
	starting.Wait()
	for _, e := range nodes {
		t.Cleanup(func() { _ = e.Close() })
		check(e.WaitReady(t.Context()))
	}

	h := newServer(t, onlyNode, onEngine(nodes[0]))
	h.putChart("hall", hallChart(20))
	free := engine.Money{Currency: "EUR"}
	must(h.engine.CreateEvent(t.Context(), engine.EventSpec{
		VenueID: "hall", EventDate: "2030-05-01", ShowTime: "20:00", ChartID: "hall", Prices: map[string]engine.Money{"gold": free, "grey": free},
	}))
	hold := h.hold("s0")
	admin := h.keyOf(access.Admin)
	h.get("/v1/reservations/"+hold).fails(401, "unauthenticated") // the node knows of the first key as soon as it has made it
	socket := h.dial("", admin)
	h.get("/v1/reservations/"+hold, admin).is(200)

	for _, e := range nodes[1:] {
		check(e.Close())
	}
	h.eventually("the node refuses private reads", func() bool { return h.get("/v1/reservations/"+hold, admin).code() == "no_quorum" })
	h.inBatch("GET", "/v1/reservations/"+hold, "", admin).fails(503, "no_quorum")
	socket.send(`{"id":1,"subscribe":{"hold_id":%q}}`, hold)
	socket.rejected(1, "no_quorum")

	h.get(testSeats, admin).is(200)
	h.get("/v1/caller", admin).is(200)
	h.get("/v1/admin/backup/status", admin).is(200)
	h.ops().get("/v1/keys", admin).is(200)
}

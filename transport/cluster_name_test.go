package transport

import "testing"

func TestRequestNamesItsCluster(t *testing.T) {
	withNodeAndGateway(t, func(t *testing.T, where option) {
		h, other := newServer(t, where), newServer(t, where)
		name := h.get("/v1/caller", "Usher-Cluster: live").is(200).header.Get("Usher-Cluster")
		own := "Usher-Cluster: " + name

		other.get(testEvent, own).fails(503, "wrong_cluster")
		other.post("/v1/reservations", reservation("s0"), own).fails(503, "wrong_cluster").field("outcome", "not_applied")
		other.post("/v1/batch", `{"calls":[]}`, own).fails(503, "wrong_cluster")
		other.get(testEvent, "Usher-Cluster: 0.").fails(503, "wrong_cluster")
		if got := other.reserve("s0").is(201).header.Get("Usher-Cluster"); got != "unnamed" {
			t.Errorf("a write that does not ask gets %q", got)
		}
		if got := other.get(testEvent).is(200).header["Usher-Cluster"]; got != nil {
			t.Errorf("a read that a cache may keep gets %q", got)
		}

		// The name outlasts the event by which a single node's data is known otherwise.
		h.delete(testEvent, own).is(204)
		newServer(t, where, onEngine(h.engine)).get("/v1/caller", own).is(200)
	})
}

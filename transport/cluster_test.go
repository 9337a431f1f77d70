package transport

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/backend"
)

// clusterNode reports a cluster that has a value in each field, and records the changes that operators ask for.
type clusterNode struct {
	backend.Reader
	asked                     string
	err, ready, voting, ended error
}

func serveClusterNode(t *testing.T) (*testServer, *clusterNode) {
	n := &clusterNode{}
	status := succeeds(clusterWithEverything())
	return newServer(t, replacing(func(b *backend.Backend) { n.Reader = b.Reader; b.Reader = n }), answering(map[string]answer{
		"GET /cluster": status, "GET /v1/admin/cluster": status,
		"POST /cluster/nodes/{node_id}/add":    n.change("add"),
		"POST /cluster/nodes/{node_id}/drain":  n.change("drain"),
		"POST /cluster/nodes/{node_id}/remove": n.change("remove"),
		"POST /cluster/transfer":               n.transfer,
		"POST /cluster/spread":                 n.spread,
		"POST /cluster/skip":                   n.skip,
	})), n
}

// fromJSON is shorter than a literal with pointers.
func fromJSON[T any](text string) (v T) {
	d := json.NewDecoder(strings.NewReader(text))
	d.DisallowUnknownFields()
	check(d.Decode(&v))
	return v
}

const certificate = `{"not_after": "2027-01-05T00:00:00Z", "ca_not_after": "2036-01-05T00:00:00Z", "state": "ends_soon"}`

func (n *clusterNode) Ready() error { return n.ready }

func (n *clusterNode) Voting() error { return cmp.Or(n.ready, n.voting) }

func (n *clusterNode) Err() error { return n.ended }

func (n *clusterNode) Warnings() []string { return []string{"the disk is nearly full"} }

func (n *clusterNode) Status() []engine.GroupStatus {
	return fromJSON[[]engine.GroupStatus](`[{
		"group": 1, "state": "Follower", "leader": "n1", "term": 2, "commit": 9, "applied": 9, "last": 9, "ready": true,
		"problem": "it has stopped", "contact_ms": 12, "voters": ["n1", "n2", "n3"], "others": ["n4"], "fsm_applied": 9, "lag": 0,
		"checksum": {"index": 9, "digest": "0123456789abcdef"}, "settled": true, "replica": 0,
		"panic": {"entry": 9, "command": 1, "commands": 2, "type": "shard.Hold", "cause": "runtime error"}}]`)
}

func (n *clusterNode) Seen() []engine.SeenNode {
	return fromJSON[[]engine.SeenNode](`[{
		"node_id": "n2", "answers": false, "since": "2026-12-24T10:00:00Z", "problem": "connection refused", "certificate": ` + certificate + `}]`)
}

func clusterWithEverything() *engine.ClusterView {
	return fromJSON[*engine.ClusterView](`{
		"cluster": "5ec8f953102a9a69e6a7082aadc68b35", "version": 6, "voters_per_group": 3, "seen_by": "n1", "problem": "n2 does not respond",
		"nodes": [{
			"node_id": "n1", "state": "active", "health": "ready", "raft_addr": "10.0.0.1:7000", "api": "http://10.0.0.1:8080",
			"zone": "a", "read_replica": true, "version": 6, "leads": 1, "votes": 1, "since": "2026-12-24T10:00:00Z",
			"certificate": ` + certificate + `, "warnings": ["the disk is nearly full"],
			"disk": {"folder": "/data", "free_bytes": 1, "total_bytes": 9, "reserve_bytes": 2, "problem": "it is nearly full"}}],
		"groups": [{
			"group": 1, "leader": "n1", "term": 2, "voters": ["n1"], "wanted": ["n1", "n2"], "read_replicas": ["n4"], "commit": 9,
			"lag": {"n1": 0}, "selling": true, "quorum": true,
			"panics": {"n1": {"entry": 9, "command": 1, "commands": 2, "type": "shard.Hold", "cause": "runtime error", "objection": "has applied the entry"}}}]}`)
}

func (n *clusterNode) change(verb string) answer {
	return func(call Call) (any, error) {
		c := call.Request.(*engine.NodeChange)
		n.asked += fmt.Sprintf("%s %s during_sales=%v force=%v", verb, c.NodeID, c.DuringSales, c.Force)
		return &struct{}{}, n.err
	}
}

func (n *clusterNode) transfer(c Call) (any, error) {
	n.asked += fmt.Sprintf("transfer %s %s %s", c.Query.Get("group"), c.Query.Get("from"), c.Query.Get("to"))
	return &[]int{3}, nil
}

func (n *clusterNode) spread(Call) (any, error) {
	n.asked += "spread"
	return &engine.LeadSpread{
		Moved:    []engine.LeadMove{{Group: 3, From: "n1", To: "n2"}},
		NotMoved: []engine.LeadMove{{Group: 4, From: "n1", To: "n3", Problem: "n3 is behind"}},
		LeftOut:  []engine.LeftOut{{NodeID: "n3", Why: "it is behind"}},
		Leads:    map[string]int{"n1": 2, "n2": 2, "n3": 0},
	}, nil
}

func (n *clusterNode) skip(c Call) (any, error) {
	r := *c.Request.(*engine.SkipRequest)
	n.asked += fmt.Sprint("skip ", r)
	next := &engine.GroupPanic{Entry: 18, Command: 1, Commands: 1, Type: "shard.Hold", Cause: "runtime error"}
	return &engine.SkippedCommand{SkipRequest: r, Type: "boxoffice.CheckIn", Next: next}, n.err
}

func TestOperatorsSkipACommand(t *testing.T) {
	h, node := serveClusterNode(t)
	ops := h.ops()
	const path = "/cluster/skip?group=2&entry=17&command=3"
	ops.post(path, "").lacksOperator()
	ops.post("/cluster/skip?group=2&entry=17", "", asOperator).invalid("command")
	ops.post("/cluster/skip?group=2&entry=-1&command=3", "", asOperator).invalid("entry")
	a := ops.post(path, "", asOperator).is(200).field("next_panic.entry", 18)
	a.require(node.asked == "skip {2 17 3}", "the engine was asked %q", node.asked)
	node.err = engine.ErrSkipRefused
	ops.post(path, "", asOperator).fails(409, "skip_refused")
}

func TestOperatorsChangeTheCluster(t *testing.T) {
	h, node := serveClusterNode(t)
	ops := h.ops()
	ops.get("/cluster").is(200).field("seen_by", "n1")
	for path, want := range map[string]string{
		"/cluster/nodes/n4/add?during_sales=true": "add n4 during_sales=true force=false",
		"/cluster/nodes/n4/drain":                 "drain n4 during_sales=false force=false",
		"/cluster/nodes/n4/remove?force=true":     "remove n4 during_sales=false force=true",
		"/cluster/transfer?group=3&to=n2":         "transfer 3  n2",
		"/cluster/transfer?from=n1":               "transfer  n1 ",
		"/cluster/spread":                         "spread",
	} {
		node.asked = ""
		ops.post(path, "").lacksOperator() // as from a page in an operator's browser
		ops.post("/cluster/transfer?group=x", "", asOperator).invalid("group")
		ops.post("/cluster/nodes/n4/remove?force=maybe", "", asOperator).invalid("force")
		a := ops.post(path, "", asOperator).is(200)
		a.require(node.asked == want, "the engine was asked %q, want %q", node.asked, want)
	}
	for _, c := range []struct {
		err    error
		status int
		code   string
	}{
		{errors.New("usher: no voter would be left"), 409, "cluster_refused"}, {engine.ErrUnknownNode, 404, "unknown_node"},
		{engine.ErrNodeRemoved, 409, "node_removed"}, {engine.ErrNoQuorum, 503, "no_quorum"},
	} {
		node.err = c.err
		ops.post("/cluster/nodes/n9/drain", "", asOperator).fails(c.status, c.code)
	}
}

func TestProbesFail(t *testing.T) {
	h, node := serveClusterNode(t)
	h.ops().get("/readyz?verbose").is(200).field("groups.0.group", 1)
	monitor := h.serve(asDescribed(t, h.node.MonitorHandler()))
	node.voting = errors.New("no vote yet")
	monitor.get("/readyz").is(503).has("no vote yet")
	node.voting = nil
	node.ready = engine.ErrStarting
	node.ended = errors.New("the disk has failed")
	h.ops().get("/readyz").is(503)
	h.ops().get("/livez").is(503)
}

func TestStartingNodeIsAliveButNotReady(t *testing.T) {
	const status = "waiting for 2 of 3"
	public, operators := Starting(func() string { return status })
	h := &testServer{T: t}
	api, ops := h.serve(public), h.serve(operators)
	ops.get("/livez").is(200).has("ok")
	ops.get("/readyz").is(503).field("status", status).field("outcome", nil)
	ops.get("/metrics").fails(503, "starting").has(status)
	ops.get("/cluster").fails(503, "starting") // the usher cluster command waits for this
	ops.get("/openapi.json").is(200).present("openapi")
	api.get("/docs/api/errors").is(200).has(`id="starting"`) // the errors below link there
	api.get("/v1/events").fails(503, "starting")
	api.post("/v1/reservations", "").fails(503, "starting").field("outcome", "not_applied")
}

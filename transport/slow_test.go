//go:build slow

package transport

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os/exec"
	"path/filepath"
	"sync"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/raftfsm/testkit"
	"github.com/usherhq/usher/transport/charts/sample"
)

// TestManyInvitationsAtOnce: the codes of a full stadium go in with one request, and come out with another.
func TestManyInvitationsAtOnce(t *testing.T) {
	h := newServer(t, invitedOnly)
	h.post(testInvitations, `{"count":100000,"seats":2}`).is(200).field("added", 100_000)
	h.post(testInvitations, `{"count":400001}`).fails(409, "too_many_invitations")
	if rows := csvOf(h.get(testInvitations + "?format=csv")); len(rows) != 100_001 {
		t.Errorf("%d rows", len(rows))
	}
}

// TestNobodyIsTrustedBeforeKeysAreRead: a node that restarts may not have read from its log yet that there are keys.
func TestNobodyIsTrustedBeforeKeysAreRead(t *testing.T) {
	dir := t.TempDir()
	ports := []string{testkit.ReservePort(t), testkit.ReservePort(t)}
	node := func(i int) engine.Config {
		return engine.Config{Dir: filepath.Join(dir, fmt.Sprint(i)), Groups: 1, Cluster: &engine.Cluster{
			NodeID: fmt.Sprint("n", i), Listen: ports[i], BootstrapExpect: 2, Join: ports, Insecure: true,
		}}
	}
	var nodes [2]*engine.Engine
	var opening sync.WaitGroup
	for i := range nodes {
		opening.Go(func() { nodes[i] = must(engine.Open(t.Context(), node(i))) })
	}
	opening.Wait()
	must(nodes[0].Access().Create(t.Context(), accessKey("admin")))
	for _, e := range nodes {
		_ = e.Close()
	}

	alone := must(engine.Start(t.Context(), node(1)))
	t.Cleanup(func() { _ = alone.Close() })
	h := newServer(t, onEngine(alone))
	h.get("/v1/feed").fails(503, "starting")
	h.get("/v1/caller").fails(503, "starting")
}

// TestShopsVerifyTokensInNode runs the JavaScript verifier of the documentation on the tokens of TestShopsVerifyTokens.
func TestShopsVerifyTokensInNode(t *testing.T) {
	h := newShopWithRoom(t)
	_, first := h.redirected("ann")
	h.patch(testRoom, `{"rotate_key":true}`).is(200)
	_, second := h.redirected("bob")
	const script = `
import { readFileSync } from 'node:fs';
const { good, bad, keys, room } = JSON.parse(readFileSync(0, 'utf8'));
const map = new Map(Object.entries(keys).map(([no, key]) => [Number(no), Buffer.from(key, 'base64')]));
const later = Date.now() / 1000 + 3600;
console.log(JSON.stringify({
  rejected: good.filter((t) => !verify(t, map, room)?.t.startsWith('tick_')),
  accepted: [...bad.filter((t) => verify(t, map, room)), ...good.filter((t) => verify(t, map, 'event/other') || verify(t, map, room, later) || verify(t, new Map(), room))],
}));`
	cmd := exec.Command("node", "--input-type=module", "--eval", verifierIn(t, "js")+script)
	cmd.Stdin = bytes.NewReader(must(json.Marshal(fields{"good": []string{first, second}, "bad": forgeries(first), "keys": h.roomKeys(testEventID), "room": testRoomID})))
	if out, err := cmd.CombinedOutput(); err != nil || string(out) != `{"rejected":[],"accepted":[]}`+"\n" {
		t.Errorf("node: %v\n%s", err, out)
	}
}

func TestCompactStadiumIsSmall(t *testing.T) {
	h := newServer(t, noEvent)
	h.put("/v1/charts/stadium", string(sample.Metalist), "Content-Type: text/csv").is(201)
	a := h.get("/v1/charts/stadium?format=compact", "Accept-Encoding: gzip").hasHeader("Content-Encoding", "gzip")
	a.require(len(a.body) <= 60_000, "39,616 seats take %d bytes", len(a.body))
}

package transport

import (
	"testing"

	"github.com/usherhq/usher/transport/internal/live"
)

func TestGatewayHasNoSessionsInBatchesOrFrames(t *testing.T) {
	atEachDepth(t, func(n *keyedNode, g *testServer) {
		n.inBatch("GET", "/v1/sessions", "", n.admin).is(200)
		g = g.unchecked()
		frames := []string{frameOf(1, "POST", "/v1/reservations", reservation("s1"))}
		socket := g.dial(live.ProtocolJSON, n.admin)
		for _, call := range [][2]string{
			{"GET", "/v1/sessions"}, {"GET", "/v1/%73essions?"}, {"PUT", "/v1/sessions"}, {"DELETE", "/v1/sessions/x"}, {"GET", "/v1/sign-in"}, {"POST", "/v1/sign-in/oidc"},
			{"POST", "/v1/sign-in/mail"}, {"GET", "/v1/staff"},
		} {
			frame := frameOf(1, call[0], call[1], "")
			g.call(call[0], call[1], "", n.admin).fails(404, "not_found")
			socket.ask("%s", frame).fails(404, "not_found")
			frames = append(frames, frame)
		}
		got := g.batch(append(frames, frameOf(1, "GET", "/v1/keys", "")), n.admin)
		got[0].is(201)
		got[len(frames)].is(200)
		for _, refused := range got[1:len(frames)] {
			refused.fails(404, "not_found")
		}
	})
}

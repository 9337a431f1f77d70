package transport

import (
	"testing"

	"github.com/usherhq/usher/transport/internal/gateway/upstream"
	"github.com/usherhq/usher/transport/internal/live"
)

// Callers get the path that they have used, whether or not a gateway's node has another.
func TestMountedCalls(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		base    string
		gateway bool
	}{"node": {"/tickets", false}, "gateway": {"/tickets", true}, "gateway at the root": {"", true}} {
		t.Run(name, func(t *testing.T) {
			h := *newServer(t, onlyNode, routedCalls)
			if c.gateway {
				h.server = newGateway(Config{}, upstream.Config{URLs: []string{h.mountedAt("/node").url}})
				t.Cleanup(h.server.Close)
			}
			app := h.mountedAt(c.base)
			checkURLsBelow(c.base, "s0", app.call)
			checkURLsBelow(c.base, "s1", app.inBatch)
			socket := app.dial(live.ProtocolJSON)
			id := 0
			checkURLsBelow(c.base, "s2", func(method, path, body string, _ ...string) reply {
				id++
				return socket.ask("%s", frameOf(id, method, path, body))
			})
		})
	}
}

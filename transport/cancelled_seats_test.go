package transport

import (
	"strings"
	"testing"

	"github.com/usherhq/usher/engine/enginetest"
)

// A gateway's mirror and a browser's cached map are of the version before, which a cancellation does not raise.
func TestGatewayShowsNothingAvailableOfACancelledEvent(t *testing.T) {
	atEachDepth(t, func(n *keyedNode, g *testServer) {
		cached := g.get(testSeats).has(`"available"`).header.Get("ETag")
		n.post(testEvent+"/cancel", `{"reason":"flood"}`, n.shop).is(202).field("seats.available", 0)
		enginetest.Eventually(t, "the gateway's map has no available seat", func() bool {
			got := g.get(testSeats, "If-None-Match: "+cached, "Accept-Encoding: identity")
			return got.status == 200 && !strings.Contains(string(got.body), `"available"`)
		})
	})
}

//go:build slow

package transport

import (
	"fmt"
	"testing"
	"time"
)

func TestGatewayStopsFloodsOfJoins(t *testing.T) {
	atEachDepth(t, func(n *keyedNode, g *testServer) {
		granted := 0
		for i := range 100 {
			for address, holder := range map[string]string{"192.0.2.1": "ann", "192.0.2.2": fmt.Sprint("bot", i)} {
				if a := g.post(testQueue, `{}`, n.buyer(holder), fromAddress(address)); a.status < 300 {
					granted++
				} else {
					a.fails(429, "rate_limited").require(a.header.Get("Retry-After") != "", "want Retry-After")
				}
			}
		}
		if calls := g.callsUpstream(); granted != 2+5 || calls != granted+2 {
			n.Errorf("%d joins were granted, and %d reached the node", granted, calls)
		}
		g.post(testQueue, `{}`, n.buyer("bob"), fromAddress("192.0.2.1")).is(201)
		g.post(testQueue, `{"holder_id":"eve"}`, n.shop, fromAddress("192.0.2.2")).is(201)
		time.Sleep(13 * time.Minute)
		g.post(testQueue, `{}`, n.buyer("zoe"), fromAddress("192.0.2.2")).is(201)
	}, withRoom, config(func(c *Config) { c.Limits.Callers = CallerLimits{HolderJoins: 2, AddressJoins: 5} }))
}

package process

import (
	"fmt"
	"strings"
)

// StartGateway starts a gateway that calls its upstreams with key, and waits until it has reached one. Tests call the gateway
// with the Secret of its first upstream.
func (c *Cluster) StartGateway(key Key, upstreams ...*Node) *Node {
	c.T.Helper()
	return c.StartGatewayWith(nil, key, upstreams...)
}

func (c *Cluster) StartGatewayWith(flags []string, key Key, upstreams ...*Node) *Node {
	c.T.Helper()
	var urls []string
	for _, n := range upstreams {
		urls = append(urls, n.API)
	}

	g := c.allocate(fmt.Sprint("g", len(c.Gateways)+1))
	g.Dir = ""
	g.Raft = ""
	g.peers = nil
	g.Flags = append([]string{"--upstream", strings.Join(urls, ","), "--key-file", key.File}, flags...)
	g.Secret = upstreams[0].Secret
	c.Gateways = append(c.Gateways, g)
	g.Start(c.T)
	c.WaitConnected(g, true)
	return g
}

func (c *Cluster) WaitConnected(g *Node, want bool) {
	c.T.Helper()
	c.Eventually(func() error {
		if !g.Runs() {
			c.T.Fatalf("gateway %s has exited: %v", g.ID, g.err)
		}
		connected, err := g.Metric("usher_gateway_upstream_connected")
		return Unless(err == nil && (connected == 1) == want, "gateway %s: connected is %v, want %v: %v", g.ID, connected, want, err)
	})
}

// Upstream waits until exactly one running node has links from gateways, and returns it.
func (c *Cluster) Upstream() *Node {
	c.T.Helper()
	var linked []*Node
	c.Eventually(func() error {
		linked = nil
		for _, n := range c.Running() {
			links, err := n.Metric("usher_gateway_links")
			if err != nil {
				return err
			}
			if links > 0 {
				linked = append(linked, n)
			}
		}
		return Unless(len(linked) == 1, "%d nodes have links", len(linked))
	})
	return linked[0]
}

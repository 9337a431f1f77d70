//go:build slow

package cluster

import (
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"time"

	"github.com/usherhq/usher/proptest/process"
)

// call sends a request to a node. If the outcome is unknown, it retries the request with the same key at another node.
func (c *clusterClient) call(call *clusterCall, w process.Request) process.Response {
	c.prepare(call, w)
	first := c.node()
	return c.again(call, first, c.try(call, first))
}

// prepare gives a call its request, with a key.
func (c *clusterClient) prepare(call *clusterCall, w process.Request) {
	w.Key = fmt.Sprintf("client-%d-%d", c.no, clusterKeys.Add(1))
	call.write = w
}

// node returns the node at which a call begins.
func (c *clusterClient) node() *process.Node {
	if c.first != nil {
		return c.first
	}
	nodes := c.load.open()
	return nodes[c.rng.IntN(len(nodes))]
}

// again retries the call at another node if the first one gave no definite response. It returns the last response.
func (c *clusterClient) again(call *clusterCall, first *process.Node, a process.Response) process.Response {
	if !call.failed() || call.single {
		return a
	}
	return c.try(call, c.otherNode(first))
}

// otherNode returns a node for the second try. If there is no other, it waits until the first is back.
func (c *clusterClient) otherNode(first *process.Node) *process.Node {
	rest := process.Others(c.load.open(), first)
	if len(rest) == 0 {
		c.load.outage.RLock()
		defer c.load.outage.RUnlock()
		return first
	}
	return rest[c.rng.IntN(len(rest))]
}

func (c *clusterClient) try(call *clusterCall, n *process.Node) process.Response {
	start := c.load.history.now()
	api := n.Public()
	if c.no%2 == 1 {
		api.Sockets = c.load.sockets
	}
	a, err := api.Do(call.write)
	c.tried(call, n, start, a, err)
	return a
}

// tried records an attempt that has ended now.
func (c *clusterClient) tried(call *clusterCall, n *process.Node, start time.Duration, a process.Response, err error) {
	t := attempt{node: n.ID, start: start, end: c.load.history.now(), response: a}
	t.verdict, t.said = verdictOf(a, err)
	call.tries = append(call.tries, t)
}

// verdictOf returns what a response means. An error after the connection was made does not show the outcome.
func verdictOf(a process.Response, err error) (verdict, string) {
	var op *net.OpError
	switch {
	case errors.As(err, &op) && op.Op == "dial":
		return notApplied, err.Error()
	case err != nil:
		return unknown, err.Error()
	}
	said := fmt.Sprintf("%d %s", a.Status, a.Body)
	switch {
	case a.Status < 300 && a.Status != http.StatusAccepted:
		return wasDone, said
	case 400 <= a.Status && a.Status < 500:
		return wasRefused, said
	}
	var p struct {
		Outcome string `json:"outcome"`
	}
	if json.Unmarshal([]byte(a.Body), &p) == nil && p.Outcome == "not_applied" {
		return notApplied, said
	}
	return unknown, said
}

func (c *clusterClient) read(call *clusterCall, a process.Response, into any) {
	if err := json.Unmarshal([]byte(a.Body), into); err != nil {
		c.load.t.Errorf("%v in the response to %v", err, call)
	}
}

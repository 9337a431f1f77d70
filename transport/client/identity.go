package client

import (
	"context"
	"net/http"
	"slices"
)

// A client keeps to one cluster. It sends the cluster's name with each request, and a server refuses the request unless it is in that
// cluster, or in one that has replaced it. These values of clusterHeader are not names.
const (
	anyCluster  = "any"     // in a request, accepts every cluster
	liveCluster = "live"    // in a request, accepts every cluster but an isolated copy
	unnamed     = "unnamed" // in a response, the server cannot name its cluster
)

// greeting is the request with which a client of several servers learns the name, so that even the attempts at its first write cannot go
// to two clusters.
type greeting struct {
	done    chan struct{}
	failure *Error // valid when done is closed; nil if calls may be sent
}

// greet waits for the greeting, which concurrent calls share. After a failure, the next call begins another.
func (c *cluster) greet(ctx context.Context) *Error {
	if c.greeted.Load() {
		return nil
	}
	g := c.beginGreeting()
	select {
	case <-g.done:
	case <-ctx.Done():
		return noAnswerError(ctx, ctx.Err(), ProblemOutcomeNotApplied)
	}
	if g.failure == nil {
		return nil
	}
	own := *g.failure
	own.Outcome = ProblemOutcomeNotApplied
	return &own
}

func (c *cluster) beginGreeting() *greeting {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.greeting == nil {
		c.greeting = &greeting{done: make(chan struct{})}
		go c.sendGreeting(c.greeting)
	}
	return c.greeting
}

// sendGreeting makes a read that fails with another cluster's key. Any other refusal, as by a router that passes only some paths, leaves it to the
// first write to learn the name.
func (c *cluster) sendGreeting(g *greeting) {
	const path = "/v1/caller"
	k := &call{method: http.MethodGet, path: path, target: path, greets: true}
	_, failure := c.retry(context.Background(), k, c.config.Attempts+len(c.servers)-1) // isolated copies refuse the first round
	if failure != nil && failure.Retryable {
		g.failure = failure
	}
	c.greeted.Store(g.failure == nil)
	c.mu.Lock()
	defer c.mu.Unlock()
	c.greeting = nil
	close(g.done)
}

// learn takes the name in the response to an accepted request, which began while the client wanted the cluster asked. The name changes when a
// restored cluster has replaced the old one, which refuses the new name.
func (c *cluster) learn(asked *string, name string) {
	if name != *asked && name != "" && name != unnamed {
		c.wanted.CompareAndSwap(asked, new(name))
	}
}

// noteRefusal lets the client use an isolated copy once all its servers have turned out to be in one, as in a rehearsal.
func (c *cluster) noteRefusal(s *server) {
	c.mu.Lock()
	defer c.mu.Unlock()
	wanted := c.wanted.Load()
	if *wanted != liveCluster {
		return
	}
	s.isolated = true
	if !slices.ContainsFunc(c.servers, func(other *server) bool { return !other.isolated }) {
		c.wanted.CompareAndSwap(wanted, new(anyCluster))
	}
}

package cluster

import (
	"errors"
	"fmt"
	"slices"
)

// Stop ends a node as a crash would. Its connections are reset and its port is closed before its engine learns of it, so it can
// neither hand over its leadership nor respond to a request.
func (c *Cluster) Stop(id string) error {
	c.faults.Lock()
	defer c.faults.Unlock()
	n, err := c.takeDown(id, Stopped)
	if err != nil {
		return err
	}
	c.network.kill(id)

	endpoint := n.endpoint
	closed := make(chan struct{})
	n.closed = closed
	c.running.Go(func() {
		defer close(closed)
		if err := closeNode(endpoint); err != nil {
			c.fail(fmt.Errorf("%s: %w", id, err))
		}
	})
	return nil
}

// Cut partitions a node from its peers and clients. It keeps running, and may believe for a while that it leads.
func (c *Cluster) Cut(id string) error {
	c.faults.Lock()
	defer c.faults.Unlock()
	if _, err := c.takeDown(id, CutOff); err != nil {
		return err
	}
	c.network.cut(id)
	return nil
}

// takeDown gives a node the state Stopped or CutOff, moves its clients to another node, and cancels their calls in flight.
func (c *Cluster) takeDown(id string, to State) (*node, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	n, err := c.find(id)
	if err != nil {
		return nil, err
	}
	if n.state == Stopped || n.state == to {
		return nil, fmt.Errorf("%s is down already", id)
	}

	other := slices.IndexFunc(c.nodes, func(m *node) bool { return m != n && m.state == Up })
	if other < 0 {
		return nil, fmt.Errorf("%s is the last node that is up, and it serves this page", id)
	}
	if c.serving.Load() == n.endpoint {
		c.serving.Store(c.nodes[other].endpoint)
	}
	n.state = to
	n.last = n.endpoint.Engine.Admin().Status()
	n.endpoint.lose()
	return n, nil
}

// Restore reconnects a node that is cut off, or restarts a stopped one. It does nothing for other nodes.
func (c *Cluster) Restore(id string) error {
	c.faults.Lock()
	defer c.faults.Unlock()
	n, err := c.find(id)
	if err != nil {
		return err
	}
	switch c.stateOf(n) {
	case CutOff:
		c.network.heal(id)
		c.reconnect(n)
	case Stopped:
		return c.restart(n)
	}
	return nil
}

func (c *Cluster) RestoreAll() error {
	var errs []error
	for _, n := range c.nodes {
		errs = append(errs, c.Restore(n.id))
	}
	return errors.Join(errs...)
}

func (c *Cluster) reconnect(n *node) {
	c.mu.Lock()
	defer c.mu.Unlock()
	n.endpoint = c.newEndpoint(n.id, n.endpoint.Node)
	n.state = Up
	if n.endpoint.Engine.Ready() != nil { // it was cut off while it started, and watch still waits for it
		n.state = Starting
	}
}

func (c *Cluster) restart(n *node) error {
	<-n.closed
	c.network.heal(n.id)
	ln, err := c.network.listen(n.id, c.addrs[slices.Index(c.nodes, n)])
	if err != nil {
		return fmt.Errorf("%s: %w", n.id, err)
	}
	return c.start(n, ln)
}

func (c *Cluster) find(id string) (*node, error) {
	if c.ctx.Err() != nil {
		return nil, errors.New("the demo has ended")
	}
	i := slices.IndexFunc(c.nodes, func(n *node) bool { return n.id == id })
	if i < 0 {
		return nil, fmt.Errorf("there is no node %q", id)
	}
	return c.nodes[i], nil
}

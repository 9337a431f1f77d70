// Package cluster runs the three nodes of usher demo in one process, and breaks them on request.
//
// Each node is a whole engine with its own logs on disk, and talks to the others over loopback TCP with the timeouts of a
// production cluster.
package cluster

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/server"
	"github.com/usherhq/usher/engine"
)

const Size = 3

type State string

const (
	Up       State = "up"
	Stopped  State = "stopped"
	Starting State = "starting" // it replays its log, and catches up
	CutOff   State = "cut_off"  // it runs, but nothing reaches it or leaves it
)

func (s State) Connected() bool { return s == Up || s == Starting }

type Config struct {
	Dir    string
	Log    *slog.Logger
	Engine engine.Config
	API    string
	// Configure completes a node's server before each start. dir is the node's data directory.
	Configure func(n *server.Node, dir string)
}

// Cluster is safe for concurrent use.
type Cluster struct {
	cfg     Config
	ctx     context.Context
	fail    context.CancelCauseFunc
	network *network
	addrs   []string // the nodes' peer addresses
	serving atomic.Pointer[Endpoint]
	running sync.WaitGroup

	// faults serializes faults and repairs. It is taken before mu, which is never held for long.
	faults sync.Mutex
	mu     sync.Mutex
	nodes  []*node
}

// node outlives its stops and starts. Cluster.mu guards its fields.
type node struct {
	id       string
	state    State
	endpoint *Endpoint
	last     []engine.GroupStatus // the status when the node was stopped
	closed   chan struct{}        // closed when a stopped node has released its data directory; Cluster.faults guards it
}

// Endpoint is a node as its clients see it, from its start or reconnection until its next fault.
type Endpoint struct {
	ID string
	*server.Node
	// Reachable ends when the node is stopped or cut off. A call with this context then loses its response, as it would on a network.
	Reachable context.Context
	lose      context.CancelFunc
}

// Open does not wait for the nodes to be ready: see WaitReady.
func Open(cfg Config) (*Cluster, error) {
	ids, err := engine.SplitReplicas(cfg.Dir, Size)
	if err != nil {
		return nil, err
	}
	c := &Cluster{cfg: cfg, network: newNetwork()}
	c.ctx, c.fail = context.WithCancelCause(context.Background())

	// All ports are open before the first node starts, so that the nodes find each other at their first attempt.
	var listeners []net.Listener
	for _, id := range ids {
		ln, err := c.network.listen(id, "127.0.0.1:0")
		if err != nil {
			server.CloseListeners(listeners...)
			return nil, errors.Join(err, c.Close())
		}
		listeners = append(listeners, ln)
		c.addrs = append(c.addrs, ln.Addr().String())
		c.nodes = append(c.nodes, &node{id: id, state: Stopped})
	}

	errs := make([]error, Size)
	var starting sync.WaitGroup
	for i, n := range c.nodes {
		starting.Go(func() { errs[i] = c.start(n, listeners[i]) })
	}
	starting.Wait()
	if i := slices.IndexFunc(errs, func(err error) bool { return err != nil }); i >= 0 {
		return nil, errors.Join(errs[i], c.Close()) // the others have the same cause, such as a directory that is in use
	}
	c.serving.Store(c.nodes[0].endpoint)
	return c, nil
}

func (c *Cluster) start(n *node, ln net.Listener) error {
	cfg := c.cfg.Engine
	cfg.Dir = filepath.Join(c.cfg.Dir, n.id)
	cfg.Cluster = &engine.Cluster{NodeID: n.id, Listener: ln, Join: c.addrs, API: c.cfg.API, Insecure: true}
	opened := &server.Node{Site: &server.Site{Log: c.cfg.Log}}
	c.cfg.Configure(opened, cfg.Dir)
	if err := opened.Open(c.ctx, cfg); err != nil {
		server.CloseListeners(ln)
		return fmt.Errorf("%s: %w", n.id, err)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	n.state = Starting
	n.endpoint = c.newEndpoint(n.id, opened)
	c.running.Go(func() { c.watch(n, opened) })
	return nil
}

func (c *Cluster) newEndpoint(id string, opened *server.Node) *Endpoint {
	reachable, lose := context.WithCancel(c.ctx)
	return &Endpoint{ID: id, Node: opened, Reachable: reachable, lose: lose}
}

// watch marks a node as up once it is ready, and ends the cluster if the node halts by itself.
func (c *Cluster) watch(n *node, opened *server.Node) {
	if opened.Engine.WaitReady(c.ctx) == nil {
		c.mu.Lock()
		if n.state == Starting && n.endpoint.Node == opened {
			n.state = Up
		}
		c.mu.Unlock()
	}
	<-opened.Engine.Done()
	if err := opened.Engine.Err(); !errors.Is(err, engine.ErrClosed) {
		c.fail(fmt.Errorf("%s: %w", n.id, err))
	}
}

func (c *Cluster) WaitReady(ctx context.Context) error {
	for slices.ContainsFunc(c.nodes, func(n *node) bool { return c.stateOf(n) != Up }) {
		if !cli.Sleep(ctx, retryEvery) {
			return fmt.Errorf("the nodes are not ready: %w", ctx.Err())
		}
	}
	return nil
}

// Context ends with CancelCalls or Close, or with the error of a node that has halted as its cause.
func (c *Cluster) Context() context.Context { return c.ctx }

// CancelCalls ends all calls in flight, which would otherwise wait for a quorum. Only Close is of use afterwards.
func (c *Cluster) CancelCalls() { c.fail(nil) }

func (c *Cluster) Close() error {
	c.CancelCalls()
	c.faults.Lock()
	defer c.faults.Unlock()
	errs := make([]error, len(c.nodes))
	for i, n := range c.nodes {
		if c.stateOf(n) != Stopped {
			c.running.Go(func() { errs[i] = closeNode(n.endpoint) })
		}
	}
	c.running.Wait()
	return errors.Join(errs...)
}

func closeNode(e *Endpoint) error {
	err := e.Close()
	e.CloseHandlers() // after the engine, so that no call on a websocket is waited for
	return err
}

func (c *Cluster) stateOf(n *node) State {
	c.mu.Lock()
	defer c.mu.Unlock()
	return n.state
}

type Status struct {
	*Endpoint
	State State
	// Replica of a stopped node is its status at the time of the stop.
	Replica engine.ReplicaStatus
	// Leads is false for a leader that is cut off, although it may not know that yet.
	Leads bool
}

// Status returns the state of each node in a group. A deposed leader may not have noticed the election yet, so only the connected
// leader with the highest term counts.
func (c *Cluster) Status(group int) []Status {
	c.mu.Lock()
	defer c.mu.Unlock()
	all := make([]Status, len(c.nodes))
	var leader *Status
	for i, n := range c.nodes {
		s := &all[i]
		*s = Status{Endpoint: n.endpoint, State: n.state}
		groups := n.last
		if n.state != Stopped {
			groups = s.Engine.Admin().Status()
		}
		if group < len(groups) { // there are none after Close
			s.Replica = groups[group].ReplicaStatus
		}
		if !s.State.Connected() || s.Replica.State != "Leader" {
			continue
		}
		if leader == nil || s.Replica.Term > leader.Replica.Term {
			leader = s
		}
	}
	if leader != nil {
		leader.Leads = true
	}
	return all
}

func (c *Cluster) Leader(group int) (leader *Endpoint, ok bool) {
	for _, n := range c.Status(group) {
		if n.Leads {
			return n.Endpoint, true
		}
	}
	return nil, false
}

func HasQuorum(nodes []Status) bool {
	connected := 0
	for _, n := range nodes {
		if n.State.Connected() {
			connected++
		}
	}
	return connected > Size/2
}

// IsOutage reports whether err is due to a node that is down or an election, so that a retry may succeed.
func IsOutage(err error) bool {
	return slices.ContainsFunc(outages, func(outage error) bool { return errors.Is(err, outage) })
}

var outages = []error{engine.ErrNoQuorum, engine.ErrStarting, engine.ErrClosed, engine.ErrOverloaded, context.Canceled}

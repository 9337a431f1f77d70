package replicas

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"time"

	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/raftfsm/bootstrap"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/peertls"
)

// Cluster holds the fields of engine.Cluster, which documents them, and the engine's callbacks.
type Cluster struct {
	// A Listener that is not nil is used instead of Listen.
	NodeID, Listen, Advertise, API, Zone string
	Listener                             net.Listener

	Join            []string
	BootstrapExpect int
	Voters          int
	ReadReplica     bool
	Insecure        bool
	ReplaceLost     bool
	TLS             peertls.Files
	ReplaceAfter    time.Duration

	Selling    func(group int) bool
	BeforeLogs func() // called once the port is open, before the logs are; may be nil
	Version    uint32 // the cluster version that the node reports; 0 means this release's
}

func (o *opener) openMember(ctx context.Context) error {
	c := o.Cluster
	id, err := loadMember(o.wanted())
	if err != nil {
		if c.Listener != nil {
			_ = c.Listener.Close()
		}
		return err
	}

	port, err := o.openPort(c, id)
	if err != nil {
		return err
	}
	if err := o.enterCluster(ctx, port, id); err != nil {
		return errors.Join(err, port.Close())
	}

	// The node takes over the port and the directory's lock.
	cfg := o.nodeConfig(id, 0)
	cfg.Lock = o.lock
	cfg.MustExist = true
	o.lock = nil
	cfg.Cluster = &raftfsm.ClusterConfig{
		Port: port, Join: c.Join, ReplaceAfter: c.ReplaceAfter, Selling: c.Selling, Joined: id.Joined(),
		PassedBarrier: id.passedBarrier(), RecordBarrier: func() error { return id.recordBarrier(o.Node.Dir) },
	}
	if c.BeforeLogs != nil {
		c.BeforeLogs()
	}
	return o.add(cfg)
}

// enterCluster joins or bootstraps a cluster, or checks that this release can run beside the node's peers. Only then does it
// prepare the data directory.
func (o *opener) enterCluster(ctx context.Context, port *bootstrap.Port, id *Identity) (err error) {
	switch {
	case !id.hasCluster():
		err = o.assemble(ctx, port, id)
	case !id.passedBarrier():
		err = port.CheckPeers(ctx, id.peerAddresses(o.Cluster.Join))
	}
	if err != nil {
		return err
	}
	if err := id.addChecksum(o.Node.Dir); err != nil {
		return err
	}
	return id.markUsed(o.Node.Dir)
}

// openPort opens the port for other nodes. After an error the listener is closed.
func (o *opener) openPort(c *Cluster, id *Identity) (*bootstrap.Port, error) {
	ln := c.Listener
	var err error
	if ln == nil {
		ln, err = bootstrap.Listen(c.Listen, c.Insecure)
		if err != nil {
			return nil, fmt.Errorf("usher: cannot open the port for other nodes: %w", err)
		}
	}

	security, err := o.loadSecurity(ln, id.NodeIDs[0])
	if err != nil {
		return nil, errors.Join(err, ln.Close())
	}

	advertise := c.Advertise
	if advertise == "" {
		advertise = ln.Addr().String()
		if a, ok := ln.Addr().(*net.TCPAddr); ok && a.IP.IsUnspecified() {
			return nil, errors.Join(input.Invalid("Cluster.Advertise", "is required, because other nodes cannot reach %s", a), ln.Close())
		}
	}
	return bootstrap.Open(bootstrap.PortConfig{
		Listener: ln, Security: security, Logger: o.Node.Logger, Joined: id.Joined(),
		Self: directory.Member{
			NodeID: id.NodeIDs[0], Incarnation: id.Member.Incarnation, Addr: advertise, API: c.API,
			Zone: c.Zone, ReadReplica: c.ReadReplica, Version: cmp.Or(c.Version, raftfsm.ClusterVersion),
		},
	}), nil
}

// loadSecurity loads the node's certificates. It returns nil for a cluster that talks in plaintext.
func (o *opener) loadSecurity(ln net.Listener, nodeID string) (*peertls.Security, error) {
	if o.Cluster.Insecure {
		if a, ok := ln.Addr().(*net.TCPAddr); ok && !a.IP.IsLoopback() {
			return nil, input.Invalid("Cluster.Insecure", "%s is not a loopback address, and plaintext is allowed only on loopback", a)
		}
		return nil, nil
	}
	security, err := peertls.Load(o.Cluster.TLS, o.Node.Logger)
	if err != nil {
		return nil, err
	}
	return security, security.BindTo(nodeID)
}

func (o *opener) assemble(ctx context.Context, port *bootstrap.Port, id *Identity) error {
	c := o.Cluster
	report := func(why string) { o.Node.Logger.Info("usher: no cluster yet", "why", why) }
	if o.Assembling != nil {
		report = o.Assembling
	}
	expect := c.BootstrapExpect
	if expect == 0 && len(c.Join) == 0 && !c.ReadReplica {
		expect = 1 // no other nodes to wait for
	}
	joined, err := port.Assemble(ctx, bootstrap.Config{Join: c.Join, Expect: expect, ReplaceLost: c.ReplaceLost, Report: report})
	if err != nil {
		return err
	}

	// Save what the cluster has decided before other nodes are told.
	if o.Node.Groups != 0 && o.Node.Groups != joined.Groups {
		o.Node.Logger.Warn("usher: the cluster has a different number of groups than this node asked for; the cluster's number applies", "groups", joined.Groups, "groups_asked", o.Node.Groups)
	}
	if joined.NodeID != "" {
		o.Node.Logger.Info("usher: this node has lost its data, so it joins the cluster under a new name", "was", id.NodeIDs[0], "node", joined.NodeID)
		id.NodeIDs = []string{joined.NodeID}
	}
	id.Groups = joined.Groups
	id.Member.Cluster = joined.Cluster
	id.Member.Founders = joined.Founders
	id.Member.Voters = joined.Voters
	o.Node.Logger.Info("usher: this node belongs to a cluster", "cluster", joined.Cluster, "founded_it", len(joined.Founders) > 0, "groups", joined.Groups)
	if err := id.Save(o.Node.Dir); err != nil {
		return err
	}
	port.SetCluster(joined)
	return nil
}

package replicas

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"path/filepath"
	"sync"

	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/disk"
)

// NodeConfig has fields of engine.Config, which documents them.
type NodeConfig struct {
	// Node is shared by all replicas. Its Groups and LogStore are zero if the caller has not chosen them.
	Node       raftfsm.Config
	Replicas   int          // 0 accepts what the directory has
	Cluster    *Cluster     // nil unless the process is a member of a cluster
	Assembling func(string) // told why a new member has no cluster yet; may be nil
}

type opener struct {
	NodeConfig
	set  *Set
	lock *disk.DirLock // on the data directory; nil once a node has taken it over
}

// OpenNodes opens the replicas and adds them to set. A new member first waits until it has joined, or ctx ends. Even after an
// error, the caller must close the nodes in set, and then the lock unless it is nil.
func OpenNodes(ctx context.Context, cfg NodeConfig, set *Set) (*disk.DirLock, error) {
	cfg.Node.Causes = new(command.VectorClock) // shared by all replicas of this process
	o := opener{NodeConfig: cfg, set: set}
	err := o.open(ctx)
	return o.lock, disk.ExplainDeniedFolder(cfg.Node.Dir, disk.ExplainFull(cfg.Node.Dir, err))
}

func (o *opener) open(ctx context.Context) (err error) {
	if cfg := o.Node; cfg.InMemory {
		cfg.NodeID = "memory"
		cfg.Voters = []string{"memory"}
		cfg.Groups = cmp.Or(cfg.Groups, 1)
		cfg.LogStore = ""
		return o.add(cfg)
	}

	// Without the lock, two engines could create an identity at once, and one would then use the other's log.
	o.lock, err = disk.LockDir(o.Node.Dir)
	if err != nil {
		return err
	}

	// If root runs in another user's directory, that user cannot use the files that root writes.
	if why := disk.Misplaced(o.Node.Dir); why != "" {
		o.Node.Logger.Warn("usher: " + why)
	}
	if o.Cluster != nil {
		return o.openMember(ctx)
	}

	id, err := loadIdentity(o.wanted())
	switch {
	case err != nil:
		return err
	case id.Member != nil:
		return input.Invalid("Cluster", "%s belongs to node %q of a cluster: it cannot be opened alone", o.Node.Dir, id.NodeIDs[0])
	}
	if err := id.addChecksum(o.Node.Dir); err != nil {
		return err
	}
	if len(id.NodeIDs) > 1 {
		return o.openSeveral(id)
	}

	// A single node takes over the lock.
	cfg := o.nodeConfig(id, 0)
	cfg.Voters = id.NodeIDs
	cfg.Resolve = func(string) (string, error) { return "", nil } // there are no peers
	cfg.Lock = o.lock
	o.lock = nil
	return o.add(cfg)
}

func (o *opener) wanted() *DirSettings {
	w := &DirSettings{Dir: o.Node.Dir, Replicas: o.Replicas, Groups: o.Node.Groups, LogStore: o.Node.LogStore, Logger: o.Node.Logger}
	if o.Cluster != nil {
		w.NodeID, w.Voters = o.Cluster.NodeID, o.Cluster.Voters
	}
	return w
}

func (o *opener) nodeConfig(id *Identity, i int) raftfsm.Config {
	cfg := o.Node
	cfg.NodeID = id.NodeIDs[i]
	cfg.Groups = id.Groups
	cfg.LogStore = id.LogStore
	return cfg
}

func (o *opener) add(cfg raftfsm.Config) error {
	n, err := raftfsm.OpenNode(cfg)
	if n != nil {
		o.set.Add(n)
	}
	return err
}

// openSeveral opens replicas that talk over loopback, each in a directory of its own.
func (o *opener) openSeveral(id *Identity) error {
	listeners, addrs, err := listen(id.NodeIDs)
	if err != nil {
		return err
	}

	nodes := make([]*raftfsm.Node, len(id.NodeIDs))
	errs := make([]error, len(nodes))
	var wg sync.WaitGroup
	for i := range nodes {
		cfg := o.nodeConfig(id, i)
		cfg.Dir = filepath.Join(cfg.Dir, cfg.NodeID)
		cfg.Voters = id.NodeIDs
		cfg.Listener = listeners[i]
		cfg.SameProcess = true
		cfg.Resolve = func(n string) (string, error) { return addrs[n], nil }
		wg.Go(func() {
			nodes[i], errs[i] = raftfsm.OpenNode(cfg)
			if errs[i] != nil {
				errs[i] = fmt.Errorf("%s: %w", cfg.NodeID, errs[i])
			}
		})
	}
	wg.Wait()

	// Add the open nodes even after an error, so that the caller closes them.
	for _, n := range nodes {
		if n != nil {
			o.set.Add(n)
		}
	}
	if err = errors.Join(errs...); err == nil {
		raftfsm.ElectLeaders(nodes)
	}
	return err
}

func listen(ids []string) ([]net.Listener, map[string]string, error) {
	addrs := make(map[string]string)
	var all []net.Listener
	for _, id := range ids {
		ln, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			for _, l := range all {
				err = errors.Join(err, l.Close())
			}
			return nil, nil, err
		}
		all = append(all, ln)
		addrs[id] = ln.Addr().String()
	}
	return all, addrs, nil
}

package raftfsm

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"github.com/usherhq/usher/raftfsm/bootstrap"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/disk"
	"github.com/usherhq/usher/raftfsm/inspect"
)

// ErrOldCopy stops a node at a new address whose logs lack entries that another node has seen it have. Its vote could elect a leader
// without them.
var ErrOldCopy = errors.New("usher: this data directory is an old copy")

// resolve prefers the address at which a node last responded to the one in the directory, and that to the one from bootstrap.
func (n *Node) resolve(id string) (string, error) {
	if id == n.cfg.NodeID {
		return n.port.Self().Addr, nil
	}
	if addr, ok := n.port.LastAddr(id); ok {
		return addr, nil
	}
	if m := n.member(id); m != nil && m.Addr != "" {
		return m.Addr, nil
	}
	for _, m := range n.cfg.Cluster.Joined.Founders {
		if m.NodeID == id && m.Addr != "" {
			return m.Addr, nil
		}
	}
	return "", fmt.Errorf("%w: %s has no known address", directory.ErrUnknownNode, id)
}

func (n *Node) knownAddresses() []string {
	all := slices.Concat(n.cfg.Cluster.Join, n.port.Hints())
	all = slices.AppendSeq(all, maps.Values(n.registeredAddresses()))
	all = slices.AppendSeq(all, maps.Values(n.port.LastAddrs()))
	slices.Sort(all)
	return slices.Compact(all)
}

func (n *Node) registeredAddresses() map[string]string {
	addrs := map[string]string{}
	_ = n.Group(directoryGroup).ViewDirectory(func(d *directory.Directory) { // an error: the node stops
		for _, m := range d.Members() {
			isPeer := m.State != directory.MemberRemoved && m.NodeID != n.cfg.NodeID
			if isPeer && m.Addr != "" {
				addrs[m.NodeID] = m.Addr
			}
		}
	})
	return addrs
}

// learnAddresses updates the address book, and stops this node if a member says that it is an old copy.
func (n *Node) learnAddresses(answers []bootstrap.Answer) {
	members := slices.DeleteFunc(slices.Clone(answers), func(a bootstrap.Answer) bool {
		return a.Cluster != n.clusterID() || a.Self.NodeID == n.cfg.NodeID || n.allow(a.Self.NodeID, a.Self.Incarnation) != nil
	})
	for _, a := range members {
		if a.CallerIsOldCopy {
			n.fail(fmt.Errorf("%w: %s has seen node %q with later entries, at another address. Start that node from its latest data directory. "+
				"If that is lost, empty this one, and replace the node", ErrOldCopy, a, n.cfg.NodeID))
			return
		}
	}
	for _, a := range n.port.Learn(members, n.registeredAddresses()) {
		n.cfg.Logger.Info("usher: a node has a new address", "peer", a.Self.NodeID, "addr", a.Addr)
		n.calls.Disconnect(a.Self.NodeID) // a machine that is gone has closed no connection
	}
	for id := range n.port.LastAddrs() {
		if m := n.member(id); m != nil && m.State == directory.MemberRemoved {
			n.port.Forget(id)
		}
	}
}

func (n *Node) progress() (p bootstrap.Progress) {
	for _, g := range n.groups {
		committed := g.raft.CommitIndex()
		stored := g.raft.LastIndex()
		p.Stored = append(p.Stored, stored)
		p.Committed = append(p.Committed, min(committed, stored))
	}
	return p
}

// addressFile keeps the address book across restarts. A restarted replica of the directory has only its snapshot until a leader finds
// it. So without the file, a node that moves after the others have moved would know none of them.
type addressFile struct {
	Addrs map[string]string `json:"addresses"` // by node id
}

// loadAddresses tolerates a corrupt file, because the node can do without it.
func (n *Node) loadAddresses() {
	if n.cfg.InMemory {
		return
	}
	var stored addressFile
	if _, err := disk.ReadJSON(filepath.Join(n.cfg.Dir, inspect.AddressFile), &stored); err != nil {
		if !errors.Is(err, os.ErrNotExist) {
			n.cfg.Logger.Warn("usher: the stored addresses of the other nodes cannot be read, and will be replaced", "err", err)
		}
		return
	}
	n.port.Restore(stored.Addrs)
}

// storeAddresses returns what the file has afterwards.
func (n *Node) storeAddresses(stored map[string]string) map[string]string {
	addrs := n.port.LastAddrs()
	if n.cfg.InMemory || maps.Equal(addrs, stored) {
		return stored
	}
	if err := disk.WriteJSON(filepath.Join(n.cfg.Dir, inspect.AddressFile), addressFile{addrs}); err != nil {
		n.cfg.Logger.Warn("usher: could not store the addresses of the other nodes; retrying", "err", err)
		return stored
	}
	return addrs
}

package raftfsm

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/usherhq/usher/raftfsm/assembly"
	"github.com/usherhq/usher/raftfsm/clock"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/disk"
	"github.com/usherhq/usher/raftfsm/outcome"
)

const (
	probeEvery = 3 * time.Second
	// probeSoon is the interval between the first soonRounds rounds, so that nodes that start together find each other
	// quickly.
	probeSoon  = time.Second
	soonRounds = 10
	checkSoon  = 50 * time.Millisecond // how often a starting node checks whether its groups are ready
)

// ErrOtherCluster means that the list of addresses leads to another cluster, which takes precedence over this
// node's.
var ErrOtherCluster = errors.New("usher: the addresses lead to another cluster")

// OtherClusterError says why a node is suspended: it serves no requests until an operator has decided. It matches
// ErrOtherCluster and, because the node is not ready, ErrStarting.
type OtherClusterError struct {
	Cluster directory.ID128 `json:"cluster"` // this node's
	Other   directory.ID128 `json:"other"`   // the one that takes precedence
	NodeID  string          `json:"node_id"` // a node of the other cluster
	Addr    string          `json:"addr"`    // the address at which it responded
	Empty   bool            `json:"empty"`   // this node's cluster has neither charts nor events
}

func (e *OtherClusterError) Error() string {
	has := "with charts or events of its own"
	if e.Empty {
		has = "which is empty"
	}
	return fmt.Sprintf("usher: this node is in cluster %s, %s, but node %q at %s is in cluster %s, which takes precedence: this node serves no requests. "+
		"If it belongs to the other cluster, stop it, empty its data directory and start it again. If not, remove %s from its list of addresses",
		e.Cluster, has, e.NodeID, e.Addr, e.Other, e.Addr)
}

// Is matches ErrOtherCluster and outcome.ErrStarting.
func (e *OtherClusterError) Is(target error) bool {
	return target == ErrOtherCluster || target == outcome.ErrStarting
}

// otherClusters is what a node knows of other clusters at the addresses of its list.
type otherClusters struct {
	allAsked atomic.Bool                       // all addresses have been asked once
	precedes atomic.Pointer[OtherClusterError] // why the node is suspended; nil if it is not
	warning  atomic.Pointer[string]            // for operators: nodes on the list that belong to other clusters
}

// err returns nil if the node may serve requests.
func (l *otherClusters) err() error {
	if e := l.precedes.Load(); e != nil {
		return e
	}
	if !l.allAsked.Load() {
		return fmt.Errorf("%w: this node is still asking the other addresses for their cluster", outcome.ErrStarting)
	}
	return nil
}

// answered reports whether the node because of which this one is suspended has answered and said which cluster it
// belongs to, or that it has none.
func (l *otherClusters) answered(seen []assembly.Answer) bool {
	was := l.precedes.Load()
	return was != nil && slices.ContainsFunc(seen, func(s assembly.Answer) bool { return s.Addr == was.Addr && s.Known() })
}

// problem returns a text about other clusters for operators, or "".
func (l *otherClusters) problem() string {
	if e := l.precedes.Load(); e != nil {
		return e.Error()
	}
	if s := l.warning.Load(); s != nil {
		return *s
	}
	return ""
}

// probe asks all known addresses in rounds. It keeps the address book up to date and detects other clusters.
func (n *Node) probe() {
	ctx := n.life
	for round := 0; ctx.Err() == nil; round++ {
		could := n.groupsReady() == nil
		seen := n.probeOnce(ctx)
		n.checkOtherClusters(seen, could)
		pause := probeEvery
		if round < soonRounds {
			pause = probeSoon
		}
		if n.otherClusters.allAsked.Load() {
			clock.Sleep(ctx, pause)
			continue
		}
		// Until the first decision, wait only until the groups are ready, and not for the whole pause: clients may
		// be waiting for this node.
		for end := time.Now().Add(pause); n.groupsReady() != nil && time.Now().Before(end) && clock.Sleep(ctx, checkSoon); {
		}
		n.checkOtherClusters(seen, false)
	}
}

// probeOnce asks all addresses at which nodes may be, and updates the address book. It returns the responses of this
// cluster's nodes and of all addresses on the list.
func (n *Node) probeOnce(ctx context.Context) (seen []assembly.Answer) {
	where := map[string]string{} // address → id of the node last seen there, or ""
	for _, addr := range n.cfg.Cluster.Join {
		where[addr] = ""
	}
	_ = n.Group(0).ViewDirectory(func(d *directory.Directory) {
		for _, m := range d.Members() {
			if m.State != directory.MemberRemoved && m.Addr != "" && m.NodeID != n.cfg.NodeID {
				where[m.Addr] = m.NodeID
			}
		}
	})
	for id, addr := range n.port.LastAddrs() {
		where[addr] = id
	}
	var mu sync.Mutex
	var wg sync.WaitGroup
	for addr, id := range where {
		wg.Go(func() {
			h, err := n.port.Ask(ctx, addr)
			if err != nil {
				if id != "" {
					n.port.ForgetAddr(id, addr)
				}
				return
			}
			if h.Cluster != n.cfg.Cluster.Joined.Cluster && !slices.Contains(n.cfg.Cluster.Join, addr) {
				return // another cluster now uses an old address of one of our nodes: not a misconfiguration
			}
			mu.Lock()
			defer mu.Unlock()
			seen = append(seen, assembly.Answer{Addr: addr, Hello: h})
		})
	}
	wg.Wait()
	slices.SortFunc(seen, func(a, b assembly.Answer) int { return strings.Compare(a.Addr, b.Addr) })
	return seen
}

// standing returns what this node tells others for the rule of assembly.Rival.
func (n *Node) standing() assembly.Standing {
	s := assembly.Standing{Suspended: n.otherClusters.precedes.Load() != nil}
	_ = n.Group(0).ViewDirectory(func(d *directory.Directory) {
		if !d.Empty() {
			s.Data = assembly.DataThere
		} else if n.Group(0).ready.Load() {
			s.Data = assembly.DataNone
		}
		if members := d.Members(); len(members) > 0 {
			s.Since = members[0].Since
		}
	})
	if n.Ready() == nil {
		s.Serving = assembly.ServingYes
	} else if n.groupsReady() == nil {
		s.Serving = assembly.ServingSoon
	}
	return s
}

// checkOtherClusters decides by the rule of assembly.Rival whether this node has to be suspended. It does nothing until
// the groups are ready. fresh says that they were ready before the addresses were asked. Then a majority was present,
// and a node that did not respond is really away. Without fresh, the node is never suspended.
func (n *Node) checkOtherClusters(seen []assembly.Answer, fresh bool) {
	if n.groupsReady() != nil {
		return
	}
	mine := n.port.Hello()
	mine.Standing = n.standing()
	all := assembly.Rivals(append([]assembly.Answer{{Addr: mine.Self.Addr, Hello: mine}}, seen...))
	own := all[0]
	var first *assembly.Rival
	var strays []string
	for _, o := range all[1:] {
		if !o.Suspended && o.Precedes(own) && (first == nil || o.Precedes(first)) {
			first = o
		}
		strays = append(strays, fmt.Sprintf("%s is in cluster %s", o.Nodes[0], o.Cluster))
	}
	switch {
	case first != nil && !fresh:
		return
	case first != nil:
		n.suspend(&OtherClusterError{Cluster: own.Cluster, Other: first.Cluster, NodeID: first.Nodes[0].Self.NodeID, Addr: first.Nodes[0].Addr, Empty: own.Data != assembly.DataThere})
	case n.otherClusters.answered(seen):
		n.resume()
	}
	n.warnOfOthers(strings.Join(strays, "; "))
	n.otherClusters.allAsked.Store(true)
}

// otherClusterFile stores why the node is suspended. After a restart the other cluster may be away for a moment, and
// the node must still not serve requests.
const otherClusterFile = "OTHER-CLUSTER"

func (n *Node) suspend(e *OtherClusterError) {
	if was := n.otherClusters.precedes.Swap(e); was != nil && *was == *e {
		return
	}
	if f := n.cfg.Cluster.OnSuspend; f != nil {
		f()
	}
	n.cfg.Logger.Error(strings.TrimPrefix(e.Error(), "usher: "), "cluster", e.Cluster, "other", e.Other, "addr", e.Addr)
	raw, err := json.Marshal(e)
	if err == nil {
		err = disk.ReplaceFile(filepath.Join(n.cfg.Dir, otherClusterFile), append(raw, '\n'), true)
	}
	if err != nil {
		n.cfg.Logger.Warn("usher: could not record that this node is suspended: after a restart it may serve requests", "err", err)
	}
}

// resume ends the suspension and removes the file.
func (n *Node) resume() {
	if n.otherClusters.precedes.Swap(nil) != nil {
		n.cfg.Logger.Info("usher: no other cluster takes precedence any more: this node serves requests again")
	}
	if err := disk.Remove(filepath.Join(n.cfg.Dir, otherClusterFile)); err != nil && !errors.Is(err, os.ErrNotExist) {
		n.cfg.Logger.Warn("usher: could not remove a file in the data directory: after a restart this node may briefly refuse requests", "err", err)
	}
}

// restoreSuspension suspends the node again if it was suspended before its restart. If the operator has taken the other
// cluster's address off the list, the node serves requests again.
func (n *Node) restoreSuspension() {
	raw, err := os.ReadFile(filepath.Join(n.cfg.Dir, otherClusterFile))
	if errors.Is(err, os.ErrNotExist) {
		return
	}
	e := &OtherClusterError{}
	if err == nil {
		err = json.Unmarshal(raw, e)
	}
	if err != nil || e.Cluster != n.cfg.Cluster.Joined.Cluster || !slices.Contains(n.cfg.Cluster.Join, e.Addr) {
		n.resume()
		return
	}
	n.suspend(e)
}

// warnOfOthers sets the warning about nodes of other clusters on the list, and logs it when it changes. An empty
// text clears it.
func (n *Node) warnOfOthers(text string) {
	if text == "" {
		n.otherClusters.warning.Store(nil)
		return
	}
	text = fmt.Sprintf("This node is in cluster %s, but %s. Remove wrong addresses from the list. To let a node join this cluster, stop it, empty its data directory and start it again.", n.cfg.Cluster.Joined.Cluster, text)
	if was := n.otherClusters.warning.Swap(&text); (was == nil || *was != text) && n.otherClusters.precedes.Load() == nil {
		n.cfg.Logger.Warn("usher: the list of addresses leads to another cluster", "problem", text)
	}
}

package raftfsm

import (
	"context"
	"encoding/json"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/usherhq/usher/raftfsm/clock"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/outcome"
)

const (
	healthEvery   = time.Second
	healthTimeout = 2 * time.Second
)

func (n *Node) watchNodes() {
	w := newHealthWatcher(n.cfg.Logger)
	started := time.Now()
	for clock.Sleep(n.life, healthEvery) && n.Replaced() == nil {
		responses := n.askHealth(n.life)
		leaderless := n.leaderless(started, time.Now())
		if n.life.Err() != nil {
			return // the calls failed because this node is stopping
		}
		all := w.Update(time.Now(), responses, leaderless)
		n.health.mu.Lock()
		n.health.all = all
		n.health.mu.Unlock()
	}
}

// serveHealth tells a removed caller so, because the caller's replica of the directory may never get that entry.
func (n *Node) serveHealth(_ context.Context, from string, _ []byte) ([]byte, error) {
	if m := n.member(from); m != nil && m.State == directory.MemberRemoved {
		return nil, directory.ErrNodeRemoved
	}
	return json.Marshal(healthReport{Certificate: n.certificate(), Leads: n.ledGroups()})
}

func (n *Node) ledGroups() (groups []int) {
	for _, g := range n.groups {
		if g.IsLeader() {
			groups = append(groups, g.no)
		}
	}
	return groups
}

type clusterHealth struct {
	mu  sync.Mutex
	all []NodeHealth
}

// ClusterHealth returns the health of all nodes of the cluster as this node last saw it, itself included, sorted by id. It
// returns nil for a node without a cluster, and makes no calls.
func (n *Node) ClusterHealth() []NodeHealth {
	n.health.mu.Lock()
	defer n.health.mu.Unlock()
	all := slices.Clone(n.health.all)
	now := time.Now()
	for i := range all {
		all[i].Certificate = all[i].Certificate.AsOf(now)
	}
	return all
}

// askHealth returns the responses of all members, including this node. It calls peers that the directory does not list only to
// learn whether this node has been removed.
func (n *Node) askHealth(ctx context.Context) map[string]healthResponse {
	ctx, cancel := context.WithTimeout(ctx, healthTimeout)
	defer cancel()
	out := map[string]healthResponse{n.cfg.NodeID: {Report: healthReport{Certificate: n.certificate()}}}
	var mu sync.Mutex
	var wg sync.WaitGroup
	members := n.MemberIDs()
	for _, id := range slices.Concat(members, n.unlistedPeers()) {
		if id == n.cfg.NodeID {
			continue
		}
		wg.Go(func() {
			var response healthResponse
			response.Err = n.ask(ctx, id, callHealth, nil, &response.Report)
			if errors.Is(response.Err, directory.ErrNodeRemoved) {
				n.stopRemoved()
			}
			if !slices.Contains(members, id) {
				return
			}
			if errors.Is(response.Err, outcome.ErrOverload) {
				response.Err = nil // the node is reachable, but busy
			}
			mu.Lock()
			defer mu.Unlock()
			out[id] = response
		})
	}
	wg.Wait()
	return out
}

// leaderlessAfter is longer than any election.
const leaderlessAfter = 10 * time.Second

// leaderless returns the groups in which this node has heard from no leader for leaderlessAfter. Time before started does not
// count, because opening the groups can take longer than that.
func (n *Node) leaderless(started, now time.Time) (groups []int) {
	if now.Sub(started) <= leaderlessAfter {
		return nil
	}
	for _, g := range n.groups {
		if since, _ := g.Stale(); now.Sub(since) > leaderlessAfter && g.fsm.HaltedErr() == nil {
			groups = append(groups, g.no)
		}
	}
	return groups
}

func (n *Node) certificate() *Certificate {
	if n.port == nil || n.port.Security() == nil {
		return nil
	}
	l := n.port.Security().Life()
	return (&Certificate{NotAfter: l.NotAfter, CANotAfter: l.CANotAfter}).AsOf(time.Now())
}

package raftfsm

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/disk"
	"github.com/usherhq/usher/raftfsm/machine"
	"github.com/usherhq/usher/raftfsm/outcome"
)

// NodeStatus is a node's report about itself.
type NodeStatus struct {
	NodeID   string            `json:"node_id"`
	Version  uint32            `json:"version"` // the highest cluster version that its binary reads
	Ready    bool              `json:"ready"`
	Problem  string            `json:"problem,omitempty"`
	Groups   []Status          `json:"groups"`
	Warnings []string          `json:"warnings,omitempty"`
	Disk     *disk.SpaceStatus `json:"disk,omitempty"`
	// Certificate is nil without TLS.
	Certificate *Certificate `json:"certificate,omitempty"`
	// Started is when the node was opened, in unix milliseconds by its own clock.
	Started  int64     `json:"started_ms,omitempty"`
	Gateways []Gateway `json:"gateways,omitempty"`
}

// Gateway is a gateway that is connected to this node. engine.Gateway documents the fields.
type Gateway struct {
	Address string    `json:"address"`
	KeyName string    `json:"key_name,omitempty"`
	Since   time.Time `json:"since"`
}

// Status is the status of one replica of a group.
type Status struct {
	Group   int    `json:"group"`
	State   string `json:"state"` // Leader, Follower, Candidate, Shutdown
	Leader  string `json:"leader"`
	Term    uint64 `json:"term"`
	Commit  uint64 `json:"commit"`
	Applied uint64 `json:"applied"` // raft's applied index, which includes entries still being applied
	Last    uint64 `json:"last"`
	Ready   bool   `json:"ready"`
	Problem string `json:"problem,omitempty"`
	// Panic is nil unless the replica is halted by a panic.
	Panic *PanicStatus `json:"panic,omitempty"`
	// Contact is how long ago the replica heard from the leader, in milliseconds; 0 for the leader, −1 for never.
	Contact int64 `json:"contact_ms"`
	// Voters and Others, the non-voters, are as this replica knows them.
	Voters []string `json:"voters"`
	Others []string `json:"others,omitempty"`
	// FSM is the last command in the replica's state. Lag is how many committed entries are not in it.
	FSM uint64 `json:"fsm_applied"`
	Lag uint64 `json:"lag"`
	// Checksum is the digest that the replica noted last. It is absent if none was noted since the replica started
	// or received a snapshot.
	Checksum *machine.NotedDigest `json:"checksum,omitempty"`
	// Settled is true if the replica leads and the group is as the directory wants it.
	Settled bool `json:"settled"`
}

// Status returns the status of the node and its groups.
func (n *Node) Status() NodeStatus {
	s := NodeStatus{
		NodeID: n.cfg.NodeID, Version: ClusterVersion, Warnings: n.Warnings(), Disk: n.disk.Status(), Certificate: n.certificate(), Started: n.started.UnixMilli(),
	}
	n.added.mu.Lock()
	s.Gateways = n.added.gateways
	n.added.mu.Unlock()
	if err := n.Ready(); err != nil {
		s.Problem = err.Error()
	} else {
		s.Ready = true
	}
	for _, g := range n.groups {
		s.Groups = append(s.Groups, g.Status())
	}
	return s
}

// Warnings returns the problems that an operator should solve, although the node works. Each text says what to do.
func (n *Node) Warnings() []string {
	all := n.panicWarnings()
	if err := n.Replaced(); err != nil {
		all = append(all, strings.TrimPrefix(err.Error(), "usher: "))
	}
	for _, p := range []string{n.disk.Status().Problem, n.certificate().Problem(), n.erasureWarning()} {
		if p != "" {
			all = append(all, p)
		}
	}
	n.added.mu.Lock()
	defer n.added.mu.Unlock()
	for _, about := range slices.Sorted(maps.Keys(n.added.texts)) {
		all = append(all, n.added.texts[about])
	}
	return all
}

type addedStatus struct {
	mu       sync.Mutex
	texts    map[string]string
	gateways []Gateway
}

// SetGateways replaces the gateways in the node's status. The list must not change afterwards.
func (n *Node) SetGateways(gateways []Gateway) {
	n.added.mu.Lock()
	defer n.added.mu.Unlock()
	n.added.gateways = gateways
}

// SetWarning adds a problem that the application knows of to Warnings, replacing any earlier one about the same thing. The text
// "" removes it.
func (n *Node) SetWarning(about, text string) {
	n.added.mu.Lock()
	defer n.added.mu.Unlock()
	if text == "" {
		delete(n.added.texts, about)
		return
	}
	if n.added.texts == nil {
		n.added.texts = make(map[string]string)
	}
	n.added.texts[about] = text
}

// Status returns the replica's status.
func (g *Group) Status() Status {
	s := Status{
		Group: g.no, State: g.raft.State().String(), Leader: g.Leader(), Term: g.raft.CurrentTerm(),
		Commit: g.raft.CommitIndex(), Applied: g.raft.AppliedIndex(), Last: g.raft.LastIndex(),
		Ready: g.ready.Load(), Settled: g.settled.Load(), Contact: -1,
		FSM: g.Applied(), Lag: g.lag.Load(),
	}
	if d, ok := g.fsm.Notes.Newest(); ok {
		s.Checksum = &d
	}
	if err := g.fsm.HaltedErr(); err != nil {
		s.Problem = err.Error()
		s.Panic = g.panicStatus()
	}
	if at := g.raft.LastContact(); g.IsLeader() {
		s.Contact = 0
	} else if !at.IsZero() {
		s.Contact = time.Since(at).Milliseconds()
	}
	have := g.servers()
	s.Voters = have.voters
	s.Others = have.others
	return s
}

const statusTimeout = 2 * time.Second

func (n *Node) statusOf(ctx context.Context, id string) (s NodeStatus, err error) {
	if id == n.cfg.NodeID {
		return n.Status(), nil
	}
	ctx, cancel := context.WithTimeout(ctx, statusTimeout)
	defer cancel()
	err = n.ask(ctx, id, callStatus, nil, &s)
	return s, err
}

func (n *Node) serveStatus(context.Context, string, []byte) ([]byte, error) {
	return json.Marshal(n.Status())
}

// ClaimLatency returns the 99th percentile of the time from a claim's arrival at this replica, which must lead, to its
// result, over the claims decided in the last 5 s; 0 if there were none.
func (g *Group) ClaimLatency() time.Duration { return g.proposer.ClaimLatency() }

// lagEvery limits how often the lag is measured, which may read the log.
const lagEvery = time.Second

type leaderChanges struct {
	last          string
	known         bool
	lagMeasuredAt time.Time
}

// changed reports whether a node has begun to lead since the last call. The first leader ever does not count, but the same leader
// after a time without one does.
func (l *leaderChanges) changed(leader string) bool {
	if leader == l.last {
		return false
	}
	hadLeader := l.known
	l.last = leader
	l.known = l.known || leader != ""
	return leader != "" && hadLeader
}

func (g *Group) updateLag() {
	if g.leaderChanges.changed(g.Leader()) {
		g.metrics.changes.Inc()
	}
	if now := time.Now(); now.Sub(g.leaderChanges.lagMeasuredAt) >= lagEvery {
		g.leaderChanges.lagMeasuredAt = now
		g.lag.Store(g.lagNow())
	}
}

func (g *Group) lagNow() uint64 {
	commit := g.raft.CommitIndex()
	if g.notApplied(commit) == 0 {
		return 0
	}
	applied := max(g.Applied(), g.snapshotIndex())
	return commit - min(commit, applied)
}

// notApplied returns the index of the last command up to index that the state machine has not applied, or 0. Raft's applied index
// cannot tell: it counts an entry as soon as it is queued. Entries that are not commands never reach the state machine.
func (g *Group) notApplied(index uint64) uint64 {
	if index <= g.Applied() {
		return 0
	}

	// An entry that cannot be read counts as a command.
	applied := max(g.Applied(), g.snapshotIndex())
	for ; index > applied; index-- {
		var entry raft.Log
		if err := g.aheadLog.GetLog(index, &entry); errors.Is(err, raft.ErrLogNotFound) {
			return 0 // compacted: a snapshot has it
		} else if err != nil || entry.Type == raft.LogCommand {
			return index
		}
	}
	return 0
}

const staleAfter = 3 * time.Second

// Stale reports whether this replica's state may be old: it does not lead, and has not heard from a leader for staleAfter. since
// is the time of the last contact with a leader, or of the group's opening if that is later. On a leader, since is now, because
// raft lets it lead only while a majority responds.
func (g *Group) Stale() (since time.Time, stale bool) {
	now := time.Now()
	if g.IsLeader() && g.fsm.HaltedErr() == nil {
		return now, false
	}
	since = g.raft.LastContact()
	if since.Before(g.opened) {
		since = g.opened
	}
	return since, now.Sub(since) > staleAfter
}

// CheckVotes returns nil once this node is ready and votes in every group in which it should vote. Until then it returns an
// ErrStarting, or the error of Ready.
//
// After its first success it checks only Ready. A rolling restart must wait for the votes before it stops the next node. Later, though,
// the votes can depend on problems of other nodes, and those must not take a working node out of service.
func (n *Node) CheckVotes() error {
	if err := n.Ready(); err != nil {
		return err
	}
	if n.cfg.Cluster == nil || n.voted.Load() {
		return nil
	}
	var nodes directory.Membership
	if err := n.Group(directoryGroup).ViewDirectory(func(d *directory.Directory) { nodes = d.Membership() }); err != nil {
		return err
	}
	if why := nodes.VoteMissing(n.cfg.NodeID, n.votesIn); why != "" {
		return fmt.Errorf("%w: %s", outcome.ErrStarting, why)
	}
	n.voted.Store(true)
	return nil
}

func (n *Node) votesIn(group int) bool {
	return group < len(n.groups) && slices.Contains(n.groups[group].voterIDs(), n.cfg.NodeID)
}

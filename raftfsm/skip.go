package raftfsm

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/hashicorp/raft"

	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/internal/future"
	"github.com/usherhq/usher/raftfsm/internal/peer"
	"github.com/usherhq/usher/raftfsm/machine"
	"github.com/usherhq/usher/raftfsm/outcome"
)

// SkipRequest names the command at which a group has halted.
type SkipRequest struct {
	Group    int    `json:"group"`
	Index    uint64 `json:"index"`    // of the log entry
	Position uint32 `json:"position"` // of the command in that entry, from 1
}

// Skipped is the result of Skip.
type Skipped struct {
	Panic machine.Panic  `json:"panic"`          // of the skipped command
	Next  *machine.Panic `json:"next,omitempty"` // at which the group has halted again; nil if its leader has resumed
}

// Skip makes all replicas of a group, and all later replays of its log, leave out the command at which it has halted. It may be
// called on any node. The error wraps outcome.ErrSkipRefused unless every replica has halted at that command and is sure never to
// have applied it, since replicas would otherwise differ. Other errors are those of consensus, and have an outcome.
func (n *Node) Skip(ctx context.Context, r SkipRequest) (*Skipped, error) {
	g, err := n.groupByNumber(r.Group)
	if err != nil {
		return nil, err
	}
	if g.IsLeader() {
		return g.skip(ctx, r)
	}
	leader := g.Leader()
	if leader == "" || leader == n.cfg.NodeID {
		return nil, &outcome.Error{Outcome: outcome.NotApplied, Err: outcome.ErrNotLeader}
	}
	out := new(Skipped)

	err = n.ask(ctx, leader, callSkip, r, out)
	switch _, hasOutcome := errors.AsType[*outcome.Error](err); {
	case err == nil:
		return out, nil
	case errors.Is(err, peer.ErrUnknownCall):
		return nil, refuseSkip("node %s leads the group, and runs a release that cannot skip", leader)
	case hasOutcome || errors.Is(err, outcome.ErrSkipRefused):
		return nil, err
	case errors.Is(err, peer.ErrNotSent): // the leader is gone, and there will be another
		return nil, &outcome.Error{Outcome: outcome.NotApplied, Err: fmt.Errorf("%w: %w", outcome.ErrNoQuorum, err)}
	}
	return nil, &outcome.Error{Outcome: outcome.Unknown, Err: fmt.Errorf("%w: node %s: %w", outcome.ErrNoQuorum, leader, err)}
}

func (n *Node) serveSkip(ctx context.Context, _ string, r SkipRequest) (any, error) {
	g, err := n.groupByNumber(r.Group)
	if err != nil {
		return nil, err
	}
	return g.skip(ctx, r)
}

func refuseSkip(format string, args ...any) error {
	return fmt.Errorf("%w: %s", outcome.ErrSkipRefused, fmt.Sprintf(format, args...))
}

// skip logs a skip on the group's leader, after all replicas have agreed to it. Their agreement stays valid for the leader's term:
// only a leader acknowledges commands, and a halted leader acknowledges none. The skip entry therefore records the term, and has
// no effect in any other.
func (g *Group) skip(ctx context.Context, r SkipRequest) (*Skipped, error) {
	g.skipping.Lock()
	defer g.skipping.Unlock()
	term := g.Term()
	// After the barrier all earlier entries have reached the state machine, also a skip whose caller got no response.
	if err := g.await(ctx, g.raft.Barrier(proposeTimeout)); err != nil {
		return nil, &outcome.Error{Outcome: outcome.NotApplied, Err: err}
	}
	if err := g.checkSkip(ctx, r); err != nil {
		return nil, err
	}
	halt := g.Panic()
	if halt == nil { // a later leader has resumed the group
		return nil, &outcome.Error{Outcome: outcome.NotApplied, Err: outcome.ErrNotLeader}
	}

	skip := command.Skip{Index: r.Index, Position: r.Position, Term: term}
	entry := g.raft.Apply(skip.Entry(g.clock.Stamp()), proposeTimeout)
	if err := g.await(ctx, entry); err != nil {
		return nil, &outcome.Error{Outcome: outcome.Unknown, Err: err}
	}
	err, _ := entry.Response().(error)
	next, panicked := err.(*machine.Panic)
	switch {
	case next == halt:
		// The replica is still at the old panic, so the skip was void: it has lost its leadership since the barrier, and regained it.
		return nil, &outcome.Error{Outcome: outcome.NotApplied, Err: outcome.ErrNotLeader}
	case err != nil && !panicked:
		return nil, &outcome.Error{Outcome: outcome.Applied, Err: err}
	}
	return &Skipped{Panic: *halt, Next: next}, nil
}

func (g *Group) await(ctx context.Context, f raft.Future) error {
	done := make(chan error, 1)
	go func() { done <- future.Until(f, g.abandon).Error() }()
	select {
	case err := <-done:
		if errors.Is(err, raft.ErrNotLeader) {
			return outcome.ErrNotLeader
		} else if err != nil {
			return fmt.Errorf("%w: %w", outcome.ErrNoQuorum, err)
		}
		return nil
	case <-ctx.Done():
		return ctx.Err()
	case <-g.ctx.Done():
		return outcome.ErrClosed
	}
}

func (g *Group) checkSkip(ctx context.Context, r SkipRequest) error {
	replicas := g.askReplicas(ctx, g.servers())
	var objections []string
	mayHaveHalted := false
	for _, id := range slices.Sorted(maps.Keys(replicas)) {
		status := replicas[id]
		if why := r.objection(status); why != "" {
			objections = append(objections, "node "+id+" "+why)
		}
		mayHaveHalted = mayHaveHalted || status == nil || status.Panic != nil
	}
	switch {
	case !mayHaveHalted:
		return refuseSkip("group %d has not panicked, or has resumed", g.no)
	case len(objections) > 0:
		return refuseSkip("%s", strings.Join(objections, "; "))
	}
	return nil
}

// objection returns why a replica refuses the skip, or "". s is nil if the replica has not responded.
func (r SkipRequest) objection(s *Status) string {
	switch {
	case s == nil:
		return "does not respond, and may have applied the entry: start it, or remove it from the cluster"
	case s.Panic != nil:
		if isSameCommand := s.Panic.Index == r.Index && s.Panic.Position == r.Position; !isSameCommand {
			return "has halted " + s.Panic.Location()
		}
		return s.Panic.Objection
	case s.FSM >= r.Index:
		return "has applied the entry"
	case s.Problem != "":
		return "has halted for another reason"
	}
	return "has not reached the entry yet"
}

// askReplicas returns nil for the replicas that do not respond.
func (g *Group) askReplicas(ctx context.Context, have servers) map[string]*Status {
	var mu sync.Mutex
	var wg sync.WaitGroup
	out := map[string]*Status{}
	for _, id := range have.all() {
		wg.Go(func() {
			var s *Status
			if id == g.node.cfg.NodeID {
				s = new(g.Status()) // the node's other groups may not be open yet
			} else if all, err := g.node.statusOf(ctx, id); err == nil && g.no < len(all.Groups) {
				s = &all.Groups[g.no]
			}
			mu.Lock()
			defer mu.Unlock()
			out[id] = s
		})
	}
	wg.Wait()
	return out
}

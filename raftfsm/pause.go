package raftfsm

import (
	"context"
	"errors"
	"fmt"
	"io"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/usherhq/usher/raftfsm/backup"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/internal/future"
	"github.com/usherhq/usher/raftfsm/machine"
	"github.com/usherhq/usher/raftfsm/outcome"
	"github.com/usherhq/usher/raftfsm/propose"
	"github.com/usherhq/usher/shard"
)

// Pause is a period in which a group's leader proposes nothing, so that a backup can freeze all groups at one moment. Requests
// wait in the leader's queue, up to its usual limit. Methods may be called from any goroutine.
type Pause struct {
	g    *Group
	term uint64
	*propose.Pause
}

// Pause stops the group's proposer and waits until everything it had proposed is applied. The pause ends by itself
// after the lease, in case the caller is gone. Errors: ErrNotLeader, ErrPaused, ErrPauseEnded, ErrClosed, and
// ctx's.
func (g *Group) Pause(ctx context.Context, lease time.Duration) (*Pause, error) {
	p := &Pause{g: g, term: g.Term()}
	if !g.IsLeader() {
		return nil, fmt.Errorf("group %d: %w", g.no, outcome.ErrNotLeader)
	}
	err := g.fsm.HaltedErr()
	if err != nil {
		return nil, err
	}
	p.Pause, err = g.proposer.Pause(lease)
	if err != nil {
		return nil, fmt.Errorf("group %d: %w", g.no, err)
	}

	select {
	case <-p.Quiet():
		return p, nil
	case <-p.Ended():
		err = outcome.ErrPauseEnded
	case <-ctx.Done():
		err = ctx.Err()
	case <-g.ctx.Done():
		err = outcome.ErrClosed
	}
	p.Resume()
	return nil, fmt.Errorf("group %d: %w", g.no, err)
}

// Resume ends the pause. It may be called more than once, and after the lease.
func (p *Pause) Resume() { p.End() }

// Freeze returns the state as it has been since the pause began. It first commits a no-op entry. If that commits in the term of
// the pause, no later leader has committed anything before it, so the state has everything that the group ever acknowledged.
// Errors: ErrPauseEnded, ctx's, and those of consensus.
func (p *Pause) Freeze(ctx context.Context) (*machine.Frozen, error) {
	g := p.g
	if !p.Lasts() {
		return nil, fmt.Errorf("group %d: %w", g.no, outcome.ErrPauseEnded)
	}
	index, err := p.proposeTick(ctx)
	if err != nil {
		return nil, fmt.Errorf("group %d: %w", g.no, err)
	}
	frozen, err := g.fsm.FreezeAt(index)
	if err != nil {
		return nil, fmt.Errorf("group %d: %w", g.no, err)
	}

	// If the pause still lasts after the freeze, it lasted throughout.
	if !p.Lasts() || g.Term() != p.term {
		return nil, fmt.Errorf("group %d: %w", g.no, outcome.ErrPauseEnded)
	}
	frozen.Group = g.no
	frozen.Term = p.term
	return frozen, nil
}

// proposeTick hands a no-op entry straight to raft, because the proposer is paused, and waits until it is applied here.
func (p *Pause) proposeTick(ctx context.Context) (index uint64, err error) {
	g := p.g
	head := command.Head{Stamp: g.clock.Stamp(), Count: 1} // without a proposer: nobody waits for its result
	data := command.Begin(nil)
	data = command.AppendCommand(data, &command.Envelope{Cmd: &shard.Tick{}})
	data = command.End(data, head)

	tick := future.Until(g.raft.Apply(data, proposeTimeout), g.abandon)
	done := make(chan error, 1)
	go func() { done <- tick.Error() }() // ends when the group stops, at the latest
	select {
	case err = <-done:
	case <-ctx.Done():
		return 0, ctx.Err()
	case <-g.ctx.Done():
		return 0, outcome.ErrClosed
	}
	if errors.Is(err, raft.ErrNotLeader) || errors.Is(err, raft.ErrLeadershipLost) {
		return 0, outcome.ErrNotLeader
	}
	if err == nil {
		err, _ = tick.Response().(error)
	}
	return tick.Index(), err
}

type pauseCall struct {
	Group int
	Verb  string
	Lease time.Duration
	Term  uint64 // for mark, held, resume: the term of the pause
}

// The verbs of a pauseCall, in the order in which a backup sends them.
const (
	verbPause  = "pause"
	verbMark   = "mark" // commit a no-op entry, and return its index
	verbHeld   = "held" // check that the pause still lasts
	verbResume = "resume"
)

type pauseReply struct {
	Term  uint64
	Index uint64 // for mark: an entry after everything that was committed before the pause
}

type pauses struct {
	mu   sync.Mutex
	held map[int]*Pause // by group
}

func (s *pauses) get(group int, term uint64) (*Pause, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	p := s.held[group]
	if p == nil || p.term != term || !p.Lasts() {
		return nil, fmt.Errorf("group %d: %w", group, outcome.ErrPauseEnded)
	}
	return p, nil
}

func (s *pauses) put(group int, p *Pause) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.held == nil {
		s.held = make(map[int]*Pause)
	}
	s.held[group] = p
}

func (n *Node) servePause(ctx context.Context, _ string, c pauseCall) (any, error) {
	g, err := n.groupByNumber(c.Group)
	if err != nil {
		return nil, err
	}
	if c.Verb == verbPause {
		p, err := g.Pause(ctx, min(c.Lease, backup.PauseLimit))
		if err != nil {
			return nil, err
		}
		n.pauses.put(c.Group, p)
		return pauseReply{Term: p.term}, nil
	}

	p, err := n.pauses.get(c.Group, c.Term)
	if err != nil {
		return nil, err
	}
	r := pauseReply{Term: p.term}
	switch c.Verb {
	case verbMark:
		r.Index, err = p.proposeTick(ctx)
	case verbHeld:
		if p.g.Term() != p.term || !p.g.IsLeader() {
			err = fmt.Errorf("group %d: %w", c.Group, outcome.ErrPauseEnded)
		}
	case verbResume:
		p.Resume()
	default:
		err = fmt.Errorf("usher: unknown request about a pause: %q", c.Verb)
	}
	return r, err
}

// GroupForBackup returns a group for a backup, from its present leader, which may be this node or another.
func (n *Node) GroupForBackup(group int) (backup.Group, error) {
	g := n.Group(group)
	if g.IsLeader() {
		return g.ForBackup(), nil
	}
	leader := g.Leader()
	if leader == "" {
		return nil, fmt.Errorf("%w: group %d has no leader", outcome.ErrNoQuorum, group)
	}
	return &remoteGroup{g: g, leader: leader}, nil
}

// ForBackup returns the group for a backup; this replica must lead it.
func (g *Group) ForBackup() backup.Group { return &localGroup{g: g} }

type localGroup struct {
	g *Group
	p *Pause
}

func (c *localGroup) Pause(ctx context.Context, lease time.Duration) (err error) {
	c.p, err = c.g.Pause(ctx, lease)
	return err
}

func (c *localGroup) Open(ctx context.Context) (io.ReadCloser, machine.GroupManifest, error) {
	frozen, err := c.p.Freeze(ctx)
	if err != nil {
		return nil, machine.GroupManifest{}, err
	}
	return frozen.Stream(), frozen.GroupManifest, nil
}

func (c *localGroup) Resume() {
	if c.p != nil {
		c.p.Resume()
	}
}

// remoteGroup backs up a group that another node leads, without moving its state over the network: the leader pauses, and this
// node freezes its own replica.
type remoteGroup struct {
	g      *Group
	leader string
	term   uint64 // the term of the pause; 0 until the group is paused
}

func (c *remoteGroup) ask(ctx context.Context, verb string, lease time.Duration) (r pauseReply, err error) {
	q := pauseCall{Group: c.g.no, Verb: verb, Lease: lease, Term: c.term}
	if err := c.g.node.ask(ctx, c.leader, callPause, q, &r); err != nil {
		return r, fmt.Errorf("group %d, led by %q: %w", c.g.no, c.leader, err)
	}
	return r, nil
}

func (c *remoteGroup) Pause(ctx context.Context, lease time.Duration) error {
	r, err := c.ask(ctx, verbPause, lease)
	c.term = r.Term
	return err
}

// Open freezes this node's replica once it has the leader's last entry. Then it asks the leader whether the pause
// still lasts: if so, nothing was committed after that entry.
func (c *remoteGroup) Open(ctx context.Context) (io.ReadCloser, machine.GroupManifest, error) {
	frozen, err := c.freeze(ctx)
	if err != nil {
		return nil, machine.GroupManifest{}, err
	}
	return frozen.Stream(), frozen.GroupManifest, nil
}

func (c *remoteGroup) freeze(ctx context.Context) (*machine.Frozen, error) {
	r, err := c.ask(ctx, verbMark, 0)
	if err != nil {
		return nil, err
	}
	if err := c.g.WaitApplied(ctx, r.Index); err != nil {
		return nil, err
	}
	frozen, err := c.g.fsm.FreezeAt(r.Index)
	if err != nil {
		return nil, fmt.Errorf("group %d: %w", c.g.no, err)
	}
	if _, err := c.ask(ctx, verbHeld, 0); err != nil {
		return nil, err
	}
	frozen.Group = c.g.no
	frozen.Term = c.term
	return frozen, nil
}

// resumeTimeout may be short, because a pause also ends with its lease.
const resumeTimeout = 2 * time.Second

func (c *remoteGroup) Resume() {
	if c.term == 0 {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), resumeTimeout)
	defer cancel()
	if _, err := c.ask(ctx, verbResume, 0); err != nil {
		c.g.node.cfg.Logger.Debug("usher: a pause could not be ended: it ends by itself when its lease is over", "err", err)
	}
}

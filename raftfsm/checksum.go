package raftfsm

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/usherhq/usher/raftfsm/clock"
	"github.com/usherhq/usher/raftfsm/jobs"
	"github.com/usherhq/usher/raftfsm/machine"
	"github.com/usherhq/usher/raftfsm/outcome"
	"github.com/usherhq/usher/shard"
)

// Divergence check: a group's leader regularly logs a Checksum command, every replica notes the digest of its state when it
// applies that entry, and the leader collects the digests. A replica that differs from the majority is halted and quarantined.

const (
	checksumEvery = time.Minute
	digestRounds  = 8
	digestBackoff = 500 * time.Millisecond
	tellRounds    = 3
)

// handleChecksums starts the comparisons and responds to those of other nodes. All groups must be open.
func (n *Node) handleChecksums() {
	n.calls.Handle(callDigest, membersOnly, jsonHandler(n.serveDigest))
	n.calls.Handle(callQuarantine, membersOnly, jsonHandler(n.serveQuarantine))
	for _, g := range n.groups {
		g.jobs.WhileLeading(&g.leadership, func(term *jobs.Runner) { term.Go(func() { g.checksums(term) }) })
	}
}

// checksums is the leader's job for one term. A comparison in progress outlasts the term, because a diverged replica must still
// be told.
func (g *Group) checksums(term *jobs.Runner) {
	every := g.node.cfg.ChecksumEvery
	if every < 0 {
		return
	}
	// The offset keeps a node's groups from all comparing at once. The times do not depend on when the term began, so short terms
	// get their turn too.
	offset := every * time.Duration(g.no) / time.Duration(g.node.cfg.Groups+1)
	untilNextTurn := func() time.Duration {
		sinceLastTurn := (term.Now() + every - offset) % every
		return every - sinceLastTurn
	}

	var compared uint64
	for term.Sleep(term.Context(), untilNextTurn()) {
		if !g.shouldCompare(compared) {
			continue
		}
		index, err := g.compare(g.ctx)
		if err == nil {
			compared = index
		} else if g.ctx.Err() == nil {
			g.metrics.checksum(checksumFailed)
			g.warn("could not compare the replicas of a group; retrying", err)
		}
	}
}

// shouldCompare reports whether a comparison is useful now. compared is the log index of this term's last one.
func (g *Group) shouldCompare(compared uint64) bool {
	switch {
	case !g.IsLeader() || !g.ready.Load():
		return false
	case g.Applied() == compared:
		return false
	case g.Halted():
		return false // it would note no digest
	}
	return len(g.servers().all()) > 1
}

// compare compares all replicas at a new log entry, whose index it returns, and halts those that have diverged. After an error
// the caller should retry later.
func (g *Group) compare(ctx context.Context) (uint64, error) {
	replicas := g.servers()
	if _, err := g.proposeOwn(ctx, &shard.Checksum{}); err != nil {
		if errors.Is(err, outcome.ErrNotLeader) {
			return 0, nil // the new leader compares
		}
		return 0, err
	}

	own, ok := g.fsm.Notes.Newest()
	if !ok {
		return 0, errors.New("this replica has recorded no digest")
	}

	all := replicas.all()
	digests := g.askDigests(ctx, own.Index, all)
	digests[g.node.cfg.NodeID] = own.Digest
	decision := judge(replicas.voters, digests)
	g.metrics.checksum(decision.result)
	g.node.cfg.Logger.Debug("usher: replicas compared", "group", g.no, "index", own.Index, "digest", own.Digest, "result", decision.result,
		"not_asked", missing(all, digests))
	return own.Index, g.haltDiverged(ctx, own.Index, decision, digests)
}

func missing(all []string, digests map[string]machine.Digest) (out []string) {
	for _, id := range all {
		if _, ok := digests[id]; !ok {
			out = append(out, id)
		}
	}
	return out
}

// askDigests leaves out replicas that do not respond or have no digest of the entry.
func (g *Group) askDigests(ctx context.Context, index uint64, all []string) map[string]machine.Digest {
	var mu sync.Mutex
	var wg sync.WaitGroup
	out := make(map[string]machine.Digest)
	for _, id := range all {
		if id == g.node.cfg.NodeID {
			continue
		}
		wg.Go(func() {
			if d, ok := g.askDigest(ctx, id, index); ok {
				mu.Lock()
				defer mu.Unlock()
				out[id] = d
			}
		})
	}
	wg.Wait()
	return out
}

func (g *Group) askDigest(ctx context.Context, id string, index uint64) (machine.Digest, bool) {
	for round := range digestRounds {
		if round > 0 && !clock.Sleep(ctx, digestBackoff) {
			return 0, false
		}
		response, err := g.digestOf(ctx, id, index)
		switch {
		case errors.Is(err, outcome.ErrHalted):
			return 0, false // a halted replica's state may be wrong
		case err != nil:
			continue
		case response.Known:
			return response.Digest, true
		case response.Applied >= index:
			return 0, false // it skipped the entry by a snapshot, or has dropped the digest since
		}
	}
	return 0, false
}

func (g *Group) digestOf(ctx context.Context, id string, index uint64) (response digestResponse, err error) {
	ctx, cancel := context.WithTimeout(ctx, statusTimeout)
	defer cancel()
	err = g.node.ask(ctx, id, callDigest, digestCall{Group: g.no, Index: index}, &response)
	return response, err
}

// haltDiverged halts the replicas in v.wrong. If this replica is among them it halts first, because its responses may be wrong.
func (g *Group) haltDiverged(ctx context.Context, index uint64, v verdict, digests map[string]machine.Digest) error {
	if len(v.wrong) == 0 {
		return nil
	}
	log := g.node.cfg.Logger
	var majority *machine.Digest
	if v.result == checksumDiverged {
		majority = &v.right
		log.Error("usher: replicas have diverged: those that differ from the majority stop", "group", g.no, "index", index, "majority", v.right, "leave", v.wrong)
	} else {
		log.Error("usher: replicas have diverged and no majority agrees: the group stops until an operator decides", "group", g.no, "index", index, "digests", digests)
	}
	selfDiverged := slices.Contains(v.wrong, g.node.cfg.NodeID)
	if selfDiverged {
		g.halt(divergedError(index, digests[g.node.cfg.NodeID], majority))
	}

	errs := make([]error, len(v.wrong))
	var wg sync.WaitGroup
	for i, id := range v.wrong {
		if id != g.node.cfg.NodeID {
			wg.Go(func() {
				errs[i] = g.tellDiverged(ctx, id, quarantineCall{Group: g.no, Index: index, Digest: digests[id], Majority: majority})
			})
		}
	}
	wg.Wait()

	// Quarantining may stop this node, so it comes last.
	if selfDiverged {
		errs = append(errs, g.quarantine(index, digests[g.node.cfg.NodeID], majority))
	}
	return errors.Join(errs...)
}

func (g *Group) tellDiverged(ctx context.Context, id string, q quarantineCall) (err error) {
	for round := range tellRounds {
		if round > 0 && !clock.Sleep(ctx, digestBackoff) {
			break
		}
		callCtx, cancel := context.WithTimeout(ctx, statusTimeout)
		err = g.node.ask(callCtx, id, callQuarantine, q, nil)
		cancel()
		if err == nil || errors.Is(err, outcome.ErrHalted) {
			return nil
		}
	}
	return fmt.Errorf("node %q could not be told that it has diverged: %w", id, err)
}

type digestCall struct {
	Group int    `json:"group"`
	Index uint64 `json:"index"`
}

type digestResponse struct {
	Digest  machine.Digest `json:"digest"`
	Known   bool           `json:"known"`
	Applied uint64         `json:"applied"`
}

type quarantineCall struct {
	Group    int             `json:"group"`
	Index    uint64          `json:"index"`
	Digest   machine.Digest  `json:"digest"`             // the replica's own, as it reported it
	Majority *machine.Digest `json:"majority,omitempty"` // nil: there is no majority
}

func (n *Node) serveDigest(_ context.Context, _ string, c digestCall) (any, error) {
	g, err := n.groupByNumber(c.Group)
	if err != nil {
		return nil, err
	}
	if err := g.fsm.HaltedErr(); err != nil {
		return nil, err
	}
	// Read Applied first. If it has reached the entry, the digest was noted before the lookup below.
	response := digestResponse{Applied: g.Applied()}
	response.Digest, response.Known = g.fsm.Notes.At(c.Index)
	return response, nil
}

// serveQuarantine does not trust the caller: it halts only if this replica's digest at the entry is the one that the caller
// names, and differs from the majority's.
func (n *Node) serveQuarantine(_ context.Context, from string, c quarantineCall) (any, error) {
	g, err := n.groupByNumber(c.Group)
	if err != nil {
		return nil, err
	}
	own, ok := g.fsm.Notes.At(c.Index)
	agreesWithMajority := c.Majority != nil && *c.Majority == own
	if !ok || own != c.Digest || agreesWithMajority {
		return nil, fmt.Errorf("usher: group %d: node %q does not accept that its digest %s at entry %d is wrong", c.Group, n.cfg.NodeID, c.Digest, c.Index)
	}
	if !g.halt(divergedError(c.Index, own, c.Majority)) {
		return nil, g.fsm.HaltedErr()
	}
	n.cfg.Logger.Error("usher: this replica has diverged from the others and stops", "group", g.no, "index", c.Index, "digest", own, "peer", from)
	return nil, g.quarantine(c.Index, own, c.Majority)
}

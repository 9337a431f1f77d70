package failover

import (
	"context"
	"errors"
	"time"

	"github.com/hashicorp/raft"

	"github.com/usherhq/usher/raftfsm/clock"
	"github.com/usherhq/usher/raftfsm/internal/peer"
	"github.com/usherhq/usher/raftfsm/internal/raftnet"
	"github.com/usherhq/usher/raftfsm/syserr"
)

// retryEvery is the interval between polls. The first voter to give up must wait for those that heard the leader later.
const retryEvery = 10 * time.Millisecond

// Cause says why a replica has given up on its leader.
type Cause string

const (
	Unreachable Cause = "its node refuses connections"
	SteppedDown Cause = "it has stepped down"
	Silent      Cause = "its node does not respond"
)

// Watcher watches the leader of one group, for one replica. All fields must be set.
type Watcher struct {
	Node      string
	Group     int
	Raft      *raft.Raft
	Transport *raftnet.Transport
	// VoteHold is how long a replica withholds its vote after a message from the leader. Timeout is Raft's HeartbeatTimeout, which
	// must be longer.
	VoteHold, Timeout time.Duration
	// Ask returns the Report of another node's replica. Its errors are those of peer.Calls.Call.
	Ask func(ctx context.Context, node string) (Report, error)
	// OnStand is called before this replica stands for election.
	OnStand func(leader string, cause Cause)
	// OnReplaced is called when a leader that this replica has given up on has a successor.
	OnReplaced func(leader string, cause Cause)
}

// Run watches until ctx ends.
func (w *Watcher) Run(ctx context.Context) {
	for clock.Sleep(ctx, w.check(ctx)) {
	}
}

// check returns the time until the next check.
func (w *Watcher) check(ctx context.Context) (next time.Duration) {
	last, stance := w.Transport.Contact()
	if left := time.Until(last.At.Add(w.VoteHold)); left > 0 {
		return left
	}
	if last.Leader == "" || stance == raftnet.Electing {
		return w.VoteHold
	}
	if last.Term != w.Raft.CurrentTerm() {
		return w.VoteHold // that leader's term is over, and this replica may be its successor
	}

	cause := w.probe(ctx, last.Leader)
	if cause == "" || ctx.Err() != nil {
		return w.VoteHold
	}
	w.replace(ctx, last, cause)
	return retryEvery
}

// probe returns why the leader counts as lost, or "".
func (w *Watcher) probe(ctx context.Context, leader string) Cause {
	// The deadline counts from now, because the silence may be due to a stall of this process.
	ctx, cancel := context.WithTimeout(ctx, w.Timeout-w.VoteHold)
	defer cancel()
	for {
		r, err := w.Ask(ctx, leader)
		switch {
		case err == nil && r.State == raft.Leader, errors.Is(err, peer.ErrOverload): // an overloaded node is alive
			return ""
		case err == nil, errors.Is(err, peer.ErrUnknownCall): // a node that has restarted may not have its handlers yet
			return SteppedDown
		case syserr.ConnRefused(err):
			return Unreachable
		}
		// Unless the time is up, one connection broke, which says nothing about the node.
		if !clock.Sleep(ctx, retryEvery) {
			return Silent
		}
	}
}

// replace gives up on the leader, and stands if this replica is the best candidate. It returns when the group has a leader again,
// or after Timeout.
func (w *Watcher) replace(ctx context.Context, last raftnet.Contact, cause Cause) {
	w.Transport.GiveUp(last) // if this fails, the stance shows it
	for end := time.Now().Add(w.Timeout); time.Now().Before(end); {
		if _, leader := w.Raft.LeaderWithID(); leader != "" && string(leader) != last.Leader {
			w.OnReplaced(last.Leader, cause)
			return
		}
		contact, stance := w.Transport.Contact()
		if contact.Leader == last.Leader && stance == raftnet.Loyal {
			return
		}

		// Give up once more before standing, because the leader may have been heard during the poll.
		if stance == raftnet.GaveUp && w.poll(ctx, last).elects(w.Node) && w.Transport.GiveUp(last) {
			w.OnStand(last.Leader, cause)
			w.Transport.Stand()
		}
		if !clock.Sleep(ctx, retryEvery) {
			return
		}
	}
}

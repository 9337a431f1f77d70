package queue

import (
	"context"
	"encoding/json"
	"fmt"
	"sync"
	"time"

	"github.com/usherhq/usher/engine/internal/core/pace"
	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/raftfsm/outcome"
)

// This file takes a shop's health reports to the leader of the room's group, which keeps them in memory until its pacer runs.

// healthReport is a report on its way to the leader.
type healthReport struct {
	Room uint32 `json:"room"`
	pace.Counts
}

// reported is the sum of a room's reports.
type reported struct {
	counts pace.Counts
	at     time.Time // the log time at which the last one arrived
}

// healthInbox has the reports that no pacer has taken yet.
type healthInbox struct {
	mu     sync.Mutex
	groups map[int]map[uint32]reported // by group and general room
}

func (b *healthInbox) add(leader *raftfsm.Group, r healthReport) {
	now := time.UnixMilli(leader.Now())
	b.mu.Lock()
	defer b.mu.Unlock()
	rooms := b.groups[leader.No()]
	if rooms == nil {
		rooms = make(map[uint32]reported)
		b.groups[leader.No()] = rooms
	}
	rooms[r.Room] = reported{rooms[r.Room].counts.Plus(r.Counts), now}
}

func (b *healthInbox) take(group int) map[uint32]reported {
	b.mu.Lock()
	defer b.mu.Unlock()
	rooms := b.groups[group]
	delete(b.groups, group)
	return rooms
}

// ReceiveHealth installs the handler for the reports that other nodes forward. The engine's nodes must exist.
func (q *Queues) ReceiveHealth() {
	for _, n := range q.Replicas.Nodes() {
		n.AnswerAsLeader(raftfsm.TopicShopHealth, func(_ context.Context, group int, raw []byte) (any, error) {
			var report healthReport
			if err := json.Unmarshal(raw, &report); err != nil {
				return nil, err
			}
			q.health.add(n.Group(group), report)
			return nil, nil
		})
	}
}

// ReportHealth sends a shop's report to the leader. It does not retry, because a late or doubled report would distort the shop's
// request rate.
func (r *Room) ReportHealth(ctx context.Context, counts pace.Counts) error {
	report := healthReport{r.General, counts}
	if leader := r.q.Replicas.Leader(r.Group); leader != nil {
		r.q.health.add(leader, report)
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, paceWait)
	defer cancel()
	if err := r.q.Replicas.Node().AskLeader(ctx, raftfsm.TopicShopHealth, r.Group, report, nil); err != nil {
		return &outcome.Error{Outcome: outcome.Unknown, Err: fmt.Errorf("%w: the leader has not confirmed the report: %v", outcome.ErrNoQuorum, err)}
	}
	return nil
}

package queue

import (
	"context"
	"encoding/json"
	"fmt"
	"sync"
	"time"

	"github.com/usherhq/usher/engine/internal/core/pace"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/raftfsm/outcome"
	"github.com/usherhq/usher/shard/apikey"
)

// ReportHealth sends a shop's report to the leader. It does not retry, because a late or doubled report would distort the shop's
// request rate.
func (r *Room) ReportHealth(ctx context.Context, counts pace.Counts) error {
	report := healthReport{Room: r.General, Key: r.q.Replicas.APIKey(ctx), Counts: counts}
	if leader := r.q.Replicas.Leader(r.Group); leader != nil {
		return r.q.health.add(leader, report).err()
	}

	ctx, cancel := context.WithTimeout(ctx, paceWait)
	defer cancel()
	var receipt healthReceipt
	if err := r.q.Replicas.Node().AskLeader(ctx, raftfsm.TopicShopHealth, r.Group, report, &receipt); err != nil {
		return &outcome.Error{Outcome: outcome.Unknown, Err: fmt.Errorf("%w: the leader has not confirmed the report: %v", outcome.ErrNoQuorum, err)}
	}
	return receipt.err()
}

// ReceiveHealth installs the handler for forwarded reports. Call it after the nodes are opened.
func (q *Queues) ReceiveHealth() {
	for _, n := range q.Replicas.Nodes() {
		n.AnswerAsLeader(raftfsm.TopicShopHealth, func(_ context.Context, group int, raw []byte) (any, error) {
			var report healthReport
			if err := json.Unmarshal(raw, &report); err != nil {
				return nil, err
			}
			return q.health.add(n.Replica(group), report), nil
		})
	}
}

type healthReport struct {
	Room uint32    `json:"room"`
	Key  apikey.ID `json:"key"` // the reporter's API key, or 0 if it has none
	pace.Counts
}

type healthReceipt struct {
	Revoked bool `json:"revoked"`
}

func (r healthReceipt) err() error {
	if r.Revoked {
		return replicas.NotApplied(apikey.ErrRevoked)
	}
	return nil
}

type reported struct {
	counts pace.Counts
	at     time.Time // the log time at which the last one arrived
}

// healthInbox keeps reports in the leader's memory until a pacer takes them. They do not go through the log.
type healthInbox struct {
	mu     sync.Mutex
	groups map[int]map[uint32]reported // by group and general room
}

// add stores a report unless its API key is revoked. The leader checks the key, as the log does for other writes, because the
// reporter's node may not know of the revocation yet.
func (b *healthInbox) add(leader *raftfsm.Replica, r healthReport) healthReceipt {
	if leader.HasRevocation(&apikey.Revoke{Key: r.Key}) {
		return healthReceipt{Revoked: true}
	}
	now := time.UnixMilli(leader.Now())
	b.mu.Lock()
	defer b.mu.Unlock()
	rooms := b.groups[leader.No()]
	if rooms == nil {
		rooms = make(map[uint32]reported)
		b.groups[leader.No()] = rooms
	}
	sum := rooms[r.Room].counts.Plus(r.Counts)
	rooms[r.Room] = reported{counts: sum, at: now}
	return healthReceipt{}
}

func (b *healthInbox) take(group int) map[uint32]reported {
	b.mu.Lock()
	defer b.mu.Unlock()
	rooms := b.groups[group]
	delete(b.groups, group)
	return rooms
}

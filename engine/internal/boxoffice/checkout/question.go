package checkout

import (
	"context"
	"encoding/json"
	"errors"
	"time"

	"github.com/usherhq/usher/shard"
)

// Question is a request to the node that drives a checkout.
type Question struct {
	Checkout  uint32 `json:"checkout"`
	Look      bool   `json:"look,omitempty"`       // the provider has sent a webhook, so look the payment up now
	PaymentID string `json:"payment_id,omitempty"` // with Look: the payment that the webhook names
	// Refunds, in place of Checkout, asks about all refunds of the event with number Event.
	Refunds bool   `json:"refunds,omitempty"`
	Event   uint32 `json:"event,omitempty"`
	// Latency, in place of Checkout, asks for the latency of the group's claims.
	Latency bool `json:"latency,omitempty"`
}

// Answer is what that node knows beyond the log.
type Answer struct {
	Driven bool            `json:"driven"`           // false: that node does not drive the checkout
	Buyer  json.RawMessage `json:"buyer,omitempty"`  // what the provider wants from the buyer; empty: nothing
	Failed int             `json:"failed,omitempty"` // how many refunds have raised an alarm, and are not on their way
	// Latency is that of raftfsm.Group.ClaimLatency. A node before cluster version 16 leaves it 0.
	Latency time.Duration `json:"latency,omitempty"`
}

// answerOtherNodes installs the handler for Questions from other nodes.
func (s *Service) answerOtherNodes() {
	for _, n := range s.Replicas.Nodes() {
		n.AnswerAsLeader(func(_ context.Context, group int, raw []byte) (any, error) {
			var q Question
			if err := json.Unmarshal(raw, &q); err != nil {
				return nil, err
			}
			if !s.Replicas.Has(group) {
				return nil, errors.New("usher: this group has no checkouts")
			}
			return s.workers[group].answer(q), nil
		})
	}
}

// AskDriver sends a question to the node that leads the group, which may be this one.
func (s *Service) AskDriver(ctx context.Context, group int, q Question) (a Answer, err error) {
	if s.Replicas.Leader(group) != nil {
		return s.workers[group].answer(q), nil
	}
	err = s.Replicas.Node().AskLeader(ctx, group, q, &a)
	return a, err
}

// ClaimLatency returns what the leader of a group has measured of its claims; 0 if it has measured nothing.
func (s *Service) ClaimLatency(ctx context.Context, group int) (time.Duration, error) {
	a, err := s.AskDriver(ctx, group, Question{Latency: true})
	return a.Latency, err
}

func (w *worker) answer(q Question) Answer {
	if q.Latency {
		if g := w.s.Replicas.Leader(w.group); g != nil {
			return Answer{Latency: g.ClaimLatency()}
		}
		return Answer{}
	}
	if q.Refunds {
		return Answer{Driven: true, Failed: w.failedRefunds(q.Event)}
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	d := w.drivers[q.Checkout]
	if d == nil {
		return Answer{}
	}
	if q.Look {
		w.noteUpdate(d, q.PaymentID)
	}
	return Answer{Driven: true, Buyer: d.buyer}
}

// failedRefunds returns how many refunds of an event have a problem.
func (w *worker) failedRefunds(event uint32) (n int) {
	var troubled []uint32
	w.mu.Lock()
	for number, d := range w.drivers {
		if d.problem != "" && !d.onItsWay {
			troubled = append(troubled, number)
		}
	}
	w.mu.Unlock()
	_ = w.s.Replicas.Reader(w.group).View(func(s *shard.State) { // a replica that has halted knows of none
		for _, number := range troubled {
			if c, ok := s.Checkout(number); ok && c.Event == event && c.Owes() > 0 && !c.Disputes.Open {
				n++
			}
		}
	})
	return n
}

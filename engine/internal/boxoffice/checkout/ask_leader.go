package checkout

import (
	"context"
	"encoding/json"
	"errors"
	"time"

	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/shard"
)

// leaderRequest is a question to a group's leader. It is about one checkout, unless Refunds or Latency is set.
type leaderRequest struct {
	Checkout  uint32 `json:"checkout"`
	Look      bool   `json:"look,omitempty"`       // the provider has sent a webhook, so look the payment up now
	PaymentID string `json:"payment_id,omitempty"` // with Look: the payment that the webhook names
	// Cancel means that the buyer has abandoned the payment.
	Cancel bool `json:"cancel,omitempty"`
	// Refunds, in place of Checkout, asks about all refunds of the event with number Event.
	Refunds bool   `json:"refunds,omitempty"`
	Event   uint32 `json:"event,omitempty"`
	// Latency, in place of Checkout, asks for the latency of the group's claims.
	Latency bool `json:"latency,omitempty"`
}

// leaderResponse is state that only the leader has, in memory, because only the leader calls the providers.
type leaderResponse struct {
	Driven  bool            `json:"driven"`           // false if that node does not drive the checkout
	Buyer   json.RawMessage `json:"buyer,omitempty"`  // what the provider wants the buyer to do, if anything
	Failed  int             `json:"failed,omitempty"` // how many refunds have raised an alarm, and are not in flight
	Latency time.Duration   `json:"latency,omitempty"`
}

func (s *Service) serveOtherNodes() {
	for _, n := range s.Replicas.Nodes() {
		n.AnswerAsLeader(raftfsm.TopicCheckouts, func(_ context.Context, group int, raw []byte) (any, error) {
			var q leaderRequest
			if err := json.Unmarshal(raw, &q); err != nil {
				return nil, err
			}
			if !s.Replicas.Has(group) {
				return nil, errors.New("usher: this group has no checkouts")
			}
			return s.workers[group].respond(q), nil
		})
	}
}

func (s *Service) askLeader(ctx context.Context, group int, request leaderRequest) (response leaderResponse, err error) {
	if s.Replicas.Leader(group) != nil {
		return s.workers[group].respond(request), nil
	}
	err = s.Replicas.Node().AskLeader(ctx, raftfsm.TopicCheckouts, group, request, &response)
	return response, err
}

// ClaimLatency asks a group's leader. The result is 0 if it has measured nothing.
func (s *Service) ClaimLatency(ctx context.Context, group int) (time.Duration, error) {
	a, err := s.askLeader(ctx, group, leaderRequest{Latency: true})
	return a.Latency, err
}

func (s *Service) CountStuckRefunds(ctx context.Context, group int, event uint32) (int, error) {
	a, err := s.askLeader(ctx, group, leaderRequest{Refunds: true, Event: event})
	return a.Failed, err
}

// respond reads this node's worker. A request with Look or Cancel also wakes the checkout's driver.
func (w *worker) respond(request leaderRequest) leaderResponse {
	if request.Latency {
		if g := w.s.Replicas.Leader(w.group); g != nil {
			return leaderResponse{Latency: g.ClaimLatency()}
		}
		return leaderResponse{}
	}
	if request.Refunds {
		return leaderResponse{Driven: true, Failed: w.countStuckRefunds(request.Event)}
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	d := w.drivers[request.Checkout]
	if d == nil {
		return leaderResponse{}
	}

	// Only the first cancellation causes a lookup, so that a buyer cannot use up the provider's rate limit.
	isFirstCancel := request.Cancel && !d.cancelled
	if request.Look || isFirstCancel {
		d.cancelled = d.cancelled || request.Cancel
		w.noteUpdate(d, request.PaymentID)
	}
	return leaderResponse{Driven: true, Buyer: d.buyer}
}

// countStuckRefunds counts an event's refunds with an alarm, except those in flight or held back by an open dispute.
func (w *worker) countStuckRefunds(event uint32) (n int) {
	var troubled []uint32
	w.mu.Lock()
	for number, d := range w.drivers {
		if d.problem != "" && !d.refundInFlight {
			troubled = append(troubled, number)
		}
	}
	w.mu.Unlock()
	_ = w.s.Replicas.Reader(w.group).View(func(s *shard.State) { // a replica that has halted knows of none
		for _, number := range troubled {
			c, ok := s.Checkout(number)
			if !ok || c.Event != event {
				continue
			}
			if c.Owes() > 0 && !c.Disputes.Open {
				n++
			}
		}
	})
	return n
}

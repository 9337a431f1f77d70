package fakestripe

import (
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"time"
)

// dispute is guarded by Server.mu.
type dispute struct {
	status         string
	amount         int64
	dueBy, created int64 // unix seconds
}

// SetDispute opens or changes a captured intent's dispute. As at Stripe, a chargeback makes pending refunds fail.
func (s *Server) SetDispute(intentID, status string, amount int64) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	pi := s.intents[intentID]
	if pi == nil || pi.status != succeeded {
		return fmt.Errorf("fakestripe: intent %s cannot be disputed", intentID)
	}
	s.setDispute(pi, status, amount)
	return nil
}

func (s *Server) setDispute(pi *intent, status string, amount int64) {
	kind := "charge.dispute.updated"
	if pi.dispute == nil {
		kind = "charge.dispute.created"
		pi.dispute = &dispute{dueBy: time.Now().AddDate(0, 0, 7).Unix(), created: time.Now().Unix()}
	} else if status == "won" || status == "lost" {
		kind = "charge.dispute.closed"
	}
	pi.dispute.status = status
	pi.dispute.amount = amount
	for _, r := range pi.refunds {
		if r.status == refundPending && pi.inDispute() {
			r.status = refundFailed
			r.why = "charge_for_pending_refund_disputed"
			s.sendRefundEvent("refund.failed", pi, r)
		}
	}
	s.event(kind, pi, pi.disputeObject(pi.id))
}

func (pi *intent) inDispute() bool {
	if pi.dispute == nil {
		return false
	}
	return slices.Contains([]string{"needs_response", "under_review", "appeal_needs_response", "appeal_under_review"}, pi.dispute.status)
}

func (pi *intent) refusesAsDisputed(amount int64) bool {
	if pi.inDispute() {
		return true
	}

	isLost := pi.dispute != nil && pi.dispute.status == "lost"
	return isLost && amount > pi.amount-pi.refunded()-pi.dispute.amount
}

// disputeObject returns the dispute as JSON. intent is the value of payment_intent: an id, or the expanded object.
func (pi *intent) disputeObject(intent any) map[string]any {
	return map[string]any{
		"id": "dp_" + pi.id, "object": "dispute", "amount": pi.dispute.amount, "currency": pi.currency, "status": pi.dispute.status,
		"reason": "fraudulent", "charge": pi.charge, "payment_intent": intent, "evidence_details": map[string]any{"due_by": pi.dispute.dueBy},
	}
}

func (s *Server) listDisputes(query url.Values) response {
	data := []any{}
	wanted := query.Get("payment_intent")
	since, _ := strconv.ParseInt(query.Get("created[gte]"), 10, 64)
	for _, pi := range slices.Backward(s.order) {
		isWanted := wanted == "" || wanted == pi.id
		if pi.dispute == nil || !isWanted || pi.dispute.created < since {
			continue
		}
		var intent any = pi.id
		if query.Get("expand[0]") == "data.payment_intent" {
			intent = pi.object(chargeID)
		}
		data = append(data, pi.disputeObject(intent))
	}
	return done("", map[string]any{"object": "list", "url": "/v1/disputes", "has_more": false, "data": data})
}

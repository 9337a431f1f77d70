package fakestripe

import (
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"time"
)

const (
	refundPending   = "pending"
	refundSucceeded = "succeeded"
	refundFailed    = "failed"
)

// refund is guarded by Server.mu.
type refund struct {
	id       string
	amount   int64
	status   string
	why      string // failure_reason, or pending_reason while it is pending
	metadata map[string]string
	created  int64 // unix seconds
}

func (r *refund) counts() bool { return r.status == refundPending || r.status == refundSucceeded }

// refunded returns amount_refunded, which includes pending refunds.
func (pi *intent) refunded() (sum int64) {
	for _, r := range pi.refunds {
		if r.counts() {
			sum += r.amount
		}
	}
	return sum
}

func (s *Server) refund(pi *intent, form url.Values) response {
	amount, err := strconv.ParseInt(form.Get("amount"), 10, 64)
	left := pi.amount - pi.refunded()
	switch {
	case err != nil || amount <= 0:
		return failed(http.StatusBadRequest, apiError{Type: invalid, Param: "amount", Message: "Invalid amount"})
	case pi.status == requiresCapture:
		// As at Stripe, a refund of an uncaptured charge cancels it. Package stripe must not rely
		// on a refusal.
		pi.status = canceled
		s.sendEvent("payment_intent.canceled", pi)
		r := refund{id: s.nextID("re"), amount: pi.amount, status: refundSucceeded, metadata: metadataOf(form)}
		return done(pi.id, r.object(pi))
	case pi.status != succeeded:
		return pi.unexpected("refund")
	case pi.refusesAsDisputed(amount):
		return failed(http.StatusBadRequest, apiError{Type: invalid, Code: "charge_disputed", Message: "Charge has been charged back; cannot issue a refund."})
	case left == 0:
		return failed(http.StatusBadRequest, apiError{Type: invalid, Code: "charge_already_refunded", Message: "Charge has already been refunded."})
	case amount > left:
		return failed(http.StatusBadRequest, apiError{Type: invalid, Param: "amount", Message: "Refund amount is greater than unrefunded amount on charge"})
	}
	r := s.newRefund(pi, amount, metadataOf(form))
	return done(pi.id, r.object(pi))
}

func (s *Server) newRefund(pi *intent, amount int64, metadata map[string]string) *refund {
	r := &refund{id: s.nextID("re"), amount: amount, status: refundSucceeded, metadata: metadata, created: time.Now().Unix()}
	if pi.method == "pm_card_pendingRefund" || pi.isRedirect() {
		r.status = refundPending
		r.why = "processing"
	}
	pi.refunds = append(pi.refunds, r)
	s.sendRefundEvent("refund.created", pi, r)
	s.sendEvent("charge.refunded", pi)
	return r
}

func (s *Server) findRefund(id string) (*intent, *refund) {
	for _, pi := range s.order {
		if i := slices.IndexFunc(pi.refunds, func(r *refund) bool { return r.id == id }); i >= 0 {
			return pi, pi.refunds[i]
		}
	}
	return nil, nil
}

// updateRefund adds to a refund's metadata. Stripe allows no other change.
func (s *Server) updateRefund(id string, form url.Values) response {
	pi, r := s.findRefund(id)
	if r == nil {
		return failed(http.StatusNotFound, apiError{Type: invalid, Code: "resource_missing", Param: "refund", Message: "No such refund: " + id})
	}
	all := map[string]string{}
	maps.Copy(all, r.metadata)
	maps.Copy(all, metadataOf(form))
	r.metadata = all
	return done(pi.id, r.object(pi))
}

type RefundInfo struct {
	ID, Status, Why string
	Amount          int64
	Call            string
}

func (s *Server) Refunds(intentID string) (all []RefundInfo) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if pi := s.intents[intentID]; pi != nil {
		for _, r := range pi.refunds {
			all = append(all, RefundInfo{r.id, r.status, r.why, r.amount, r.metadata["usher_call"]})
		}
	}
	return all
}

// RefundByHand makes a refund as people do in the Dashboard.
func (s *Server) RefundByHand(intentID string, amount int64) (RefundInfo, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	pi := s.intents[intentID]
	if pi == nil || pi.status != succeeded || amount > pi.amount-pi.refunded() {
		return RefundInfo{}, fmt.Errorf("fakestripe: %d of intent %s cannot be refunded", amount, intentID)
	}
	r := s.newRefund(pi, amount, nil)
	return RefundInfo{ID: r.id, Status: r.status, Amount: amount}, nil
}

// SetRefund changes a refund's status to "succeeded", "failed", "canceled", or "pending" with another reason. A succeeded refund
// can still fail, because a bank may return the money.
func (s *Server) SetRefund(refundID, status, why string) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	pi, r := s.findRefund(refundID)
	switch {
	case r == nil:
		return fmt.Errorf("fakestripe: no refund %s", refundID)
	case r.status == status && r.why == why:
		return nil
	case !r.counts():
		return fmt.Errorf("fakestripe: refund %s is %s and can no longer change", refundID, r.status)
	}
	r.status = status
	r.why = why
	s.sendRefundEvent("refund.updated", pi, r)
	s.sendRefundEvent("charge.refund.updated", pi, r)
	if status == refundFailed {
		s.sendRefundEvent("refund.failed", pi, r)
	}
	return nil
}

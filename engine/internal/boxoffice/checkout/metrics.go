package checkout

import (
	"errors"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/internal/saga"
	"github.com/usherhq/usher/shard"
)

type metrics struct {
	checkouts *prometheus.CounterVec
	calls     *prometheus.CounterVec
	seconds   *prometheus.HistogramVec
	disputes  *prometheus.CounterVec
}

// stateNames are the names that operators see.
var stateNames = [...]string{
	shard.CheckoutPaying: "paying", shard.CheckoutBooked: "booked", shard.CheckoutCaptured: "captured",
	shard.CheckoutLapsed: "lapsed", shard.CheckoutUnwinding: "unwinding", shard.CheckoutDeclined: "declined",
	shard.CheckoutFailed: "failed", shard.CheckoutVoided: "voided", shard.CheckoutRefunding: "refunding",
	shard.CheckoutRefunded: "refunded", shard.CheckoutUncollected: "uncollected",
}

// Register must be called before Open.
func (s *Service) Register(add func(...prometheus.Collector) error) error {
	m := &s.metrics
	m.checkouts = prometheus.NewCounterVec(prometheus.CounterOpts{
		Namespace: "usher", Name: "checkouts_total",
		Help: "Checkouts that changed their state after a provider's response, by the new state: booked, captured, unwinding, declined, failed, voided, refunding, refunded, uncollected, `lapsed`.",
	}, []string{"result"})
	m.calls = prometheus.NewCounterVec(prometheus.CounterOpts{
		Namespace: "usher", Name: "payment_calls_total",
		Help: "Calls to payment providers, by call and outcome: the payment's status, unknown (no such payment), rejected, or failed (no response, or no effect, for example because of a rate limit).",
	}, []string{"call", "outcome"})
	m.seconds = prometheus.NewHistogramVec(prometheus.HistogramOpts{
		Namespace: "usher", Name: "payment_call_seconds", Help: "Response time of payment providers.",
		Buckets: []float64{.001, .005, .01, .05, .1, .25, .5, 1, 2.5, 5, 10},
	}, []string{"call"})
	age := prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Namespace: "usher", Name: "checkout_oldest_seconds", Help: "How long the oldest open checkout has waited for its payment provider, in the groups that this process leads; 0 if there is none. Updated every 5 s.",
	}, func() float64 {
		oldest := s.oldest()
		if oldest == 0 {
			return 0
		}
		return max(0, s.Wall().Sub(time.UnixMilli(oldest)).Seconds())
	})
	waiting := prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Namespace: "usher", Name: "payment_calls_waiting", Help: "Calls to payment providers that wait in this process, to stay below the provider's rate limit.",
	}, func() float64 {
		n := 0
		for _, t := range s.turns {
			n += t.Waiting()
		}
		return float64(n)
	})
	failedRefunds := prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Namespace: "usher", Name: "refunds_failed", Help: "Refunds that failed after they were issued, and that buyers are still owed. Only the leader of group 1 counts them, up to 10 minutes late.",
	}, s.Refunds.last)
	m.disputes = prometheus.NewCounterVec(prometheus.CounterOpts{
		Namespace: "usher", Name: "disputes_total", Help: "Chargebacks that this node has recorded, by their new status: open, won or lost.",
	}, []string{"status"})
	for status := range disputeStatuses {
		m.disputes.WithLabelValues(string(status)) // so that the first one is an increase
	}
	return errors.Join(add(m.checkouts, m.calls, m.seconds, s.Alarms, age, waiting), add(failedRefunds), add(m.disputes))
}

// oldest returns since when the oldest open checkout has waited, in unix ms, or 0 if there is none. It may be called before Open.
func (s *Service) oldest() (oldest int64) {
	s.mu.Lock()
	workers := s.workers
	s.mu.Unlock()
	for _, w := range workers[min(1, len(workers)):] { // group 0, the directory, has no worker
		w.mu.Lock()
		since := w.oldest
		w.mu.Unlock()
		if since == 0 {
			continue
		}
		if oldest == 0 || since < oldest {
			oldest = since
		}
	}
	return oldest
}

func (s *Service) countStep(to shard.CheckoutState) {
	s.metrics.checkouts.WithLabelValues(stateNames[to]).Inc()
}

func (m *metrics) countCall(ask saga.Ask, began time.Time, p *payment.Payment, err *error) {
	m.calls.WithLabelValues(ask.String(), outcomeOf(p, *err)).Inc()
	m.seconds.WithLabelValues(ask.String()).Observe(time.Since(began).Seconds())
}

func outcomeOf(p *payment.Payment, err error) string {
	switch {
	case err == nil:
		switch p.Status { // only the known ones, so that a provider cannot create labels
		case payment.Pending, payment.Authorized, payment.Captured, payment.Voided, payment.Refunded, payment.Declined:
			return string(p.Status)
		}
	case errors.Is(err, payment.ErrUnknownPayment):
		return "unknown"
	case errors.Is(err, payment.ErrRejected), errors.Is(err, payment.ErrBadOptions):
		return "rejected"
	}
	return "failed"
}

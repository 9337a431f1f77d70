package upstream

import (
	"cmp"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/gateway/link"
	"github.com/usherhq/usher/transport/internal/problem"
)

type metrics struct {
	connects, batches           prometheus.Counter
	answered, rejected, unknown prometheus.Counter
}

func (u *Upstream) register(r prometheus.Registerer) error {
	calls := prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "usher_gateway_calls_total", Help: "Calls for the upstream, by result: answered by it, rejected by the gateway, or writes whose outcome is unknown.",
	}, []string{"result"})
	u.metrics = metrics{
		connects: prometheus.NewCounter(prometheus.CounterOpts{Name: "usher_gateway_upstream_connects_total", Help: "Links that the gateway has opened and used."}),
		batches:  prometheus.NewCounter(prometheus.CounterOpts{Name: "usher_gateway_batches_total", Help: "Batches of requests sent to the upstream."}),
		answered: calls.WithLabelValues("answered"), rejected: calls.WithLabelValues("rejected"), unknown: calls.WithLabelValues("unknown"),
	}
	if r == nil {
		return nil
	}
	connected := prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: "usher_gateway_upstream_connected", Help: "1 while the gateway has a link to an upstream."}, func() float64 {
		if u.Connected() {
			return 1
		}
		return 0
	})
	inFlight := prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: "usher_gateway_calls_in_flight", Help: "Calls that wait for the upstream."}, func() (n float64) {
		for i := range u.inFlight {
			n += float64(u.inFlight[i].all.Load())
		}
		return n
	})
	return cmp.Or(r.Register(calls), r.Register(u.metrics.connects), r.Register(u.metrics.batches), r.Register(connected), r.Register(inFlight))
}

func (m *metrics) count(c *link.Call, err error) {
	switch {
	case err == nil:
		m.answered.Inc()
	case !c.IsRead() && problem.OutcomeOf(err) == engine.OutcomeUnknown:
		m.unknown.Inc()
	default:
		m.rejected.Inc()
	}
}

package webhooks

import (
	"strconv"

	"github.com/prometheus/client_golang/prometheus"
)

type resultCounters struct{ delivered, failed, gone, deadLetter prometheus.Counter }

// register labels the metrics with a hook's number, because its URL may contain a secret.
func (o *Outbox) register(add func(...prometheus.Collector) error) error {
	o.results = prometheus.NewCounterVec(prometheus.CounterOpts{
		Namespace: "usher", Name: "hook_deliveries_total",
		Help: "Delivery attempts, by the webhook's index in the configuration (venues: the webhooks of all venues; mail: the mail server) and by result: delivered, failed (will be retried), gone (410: delivery has stopped). set_aside counts dead-lettered messages.",
	}, []string{"hook", "result"})
	all := []prometheus.Collector{o.results}
	measure := func(name string, r *receiver) {
		r.counts = o.counters(name)
		labels := prometheus.Labels{"hook": name}
		lag := prometheus.NewGaugeFunc(prometheus.GaugeOpts{
			Namespace: "usher", Name: "hook_lag", ConstLabels: labels,
			Help: "Changes that were not delivered to the webhook yet, in the groups that this process leads.",
		}, func() float64 { return float64(r.lag(o.Replicas)) })
		deadLetters := prometheus.NewGaugeFunc(prometheus.GaugeOpts{
			Namespace: "usher", Name: "hook_set_aside", ConstLabels: labels,
			Help: "Dead-lettered messages that wait for an operator, in the groups that this process leads.",
		}, func() float64 { return float64(r.countDeadLetters(o.Replicas)) })
		all = append(all, lag, deadLetters)
	}
	for i, r := range o.receivers {
		measure(strconv.Itoa(i), r)
	}
	if o.mail != nil {
		measure("mail", o.mail)
	}
	return add(all...)
}

func (o *Outbox) counters(hook string) resultCounters {
	by := func(result string) prometheus.Counter { return o.results.WithLabelValues(hook, result) }
	return resultCounters{by("delivered"), by("failed"), by("gone"), by("set_aside")}
}

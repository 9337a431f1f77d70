package dispatch

import (
	"net/http"
	"slices"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

// NewLatency returns the histogram for Pipeline.Latency. No label has a value for each event, seat or holder.
func NewLatency() *prometheus.HistogramVec {
	return prometheus.NewHistogramVec(prometheus.HistogramOpts{
		Name:    "usher_http_request_duration_seconds",
		Help:    "Time to serve a request, also one over a websocket or in a batch, by route, method and class of status.",
		Buckets: []float64{.0005, .001, .0025, .005, .01, .025, .05, .1, .25, .5, 1, 2.5, 5, 10, 15},
	}, []string{"route", "method", "code"})
}

// methods are the values of the label "method". All others count as the last one, so that clients cannot invent values.
var methods = [...]string{
	http.MethodPost, http.MethodGet, http.MethodHead, http.MethodPut, http.MethodDelete, http.MethodPatch, http.MethodOptions, "other",
}

func methodIndex(method string) int {
	if i := slices.Index(methods[:], method); i >= 0 {
		return i
	}
	return len(methods) - 1
}

func methodName(method string) string { return methods[methodIndex(method)] }

// latencies caches a resource's time series, by method and by the first digit of the status.
type latencies [len(methods)][10]atomic.Pointer[prometheus.Observer]

// Series returns the time series for such responses, and creates it if necessary.
func (p *Pipeline) Series(res *Resource, method string, status int) prometheus.Observer {
	i := methodIndex(method)
	cached := &res.latency[i][status/100]
	if cached.Load() == nil {
		series := p.Latency.WithLabelValues(res.Pattern, methods[i], strconv.Itoa(status/100)+"xx")
		cached.Store(&series)
	}
	return *cached.Load()
}

// Measure records the latency of a response.
func (p *Pipeline) Measure(res *Resource, method string, status int, took time.Duration) {
	if status >= http.StatusOK { // the lifetime of a websocket is not a latency, and 100 Continue is not the response
		p.Series(res, method, status).Observe(took.Seconds())
	}
}

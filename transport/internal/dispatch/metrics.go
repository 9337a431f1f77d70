package dispatch

import (
	"net/http"
	"slices"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

// NewLatency returns the histogram for Pipeline.Latency. Its labels have few values: none names an event, a seat or a holder.
func NewLatency() *prometheus.HistogramVec {
	return prometheus.NewHistogramVec(prometheus.HistogramOpts{
		Name:    "usher_http_request_duration_seconds",
		Help:    "Time to serve a request, also one over a websocket or in a batch, by route, method and class of status.",
		Buckets: []float64{.0005, .001, .0025, .005, .01, .025, .05, .1, .25, .5, 1, 2.5, 5, 10, 15},
	}, []string{"route", "method", "code"})
}

// methods are the values of the label "method". Any other method counts as "other", so that clients cannot invent values.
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

// latencies caches a resource's time series by method and class of status, which saves a lookup by labels for each request.
type latencies [len(methods)][10]atomic.Pointer[prometheus.Observer]

func (p *Pipeline) Series(res *Resource, method string, status int) prometheus.Observer {
	index := methodIndex(method)
	class := status / 100
	cached := &res.latency[index][class]
	if cached.Load() == nil {
		series := p.Latency.WithLabelValues(res.Pattern, methods[index], strconv.Itoa(class)+"xx")
		cached.Store(&series)
	}
	return *cached.Load()
}

func (p *Pipeline) Measure(res *Resource, method string, status int, took time.Duration) {
	if status >= http.StatusOK { // the lifetime of a websocket is not a latency, and 100 Continue is not the response
		p.Series(res, method, status).Observe(took.Seconds())
	}
}

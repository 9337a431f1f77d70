package limits

import (
	"log/slog"
	"runtime"

	"github.com/prometheus/client_golang/prometheus"
)

// A party's share of a pool is a fraction of what the pool has left, so it shrinks as more parties become busy, and something
// always remains for the next party. Network switches divide their buffers in this way (Choudhury and Hahne, "Dynamic queue
// length thresholds for shared-memory packet switches").

// SmallBody is the size in bytes up to which the body of an HTTP request or response is not counted. A connection's buffers
// are as large, so the limit on connections bounds such bodies, and claims need no lock.
const SmallBody = 16 << 10

// SmallFrame is the size in bytes up to which the response to a call in a batch or over a websocket is not counted. It is lower than
// SmallBody, because a connection can have a thousand such responses.
const SmallFrame = 1 << 10

// BudgetSizes must all be positive.
type BudgetSizes struct {
	RequestBytes, ResponseBytes int
	Uploads, Exports, FeedWaits int
	Sockets                     int
}

// Budget holds the pools of a server. The zero value limits nothing.
type Budget struct {
	Requests  *Pool // bytes of calls in flight: their bodies, and responses that are being built or collected
	Responses *Pool // bytes of responses that clients have yet to read
	Oversized *Pool // slots for building a response although Requests has no room for it: one for each organizer
	Turns     *Pool // CPUs for costly reads, which can take milliseconds
	Writes    *Pool // CPUs for costly writes, and for parsing large bodies
	Uploads   *Pool // charts and lists that are being parsed and stored
	Exports   *Pool // lists that are streamed to callers with a key
	Downloads *Pool // lists that are streamed to buyers and visitors
	FeedWaits *Pool // long polls of the feed of changed bookings
	Sockets   *Pool
	SpanMaps  *Pool // seat maps of spans and packages that websockets follow; a large map takes several slots
}

// downloadsPerExport sizes the pool of buyers and visitors. They are many, and their lists are short.
const downloadsPerExport = 4

// spanMapSlots sizes the pool of live maps of spans and packages, so that all of them can be read in about a second.
const spanMapSlots = 4096

// reserveDivisor reserves 1/25 of the websockets for queue tickets near the front. That is less than the 1/20 which visitors must
// leave, so shops can still connect.
const reserveDivisor = 25

// NewBudget returns a budget. The only errors are the Registerer's, which may be nil.
func NewBudget(s BudgetSizes, log *slog.Logger, r prometheus.Registerer) (Budget, error) {
	var all collector
	pool := func(name, what string, size int) *Pool {
		p := newPool(name, what, size, log)
		all = append(all, p)
		return p
	}
	b := Budget{
		Requests:  pool("request-memory", "bytes for requests in flight", s.RequestBytes),
		Responses: pool("response-memory", "bytes for unread responses", s.ResponseBytes),
		Oversized: pool("oversized-reads", "slot per organizer for a read that exceeds its request-memory", 1),
		Turns:     pool("costly-reads", "CPUs for costly reads", runtime.GOMAXPROCS(0)),
		Writes:    pool("costly-writes", "CPUs for costly writes", runtime.GOMAXPROCS(0)),
		Uploads:   pool("uploads", "slots for uploads", s.Uploads),
		Exports:   pool("exports", "slots for exports", s.Exports),
		Downloads: pool("downloads", "slots for the downloads of buyers and visitors", downloadsPerExport*s.Exports),
		FeedWaits: pool("feed-waits", "slots for waiting for the feed", s.FeedWaits),
		Sockets:   pool("websockets", "slots for websockets", s.Sockets),
		SpanMaps:  pool("span-maps", "slots for live maps of spans and packages", spanMapSlots),
	}

	b.Requests.sharing = strict
	b.Responses.sharing = strict
	b.Sockets.sharing = wide
	b.Turns.sharing = soft
	b.Writes.sharing = soft
	b.Oversized.sharing = soft
	b.Sockets.reserve = s.Sockets / reserveDivisor
	if r == nil {
		return b, nil
	}
	return b, r.Register(all)
}

func (b *Budget) ForLists(p Party) *Pool {
	if p.kind == buyer || p.kind == visitor {
		return b.Downloads
	}
	return b.Exports
}

var (
	sizeMetric     = prometheus.NewDesc("usher_budget_size", "Size of each shared budget, in bytes or slots.", []string{"budget"}, nil)
	usedMetric     = prometheus.NewDesc("usher_budget_used", "Bytes or slots of each shared budget that are in use.", []string{"budget"}, nil)
	rejectedMetric = prometheus.NewDesc("usher_budget_rejected_total", "Calls that were rejected, and unread responses that were dropped, because a share of the budget was used up.", []string{"budget"}, nil)
)

type collector []*Pool

func (c collector) Describe(to chan<- *prometheus.Desc) { prometheus.DescribeByCollect(c, to) }

func (c collector) Collect(to chan<- prometheus.Metric) {
	for _, p := range c {
		used, rejected := p.Stats()
		to <- prometheus.MustNewConstMetric(sizeMetric, prometheus.GaugeValue, float64(p.size), p.name)
		to <- prometheus.MustNewConstMetric(usedMetric, prometheus.GaugeValue, float64(used), p.name)
		to <- prometheus.MustNewConstMetric(rejectedMetric, prometheus.CounterValue, float64(rejected), p.name)
	}
}

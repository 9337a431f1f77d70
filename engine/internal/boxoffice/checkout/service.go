package checkout

import (
	"container/heap"
	"context"
	"log/slog"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/usherhq/usher/engine/internal/boxoffice/turns"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/claims"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/raftfsm/jobs"
	"github.com/usherhq/usher/shard"
)

// This file holds the Service, and divides the work on checkouts fairly. Each Raft group has a "worker", which gives each unfinished
// checkout a "driver" to make its calls to the payment provider. A driver needs one of its provider's limited "slots" to run, and
// checkouts with a waiting buyer get slots first.

const (
	// callTimeout is the timeout for one call to a provider.
	callTimeout = 10 * time.Second
	// defaultMaxActive bounds the checkouts of one provider that a process works on at the same time. The
	// others wait. They are in the log, so waiting loses nothing.
	defaultMaxActive = 4096
	// failedCallLogEvery is the shortest interval between log entries about failed calls to one
	// provider.
	failedCallLogEvery = time.Minute
)

// names holds the ids of a checkout's event and hold, as providers and users see them.
type names struct {
	Event, Hold string
	KeepsHold   bool // the hold stays held after a payment was declined
}

// Config holds what a Service needs.
type Config struct {
	Jobs      *jobs.Runner // ends when the engine is closed
	Replicas  *replicas.Set
	Bundles   *claims.Coordinator
	Catalog   *catalog.Catalog
	Engine    replicas.Owner              // waiting calls return when it ends
	Providers map[string]payment.Provider // by method
	Stateless map[string]bool             // the result of StatelessMethods, from before the providers were guarded
	Logger    *slog.Logger
	Wall      func() time.Time
	Alarms    prometheus.Counter

	// ReserveAgain handles a response for a checkout that has expired. If it is a payment for several events, it reserves
	// the seats again and stores the result in report. An error means that the result is not known yet.
	ReserveAgain func(ctx context.Context, ref *catalog.Event, c *shard.CheckoutInfo, report *shard.Settle) error
}

// Service drives the checkouts of all groups, and serves the callers and operators who ask about them.
type Service struct {
	Config
	Refunds *FailedRefunds

	ctx   context.Context         // ends when the engine is closed
	turns map[string]*turns.Turns // the rate limiter of each provider that has limits, by method
	// pending holds the payments that wait for their buyers, by method. A provider has an entry only if it has rate limits and can list
	// its recent webhooks.
	pending map[string]*pendingPayments
	metrics metrics
	causes  causes // for tracing: see traces.go

	mu        sync.Mutex
	workers   []*worker                 // by group; nil for group 0, the directory
	maxActive int                       // how many checkouts of one provider may be worked on at the same time
	providers map[string]*providerQueue // by payment method
}

// providerQueue holds the drivers of one provider. A provider that does not respond therefore delays only its own
// checkouts.
type providerQueue struct {
	active     int           // drivers that have a slot: at most Service.maxActive
	background int           // active drivers for which no buyer waits: at most half of the slots
	queue      queuedDrivers // drivers that wait for a slot
	quietUntil time.Duration // until then, log no further failed call
}

// New returns a service that does nothing before Open.
func New(cfg Config) *Service {
	s := &Service{
		Config: cfg, ctx: cfg.Jobs.Context(), maxActive: defaultMaxActive,
		providers: make(map[string]*providerQueue),
		turns:     make(map[string]*turns.Turns),
		pending:   make(map[string]*pendingPayments),
	}
	s.Refunds = &FailedRefunds{s: s, watchers: make(map[string]payment.RefundWatcher), queryLock: make(chan struct{}, 1)}

	// Find out which optional interfaces each provider implements.
	for method, p := range cfg.Providers {
		if watcher, ok := p.(payment.RefundWatcher); ok {
			s.Refunds.watchers[method] = watcher
		}
		if limited, ok := p.(payment.Limited); ok {
			s.turns[method] = turns.New(limited.Limits(), s.share)
		}
		if lister, ok := p.(payment.NoticeLister); ok && s.hasLimits(method) {
			s.pending[method] = &pendingPayments{s: s, method: method, lister: lister, byCharge: make(map[string]*pendingPayment)}
		}
	}
	return s
}

// Open starts the workers of all groups. The engine's nodes must exist.
func (s *Service) Open() {
	workers := make([]*worker, s.Replicas.Groups())
	for group := 1; group < len(workers); group++ {
		workers[group] = newWorker(s, group)
	}
	s.mu.Lock()
	s.workers = workers
	s.mu.Unlock()
	s.serveOtherNodes()
	for _, w := range workers[1:] {
		s.Jobs.Go(w.run)
	}

	// Wake a worker whenever this node gains or loses the leadership of its group. The worker itself outlives the term, because API
	// calls wait for checkouts on followers too. Calls to providers also continue, and their responses are forwarded to the next leader.
	s.Replicas.WhileLeading(s.Jobs, func(term *jobs.Runner, g *raftfsm.Group) {
		w := workers[g.No()]
		w.sleep.Wake()
		context.AfterFunc(term.Context(), w.sleep.Wake)
	})
}

// providerQueueOf returns the queue of a method's provider. The caller holds mu.
func (s *Service) providerQueueOf(method string) *providerQueue {
	q := s.providers[method]
	if q == nil {
		q = &providerQueue{}
		s.providers[method] = q
	}
	return q
}

// mayLogFailedCall reports whether to log a failed call to a provider now, at most once in
// failedCallLogEvery.
func (s *Service) mayLogFailedCall(method string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	q := s.providerQueueOf(method)
	now := s.Jobs.Now()
	if now < q.quietUntil {
		return false
	}
	q.quietUntil = now + failedCallLogEvery
	return true
}

// begin starts a driver, or queues it until others are done.
func (s *Service) begin(d *driver) {
	s.mu.Lock()
	defer s.mu.Unlock()
	q := s.providerQueueOf(d.method)
	heap.Push(&q.queue, d)
	s.beginNext(q)
}

// finished notes that a driver has stopped working, and starts the next one.
func (s *Service) finished(d *driver) {
	s.mu.Lock()
	defer s.mu.Unlock()
	q := s.providerQueueOf(d.method)
	q.active--
	if !d.forBuyer {
		q.background--
	}
	s.beginNext(q)
}

// beginNext starts as many queued drivers as there is room for. The caller holds mu.
func (s *Service) beginNext(q *providerQueue) {
	for len(q.queue) > 0 && q.active < s.maxActive {
		next := q.queue[0]
		next.forBuyer = next.paying
		if !next.forBuyer && !s.admitBackground(q) {
			return // no buyer waits for the drivers behind it either
		}
		heap.Pop(&q.queue)
		q.active++
		next.w.runners.add(next)
	}
}

// continueInBackground reports whether a driver may keep its slot now that its buyer has a result. Without this check, slow
// captures would take one slot after another until none is left for buyers.
func (s *Service) continueInBackground(d *driver) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	admitted := s.admitBackground(s.providerQueueOf(d.method))
	d.forBuyer = !admitted // a driver that is refused still has a buyer's slot, until it gives that back
	return admitted
}

// admitBackground counts one more driver for which no buyer waits. It returns false if those already have half of the slots.
// The caller holds mu.
func (s *Service) admitBackground(q *providerQueue) bool {
	if q.background >= (s.maxActive+1)/2 {
		return false
	}
	q.background++
	return true
}

// alarm tells operators that money and seats may not agree. It logs an error and increments a
// metric. On the node that leads the group it also appears in the list of open payments.
func (s *Service) alarm(group int, ids names, c *shard.CheckoutInfo, what string, err error) {
	s.Alarms.Inc()
	s.workers[group].noteProblem(c.Number, what, err)
	s.Logger.Error("usher: checkout: "+what, logAttrs(ids, c, err)...)
}

// logAttrs returns the log attributes of a checkout.
func logAttrs(ids names, c *shard.CheckoutInfo, err error) []any {
	return []any{"event", ids.Event, "hold", ids.Hold, "method", c.Method, "payment", c.Payment, "err", err}
}

// Problem returns a checkout's last alarm, and whether its refund was made but has not arrived.
// Only the node that leads the group knows them.
func (s *Service) Problem(group int, number uint32) (what string, refundInFlight bool) {
	w := s.workers[group]
	w.mu.Lock()
	defer w.mu.Unlock()
	if d := w.drivers[number]; d != nil {
		return d.problem, d.refundInFlight
	}
	return "", false
}

// queuedDrivers is a heap. Checkouts for which a buyer waits come first, the oldest of them at the
// front.
type queuedDrivers []*driver

// Len, Less and Swap implement heap.Interface.
func (h queuedDrivers) Len() int { return len(h) }
func (h queuedDrivers) Less(i, j int) bool {
	if h[i].paying != h[j].paying {
		return h[i].paying
	}
	if h[i].began != h[j].began {
		return h[i].began < h[j].began
	}
	return h[i].number < h[j].number
}
func (h queuedDrivers) Swap(i, j int) { h[i], h[j] = h[j], h[i] }

// Push implements heap.Interface.
func (h *queuedDrivers) Push(x any) { *h = append(*h, x.(*driver)) }

// Pop implements heap.Interface.
func (h *queuedDrivers) Pop() any {
	old := *h
	d := old[len(old)-1]
	old[len(old)-1] = nil
	*h = old[:len(old)-1]
	return d
}

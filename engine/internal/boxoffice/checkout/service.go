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

const (
	callTimeout = 10 * time.Second
	// defaultMaxActive is a provider's number of slots. Checkouts beyond it wait, which loses nothing, since they are in the log.
	defaultMaxActive   = 4096
	failedCallLogEvery = time.Minute
)

type names struct {
	Event, Hold string
	KeepsHold   bool // the hold stays held after a payment was declined
}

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

type Service struct {
	Config
	Refunds *FailedRefunds

	ctx   context.Context
	turns map[string]*turns.Turns // by method; only for providers with limits
	// pending has an entry only for a method whose provider has rate limits and can list its recent webhooks.
	pending map[string]*pendingPayments
	metrics metrics
	causes  causes

	mu        sync.Mutex
	workers   []*worker // by group; nil for group 0, the directory
	maxActive int
	providers map[string]*providerQueue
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
	s.Refunds = &FailedRefunds{s: s, watchers: make(map[string]payment.RefundWatcher), settled: make(map[string]map[string]bool)}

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

	// A worker outlives a term of leadership, because API calls wait for checkouts on followers too. Calls to providers also
	// continue, and their responses are forwarded to the next leader.
	s.Replicas.WhileLeading(s.Jobs, func(term *jobs.Runner, g *raftfsm.Replica) {
		w := workers[g.No()]
		w.sleep.Wake()
		context.AfterFunc(term.Context(), w.sleep.Wake)
	})
}

// providerQueueOf finds or adds a queue. The caller holds mu.
func (s *Service) providerQueueOf(method string) *providerQueue {
	q := s.providers[method]
	if q == nil {
		q = &providerQueue{}
		s.providers[method] = q
	}
	return q
}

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

func (s *Service) begin(d *driver) {
	s.mu.Lock()
	defer s.mu.Unlock()
	q := s.providerQueueOf(d.method)
	heap.Push(&q.queue, d)
	s.beginNext(q)
}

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

// admitBackground takes a background slot if there is one. The caller holds mu.
func (s *Service) admitBackground(q *providerQueue) bool {
	if q.background >= (s.maxActive+1)/2 {
		return false
	}
	q.background++
	return true
}

// alarm logs and counts an alarm. On the group's leader it also appears in the list of open payments.
func (s *Service) alarm(group int, ids names, c *shard.CheckoutInfo, what string, err error) {
	s.Alarms.Inc()
	s.workers[group].noteProblem(c.Number, what, err)
	s.Logger.Error("usher: checkout: "+what, logAttrs(ids, c, err)...)
}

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

func (h *queuedDrivers) Push(x any) { *h = append(*h, x.(*driver)) }

func (h *queuedDrivers) Pop() any {
	old := *h
	d := old[len(old)-1]
	old[len(old)-1] = nil
	*h = old[:len(old)-1]
	return d
}

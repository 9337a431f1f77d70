package checkout

import (
	"container/heap"
	"context"
	"log/slog"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/usherhq/usher/engine/internal/core/claims"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/turns"
	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/raftfsm/jobs"
	"github.com/usherhq/usher/shard"
)

const (
	// CallTimeout is the timeout for one call to a provider.
	CallTimeout = 10 * time.Second
	// maxAtWork bounds the checkouts of one provider that a process works on at the same time. The
	// others wait. They are in the log, so waiting loses nothing.
	maxAtWork = 4096
	// failedCallLogEvery is the shortest interval between log entries about failed calls to one
	// provider.
	failedCallLogEvery = time.Minute
)

// Names holds the ids of a checkout's event and hold, as providers and users see them.
type Names struct {
	Event, Hold string
	KeepsHold   bool // the hold stays held after a payment was declined
}

// Shop is what this package needs from the engine.
type Shop interface {
	// CheckoutNames returns the ids of an event and one of its holds. After an error the caller retries later.
	CheckoutNames(ctx context.Context, group int, event, hold uint32) (Names, error)
	// ReserveAgain handles a response for a checkout that has expired. If it is a payment for several events, it reserves
	// the seats again and stores the result in word. An error means that the result is not known yet.
	ReserveAgain(ctx context.Context, group int, c *shard.CheckoutInfo, word *shard.Settle) error
	// SyncDisputes asks a provider for the disputes of a payment, and records them. charge is the payment's, or empty.
	SyncDisputes(ctx context.Context, method, paymentID, charge string) error
}

// Config holds what a Service needs.
type Config struct {
	Jobs      *jobs.Runner // ends when the engine is closed
	Replicas  *replicas.Set
	Bundles   *claims.Coordinator
	Shop      Shop
	Providers map[string]payment.Provider // by method
	Logger    *slog.Logger
	Wall      func() time.Time
	Alarms    prometheus.Counter
}

// Service drives the checkouts of all groups.
type Service struct {
	Config
	ctx     context.Context             // that of Jobs
	turns   map[string]*turns.Turns     // by method; only providers with limits
	pending map[string]*pendingPayments // likewise
	metrics metrics
	causes  causes

	mu        sync.Mutex
	workers   []*worker // by group; nil for group 0, the directory
	atWork    int       // how many checkouts of one provider may be worked on at the same time
	providers map[string]*providerQueue
}

// providerQueue holds the drivers of one provider. A provider that does not respond therefore delays only its own
// checkouts.
type providerQueue struct {
	atWork       int // at most Service.atWork
	withoutBuyer int // those of them for which no buyer waits: at most half
	queue        queuedDrivers
	quietUntil   time.Duration // until then, log no further failed call
}

// New returns a service that does nothing before Open.
func New(cfg Config) *Service {
	s := &Service{Config: cfg, ctx: cfg.Jobs.Context(), atWork: maxAtWork, providers: make(map[string]*providerQueue), turns: make(map[string]*turns.Turns), pending: make(map[string]*pendingPayments)}
	for method, p := range cfg.Providers {
		if limited, ok := p.(payment.Limited); ok {
			s.turns[method] = turns.New(limited.Limits(), s.share)
		}
		if lister, ok := p.(payment.NoticeLister); ok && s.HasLimits(method) {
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
	s.answerOtherNodes()
	for _, w := range workers[1:] {
		s.Jobs.Go(w.run)
	}
	// Workers run on followers too, for the waiters. A call to a provider is not cancelled with the term: its response is
	// forwarded to the next leader.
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
	q, now := s.providerQueueOf(method), s.Jobs.Now()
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
	if q.atWork--; !d.forBuyer {
		q.withoutBuyer--
	}
	s.beginNext(q)
}

// beginNext starts as many queued drivers as there is room for. The caller holds mu.
func (s *Service) beginNext(q *providerQueue) {
	for len(q.queue) > 0 && q.atWork < s.atWork {
		next := q.queue[0]
		if next.forBuyer = next.paying; !next.forBuyer && !s.admitWithoutBuyer(q) {
			return // no buyer waits for the drivers behind it either
		}
		heap.Pop(&q.queue)
		q.atWork++
		next.w.runners.add(next)
	}
}

// continueWithoutBuyer reports whether a driver may keep its place now that its buyer has a result. Without this check,
// slow captures would take one place after the other until none is left for buyers.
func (s *Service) continueWithoutBuyer(d *driver) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	d.forBuyer = !s.admitWithoutBuyer(s.providerQueueOf(d.method))
	return !d.forBuyer
}

// admitWithoutBuyer counts one more driver for which no buyer waits. It returns false if those already have half of the
// places. The caller holds mu.
func (s *Service) admitWithoutBuyer(q *providerQueue) bool {
	if q.withoutBuyer >= (s.atWork+1)/2 {
		return false
	}
	q.withoutBuyer++
	return true
}

// Alarm tells operators that money and seats may not agree. It writes to the log and counts in a
// metric. On the node that leads the group it also appears in the list of open payments.
func (s *Service) Alarm(group int, names Names, c *shard.CheckoutInfo, what string, err error) {
	s.Alarms.Inc()
	s.workers[group].noteProblem(c.Number, what, err)
	s.Logger.Error("usher: checkout: "+what, logAttrs(names, c, err)...)
}

// logAttrs returns the log attributes of a checkout.
func logAttrs(names Names, c *shard.CheckoutInfo, err error) []any {
	return []any{"event", names.Event, "hold", names.Hold, "method", c.Method, "payment", c.Payment, "err", err}
}

// Problem returns a checkout's last alarm, and whether its refund was made but has not arrived.
// Only the node that leads the group knows them.
func (s *Service) Problem(group int, number uint32) (what string, onItsWay bool) {
	return s.workers[group].problem(number)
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

// Package engine sells the seats of events, inside your program. Each seat is sold exactly once, however many buyers
// want it at the same instant.
//
//	e, err := engine.Open(ctx, engine.Config{Dir: dir}) // one durable node, no open port
//	event, err := e.CreateEvent(ctx, engine.EventSpec{VenueID: "scala", EventDate: "2027-06-01", ChartID: "scala"})
//	hold, err := e.Hold(ctx, engine.HoldRequest{EventID: event.EventID, SeatIDs: []string{"A-1"}, HolderID: "ada"})
//	booking, err := e.Book(ctx, engine.BookRequest{HoldID: hold.HoldID, PaymentMethod: "sandbox"})
//
// The package's first example is the whole program, with a chart. [Open], [Config], [Engine.CreateEvent],
// [Engine.Hold], [Engine.HoldMany], [Engine.Book], [Engine.Watch], [Engine.Feed] and [Engine.Join] have examples of
// their own. All of them are in example_test.go.
//
// # How the parts fit
//
// A chart is a venue's seat map; package chart defines it. An [Event] is one performance on a chart. A claim, which is a
// [HoldRequest], gets all of its seats or none. The [Hold] keeps them for some minutes. A payment turns it into a
// [Booking], which has a [Ticket] for each seat; otherwise the seats are on sale again when the hold ends.
//
// Each change is an entry of a replicated log. A method that writes returns once its entry is on disk and, with several
// replicas, on a majority of them. Everything is read from memory.
//
// # What to call
//
//   - Start and stop: [Open], [Engine.Close]. One engine is one node; [Config.Cluster] makes it part of a cluster, in
//     which every node accepts every call.
//   - Put events on sale: [Engine.PutChart], [Engine.CreateEvent], [Engine.Events], [Engine.Block].
//   - Show seats: [Engine.SeatMap], and [Engine.Watch] for each change since; [Engine.WatchAll] follows all events.
//   - Sell: [Engine.Hold], or [Engine.HoldMany] for many claims at once; [Engine.Extend], [Engine.Release], [Engine.Book],
//     [Engine.CancelBooking]. [Config.Payments] has the payment providers; pass their webhooks to [Engine.PaymentNotice].
//   - Change what is on sale: [Engine.ChangeEvent], [Engine.ChangeChart], [Engine.CancelEvent]. Package pricing has ticket
//     types, fees and vouchers.
//   - Serve buyers: [Engine.MoveBooking], [Engine.ChangeBooking], [Engine.ImportBookings], [Engine.JoinWaitlist],
//     [Engine.GiveBack].
//   - Let them in: [Engine.SignedTickets], [Engine.CheckIn], [Engine.Guests].
//   - Follow what was sold: [Engine.Bookings] and [Engine.Feed], or [Config.Hooks], which sends each change to a shop.
//   - Let a crowd wait: with [EventSpec.WaitingRoom], an event sells only to holders that it has admitted. [Engine.Join]
//     gives a place in the queue, and [Engine.QueuePlace] the token that a claim must carry.
//   - Operate: [Engine.Ready], [Engine.Warnings], [Engine.ClusterStatus], [Engine.Backup], [Restore],
//     [Engine.OpenPayments], [Engine.FailedMessages].
//
// Package transport serves all of this over HTTP and websockets. Package enginetest has an engine in memory, for your
// tests.
//
// # Calls and errors
//
// Methods are safe for concurrent use. They block until the outcome is known or the context ends. [OutcomeOf] tells from
// an error whether a write took effect. If that is unknown, repeat the request with the same IdempotencyKey: it is
// executed only once.
//
// Each method lists its own errors. Those of consensus are [ErrStarting], [ErrNoQuorum], [ErrOverloaded],
// [ErrClosed] and [ErrHalted]; those of reads are the same without ErrOverloaded; those of idempotency keys are
// [ErrIdempotencyMismatch] and [ErrIdempotencyFull]. An [InvalidError] is a mistake in the request.
//
// A read has everything that this process wrote before. It may miss what other nodes wrote in the last milliseconds;
// [WithConsistency] asks for more.
//
// Your own code, such as a payment provider, may panic: the engine logs the panic and treats the call as unanswered.
package engine

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/guard"
	"github.com/usherhq/usher/engine/heat"
	"github.com/usherhq/usher/engine/internal/bundles"
	"github.com/usherhq/usher/engine/internal/chartstore"
	"github.com/usherhq/usher/engine/internal/checkout"
	"github.com/usherhq/usher/engine/internal/metrics"
	"github.com/usherhq/usher/engine/internal/outbox"
	"github.com/usherhq/usher/engine/internal/queue"
	"github.com/usherhq/usher/engine/internal/replicas"
	"github.com/usherhq/usher/engine/internal/watch"
	"github.com/usherhq/usher/engine/internal/webhooks"
	"github.com/usherhq/usher/engine/router"
	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/raftfsm/clock"
	"github.com/usherhq/usher/raftfsm/disk"
	"github.com/usherhq/usher/raftfsm/jobs"
)

// For developers of this package: engine translates between users and the packages in engine/internal. It
// defines requests, answers and errors as users see them. A call finds the event (catalogue.go), turns
// names into numbers, calls an internal package, and turns the result into an answer. The internal packages
// know no requests or answers.
//
// The internal packages:
//
//	replicas    finds the replica that answers a request, and takes commands to the leader
//	claims      gets the results of claims, alone or in batches: from the leader's memory, or from the log
//	bundles     reservations over several groups
//	checkout    the calls to payment providers
//	queue       the waiting rooms
//	outbox      the feed of bookings, and its delivery to shops
//	webhooks    sends a message to a shop
//	chartstore  charts in the log
//	floorplan   what the log needs of a chart to search for seats, and the search for free neighbours
//	datadir     the identity of a data folder
//	testhook    lets enginetest open an engine in memory, and drain its jobs
//	publicid    the ids that people see
//	ticketcode  the signed text of a ticket
//	localtime   times as people write them
//	suggest     what a user probably meant
//	watch       wakes those who follow the seats of events
//	metrics     counts the results of calls
//
// The packages beside internal do not import this one, so each can be read alone:
//
//	chart     seat maps
//	pricing   what places cost
//	payment   payment providers; saga decides what to ask them, turns how often
//	heat      measures contention; router picks an allocation pattern by it
//	guard     runs the embedder's code, and catches its panics
//	access    keys, roles, and what operators did
//
// enginetest has an engine in memory, for the tests of programs. examples/member is a program with a node built in.
// hooks has only former names of the webhooks.
//
// Begin with hold.go, which has the shortest way from a call to the log and back. This file opens and
// closes everything.

// Engine is a running node, or several replicas in one process. Its methods are safe for concurrent use.
type Engine struct {
	cfg        Config
	replicas   *replicas.Set
	bundles    *bundles.Coordinator
	charts     *chartstore.Store
	catalogue  catalogue
	access     *access.Access
	creator    eventCreator
	modes      *modeRouter
	lines      sync.Map // *queue.Room → *Line
	watchers   *watch.Table
	checkouts  *checkout.Service
	refunds    *failedRefunds
	queues     *queue.Queues
	heat       *heat.Heat // counts nothing if Config.HeatOff is set
	metrics    *metrics.Counts
	backups    sync.Mutex // held while a backup is made
	registered *metrics.Registry
	guard      *guard.Guard // runs the embedder's code
	sales      *sales
	outbox     *outbox.Outbox

	lock    *disk.DirLock   // on the data directory, if the nodes have directories of their own
	ctx     context.Context // cancelled by Close, for goroutines that outlive a call
	cancel  context.CancelFunc
	jobs    *jobs.Runner // background work; ends with ctx
	wg      sync.WaitGroup
	opened  chan struct{} // closed once all nodes are open
	done    chan struct{} // closed once err is set
	err     atomic.Pointer[error]
	closed  atomic.Bool // set by Close: exported methods then return ErrClosed
	closing sync.Once
}

// Open starts an engine and waits until it is ready. If ctx ends first, it closes the engine and returns an error.
// Other errors: *InvalidError for a mistake in cfg, *DirInUseError, ErrDamaged, ErrNodeWiped, ErrNodeRemoved.
func Open(ctx context.Context, cfg Config) (*Engine, error) {
	e, err := Start(ctx, cfg)
	if err != nil {
		return nil, err
	}
	if err := e.WaitReady(ctx); err != nil {
		return nil, errors.Join(err, e.Close())
	}
	return e, nil
}

// Start opens the data directory and starts the engine without waiting until it is ready; until then
// methods may return ErrStarting. Only a new node of a cluster waits here, until it has joined or ctx ends.
func Start(ctx context.Context, cfg Config) (*Engine, error) {
	ctx = orBackground(ctx)
	if err := cfg.checkDir(); err != nil {
		return nil, err
	}
	if cfg.Logger == nil {
		cfg.Logger = slog.New(slog.DiscardHandler)
	}
	if err := cfg.fillPayments(); err != nil {
		return nil, err
	}
	if cfg.MaxInFlight < 0 {
		return nil, &InvalidError{"MaxInFlight", fmt.Sprintf("%d is negative", cfg.MaxInFlight)}
	}
	if err := cfg.fillGrace(); err != nil {
		return nil, err
	}
	if cfg.Router == nil {
		cfg.Router = router.DefaultTable()
	}
	if err := cfg.Router.Validate(); err != nil {
		return nil, &InvalidError{"Router", err.Error()}
	}
	if err := checkHooks(cfg.Hooks); err != nil {
		return nil, err
	}
	if cfg.Cluster != nil {
		if err := cfg.Cluster.check(); err != nil {
			return nil, err
		}
		if cfg.Replicas > 1 {
			return nil, &InvalidError{"Replicas", "cannot be more than 1 for a node of a cluster"}
		}
	}
	alarms := metrics.NewAlarms()
	g := cfg.guarded(alarms.Inc)
	scheduler := jobs.New(cfg.Clock)
	if cfg.Clock == nil {
		cfg.Clock = clock.System()
	}
	e := &Engine{cfg: cfg, watchers: watch.NewTable(), registered: metrics.NewRegistry(cfg.Registerer, g), guard: g, opened: make(chan struct{}), done: make(chan struct{})}
	e.replicas = replicas.New(e, cfg.Cluster == nil)
	e.ctx, e.cancel = context.WithCancel(context.Background())
	e.jobs = scheduler.NewRunner(e.ctx)
	e.access = access.New(e.ctx, e.replicas, e.check, cfg.Clock.Wall)
	e.bundles = bundles.New(e.ctx, e.replicas, cfg.Logger)
	e.heat = newHeat()
	e.charts = chartstore.New(e.replicas)
	e.catalogue = catalogue{replicas: e.replicas, charts: e.charts, heat: e.heat, ready: e.Ready, finish: e.creator.finish}
	e.creator = eventCreator{replicas: e.replicas, charts: e.charts, catalogue: &e.catalogue, providers: cfg.Payments}
	e.sales = &sales{replicas: e.replicas, catalogue: &e.catalogue, opened: e.opened}
	e.checkouts = checkout.New(checkout.Config{
		Jobs: e.jobs, Replicas: e.replicas, Bundles: e.bundles, Shop: checkoutShop{e}, Providers: cfg.Payments, Logger: cfg.Logger, Wall: cfg.Clock.Wall, Alarms: alarms,
	})
	e.refunds = newFailedRefunds(e.checkouts, &e.catalogue)
	e.queues = queue.New(e.ctx, queue.Config{Replicas: e.replicas, Ready: e.Ready, Logger: cfg.Logger, MaxWaiting: cfg.MaxInFlight})
	if err := e.open(ctx); err != nil {
		return nil, errors.Join(err, e.Close())
	}
	e.checkouts.Open()
	close(e.opened)
	for _, n := range e.replicas.Nodes() {
		e.wg.Go(func() { e.endIfStopped(n) })
	}
	e.wg.Go(func() { e.heat.Run(e.ctx) })
	e.jobs.Poll(endEvery, func() time.Duration {
		e.queues.ForgetArchived()
		return jobs.Never
	})
	e.replicas.WhileLeading(e.jobs, func(term *jobs.Runner, g *raftfsm.Group) {
		e.bundles.Start(term, g)
		e.queues.StartPacing(term, g)
		e.watchEvents(term, g.No())
		e.refunds.watch(term, g.No())
		e.outbox.Start(term, g)
	})
	return e, nil
}

func (e *Engine) open(ctx context.Context) error {
	var err error
	if e.metrics, err = metrics.NewCounts(e.registered, patterns()); err != nil {
		return fmt.Errorf("usher: metrics: %w", err)
	}
	e.modes = &modeRouter{
		ctx: e.ctx, replicas: e.replicas, catalogue: &e.catalogue, heat: e.heat, clock: e.cfg.Clock, table: e.cfg.Router,
	}
	if err := e.heatMetrics(); err != nil {
		return fmt.Errorf("usher: metrics: %w", err)
	}
	if err := errors.Join(e.checkouts.Register(e.registered.Add), e.refunds.register(e.registered.Add)); err != nil {
		return fmt.Errorf("usher: metrics: %w", err)
	}
	if err := e.openNodes(ctx); err != nil {
		return err
	}
	e.outbox, err = outbox.New(outbox.Config{
		Jobs: e.jobs, Replicas: e.replicas, Hooks: convert(e.cfg.Hooks, func(h Hook) webhooks.Hook { return webhooks.Hook(h) }), Times: e.cfg.hookTimes, Logger: e.cfg.Logger, Wall: e.cfg.Clock.Wall, Message: e.hookMessage,
	}, e.registered.Add)
	if err != nil {
		return fmt.Errorf("usher: metrics: %w", err)
	}
	return nil
}

// endIfStopped ends the engine if replica n stops.
func (e *Engine) endIfStopped(n *raftfsm.Node) {
	select {
	case <-n.Done():
		e.end(n.Err())
	case <-e.ctx.Done():
	}
}

// end closes Done. Only the first call counts: its err is the result of Err.
func (e *Engine) end(err error) {
	if e.err.CompareAndSwap(nil, &err) {
		close(e.done)
	}
}

var (
	errNotOpened = errors.New("usher: this Engine is not open: make one with Open or Start")
	errNoContext = &InvalidError{"ctx", "is nil"}
	neverOpened  = make(chan struct{}) // closed: the result of Done for an Engine that was never opened
)

func init() { close(neverOpened) }

// check is called first by every exported method. It refuses an engine that is closed or was never opened,
// and a nil context.
func (e *Engine) check(ctx context.Context) error {
	switch {
	case !e.isOpened():
		return errNotOpened
	case e.closed.Load():
		return ErrClosed
	case ctx == nil:
		return errNoContext
	}
	return nil
}

// orBackground replaces a nil context, for methods that accepted nil in earlier versions.
func orBackground(ctx context.Context) context.Context {
	if ctx == nil {
		return context.Background()
	}
	return ctx
}

func (e *Engine) isOpened() bool { return e != nil && e.done != nil }

// Done returns a channel that is closed when the engine has stopped, by Close or by an error; see Err. An
// engine that stopped by an error must still be closed.
func (e *Engine) Done() <-chan struct{} {
	if !e.isOpened() {
		return neverOpened
	}
	return e.done
}

// Err returns nil while the engine runs, ErrClosed after Close, or the error that stopped the engine.
func (e *Engine) Err() error {
	if !e.isOpened() {
		return errNotOpened
	}
	if err := e.err.Load(); err != nil {
		return *err
	}
	return nil
}

// Close stops the engine. Pending calls return an error with their outcome, later ones ErrClosed. When any
// call of Close has returned, the data directory is unlocked and the engine's caches are freed. Further
// calls do nothing.
func (e *Engine) Close() (err error) {
	if !e.isOpened() {
		return errNotOpened
	}
	e.closed.Store(true)
	e.closing.Do(func() { err = e.close() })
	return err
}

func (e *Engine) close() error {
	e.access.AwaitEnds()
	e.end(ErrClosed)
	e.cancel()
	e.jobs.Close()
	e.queues.AwaitEnd()
	e.outbox.Close()
	errs := make([]error, len(e.replicas.Nodes()))
	var wg sync.WaitGroup
	for i, n := range e.replicas.Nodes() {
		wg.Go(func() { errs[i] = n.Close() })
	}
	wg.Wait()
	e.wg.Wait()
	if e.lock != nil {
		errs = append(errs, e.lock.Close())
	}
	e.registered.Forget()
	e.forgetEvents()
	e.watchers.WakeAll()
	return errors.Join(errs...)
}

// Ready returns nil once every group has applied all entries that were committed when the engine started.
// Before that it returns ErrStarting, and after the engine's end the reason.
func (e *Engine) Ready() error {
	if e.isOpened() && e.closed.Load() {
		return ErrClosed
	}
	if err := e.Err(); err != nil {
		return err
	}
	for _, n := range e.replicas.Nodes() {
		if err := n.Ready(); err != nil {
			return ownError(err)
		}
	}
	return nil
}

// Voting returns nil once the engine is ready and this node votes in all groups in which it is meant to
// vote. In a rolling upgrade, wait for that before you stop the next node. After its first nil, Voting
// equals Ready.
func (e *Engine) Voting() error {
	if err := e.Ready(); err != nil {
		return err
	}
	for _, n := range e.replicas.Nodes() {
		if err := n.CheckVotes(); err != nil {
			return ownError(err)
		}
	}
	return nil
}

// WaitReady waits until Ready returns nil, the engine ends, or ctx ends.
func (e *Engine) WaitReady(ctx context.Context) error {
	ctx = orBackground(ctx)
	if err := e.check(ctx); err != nil {
		return err
	}
	const longest = 5 * time.Millisecond
	pause := longest / 16
	tick := time.NewTicker(pause)
	defer tick.Stop()
	for {
		err := e.Ready()
		if err == nil || !errors.Is(err, ErrStarting) {
			return err
		}
		select {
		case <-tick.C:
			pause = min(2*pause, longest)
			tick.Reset(pause)
		case <-e.done:
		case <-ctx.Done():
			return fmt.Errorf("%w: %w", err, ctx.Err())
		}
	}
}

// forgetEvents clears all caches of events, so that a closed engine keeps little memory and an engine that
// is no longer ready does not answer from them.
func (e *Engine) forgetEvents() {
	e.catalogue.forget()
	e.lines.Clear()
	e.queues.Forget()
}

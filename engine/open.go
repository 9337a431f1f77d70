package engine

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/draft"
	"github.com/usherhq/usher/engine/integration"
	"github.com/usherhq/usher/engine/internal/backstage"
	"github.com/usherhq/usher/engine/internal/boxoffice/bookings"
	"github.com/usherhq/usher/engine/internal/boxoffice/checkout"
	"github.com/usherhq/usher/engine/internal/boxoffice/erasures"
	"github.com/usherhq/usher/engine/internal/boxoffice/events"
	"github.com/usherhq/usher/engine/internal/boxoffice/isolation"
	"github.com/usherhq/usher/engine/internal/boxoffice/mailing"
	"github.com/usherhq/usher/engine/internal/boxoffice/renewals"
	"github.com/usherhq/usher/engine/internal/boxoffice/webhooks"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/claims"
	"github.com/usherhq/usher/engine/internal/core/metrics"
	"github.com/usherhq/usher/engine/internal/core/queue"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/settings"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/internal/core/watch"
	"github.com/usherhq/usher/engine/internal/testhook"
	"github.com/usherhq/usher/engine/report"
	"github.com/usherhq/usher/internal/auditlog"
	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/raftfsm/clock"
	"github.com/usherhq/usher/raftfsm/jobs"
	"github.com/usherhq/usher/raftfsm/peertls"
	"github.com/usherhq/usher/raftfsm/store"
	"github.com/usherhq/usher/raftfsm/telemetry"
)

// Open starts an engine and waits until it is ready. If ctx ends first, it closes the engine and returns an error.
// Other errors: *InvalidError for an invalid cfg, *DirInUseError, ErrDamaged, ErrNodeWiped, ErrNodeRemoved.
func Open(ctx context.Context, cfg Config) (*Engine, error) {
	if ctx == nil {
		return nil, errNoContext
	}
	if err := ctx.Err(); err != nil { // WaitReady does not look at ctx if the engine is ready by then
		return nil, fmt.Errorf("%w: %w", ErrStarting, err)
	}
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
	if ctx == nil {
		return nil, errNoContext
	}
	if err := cfg.fill(); err != nil {
		return nil, err
	}

	// A panic in the embedder's code, such as a payment provider, must not end the process.
	alarms := metrics.NewAlarms()
	barrier := new(isolation.Barrier)
	panicGuard := guardConfig(&cfg, alarms.Inc, barrier)
	plaintextUndecided, err := cfg.Backup.checkPlaintext(ctx, panicGuard)
	if err != nil {
		return nil, err
	}
	scheduler := jobs.New(cfg.Clock)
	if cfg.Clock == nil {
		cfg.Clock = clock.System()
	}

	e := &instance{cfg: cfg, watchers: watch.NewTable(), registered: metrics.NewRegistry(cfg.Registerer, panicGuard), guard: panicGuard, opened: make(chan struct{}), done: make(chan struct{})}
	e.impl = e
	withoutCluster := cfg.Cluster == nil
	e.replicas = replicas.New(e, withoutCluster, telemetry.NewTracer(cfg.TracerProvider))
	barrier.Replicas = e.replicas
	e.isolation = barrier
	e.plaintextUndecided = plaintextUndecided

	e.ctx, e.cancel = context.WithCancel(context.Background())
	running, stop := context.WithCancel(e.ctx)
	e.jobs = scheduler.NewRunner(e.ctx)
	e.leaderJobs = scheduler.NewRunner(running)
	e.stopLeading = stop

	e.createServices(alarms)
	if err := e.open(ctx); err != nil {
		return nil, errors.Join(err, e.Close())
	}

	// The rest needs the replicas or the outbox.
	e.backstage = e.newBackstage()
	e.payments.Open()
	e.queues.ReceiveHealth()
	close(e.opened)
	e.startJobs()
	return &e.Engine, nil
}

// createServices must not read a replica: none is open yet.
func (e *instance) createServices(alarms prometheus.Counter) {
	cfg := e.cfg

	e.filer = auditlog.NewFiler(e.ctx, e.replicas)
	e.access = access.New(e.ctx, e.replicas, e.filer, e.check, e.once, cfg.Clock.Wall)
	e.access.RequireAudience(cfg.TokenAudience)
	e.bundles = claims.NewCoordinator(e.ctx, e.replicas, cfg.Logger)
	e.erasures = &erasures.Service{Replicas: e.replicas, Filer: e.filer, Within: cmp.Or(cfg.EraseWithin, raftfsm.EraseWithin), Logger: cfg.Logger}
	e.heat = watch.NewHeat()
	e.router = &claims.Router{Clock: cfg.Clock, Table: cfg.Router}

	e.charts = catalog.NewChartStore(e.replicas)
	e.queues = queue.New(e.ctx, queue.Config{Replicas: e.replicas, Ready: e.caughtUp, Logger: cfg.Logger, MaxWaiting: cfg.MaxInFlight})
	e.catalog = &catalog.Catalog{Replicas: e.replicas, Charts: e.charts, Heat: e.heat, Logger: cfg.Logger, Ready: e.caughtUp, Identity: identityFrom}
	e.warmer = catalog.NewWarmer(e.catalog, e.jobs, cfg.Clock.Wall)
	e.catalog.CollectedByShop = func(method string) bool { return checkout.CollectedByShop(cfg.Payments, method) }
	e.events = &events.Manager{
		Venues:   callerVenues,
		Replicas: e.replicas, Charts: e.charts, Catalog: e.catalog, Queues: e.queues, Bundles: e.bundles, Logger: cfg.Logger, Wall: cfg.Clock.Wall,
		Providers: cfg.Payments,
	}
	e.catalog.Finish = e.events.Finish
	e.catalog.TellGroups = e.bundles.TellGroups

	e.payments = checkout.New(checkout.Config{
		Jobs: e.jobs, Replicas: e.replicas, Bundles: e.bundles, Catalog: e.catalog, Engine: e, ReserveAgain: e.reserveAgain,
		Providers: cfg.Payments, Stateless: cfg.stateless, Logger: cfg.Logger, Wall: cfg.Clock.Wall, Alarms: alarms,
	})
	e.mail = e.newMailing()
	if cfg.Mail != nil {
		e.access.UseMail(func(compose mailing.Compose) error { return e.mail.Post("", compose) })
		e.access.CountMail(e.countMail)
	}
	if t := replicas.TracerOf(e.replicas); t != nil {
		t.OnPropose = e.payments.NoteCause
	}
}

func (e *instance) open(ctx context.Context) error {
	node := raftfsm.Config{
		Dir: e.cfg.Dir, InMemory: e.cfg.inMemory, Groups: e.cfg.Groups, LogStore: store.Kind(e.cfg.LogStore),
		Logger: e.cfg.Logger, Clock: e.cfg.Clock, Jobs: e.jobs.Scheduler, Tracer: replicas.TracerOf(e.replicas), OnSuspend: e.forgetEvents,
		OnSeatsChanged: e.watchers.Changed, OnSettingsChanged: e.settingsChanged, OnEvicted: e.catalog.SettingsChanged,
		OnCheckoutsChanged: e.replicas.Changes.Raise,
		MaxPending:         e.cfg.MaxInFlight, DiskReserve: e.cfg.DiskReserve, ArchiveAfter: e.cfg.ArchiveAfter, EraseWithin: e.cfg.EraseWithin,
	}
	if e.cfg.tuning != nil {
		node.Tuning = *e.cfg.tuning
	}

	// Register the metrics.
	var err error
	addMetrics := e.registered.Add
	e.metrics, err = metrics.NewCounts(e.registered, settings.ModeNames())
	if err == nil {
		err = errors.Join(addMetrics(watch.HeatMetrics(e.heat)...), e.payments.Register(addMetrics))
	}
	if err == nil {
		node.Metrics, err = raftfsm.NewMetrics(e.registered.OrNil())
	}
	if err != nil {
		return fmt.Errorf("usher: metrics: %w", err)
	}

	// Open the replicas. A new node of a cluster waits here until it has joined.
	cfg := replicas.NodeConfig{Node: node, Replicas: e.cfg.Replicas, Assembling: e.cfg.Assembling}
	if c := e.cfg.Cluster; c != nil {
		cfg.Cluster = &replicas.Cluster{
			NodeID: c.NodeID, Listen: c.Listen, Advertise: c.Advertise, API: c.API, Zone: c.Zone, Listener: c.Listener, Join: c.Join,
			BootstrapExpect: c.BootstrapExpect, Voters: c.Voters, ReadReplica: c.ReadReplica, Insecure: c.Insecure, ReplaceLost: c.ReplaceLost,
			TLS: peertls.Files{Cert: c.TLS.CertFile, Key: c.TLS.KeyFile, CA: c.TLS.CAFile}, ReplaceAfter: c.ReplaceAfter,
			Selling: (&events.Sales{Catalog: e.catalog, Opened: e.opened}).IsSelling, BeforeLogs: c.beforeLogs, Version: c.reads,
		}
	}
	e.lock, err = replicas.OpenNodes(ctx, cfg, e.replicas)
	if err != nil {
		return ownError(err)
	}

	// Open the outbox and the continuous backup.
	outbox := webhooks.Config{
		Jobs: e.jobs, Replicas: e.replicas, Catalog: e.catalog, Networks: e.cfg.WebhookNetworks,
		Hooks:  convert(e.cfg.Hooks, func(h Hook) webhooks.Hook { return webhooks.Hook(h) }),
		Logger: e.cfg.Logger, Wall: e.cfg.Clock.Wall, Message: e.hookMessage,
	}
	if e.cfg.Mail != nil {
		outbox.Mail, outbox.RankMail = e.mail.Message, e.mail.Rank
	}
	e.isolation.Silence(&outbox)
	e.outbox, err = webhooks.NewOutbox(outbox, addMetrics)
	if err != nil {
		return fmt.Errorf("usher: metrics: %w", err)
	}
	return e.openShipper()
}

func (e *instance) settingsChanged(group int, events []uint32) {
	e.catalog.SettingsChanged(group, events)
	e.warmer.Changed(group, events)
}

func (e *instance) startJobs() {
	// This work runs on every node.
	e.warmer.Start()
	for _, n := range e.nodes() {
		e.wg.Go(func() { e.endIfStopped(n) })
	}
	e.wg.Go(func() { e.heat.Run(e.ctx) })
	e.wg.Go(func() { e.isolation.Announce(e.ctx, e.cfg.Logger, e.WaitReady) })

	// The shipper is not a job: it follows real time, and a test that drains the jobs must not wait for the backup's store.
	if e.shipper != nil {
		e.wg.Go(func() { e.shipper.Run(e.ctx) })
	}
	e.jobs.Poll(events.PollInterval, func() time.Duration {
		e.queues.ForgetArchived()
		e.catalog.Prune()
		return jobs.Never
	})
	e.jobs.Every(queue.SampleEvery, e.queues.Sample)
	e.filer.WatchOutboxes(e.jobs)

	// These jobs stop as soon as the engine does.
	e.payments.Refunds.Watch(e.leaderJobs)
	e.payments.WatchDisputes(e.leaderJobs)
	e.erasures.Start(e.leaderJobs)
	if !e.cfg.PauseVenueWebhooks {
		e.outbox.WatchVenues()
	}

	// These jobs run for each group while this node leads it.
	e.replicas.WhileLeading(e.leaderJobs, func(term *jobs.Runner, g *raftfsm.Replica) {
		e.replicas.KeepUpgraded(term, g)
		events.LogInvalidValues(term, e.cfg.Logger, e.replicas, g.No())
		e.bundles.Start(term, g)
		e.queues.StartPacing(term, g, e.payments.TakeWaits)
		e.events.Watch(term, g.No())
		e.erasures.ExpireContacts(term, g.No())
		bookings.SettleResales(term, e.catalog, g.No())
		bookings.SettleImports(term, e.replicas, e.cfg.Logger, g.No())
		renewals.Start(term, e.catalog, g.No())
		e.events.KeepReconciled(term, g.No())
		e.outbox.Start(term, g)
		e.filer.KeepTrimmed(term, g.No())
	})
}

func (e *instance) endIfStopped(n *raftfsm.Node) {
	select {
	case <-n.Done():
		e.end(n.Err())
	case <-e.ctx.Done():
	}
}

// Close stops the engine. Pending calls return an error with their outcome, later ones ErrClosed. When any
// call of Close has returned, the data directory is unlocked and the engine's caches are freed. Further
// calls do nothing. Close waits for the disk and for your own code, such as a payment provider. A node of a
// cluster gives up its leadership even if these never return.
func (eng *Engine) Close() (err error) {
	e := instanceOf(eng)
	if !e.wasOpened() {
		return errNotOpened
	}
	e.closed.Store(true)
	e.closing.Do(func() { err = e.close() })
	return err
}

// If Close is blocked for this long, as by a payment provider that ignores its context, a node of a cluster leaves its groups to
// the others.
const (
	flushGrace = 5 * time.Second // for the audit log and the continuous backup; longer than their own timeouts together
	jobsGrace  = time.Second     // for cancelled jobs, which may still commit their results
)

// leaveCluster stops this node, if there are other processes to take over its groups.
func (e *instance) leaveCluster() {
	if nodes := e.nodes(); !e.replicas.Alone() && len(nodes) > 0 {
		nodes[0].Stop()
	}
}

func (e *instance) close() error {
	// If a step below blocks, the node leaves its cluster anyway.
	watchdog := time.AfterFunc(flushGrace, e.leaveCluster)
	defer watchdog.Stop()

	// Flush the audit log and the continuous backup while the replicas still run.
	e.access.AwaitEnds()
	e.shipper.Finish()

	// Stop the background work.
	watchdog.Reset(jobsGrace)
	e.end(ErrClosed)
	e.cancel()
	e.leaderJobs.Close()
	e.jobs.Close()
	e.queues.AwaitEnd()
	e.outbox.Close()

	// Close all nodes at once, and unlock the data directory.
	errs := make([]error, len(e.replicas.Nodes()))
	var wg sync.WaitGroup
	for i, n := range e.nodes() {
		wg.Go(func() { errs[i] = n.Close() })
	}
	wg.Wait()
	e.wg.Wait()
	if e.lock != nil {
		errs = append(errs, e.lock.Close())
	}

	// Free the caches, and wake the callers who still watch events.
	e.registered.Forget()
	e.forgetEvents()
	e.watchers.WakeAll()
	return errors.Join(errs...)
}

// forgetEvents clears the caches of events, so that a closed engine keeps little memory and one that is no longer ready does not
// serve from them.
func (e *instance) forgetEvents() {
	e.catalog.Forget()
	e.warmer.Forgotten() // a suspended node may resume
	e.lines.Clear()
	e.queues.Forget()
}

// init sets hooks that only tests and the simulator may use.
func init() {
	testhook.InMemory = func(config any) { config.(*Config).inMemory = true }
	testhook.Tune = func(config any, t raftfsm.Tuning) { config.(*Config).tuning = &t }
	testhook.Jobs = func(engine any) *jobs.Scheduler { return instanceOf(engine.(*Engine)).jobs.Scheduler }
	testhook.Groups = func(engine any) (all []testhook.Group) {
		for _, n := range instanceOf(engine.(*Engine)).nodes() {
			for no := range n.Groups() {
				all = append(all, n.Group(no))
			}
		}
		return all
	}
}

func init() {
	backstage.Hook = func(engine any) any {
		e := instanceOf(engine.(*Engine))
		if !e.wasOpened() {
			return &backstage.Engine[Booking]{Steps: e.steps()}
		}
		return e.backstage
	}
}

func (e *instance) newBackstage() *backstage.Engine[Booking] {
	return &backstage.Engine[Booking]{
		Steps: e.steps(),
		Wall:  e.cfg.Clock.Wall, TokenAudience: e.cfg.TokenAudience, SendsMail: e.cfg.Mail != nil,

		Replicas: e.replicas, Catalog: e.catalog, Access: e.access, Events: e.events, Queues: e.queues,
		Payments: e.payments, Outbox: e.outbox, Mail: e.mail, Renewals: e.mail.Renewals,

		Reports:      report.New(e.catalog, e.checkReady),
		Drafts:       draft.New(e.catalog, e.checkReady, callerVenues, idempotencyKey),
		Integrations: integration.New(e.outbox, e.checkReady),
	}
}

func (e *instance) steps() backstage.Steps[Booking] {
	return backstage.Steps[Booking]{
		Check: e.check, CheckReady: e.checkReady, Find: e.find, NeedWholeVenues: needWholeVenues, EntryID: partyID,
		IdempotencyKey: idempotencyKey, Rejection: commitRejection, IfRevision: ifRevision[Booking], CountMail: e.countMail,
		BookingAfter: bookingAfter, ScanStock: scanStock,
		ReadBooking: func(ctx context.Context, ref *catalog.Event, n uint32, reader txn.Reader) (Booking, error) {
			return readBooking(ctx, ref, n, reader, currentState)
		},
		ChangeTickets: func(ctx context.Context, change *bookings.Change, prepare func(*catalog.Event) error, op txn.Op[uint64]) (uint64, error) {
			return changeTickets(ctx, e, change, prepare, op)
		},
	}
}

// Package engine sells the seats of events, inside your application. Each seat is sold exactly once, however many buyers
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
//   - Sell stays and journeys: [Engine.Spans] says what is free throughout, and [HoldRequest.Through] claims it.
//   - Change what is on sale: [Engine.ChangeEvent], [Engine.ChangeChart], [Engine.CancelEvent]. Package pricing has ticket
//     types, fees and vouchers.
//   - Edit charts: [Engine.Drafts], [Engine.PreviewUpload], [WithChartCondition], [Engine.ChartVersions].
//   - Clean up: [Engine.DeleteEvent], [Engine.DeleteChart], and [Engine.Erase] for personal data. [Engine.Quotas] limits what
//     one organizer can store.
//   - Serve buyers: [Engine.MoveBooking], [Engine.ChangeBooking], [Engine.ImportBookings], [Engine.JoinWaitlist],
//     [Engine.GiveBack].
//   - Check tickets in: [Engine.SignedTickets], [Engine.CheckIn], [Engine.Guests].
//   - Follow what was sold: [Engine.Bookings] and [Engine.Feed], or [Config.Hooks], which sends each change to a shop.
//     [Engine.Integrations] has the webhooks of single venues, and [Engine.Reports] the sums of sales and attendance.
//   - Queue buyers: with [EventSpec.WaitingRoom], an event sells only to holders that it has admitted. [Engine.Join]
//     gives a place in the queue, and [Engine.QueuePlace] the token that a claim must carry.
//   - Operate: [Engine.Ready], [Engine.Warnings], [Engine.ClusterStatus], [Engine.Groups], [Engine.Backup], [Restore],
//     [Config.Backup], [RestoreFrom], [Engine.OpenPayments], [Engine.FailedMessages].
//
// Package transport serves all of this over HTTP and websockets. Package enginetest has an engine in memory, for your
// tests.
//
// # Calls and errors
//
// Methods are safe for concurrent use. They block until the outcome is known or the context ends. [OutcomeOf] tells from
// an error whether a write took effect. If that is unknown, retry the request with the same IdempotencyKey: it is
// executed only once.
//
// Each method lists its own errors, and refers to these groups. The consensus errors are [ErrStarting], [ErrNoQuorum],
// [ErrOverloaded], [ErrClosed] and [ErrHalted]. The read errors are the same except for ErrOverloaded. The idempotency
// errors are [ErrIdempotencyMismatch] and [ErrIdempotencyFull]. An [InvalidError] means that the request is invalid.
//
// A read sees all earlier writes of this process. It may miss what other nodes wrote in the last few milliseconds; use
// [WithConsistency] for stronger guarantees.
//
// Your own code, such as a payment provider, may panic: the engine logs the panic and treats the call's outcome as unknown.
package engine

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/quota"
	"github.com/usherhq/usher/engine/report"
)

// For developers of this package: engine defines requests, responses and errors as users see them, in one file for each
// feature. A method finds its event, turns names into numbers, and calls read or commit (call.go). Logic that needs none of
// these types belongs in an internal package. door.go is a short example; hold.go begins the claim path.
//
// internal/core sells seats, and imports nothing from internal/boxoffice:
//
//	claims     takes claims to their group's log, alone, in batches or over several groups
//	queue      the waiting rooms
//	pace       their automatic pace
//	guests     the credentials of buyers without an account
//	watch      live changes of seats and holdings
//	guests     the ids, tokens, codes and links of buyers without an account
//	txn        reads and commits: freshness, idempotency keys, version gates, retries
//	replicas   opens the replicas, finds the one to read from, and takes commands to the leader
//	catalog    finds and caches events and charts; package settings validates an event's settings
//	records    lists holds and bookings
//	input      validates what callers send; localtime and publicid parse times and ids
//	metrics    counts the results of calls
//
// internal/boxoffice is everything around the sale:
//
//	events     creates, changes, ends and deletes events
//	billing    what holds cost, and what was paid for bookings
//	vouchers   an event's vouchers
//	checkout   the calls to payment providers, and their webhooks
//	bookings   search, history, and changes with their refunds
//	tickets    signs, finds and lists tickets
//	webhooks   the feed of bookings, and its delivery to shops
//	mailing    which mail is due
//	venues     the profiles of venues
//	erasures   finds and removes personal data
//
// The packages beside internal are public: docs/reference/go-library.md lists them.

// Engine is a running node, or several replicas in one process. Its methods are safe for concurrent use.
type Engine struct {
	impl any // *instance, hidden to keep builds fast: see instance.go
}

// Done returns a channel that is closed when the engine has stopped, by Close or by an error; see Err. An
// engine that stopped by an error has left its groups to the other nodes, but must still be closed.
//
//go:noinline
func (eng *Engine) Done() <-chan struct{} {
	e := instanceOf(eng)
	if !e.wasOpened() {
		return neverOpened
	}
	return e.done
}

// Err returns nil while the engine runs, ErrClosed after Close, or the error that stopped the engine, which matches ErrHalted.
//
//go:noinline
func (eng *Engine) Err() error {
	e := instanceOf(eng)
	if !e.wasOpened() {
		return errNotOpened
	}
	if err := e.err.Load(); err != nil {
		return *err
	}
	return nil
}

// Ready returns nil once every group has applied all entries that were committed when the engine started, and the large charts of
// events that are on sale, or about to be, are indexed. Before that it returns ErrStarting, and after the engine's end the reason.
func (eng *Engine) Ready() error {
	e := instanceOf(eng)
	if err := e.caughtUp(); err != nil {
		return err
	}
	if !e.warmer.Ready() {
		return errWarming
	}
	return nil
}

var errWarming = fmt.Errorf("%w, or indexes the charts of events on sale", ErrStarting)

// caughtUp is Ready without the wait for charts. Calls need no more than this, so that a stadium does not delay other events.
func (e *instance) caughtUp() error {
	if e.wasOpened() && e.closed.Load() {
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
func (eng *Engine) Voting() error {
	if err := eng.Ready(); err != nil {
		return err
	}
	for _, n := range instanceOf(eng).replicas.Nodes() {
		if err := n.CheckVotes(); err != nil {
			return ownError(err)
		}
	}
	return nil
}

// WaitReady waits until Ready returns nil, the engine ends, a restored cluster replaces it, or ctx ends.
func (eng *Engine) WaitReady(ctx context.Context) error {
	e := instanceOf(eng)
	ctx = orBackground(ctx)
	if err := e.check(ctx); err != nil {
		return err
	}
	const longest = 5 * time.Millisecond
	for backoff := longest / 16; ; backoff = min(2*backoff, longest) {
		err := e.Ready()
		if err == nil || !errors.Is(err, ErrStarting) {
			return err
		}
		if err := e.replicas.Node().Replaced(); err != nil {
			return ownError(err)
		}
		select {
		case <-time.After(backoff):
		case <-e.done:
		case <-ctx.Done():
			return fmt.Errorf("%w: %w", err, ctx.Err())
		}
	}
}

// Access returns the engine's API keys and audit log.
//
//go:noinline
func (eng *Engine) Access() *access.Access { return instanceOf(eng).access }

// Quotas returns the quotas of the engine's venues.
//
//go:noinline
func (eng *Engine) Quotas() *quota.Quotas {
	e := instanceOf(eng)
	if !e.wasOpened() {
		return nil
	}
	return quota.New(e.replicas, e.checkReady, callerVenues)
}

// Reports returns the sums of the engine's sales and check-ins.
//
//go:noinline
func (eng *Engine) Reports() *report.Service {
	e := instanceOf(eng)
	if !e.wasOpened() {
		return nil
	}
	return e.reports
}

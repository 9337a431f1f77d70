// Package engine sells the seats of events, inside your application. Each seat is sold exactly once, however many buyers want
// it at the same instant.
//
// Twelve calls sell a seat:
//
//   - [Open] starts an engine, and [Engine.Close] stops it.
//   - [Engine.PutChart] stores a chart, which is a venue's seat map.
//   - [Engine.CreateEvent] puts one performance on a chart on sale.
//   - [Engine.SeatMap] returns the state of every seat, and [Engine.Watch] delivers each later change.
//   - [Engine.Hold] claims seats for a buyer, all or none, and keeps them for some minutes.
//   - [Engine.Extend] gives a hold more time, and [Engine.Release] puts its seats back on sale.
//   - [Engine.Book] takes the payment for a hold, and turns the hold into a booking, with a ticket for each seat.
//   - [Engine.Confirm] books a hold whose money the application has taken itself.
//   - [Engine.BookingByID] reads a booking, and [Engine.CancelBooking] cancels and refunds it.
//
// The shortest sale is this:
//
//	e, err := engine.Open(ctx, engine.Config{Dir: dir}) // one durable node, no open port
//	_, _, err = e.PutChart(ctx, "scala", &hall)
//	event, err := e.CreateEvent(ctx, engine.EventSpec{VenueID: "scala", EventDate: "2094-06-01", ChartID: "scala"})
//	hold, err := e.Hold(ctx, engine.HoldRequest{EventID: event.EventID, SeatIDs: []string{"A-1"}, HolderID: "ada"})
//	booking, err := e.Book(ctx, engine.BookRequest{HoldID: hold.HoldID, PaymentMethod: "sandbox"})
//
// The package's first example is the whole program, and each section below begins with a call that has an example. Package transport
// serves an engine over HTTP and websockets, and package enginetest provides an engine in memory for your tests. Package boxoffice has
// what a venue needs around its sales: guests, mail, payouts, door lists and reports.
//
// Each change is an entry of a replicated log. A method that writes returns once its entry is on disk and, with several
// replicas, on a majority of them. Everything is read from memory. One engine is one node; with [Config.Cluster] it joins a
// cluster, in which every node accepts every call.
//
// # Errors and retries
//
// [Code] names an error as the HTTP API does, [Retryable] says whether another attempt can succeed, and [OutcomeOf] whether a write took
// effect. If that is unknown, retry the request with the same IdempotencyKey: it is executed only once.
//
// Each method lists its own errors, and refers to these groups. The consensus errors are [ErrStarting], [ErrNoQuorum],
// [ErrOverloaded], [ErrClosed] and [ErrHalted]. The read errors are the same except for ErrOverloaded. The idempotency
// errors are [ErrIdempotencyMismatch] and [ErrIdempotencyFull]. An [InvalidError] means that the request is invalid.
//
// Methods are safe for concurrent use. They block until the outcome is known or the context ends. They check no permissions: see
// [WithCaller]. A read sees all earlier writes of this process. It may miss what other nodes wrote in the last few milliseconds; use
// [WithConsistency] for stronger guarantees.
//
// Your own code, such as a payment provider, may panic: the engine logs the panic and treats the call's outcome as unknown.
//
// # Holds
//
//   - [Engine.HoldMany] makes many claims at once, several times faster. [Engine.HoldAsync] and [Engine.HoldAsyncFor] do so without
//     waiting, and [Engine.ReleaseMany] ends many holds.
//   - [Engine.HoldByID] and [Engine.Holds] read holds, and [Engine.ChangeHold] changes one. [Engine.Fence] checks its fencing token.
//
// # Counted stock
//
//   - [Engine.Stock] returns a stock of counted items, or the room types of a night. [Stock.Adjust] records a delivery, [Stock.Hold]
//     claims a basket, and [Stock.Levels] says what is left.
//
// # Seats
//
//   - [Engine.WatchAll] follows the seats of all events, from the positions that [Engine.Cursors] returns. [Engine.WatchHolders] follows
//     what single buyers hold. To poll, call [Engine.SeatVersion] and [Engine.Changes], or [Engine.SeatVersions] for the version of each seat.
//   - [Engine.Alternatives] proposes seats in place of taken ones, and [Engine.Heat] shows where buyers compete.
//   - [Engine.Block] keeps seats off general sale, and [Engine.Blocks] lists them. [Engine.ChannelAccess] says what a presale's key opens.
//
// # Events and charts
//
//   - [Engine.ChangeEvent] changes an event's settings, which [Engine.Event] and [Engine.Events] read.
//   - [Engine.ChangeChart] moves an event to another chart, [Engine.CancelEvent] cancels it, and [Engine.DeleteEvent] deletes it.
//     [Engine.PreviewChartChange], [Engine.PreviewUpload] and [Engine.PreviewCancellation] are dry runs.
//   - [Engine.Chart], [Engine.Charts] and [Engine.ChartVersions] read charts, and [Engine.DeleteChart] deletes one.
//
// # Prices and payments
//
//   - [Engine.Quote] says what a hold would cost. Package pricing defines ticket types, fees and vouchers, and package tax the tax rates.
//   - [Engine.AddVouchers] adds vouchers to an event. See also [Engine.PreviewVouchers], [Engine.ListVouchers] and [Engine.WithdrawVouchers].
//   - [Config.Payments] lists the providers, whose webhooks you hand to [Engine.PaymentNotice]. If you take the money yourself, book with a
//     [Receipt]. [Engine.OpenPayments] lists the payments that have not ended, and [Engine.CancelPayment] abandons one.
//
// # Bookings
//
//   - [Engine.Feed] returns every change of a booking, in order. [Config.Hooks] sends the same to a shop; [Engine.ReplaceHookSecrets]
//     rotates their secrets.
//   - [Engine.Bookings] searches bookings, and [Engine.BookingOfHold] finds the one that a hold has become.
//   - [Engine.ChangeBooking] changes names and addresses, and [Engine.MoveBooking] seats and nights. [Engine.PreviewMove] and
//     [Engine.PreviewCancel] say what would be paid or refunded.
//   - [Engine.ImportBookings] takes over what another system has sold.
//
// # Waiting rooms
//
//   - [Engine.Join] queues a buyer for an event with [EventSpec.WaitingRoom]. [Engine.QueuePlace] reports the buyer's position and, once it
//     is their turn, the token that their claim must carry. [Engine.LeaveQueue] gives the position up.
//   - [Engine.JoinMany], [Engine.JoinEach] and [Engine.QueuePlaces] do the same for many buyers at once.
//   - With [Engine.SetRequest], seats are held when the buyer's turn comes, and [Engine.AcceptHold] takes them.
//   - [Engine.Rooms] has the calls that run a room: its pace, its invitations and its draw.
//
// # Several nights
//
//   - [Engine.PutPackage] defines a season ticket. See also [Engine.Packages], [Engine.PackageNights], [Engine.PackageSeats] and
//     [Engine.DeletePackage].
//   - [Engine.Spans] says what is free throughout a stay or a journey, and [HoldRequest.Through] claims it.
//     [Engine.Assign] gives a stay its rooms at arrival.
//   - [Engine.CopyEvent] adds a night to a series, and [Engine.ChangeSeries] changes many.
//
// # Sold-out events
//
//   - [Engine.JoinWaitlist] puts a party on the waiting list, which is offered the seats that come back. See also [Engine.Waitlist],
//     [Engine.WaitlistEntry], [Engine.WaitlistEntries], [Engine.ChangeWaitlistEntry] and [Engine.LeaveWaitlist].
//   - [Engine.GiveBack] offers a booking's tickets for resale, [Engine.TakeBack] withdraws them, and [Engine.Resale] reports on them.
//
// # The door
//
//   - [Engine.CheckIn] admits a ticket once. See also [Engine.UndoCheckin], [Engine.CheckinByID] and [Engine.Checkins].
//   - [Engine.SignedTickets] returns the texts for a booking's QR codes, which [Engine.TicketByText] reads and [Engine.TicketKeys] verify.
//
// # Operations
//
//   - [Engine.Backup] writes a backup, which [Restore] reads. [Config.Backup] turns on the continuous backup, which [RestoreFrom] reads and
//     [Engine.BackupStatus] reports on.
//   - [Engine.Ready], [Engine.WaitReady], [Engine.Done] and [Engine.Err] follow the engine's life. [Engine.Capacity] and [Engine.Groups]
//     show how its events are spread.
//   - [Engine.Access] manages API keys and the audit log.
//   - [Engine.Admin] has the calls for operators: nodes, warnings, quotas, stuck payments and webhooks, and the erasure of personal data.
package engine

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/usherhq/usher/engine/access"
)

// For developers: engine defines requests, responses and errors as users see them. A file's name begins with its subject. A
// method finds its event, turns names into numbers, and calls read or commit (call.go). Logic that needs none of these types
// belongs in an internal package. vouchers.go is a short example; claim.go describes the claim path.
//
// Throughout, ref is this node's copy of an event's settings and chart (of the first event, if there are several), v a locked
// view of its state, and n the number of a record in it. Records are numbered from 1, so 0 means none. A result is replayed if
// the log returns it from an earlier request with the same idempotency key. docs/internals/architecture.md defines the other
// terms.
//
// internal/core sells seats, and imports nothing from internal/boxoffice, which is everything around the sale.
//
// Other packages of this module reach an engine's state in two ways: boxoffice through internal/backstage, which open.go fills,
// and the server through the root's internal/serving, which serving.go implements.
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

// Ready returns nil once every group has applied the entries that were committed when the engine started, and the large charts of
// events on sale, or about to be, are indexed. It returns ErrStarting before that, and the reason after the engine's end.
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
	for _, n := range e.nodes() {
		if err := n.Ready(); err != nil {
			return ownError(err)
		}
	}
	return nil
}

// WaitReady waits until Ready returns nil, the engine ends, a restored cluster replaces it, or ctx ends.
func (eng *Engine) WaitReady(ctx context.Context) error {
	e := instanceOf(eng)
	if err := e.check(ctx); err != nil {
		return err
	}
	const longest = 5 * time.Millisecond
	for backoff := longest / 16; ; backoff = min(2*backoff, longest) {
		err := e.Ready()
		if err == nil || !errors.Is(err, ErrStarting) {
			return err
		}
		if err := e.node().Replaced(); err != nil {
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

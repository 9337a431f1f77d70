// Package engine sells the seats of events, inside your application. Each seat is sold exactly once, however many buyers want
// it at the same instant.
//
// [Open] starts an engine, and fifteen of its methods are enough to sell seats:
//
//   - [Engine.PutChart] stores a chart, which is a venue's seat map.
//   - [Engine.CreateEvent] puts one performance on a chart on sale, and [Engine.Event] reads its settings.
//   - [Engine.SeatMap] returns the state of every seat, and [Engine.Watch] delivers each later change.
//   - [Engine.Hold] claims seats for a buyer, all or none, and keeps them for some minutes. [Engine.HoldMany] makes many claims
//     at once.
//   - [Engine.Extend] gives a hold more time, and [Engine.Release] puts its seats back on sale.
//   - [Engine.Book] takes the payment for a hold, and turns the hold into a booking.
//   - [Engine.BookingByID] reads a booking, and [Engine.CancelBooking] cancels and refunds it.
//   - [Engine.Join] queues a buyer if the event has a waiting room. [Engine.QueuePlace] reports the buyer's position and, once
//     it is their turn, the token that their claim must carry.
//   - [Engine.Close] stops the engine.
//
// The shortest sale is this:
//
//	e, err := engine.Open(ctx, engine.Config{Dir: dir}) // one durable node, no open port
//	event, err := e.CreateEvent(ctx, engine.EventSpec{VenueID: "scala", EventDate: "2094-06-01", ChartID: "scala"})
//	hold, err := e.Hold(ctx, engine.HoldRequest{EventID: event.EventID, SeatIDs: []string{"A-1"}, HolderID: "ada"})
//	booking, err := e.Book(ctx, engine.BookRequest{HoldID: hold.HoldID, PaymentMethod: "sandbox"})
//
// The package's first example is the whole program, with a chart. Package transport serves an engine over HTTP and websockets,
// and package enginetest provides an engine in memory for your tests.
//
// # How a sale works
//
// Package chart defines seat maps, and an [Event] is one performance on a chart. A claim, which is a [HoldRequest], gets all of
// its seats or none. The [Hold] keeps them for some minutes. A payment turns the hold into a [Booking], which has a [Ticket]
// for each seat. Without a payment, the seats are on sale again when the hold ends.
//
// Each change is an entry of a replicated log. A method that writes returns once its entry is on disk and, with several
// replicas, on a majority of them. Everything is read from memory. One engine is one node; with [Config.Cluster] it joins a
// cluster, in which every node accepts every call.
//
// # More about seats and holds
//
//   - Read seats: [Engine.SeatVersion], [Engine.SeatVersions], [Engine.Changes] and [Engine.Alternatives]. [Engine.Stale] says
//     how old a read may be.
//   - Follow changes: [Engine.WatchAll] covers all events, from the positions that [Engine.Cursors] returns.
//     [Engine.WatchHolders] follows what single buyers hold, and [Engine.EventRevision] identifies a version of an event's
//     settings.
//   - See where buyers compete: [Engine.Heat], [Engine.HeatFrames], [Engine.HeatViewer].
//   - Claim without waiting: [Engine.HoldAsync], [Engine.HoldAsyncFor].
//   - Read and change holds: [Engine.HoldByID], [Engine.Holds], [Engine.ChangeHold], [Engine.ReleaseMany]. [Engine.Fence]
//     checks a hold's fencing token.
//   - Keep seats off general sale: [Engine.Block], [Engine.Blocks]. [Engine.ChannelAccess] says what a presale's key opens.
//
// # Charts, events and venues
//
//   - Charts: [Engine.Chart], [Engine.Charts], [Engine.FindChart], [Engine.ChartVersions], [Engine.Drafts],
//     [Engine.PreviewUpload], [Engine.DeleteChart]. [WithChartCondition] guards against concurrent uploads.
//   - Events: [Engine.Events], [Engine.Published], [Engine.ChangeEvent], [Engine.PreviewChartChange], [Engine.ChangeChart],
//     [Engine.PreviewCancellation], [Engine.CancelEvent], [Engine.DeleteEvent].
//   - Runs of many nights: [Engine.CopyEvent], [Engine.ChangeSeries], [Engine.Calendar].
//   - Season tickets: [Engine.PutPackage] defines a package of nights, and has an example. See also [Engine.Packages],
//     [Engine.PackageNights], [Engine.PackageSeats] and [Engine.DeletePackage]. [Engine.StartRenewals] and [Engine.Renewals]
//     offer subscribers last season's seats.
//   - Stays and journeys: [Engine.Spans] says what is free throughout, and [HoldRequest.Through] claims it.
//   - Venues: [Engine.Venues], [Engine.VenueProfile], [Engine.SetVenueProfile], [Engine.VenueLogo], [Engine.SetVenueLogo],
//     [Engine.DeleteVenueLogo].
//
// # Prices, payments and bookings
//
//   - Prices: [Engine.Quote], [Engine.LimitedTypes], [Engine.HasReservedType]. Package pricing defines ticket types, fees and
//     vouchers. Package tax defines tax rates, and [EventSpec] has an example with tax.
//   - Vouchers: [Engine.PreviewVouchers], [Engine.AddVouchers], [Engine.ListVouchers],
//     [Engine.WithdrawVouchers].
//   - Payments: [Config.Payments] lists the providers, whose webhooks you hand to [Engine.PaymentNotice]. See also
//     [Engine.CancelPayment], [Engine.TrustsCaller] and [Engine.SandboxIsLocal].
//   - Payments that need an operator: [Engine.OpenPayments], [Admin.PaymentMismatches], [Admin.EndPayment],
//     [Admin.EndedPayments].
//   - Read bookings: [Engine.Bookings], [Engine.BookingOfHold], [Engine.BookingHistory].
//   - Change bookings: [Engine.ChangeBooking], [Engine.PreviewCancel], [Engine.PreviewMove], [Engine.MoveBooking],
//     [Engine.ImportBookings].
//   - Settle money: [Engine.PayOut], [Engine.CorrectTender], [Engine.RefundKept], [Engine.RecordDispute], [Engine.Disputes].
//   - Resale: [Engine.GiveBack], [Engine.TakeBack], [Engine.Resale].
//   - Waiting lists of sold-out events: [Engine.JoinWaitlist], [Engine.ChangeWaitlistEntry], [Engine.LeaveWaitlist],
//     [Engine.WaitlistEntry], [Engine.WaitlistEntries], [Engine.Waitlist].
//
// # Waiting rooms
//
// With [EventSpec.WaitingRoom], an event sells only to the buyers that its room has admitted.
//
//   - Buyers: [Engine.JoinMany], [Engine.JoinEach], [Engine.QueuePlaces], [Engine.LeaveQueue]. [Rooms.Progress], [Engine.Line]
//     and [Engine.LineOf] report on a whole line.
//   - Requests, which have seats held when the buyer's turn comes: [Engine.SetRequest], [Rooms.RoomDemand], and
//     [Engine.AcceptHold], which has an example.
//   - Operators: [Rooms.Room], [Rooms.SetRoom], [Engine.Pacing], [Rooms.Invite], [Rooms.Invitations],
//     [Rooms.WithdrawInvitation].
//   - Verify admissions and the draw: [Rooms.VerifyAdmission], [Rooms.RoomKeys], [Rooms.DrawOf], [Engine.DrawChunk],
//     [Rooms.WriteEntrants].
//
// # Guests, mail and the door
//
//   - Guests, who buy without an account: [Engine.GuestToken], which has an example, [Engine.SendGuestCode], [Engine.OpenLink],
//     [Engine.RotateGuestSecret], [Engine.CheckSale], [Engine.Networks].
//   - Mail: [Engine.SendsMail], [Engine.MailLog], [Engine.ResendMail], [Engine.SendOrderLinks], [Engine.FailedMail],
//     [Engine.RetryMail].
//   - Tickets: [Engine.SignedTickets], [Engine.TicketByText], [Engine.TicketKeys], [Engine.ReissueTickets]. [Engine.Passes] and
//     [Engine.PassByText] return passes, which admit to every night of a package or span.
//   - The door: [Engine.CheckIn], [Engine.UndoCheckin], [Engine.CheckinByID], [Engine.Checkins], [Engine.DoorList].
//     [Engine.Guests] lists an event's attendees, whether or not they bought as guests.
//
// # Following sales
//
//   - Changes of bookings: read [Engine.Feed], or have [Config.Hooks] send them to a shop. [Engine.Integrations] manages the
//     webhooks of single venues. See also [Engine.ReplaceHookSecrets], [Admin.FailedMessages], [Admin.RetryMessages] and
//     [Admin.DropMessages].
//   - Totals: [Engine.Reports] sums up sales and attendance. [Engine.OnSale] and [Engine.SaleSummary] show a sale in progress.
//
// # Operating an engine
//
//   - Health: [Engine.Ready], [Engine.WaitReady], [Admin.Voting], [Engine.Done], [Engine.Err], [Admin.Warnings],
//     [Engine.SetWarning], [Engine.Capacity].
//   - Read the cluster's state: [Admin.ClusterStatus], [Admin.Status], [Admin.Seen], [Engine.Groups]. Package transport adds
//     its gateways with [Engine.SetGateways].
//   - Change the cluster: [Admin.AddNode], [Admin.DrainNode], [Admin.RemoveNode], [Admin.TransferLead],
//     [Admin.SpreadLeads], [Admin.SkipCommand].
//   - Backups: [Engine.Backup] writes one, which [Restore] reads. [Config.Backup] turns on the continuous backup, which
//     [RestoreFrom] reads; see [Engine.BackupStatus] and [Admin.FlushBackup]. [Admin.Isolated] and [Engine.Meet] concern
//     restored clusters.
//   - Keys and limits: [Engine.Access] manages API keys and the audit log. [Admin.Quotas] limits what one organizer can store.
//   - Personal data: [Admin.Erase], [Admin.Erasure].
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
//	watch      live changes of seats and holdings
//	guests     the ids, tokens, codes and links of buyers without an account
//	txn        reads and commits: freshness, idempotency keys, version gates, retries
//	replicas   opens the replicas, finds the one to read from, and takes commands to the leader
//	catalog    finds and caches events and charts; package settings validates an event's settings
//	records    lists holds and bookings
//	input      validates what callers send; localtime and publicid parse times and ids
//	decimal    exact arithmetic of percentages and shares of money
//	metrics    counts the results of calls
//
// internal/boxoffice is everything around the sale:
//
//	events     creates, changes, ends and deletes events
//	billing    what holds cost, and what was paid for bookings
//	account    computes a booking's ledger, receipt and refunds
//	vouchers   an event's vouchers
//	checkout   the calls to payment providers, and their webhooks
//	bookings   search, history, and changes with their refunds
//	tickets    signs, finds and lists tickets
//	renewals   holds last season's seats for its subscribers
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

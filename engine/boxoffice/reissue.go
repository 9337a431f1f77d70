package boxoffice

import (
	"context"
	"slices"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/internal/backstage"
	"github.com/usherhq/usher/engine/internal/boxoffice/billing"
	"github.com/usherhq/usher/engine/internal/boxoffice/bookings"
	"github.com/usherhq/usher/engine/internal/boxoffice/mailing"
	"github.com/usherhq/usher/engine/internal/boxoffice/tickets"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/records"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/shard"
	shardoffice "github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// ReissueRequest names tickets of a booking that get new ids. If none are given, it means all valid ones.
type ReissueRequest struct {
	BookingID      string
	TicketIDs      []string
	IdempotencyKey string
	EventIDs       []string // only the tickets for these events; empty: all
}

// ReissueTickets gives tickets new ids and codes, and ends the old ones. Seats, names and check-ins stay. Links to the booking in
// earlier mails stop working, and a new one is mailed.
//
// The events of a multi-event booking are changed one after the other, so retry after an error.
//
// The nights of a series change atomically. A request that names no tickets and no events also replaces the season passes. After
// any other request, the passes stay as they are, but no longer stand for the reissued tickets.
//
// Errors: engine.ErrUnknownBooking, engine.ErrNotOfBooking, engine.ErrTicketEnded, engine.ErrEventCancelled,
// engine.ErrPaymentOpen while a move of the booking is being paid, *engine.InvalidError, idempotency errors, and consensus
// errors.
func (o *Office) ReissueTickets(ctx context.Context, r ReissueRequest) (engine.Booking, error) {
	e := instanceOf(o)
	named := bookings.Selection{TicketIDs: r.TicketIDs}
	ref, n, err := e.Find(ctx, catalog.BookingID(r.BookingID), named.Check())
	if err == nil {
		err = ref.Settings.NeedTickets("booking_id")
	}
	if err != nil {
		return engine.Booking{}, err
	}

	atOnce, err := canReissueAtOnce(ctx, ref, n)
	if err != nil {
		return engine.Booking{}, err
	}

	op := txn.Op[uint64]{
		Event: ref, Key: e.IdempotencyKey(ctx, "reissue", r.IdempotencyKey),
		Fields:   slices.Concat([]string{r.BookingID}, slices.Sorted(slices.Values(r.TicketIDs)), slices.Sorted(slices.Values(r.EventIDs))),
		ReadBack: func(_ *catalog.Event, res *shard.Result) (uint64, error) { return res.Version, nil },
	}
	reissue := e.reissueEach
	if atOnce {
		reissue = e.reissueSeason
	}
	version, err := reissue(ctx, op, n, &r)
	if err != nil {
		return engine.Booking{}, err
	}
	booking, err := e.BookingAfter(ctx, n)(ref, &shard.Result{Version: version})
	return booking, replicas.Applied(err)
}

func canReissueAtOnce(ctx context.Context, first *catalog.Event, booking uint32) (atOnce bool, _ error) {
	soldAs, err := tickets.PackageOf(ctx, first, booking)
	switch {
	case err != nil:
		return false, err
	case soldAs != nil: // a package is always in one series
		return true, nil
	case first.Settings.Series == "":
		return false, nil
	}

	// Separate nights of one series are reissued at once too. One by one, a retry would also reissue the tickets that an exchange
	// has added since.
	err = txn.WithNights(engine.WithConsistency(ctx, engine.Linearizable), first, booking, nil, func(v txn.View) error {
		atOnce = billing.ExtentOf(v, booking) == billing.OneSeries
		return nil
	})
	return atOnce, err
}

// reissueEach commits op once for each event of a booking, and returns the first event's version.
func (e *instance) reissueEach(ctx context.Context, op txn.Op[uint64], booking uint32, r *ReissueRequest) (version uint64, _ error) {
	first := op.Event
	const countResales = false // a ticket listed for resale is not valid
	parts, err := tickets.ByPart(engine.WithConsistency(ctx, engine.Linearizable), first, booking, r.EventIDs, r.TicketIDs, countResales)
	if err != nil {
		return 0, err
	}
	if len(parts) > 1 {
		resumeMail, err := mailing.PauseBooking(ctx, records.Ref{Event: first, Number: booking})
		if err != nil {
			return 0, err
		}
		defer resumeMail() // after the announcement, which mail relies on
	}
	for i, part := range parts {
		// Before the first part is changed, check that the other parts can be too.
		var checkRest func(*catalog.Event) error
		if i == 0 {
			checkRest = func(*catalog.Event) error {
				return bookings.CheckReissues(engine.WithConsistency(ctx, engine.Linearizable), parts[1:])
			}
		}
		op.Event = part.Event
		partVersion, err := e.ChangeTickets(ctx, bookings.Reissue(part), checkRest, op)
		switch {
		case err != nil && i > 0:
			// Shops must learn of the parts that are already reissued. This announcement has no idempotency key: with the
			// request's, that of a later retry would count as a duplicate.
			_ = e.announceReissue(context.WithoutCancel(ctx), first, booking, parts[:i], "")
			return 0, replicas.Applied(err)
		case err != nil:
			return 0, err
		case part.Event.ID == first.ID:
			version = partVersion
		}
	}

	return version, replicas.Applied(e.announceReissue(context.WithoutCancel(ctx), first, booking, parts, r.IdempotencyKey))
}

// announceReissue tells the feed in the first event's group of the parts that other groups have reissued. Shops would otherwise keep
// the ended tickets.
func (e *instance) announceReissue(ctx context.Context, first *catalog.Event, booking uint32, parts []tickets.Part, key string) error {
	mustAnnounce := false
	for _, part := range parts {
		if part.Event.Group != first.Group {
			relays := e.Events.Bundles.RelayBooking(ctx, part.Event.Group, part.Event.No, part.Booking)
			mustAnnounce = mustAnnounce || !relays
		}
	}
	if !mustAnnounce {
		return nil
	}
	_, err := backstage.Commit(ctx, &e.Steps, txn.Op[struct{}]{
		Event: first, Key: e.IdempotencyKey(ctx, "announce reissue", key), Fields: []string{first.BookingID(booking)}, Idempotent: true,
		Command: func(_ *catalog.Event, key inventory.Key) (command.Command, error) {
			return &shardoffice.AnnounceBooking{Event: first.No, Booking: booking, Key: key}, nil
		},
	})
	return err
}

func (e *instance) reissueSeason(ctx context.Context, op txn.Op[uint64], booking uint32, r *ReissueRequest) (uint64, error) {
	op.Optimistic = true
	op.MaxTries = engine.MaxSeatsPerHold
	op.Command = func(ref *catalog.Event, key inventory.Key) (command.Command, error) {
		cmd, err := bookings.PlanSeasonReissue(ctx, ref, booking, r.EventIDs, r.TicketIDs)
		if err != nil {
			return nil, err
		}
		cmd.Key = key
		return cmd, nil
	}
	return backstage.Commit(ctx, &e.Steps, op)
}

package engine

import (
	"cmp"
	"context"
	"time"

	"github.com/usherhq/usher/engine/draft"
	"github.com/usherhq/usher/engine/integration"
	"github.com/usherhq/usher/engine/internal/backstage"
	"github.com/usherhq/usher/engine/internal/boxoffice/bookings"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/localtime"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/report"
	"github.com/usherhq/usher/shard"
)

// This file has the steps that the engine's operations share. An operation on an event first finds the event, and then either
// reads it from this node's replica or commits a command to its log. Package txn does the work; these functions connect it to the
// engine's callers and errors.
//
// A catalog.Target is a function that resolves a public id, such as a hold's, to this node's copy of its event (ref) and to the
// number of the hold or booking in that event.

// find is the first step of an operation on an event. It fails if the engine is closed, or with the first non-nil validation error
// in invalid. Otherwise it resolves the request's id to an event and the number of a record in it.
func (e *instance) find(ctx context.Context, target catalog.Target, invalid ...error) (*catalog.Event, uint32, error) {
	if err := cmp.Or(e.check(ctx), cmp.Or(invalid...)); err != nil {
		return nil, 0, err
	}
	return target(ctx, e.catalog)
}

// checkReady is the first step of an operation on all events. It fails if the engine is closed, with the first non-nil validation
// error in invalid, or if this node has not caught up yet.
func (e *instance) checkReady(ctx context.Context, invalid ...error) error {
	return cmp.Or(e.check(ctx), cmp.Or(invalid...), e.caughtUp())
}

// read runs an operation that reads an event. It finds the target, and calls fn with a view of the event and the number of the
// record that the target names. invalid are the request's validation errors, of which the first non-nil one is returned.
func read[T any](ctx context.Context, e *instance, target catalog.Target, fn func(v txn.View, n uint32) (T, error), invalid ...error) (T, error) {
	return backstage.Read(ctx, e.find, target, fn, invalid...)
}

// commit runs an operation that changes an event: it builds the command, commits it, and converts the log's rejection to one of the
// engine's errors. txn.Op describes the steps.
func commit[T any](ctx context.Context, op txn.Op[T]) (T, error) {
	return txn.Commit(ctx, op, commitRejection)
}

func commitRejection(ref *catalog.Event, res *shard.Result) error { return rejection(ref, res, nil) }

// idempotencyKey returns the caller's key for an operation. The operation's name is hashed into the log, so it never changes.
func idempotencyKey(ctx context.Context, operation, key string) txn.Key {
	c := CallerFrom(ctx)
	return txn.Key{Caller: c.Name, Operation: operation, Value: key, MayRetryAnonymous: c.MayRepeatKeyless, Buyer: buyerOf(c.Identity), From: c.Address}
}

// unixMilli converts a time of the log, in unix ms.
func unixMilli(ms int64) time.Time { return localtime.FromLog(ms) }

// convert applies as to each element, and returns the results. It returns nil for nil.
func convert[From, To any](all []From, as func(From) To) []To {
	if all == nil {
		return nil
	}
	out := make([]To, len(all))
	for i, one := range all {
		out[i] = as(one)
	}
	return out
}

// init lets package boxoffice take the same steps.
func init() {
	backstage.Hook = func(engine any) any {
		e := instanceOf(engine.(*Engine))
		if !e.wasOpened() {
			return &backstage.Engine[Booking]{Steps: e.steps()}
		}
		return e.backstage
	}
}

// newBackstage returns what package boxoffice may use of an engine whose replicas and outbox are open.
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

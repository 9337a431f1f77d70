package engine

import (
	"context"

	"github.com/usherhq/usher/engine/draft"
	"github.com/usherhq/usher/engine/integration"
	"github.com/usherhq/usher/engine/internal/backstage"
	"github.com/usherhq/usher/engine/internal/boxoffice/bookings"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/report"
)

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

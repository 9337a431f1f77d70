package boxoffice

import (
	"cmp"
	"context"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/internal/backstage"
	"github.com/usherhq/usher/engine/internal/boxoffice/billing"
	"github.com/usherhq/usher/engine/internal/boxoffice/mailing"
	"github.com/usherhq/usher/engine/internal/boxoffice/webhooks"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/localtime"
	"github.com/usherhq/usher/engine/internal/core/records"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/mail"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/shard"
	shardoffice "github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// The outbox delivers queued mail as one more receiver of webhooks, webhooks.MailSubscriber.

// SendsMail reports whether engine.Config.Mail is set.
//
//go:noinline
func (o *Office) SendsMail() bool { return instanceOf(o).SendsMail }

// MailLog returns the latest messages about a booking. Errors: engine.ErrUnknownBooking, read errors.
func (o *Office) MailLog(ctx context.Context, bookingID string) (mail.Log, error) {
	e := instanceOf(o)
	ref, n, err := e.Find(ctx, catalog.BookingID(bookingID))
	if err != nil {
		return mail.Log{}, err
	}
	return e.Mail.Log(ctx, records.Ref{Event: ref, Number: n})
}

// ResendMail queues a message with a booking's tickets, or with its cancellation. To correct an address, use
// [engine.Engine.ChangeBooking], which sends them by itself. Errors: engine.ErrUnknownBooking, mail.ErrOff, *engine.InvalidError,
// idempotency errors, and consensus errors.
func (o *Office) ResendMail(ctx context.Context, r mail.Resend) (mail.Log, error) {
	e := instanceOf(o)
	ref, n, err := e.Find(ctx, catalog.BookingID(r.BookingID))
	if err == nil {
		err = ref.Settings.NeedTickets("booking_id")
	}
	if err != nil {
		return mail.Log{}, err
	}
	if !e.SendsMail {
		return mail.Log{}, mail.ErrOff
	}
	return backstage.Commit(ctx, &e.Steps, txn.Op[mail.Log]{
		Event: ref, Key: e.IdempotencyKey(ctx, "resend mail", r.IdempotencyKey), Fields: []string{r.BookingID},
		Command: func(ref *catalog.Event, key inventory.Key) (command.Command, error) {
			b, err := e.ReadBooking(ctx, ref, n, txn.AsIs)
			if err == nil && b.Email == "" {
				err = input.Invalid("email", "the booking has no e-mail address: add one first")
			}
			return &shardoffice.QueueMail{Event: ref.No, Bookings: []uint32{n}, Resend: true, Key: key}, err
		},
		ReadBack: func(ref *catalog.Event, _ *shard.Result) (mail.Log, error) {
			return e.Mail.Log(ctx, records.Ref{Event: ref, Number: n})
		},
	})
}

// FailedMail lists the dead-lettered mail of the caller's venues. Errors: *engine.InvalidError, read errors.
func (o *Office) FailedMail(ctx context.Context, q mail.FailedQuery) (mail.FailedPage, error) {
	e := instanceOf(o)
	if err := e.CheckReady(ctx, input.PageLimit(&q.Limit), webhooks.CheckFailedPosition(q.After)); err != nil {
		return mail.FailedPage{}, err
	}
	found, next, incomplete, err := e.Outbox.Failed(ctx, [][16]byte{webhooks.MailSubscriber}, engine.CallerFrom(ctx).Identity, q.After, q.Limit)
	page := mail.FailedPage{Items: []mail.Failed{}, Next: next, Incomplete: incomplete}
	for _, f := range found {
		code := int(f.Aside.Status)
		item := mail.Failed{EventID: f.EventID, BookingID: f.BookingID, Status: mailing.FailureStatus(code), ReplyCode: code, At: localtime.FromLog(f.Aside.Since)}
		if f.Aside.Retry {
			item.Status = mail.Deferred
		}
		page.Items = append(page.Items, item)
	}
	return page, err
}

// RetryMail tries the dead-lettered mail of all venues again, and returns how many messages that is. It is safe to retry. Errors:
// consensus errors.
func (o *Office) RetryMail(ctx context.Context) (int, error) {
	e := instanceOf(o)
	if err := e.CheckReady(ctx); err != nil {
		return 0, err
	}
	return e.Outbox.ResendOrDrop(ctx, [][16]byte{webhooks.MailSubscriber}, nil, shard.AsideRetry)
}

// SendOrderLinks mails to an address the links of its orders at a venue's coming events, except orders that get no mail. The
// caller does not learn whether there are any. Each call counts against engine.Config.MailLimits. Errors: *engine.InvalidError,
// mail.ErrOff, guest.ErrNetworkLimit, engine.ErrOverloaded, read errors.
func (o *Office) SendOrderLinks(ctx context.Context, q mail.OrderSearch) error {
	e := instanceOf(o)
	var badEmail, badLanguage error
	q.Email, badEmail = billing.Email(q.Email)
	if q.Email == "" {
		badEmail = cmp.Or[error](badEmail, input.Invalid("email", "is required"))
	}
	q.Language, badLanguage = input.Language(q.Language)
	if err := e.CheckReady(ctx, input.CheckID("venue_id", q.VenueID), badEmail, badLanguage); err != nil {
		return err
	}
	if !e.SendsMail {
		return mail.ErrOff
	}

	if err := e.CountMail(ctx, q.Email); err != nil {
		return err
	}
	query := records.BookingQuery{
		State: inventory.BookingBooked, Scope: &access.Identity{Venues: []string{q.VenueID}}, Limit: input.MaxPage,
		List: func(string) []string { return nil }, // only the first page is read
	}
	var err error
	query.Order, err = billing.OrderQuery("", q.Email, "", "")
	if err != nil {
		return err
	}
	// The bookings are read in the background, so that the call's duration does not reveal whether there are any.
	found, err := records.Bookings(replicas.OneRead(ctx), e.Catalog, query, func(r records.Ref) (records.Ref, bool, error) { return r, true, nil })
	if err != nil {
		return err
	}
	return e.Mail.Post(q.VenueID, func(ctx context.Context) (*mail.Message, error) { return e.Mail.OrderLinks(ctx, q, found.Items) })
}

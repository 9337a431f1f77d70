package engine

import (
	"cmp"
	"context"
	"errors"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/internal/boxoffice/billing"
	"github.com/usherhq/usher/engine/internal/boxoffice/mailing"
	"github.com/usherhq/usher/engine/internal/boxoffice/webhooks"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/records"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/mail"
	"github.com/usherhq/usher/internal/guard"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// This file connects the engine to package mailing, which decides when to send mail. It has the methods by which staff and buyers ask
// for mail. The outbox, which delivers webhooks, also delivers queued mail: it treats mail as one more receiver, with the id
// webhooks.MailSubscriber.

// SendsMail reports whether the engine has a Config.Mail.
//
//go:noinline
func (eng *Engine) SendsMail() bool { return instanceOf(eng).cfg.Mail != nil }

// MailLog returns the latest messages about a booking. Errors: ErrUnknownBooking, read errors.
func (eng *Engine) MailLog(ctx context.Context, bookingID string) (mail.Log, error) {
	e := instanceOf(eng)
	ref, n, err := e.find(ctx, catalog.BookingID(bookingID))
	if err != nil {
		return mail.Log{}, err
	}
	return e.mail.Log(ctx, records.Ref{Event: ref, Number: n})
}

// ResendMail queues a message with a booking's tickets, or with its cancellation. To correct an address, use ChangeBooking, which
// sends them by itself. Errors: ErrUnknownBooking, mail.ErrOff, *InvalidError, idempotency errors, and consensus errors.
func (eng *Engine) ResendMail(ctx context.Context, r mail.Resend) (mail.Log, error) {
	e := instanceOf(eng)
	ref, n, err := e.find(ctx, catalog.BookingID(r.BookingID))
	if err != nil {
		return mail.Log{}, err
	}
	if e.cfg.Mail == nil {
		return mail.Log{}, mail.ErrOff
	}
	return commit(ctx, txn.Op[mail.Log]{
		Event: ref, Key: idempotencyKey(ctx, "resend mail", r.IdempotencyKey), Fields: []string{r.BookingID},
		Command: func(ref *catalog.Event, key inventory.Key) (command.Command, error) {
			b, err := readBooking(ctx, ref, n, txn.AsIs, currentState)
			if err == nil && b.Email == "" {
				err = input.Invalid("email", "the booking has no e-mail address: add one first")
			}
			return &boxoffice.QueueMail{Event: ref.No, Bookings: []uint32{n}, Resend: true, Key: key}, err
		},
		ReadBack: func(ref *catalog.Event, _ *shard.Result) (mail.Log, error) {
			return e.mail.Log(ctx, records.Ref{Event: ref, Number: n})
		},
	})
}

// FailedMail lists the dead-lettered mail of the caller's venues: rejected messages that the outbox keeps in a separate list, so that
// later messages can go on. Errors: *InvalidError, read errors.
func (eng *Engine) FailedMail(ctx context.Context, q mail.FailedQuery) (mail.FailedPage, error) {
	e := instanceOf(eng)
	if err := e.checkReady(ctx, input.PageLimit(&q.Limit), webhooks.CheckFailedPosition(q.After)); err != nil {
		return mail.FailedPage{}, err
	}
	found, next, incomplete, err := e.outbox.Failed(ctx, [][16]byte{webhooks.MailSubscriber}, identityFrom(ctx), q.After, q.Limit)
	page := mail.FailedPage{Items: []mail.Failed{}, Next: next, Incomplete: incomplete}
	for _, f := range found {
		// Aside records the failure: the mail server's reply code, the time, and whether the message is being sent again.
		code := int(f.Aside.Status)
		item := mail.Failed{EventID: f.EventID, BookingID: f.BookingID, Status: mailing.FailureStatus(code), ReplyCode: code, At: unixMilli(f.Aside.Since)}
		if f.Aside.Retry {
			item.Status = mail.Deferred
		}
		page.Items = append(page.Items, item)
	}
	return page, err
}

// RetryMail tries the dead-lettered mail of all venues again, and returns how many messages that is. It is safe to retry. Errors:
// consensus errors.
func (eng *Engine) RetryMail(ctx context.Context) (int, error) {
	e := instanceOf(eng)
	if err := e.checkReady(ctx); err != nil {
		return 0, err
	}
	return e.outbox.ResendOrDrop(ctx, [][16]byte{webhooks.MailSubscriber}, nil, shard.AsideRetry)
}

// SendOrderLinks looks for orders with an e-mail address at a venue's coming events, and mails their links to that address. It leaves
// out orders that get no mail. The caller does not learn whether there are any orders. Each call counts against Config.MailLimits.
// Errors: *InvalidError, mail.ErrOff, guest.ErrNetworkLimit, ErrOverloaded, read errors.
func (eng *Engine) SendOrderLinks(ctx context.Context, q mail.OrderSearch) error {
	e := instanceOf(eng)
	var badEmail, badLanguage error
	q.Email, badEmail = billing.Email(q.Email)
	if q.Email == "" {
		badEmail = cmp.Or[error](badEmail, input.Invalid("email", "is required"))
	}
	q.Language, badLanguage = input.Language(q.Language)
	if err := e.checkReady(ctx, input.CheckID("venue_id", q.VenueID), badEmail, badLanguage); err != nil {
		return err
	}
	if e.cfg.Mail == nil {
		return mail.ErrOff
	}

	// Count the request, and find the address's bookings at the venue.
	if err := e.countMail(ctx, q.Email); err != nil {
		return err
	}
	query, err := (&BookingQuery{Email: q.Email, Status: BookingBooked, Scope: &access.Identity{Venues: []string{q.VenueID}}, Limit: input.MaxPage}).check()
	if err != nil {
		return err
	}
	// The bookings themselves are read in the background, so that the time of the call does not tell whether there are any.
	found, err := records.Bookings(replicas.OneRead(ctx), e.catalog, query, func(r records.Ref) (records.Ref, bool, error) { return r, true, nil })
	if err != nil {
		return err
	}
	return e.mail.Post(q.VenueID, func(ctx context.Context) (*mail.Message, error) { return e.mail.OrderLinks(ctx, q, found.Items) })
}

// countMail counts a code or a link that the caller asks for against the caller's network. Staff and shops' keys are not counted.
func (e *instance) countMail(ctx context.Context, to string) error {
	c := CallerFrom(ctx)
	if i := c.Identity; i != nil && i.Role != access.Buyer && i.Role != access.Nobody {
		return nil
	}
	return e.mail.CountRequest(ctx, c.Address, to)
}

// newMailing returns the service that sends the engine's mail.
func (e *instance) newMailing() *mailing.Service {
	s := &mailing.Service{Catalog: e.catalog, Jobs: e.jobs, Logger: e.cfg.Logger, Wall: e.cfg.Clock.Wall, Order: e.mailOrder, Turn: e.mailTurn, Renewal: e.mailRenewal}
	s.Limits = e.cfg.MailLimits
	if sender := e.cfg.Mail; sender != nil {
		// Send contacts nobody if the engine runs on an isolated copy of the data, and survives a panic of the application's sender.
		s.Send = func(ctx context.Context, m *mail.Message) error {
			switch err := e.isolation.check(ctx); {
			case errors.Is(err, errIsolated):
				return &mail.RejectedError{Code: 554, Reason: err.Error()} // RFC 5321: transaction failed
			case err != nil:
				return err
			}
			err := e.guard.Run("Config.Mail", "Send", func() error { return sender.Send(ctx, m) })
			if _, panicked := errors.AsType[*guard.Panic](err); panicked { // This message is the likely cause, so reject it, and let the others go on.
				return &mail.RejectedError{Code: 451, Reason: "the sender panicked"} // RFC 5321: local error in processing
			}
			return err
		}
	}
	return s
}

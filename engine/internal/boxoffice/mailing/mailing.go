// Package mailing decides which mail is due, and hands it to the engine's mail.Sender.
//
// No message is stored. A booking's mail log has hashes of what its buyer was last told, and a message is due while the booking
// differs from them (due.go). The outbox of package webhooks asks about each booking that appears in the feed, and retries. So
// several quick changes cause one message, a restored cluster does not repeat the mail that its backup records as sent, and an
// erased order gets no mail.
//
// Codes and sign-in links are useless after minutes, and anybody can ask for them, so they bypass the log (direct.go). All mail
// that a visitor causes without paying counts against the visitor's network (count.go).
package mailing

import (
	"context"
	"errors"
	"log/slog"
	"time"

	"github.com/usherhq/usher/engine/eventspec"
	"github.com/usherhq/usher/engine/guest"
	"github.com/usherhq/usher/engine/internal/boxoffice/renewals"
	"github.com/usherhq/usher/engine/internal/boxoffice/venues"
	"github.com/usherhq/usher/engine/internal/boxoffice/webhooks"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/guests"
	"github.com/usherhq/usher/engine/internal/core/records"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/engine/mail"
	"github.com/usherhq/usher/raftfsm/jobs"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

const (
	// sendTimeout includes the wait for a connection. It is long because a message that is cut off may arrive twice.
	sendTimeout = 10 * time.Minute
	noteTimeout = 2 * time.Second    // for one attempt to log that a message was sent
	giveUpAfter = 7 * 24 * time.Hour // for a deferred message about an event that has ended
)

type Service struct {
	Catalog *catalog.Catalog
	Jobs    *jobs.Runner
	Logger  *slog.Logger
	Wall    func() time.Time
	Limits  guest.MailLimits
	// Send is nil if the engine sends no mail.
	Send func(context.Context, *mail.Message) error
	// Order returns a booking as a message shows it, and its ledger, which may be nil. signed adds the QR codes.
	Order func(ctx context.Context, b records.Ref, signed bool) (mail.Order, *ledger.Ledger, error)
	// Turn returns the admission that an entry of the feed is about, or nil if it has ended.
	Turn     func(ctx context.Context, ref *catalog.Event, about uint32) (*Turn, error)
	Renewals *renewals.Reporter

	direct directQueue
	runs   webhooks.RejectionRuns // detects that the mail server rejects many messages in a row
}

// compose returns nil if no mail is due. The error may be a *pausedError.
func (s *Service) compose(ctx context.Context, entry *webhooks.Entry) (*webhooks.Message, error) {
	// Most entries need no mail. Rule them out under one lock, without waiting for the leader.
	var relevant, laterPart bool
	// Load an evicted event first, so that it is not parsed under the lock.
	defer s.Catalog.Replicas.Reader(entry.Group).Pin(entry.Event)()
	if err := s.Catalog.Replicas.Reader(entry.Group).ViewOffice(func(o *boxoffice.Office) {
		relevant, laterPart = classify(o, entry)
	}); err != nil || !relevant {
		return nil, err
	}

	ref, err := s.Catalog.ByNumber(ctx, entry.Group, entry.Event)
	// A replica that is behind, or a leader that was deposed, would send old news or send them twice.
	ctx = replicas.OneRead(replicas.WithLevel(ctx, replicas.Linearizable))
	switch {
	case errors.Is(err, shard.ErrUnknownEvent):
		return nil, nil
	case err != nil:
		return nil, err
	case entry.Kind == inventory.NewsOffered:
		return s.offer(ctx, ref, entry)
	case entry.Kind == inventory.NewsAdmitted:
		return s.turn(ctx, ref, entry)
	case entry.Kind == inventory.NewsRenewal:
		return s.renewal(ctx, ref, entry)
	case entry.Kind.IsNews():
		return nil, s.queueAffected(ctx, ref, entry.Seq)
	case laterPart:
		return nil, s.queueIfDue(ctx, ref, []uint32{entry.Booking})
	}
	return s.aboutBooking(ctx, records.Ref{Event: ref, Number: entry.Booking}, entry)
}

// classify reports whether an entry may need mail, and whether it is about a bundle's later part, which has no order.
func classify(o *boxoffice.Office, entry *webhooks.Entry) (relevant, laterPart bool) {
	seats := o.Seats()
	switch {
	case entry.Kind == inventory.NewsEventDeleted, entry.Kind == inventory.NewsStockChanged:
		return false, false
	case seats.NewestPosition(&entry.FeedEntry) != entry.Seq: // a newer entry has replaced this one
		return false, false
	case entry.Kind.IsNews():
		return true, false
	case seats.BookingIsShown(entry.Event, entry.Booking):
		return o.Order(entry.Event, entry.Booking).Email != "", false
	}

	// A change of a later part puts the first part into the feed too. Before shard.RelayVersion, that excepts tickets that another
	// group has reissued or checked in.
	laterPart = records.IsLaterPart(seats, entry.Event, entry.Booking)
	isReissueOrCheckin := entry.Kind == inventory.ChangeDetails || entry.Kind == inventory.ChangeCheckedIn
	return laterPart && isReissueOrCheckin && seats.Version() < shard.RelayVersion, laterPart
}

func getsMail(ref *catalog.Event, holder string) bool {
	switch ref.Settings.MailTo {
	case eventspec.MailToEveryone:
		return true
	case eventspec.MailToNobody:
		return false
	}
	return guests.IsHolder(holder)
}

func (s *Service) aboutBooking(ctx context.Context, ref records.Ref, entry *webhooks.Entry) (*webhooks.Message, error) {
	b, err := s.read(ctx, ref, withQRCodes)
	if b == nil || !b.isDue() {
		return nil, err
	}
	if giveUp := b.over && b.wasRejected() && s.Wall().Sub(time.UnixMilli(entry.At)) > giveUpAfter; giveUp {
		return nil, err
	}
	kind := b.kind()
	if kind == baseline {
		return nil, s.note(ctx, b, kind, accepted)
	}
	m := &mail.Message{ID: b.messageID(), Kind: kind, To: b.stored.Email, Name: b.stored.BuyerName, Language: b.stored.Language, Orders: []mail.Order{b.order}}
	m.ZoneCorrected = kind == mail.Tickets && b.onlyZoneChanged()
	m.LinkOnly = kind == mail.OrderChanged && b.floods(s.Catalog.Replicas.Reader(entry.Group).Now())
	m.Orders[0].Link, err = s.Link(ctx, b.order.BookingID, b.linkSubject())
	if err != nil {
		return nil, err
	}
	m.Venue, m.Logo, err = venues.Read(s.Catalog.Replicas, ref.Event.Settings.VenueID)
	if err != nil {
		return nil, err
	}

	return &webhooks.Message{ID: entry.ID(), Type: string(kind), Event: ref.Event.ID, Booking: b.order.BookingID, SendMail: func(ctx context.Context) error {
		if m.LinkOnly && b.wasReferredToLink() {
			return &mail.RejectedError{Code: smtpTryLater, Reason: "Usher defers it, because its booking has changed too often today"}
		}
		err := s.sendAbout(ctx, b, m)
		logAs := kind
		if m.LinkOnly {
			logAs = linkOnly
		}
		if rejected, ok := errors.AsType[*mail.RejectedError](err); ok {
			_ = s.note(ctx, b, logAs, max(rejected.Code, 1)) // the dead letter records the rejection too
		} else if err == nil {
			return s.note(ctx, b, logAs, accepted)
		}
		return err
	}}, nil
}

func (s *Service) send(ctx context.Context, m *mail.Message) error {
	ctx, cancel := context.WithTimeout(ctx, sendTimeout)
	defer cancel()
	becameLong, err := s.runs.Note(s.Send(ctx, m))
	if becameLong {
		s.Logger.Warn("usher: the mail server rejects one message after the other, perhaps because of the account: they wait, and are retried", "err", err)
	}
	return err
}

// accepted is the reply that a mail log stores for a message that was not rejected.
const accepted = 0

// note logs a message with the SMTP code of its rejection, or 0. An unlogged message would be sent again, so note retries until
// ctx ends, and makes one attempt even after that.
func (s *Service) note(ctx context.Context, b *booking, kind mail.Kind, reply int) error {
	cmd := &boxoffice.NoteMail{Event: b.Event.No, Booking: b.Number, Nights: b.nights, Mail: boxoffice.Mail{Kind: kindNumber(kind), Content: b.content, Reply: uint32(reply)}}
	cmd.LocalDates = localDatesOf(&b.order)
	cmd.Reissues = b.reissues
	cmd.Money = b.money
	cmd.Entries = b.entries
	for {
		attempt, cancel := context.WithTimeout(context.WithoutCancel(ctx), noteTimeout)
		_, err := s.Catalog.Replicas.Commit(attempt, b.Event.Group, cmd)
		if err != nil {
			select { // not Jobs.Sleep: the caller may be no job
			case <-attempt.Done():
			case <-ctx.Done():
			}
		}
		cancel()
		if err == nil || ctx.Err() != nil {
			return err
		}
	}
}

// Link returns the signed token for a link to id. It stops working when the recipient's address changes.
func (s *Service) Link(ctx context.Context, id, email string) (string, error) {
	secret, err := guests.EnsureSecret(ctx, s.Catalog.Replicas, s.Wall())
	if err != nil {
		return "", err
	}
	return guests.Link(&secret.Signing, id, email), nil
}

// Log returns the messages about a booking, with the one that is due.
func (s *Service) Log(ctx context.Context, ref records.Ref) (mail.Log, error) {
	ctx = replicas.OneRead(ctx)
	out := mail.Log{BookingID: ref.Event.BookingID(ref.Number), Items: []mail.LogEntry{}}
	var log boxoffice.MailLog
	var email string
	if err := txn.Read(ctx, ref.Event, func(v txn.View) error {
		if !v.Seats().BookingIsShown(v.No, ref.Number) {
			return inventory.ErrUnknownBooking
		}
		log = v.Office.MailLog(v.No, ref.Number)
		email = v.Office.Order(v.No, ref.Number).Email
		return nil
	}); err != nil {
		return mail.Log{}, err
	}
	b, err := s.read(ctx, ref, withoutQRCodes)
	if _, paused := errors.AsType[*pausedError](err); paused { // the next message is not known yet
		err = nil
	}
	if b != nil {
		// A message may have been sent between the two reads.
		log = b.log
		email = b.stored.Email
	}
	for _, m := range log.Mails {
		if kindOf(m.Kind) != baseline {
			out.Items = append(out.Items, logEntry(&m, out.BookingID, email))
		}
	}
	awaitsSending := b != nil && b.isDue() && !b.wasRejected()
	if awaitsSending && b.kind() != baseline && !b.isDueForOldRefund() {
		out.Items = append(out.Items, mail.LogEntry{Kind: b.kind(), Status: mail.Queued, To: email})
	}
	return out, err
}

func logEntry(m *boxoffice.Mail, bookingID, email string) mail.LogEntry {
	entry := mail.LogEntry{Kind: kindOf(m.Kind), Status: mail.Sent, At: time.UnixMilli(m.At).UTC(), ReplyCode: int(m.Reply)}
	if m.Reply != 0 {
		entry.Status = FailureStatus(entry.ReplyCode)
	}
	if m.Content.Address == addressHash(bookingID, email) {
		entry.To = email
	}
	return entry
}

func FailureStatus(code int) mail.Status {
	if webhooks.RetriesMail(code) {
		return mail.Deferred
	}
	return mail.Rejected
}

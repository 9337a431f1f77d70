package mailing

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/usherhq/usher/engine/eventspec"
	"github.com/usherhq/usher/engine/internal/core/guests"
	"github.com/usherhq/usher/engine/internal/core/records"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/settings"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/engine/mail"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// baseline is the kind of a log entry without a message. The buyer of an imported booking gets mail only about later changes.
const baseline mail.Kind = ""

// linkOnly is how a log stores a mail.OrderChanged that is mail.Message.LinkOnly.
const linkOnly mail.Kind = "link_only"

// loggedKinds lists the kinds by their numbers in mail logs, which must never change.
var loggedKinds = []mail.Kind{baseline, mail.Tickets, mail.OrderChanged, mail.OrderCancelled, mail.EventPostponed, mail.EventCancelled, mail.RefundChanged, linkOnly}

func kindNumber(k mail.Kind) uint8 { return uint8(slices.Index(loggedKinds, k)) }

func kindOf(number uint8) mail.Kind {
	isOfNewerRelease := int(number) >= len(loggedKinds)
	if isOfNewerRelease || loggedKinds[number] == linkOnly {
		return mail.OrderChanged
	}
	return loggedKinds[number]
}

type booking struct {
	records.Ref
	stored  boxoffice.OrderInfo
	log     boxoffice.MailLog
	order   mail.Order
	content boxoffice.MailContent   // the hashes of a message that would be written now
	over    bool                    // all its events have ended
	first   mail.Kind               // the kind of its first message, if it has valid tickets then
	nights  []boxoffice.MailedNight // the hashes for each event; nil unless the events are in one series
	news    *nightNews              // what has changed in the nights; nil if they cannot be compared

	readAt   time.Time
	reissues uint32 // how often the tickets had been reissued when the order was read

	ledger  *ledger.Ledger // nil if nothing has a price
	money   uint64         // the hash of the order's amounts; 0 until the cluster can store it
	entries []byte         // the calendar entries of a span: see calendar.go
}

// linkSubject makes an old link stop working when the address changes or the tickets are reissued.
func (b *booking) linkSubject() string { return guests.OrderSubject(b.stored.Email, b.reissues) }

// isFollowed reports whether the buyer of booking n gets mail. A bundle gets it through its first part only.
func isFollowed(v txn.View, n uint32) bool {
	if v.Settings.IsStock() || !v.Seats().BookingIsShown(v.No, n) || v.Office.Order(v.No, n).Email == "" {
		return false
	}
	log := v.Office.MailLog(v.No, n)
	told, _ := log.Told()
	if log.Resends > told.Resends { // staff have asked for a message
		return true
	}

	// A buyer who has had mail, or has renewed a season ticket, keeps getting mail unless the event sends none.
	expectsMail := !log.IsZero() || v.Office.RenewalOfBooking(v.No, n) != nil
	if expectsMail && v.Settings.MailTo != eventspec.MailToNobody {
		return true
	}
	return getsMail(v.Event, string(v.Inventory().BookingHolder(n)))
}

const (
	withQRCodes    = true
	withoutQRCodes = false
)

// read loads a booking for its mail, or returns nil if its buyer gets none.
func (s *Service) read(ctx context.Context, ref records.Ref, signed bool) (_ *booking, err error) {
	b := &booking{Ref: ref, readAt: s.Wall()}

	// A first read without waiting rules most bookings out cheaply.
	followed := false
	var position uint64
	for _, reader := range []txn.Reader{txn.AsIs, txn.Fresh} {
		if err := reader.View(ctx, ref.Event, func(v txn.View) error {
			followed = isFollowed(v, ref.Number)
			b.stored = v.Office.Order(v.No, ref.Number)
			b.log = v.Office.MailLog(v.No, ref.Number)
			b.over = settings.HasEnded(v.Settings.StartsAt, v.Offsale, s.Wall())
			if followed {
				b.first = firstKind(v, ref.Number)
				position = v.Inventory().Booking(ref.Number).Seq
			}
			return nil
		}); err != nil || !followed {
			return nil, err
		}
	}
	err = s.readOrder(ctx, b, position, signed)
	if errors.Is(err, inventory.ErrUnknownBooking) {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	b.content = contentOf(&b.order, b.stored.Email, b.log.Resends)
	b.order.Sequence = int(b.log.Accepted)
	// So far, b.over describes only the first event.
	b.over = b.over && !slices.ContainsFunc(b.order.Events, func(ev mail.Event) bool { return s.Wall().Before(ev.StartsAt.Add(settings.EndsAfter)) })
	b.compareNights(s.Wall())
	b.money = amountsOf(&b.order).hash()
	if b.order.IsSpan {
		if err := b.addCalendar(ctx); err != nil {
			return nil, err
		}
	}
	return b, nil
}

// readOrder sets b.order. That takes several reads, so it begins again if the booking changes between them. The message would
// otherwise describe a state that it never had. The error may be a *pausedError.
//
// position is where the feed had the booking before any other group was read. A call that changes other groups moves it before it
// resumes the mail, so a new position means that this node's replicas of those groups may lack some of that call.
func (s *Service) readOrder(ctx context.Context, b *booking, position uint64, signed bool) error {
	for {
		before, err := readParts(ctx, b.Ref)
		if err != nil {
			return err
		}
		b.order, b.ledger, err = s.Order(ctx, b.Ref, signed)
		if err != nil {
			return err
		}
		after, err := readParts(ctx, b.Ref)
		if err != nil {
			return err
		}
		latest := after[b.Event.ID].change
		if maps.Equal(before, after) && latest == position {
			b.addParts(after)
			return nil
		}
		position = latest
		ctx = replicas.OneRead(replicas.WithLevel(ctx, replicas.LevelOf(ctx))) // wait for each group again
	}
}

// firstKind returns the kind of a booking's first message. Nothing records what the buyer of an imported booking was told, so
// only a change since the import needs one.
func firstKind(v txn.View, n uint32) mail.Kind {
	switch b := v.Inventory().Booking(n); {
	case !v.Office.Order(v.No, n).Imported:
		return mail.Tickets
	case b.Kind == inventory.ChangeTrimmed || b.Kind == inventory.ChangeMoved:
		return mail.OrderChanged
	case v.Settings.EventID() != v.ID && v.Seats().NewestNews(v.No).At >= b.BookedAt: // the id has the first date
		return mail.EventPostponed
	}
	return baseline
}

// contentOf hashes what a buyer needs to know. The hashes are stored, so what goes into them never changes. Tickets and Dates are 0
// for an order that has no valid tickets and none for resale.
func contentOf(o *mail.Order, email string, resends uint32) boxoffice.MailContent {
	c := boxoffice.MailContent{Address: addressHash(o.BookingID, email), Resends: resends}
	var tickets, dates []string
	if o.ForResale > 0 {
		tickets = append(tickets, fmt.Sprint(o.ForResale))
	}
	for _, ev := range o.Events {
		if len(ev.Tickets) > 0 || ev.ForResale > 0 {
			dates = append(dates, ev.EventID, fmt.Sprint(ev.StartsAt.Unix()))
		}
		for _, t := range ev.Tickets {
			tickets = append(tickets, t.TicketID, t.SeatID, t.Row, t.Number, t.Name)
		}
	}
	if len(tickets) > 0 {
		c.Tickets, c.Dates = hash(tickets...), hash(dates...)
	}
	return c
}

// localDatesOf hashes the dates and show times of an order as its messages state them, without their time zones. The hash is stored,
// so what goes into it never changes.
func localDatesOf(o *mail.Order) uint64 {
	var dates []string
	for _, ev := range o.Events {
		layout := time.DateTime
		if ev.AllDay {
			layout = time.DateOnly
		}
		if len(ev.Tickets) > 0 || ev.ForResale > 0 {
			dates = append(dates, ev.EventID, ev.StartsAt.Format(layout))
		}
	}
	return hash(dates...)
}

func addressHash(bookingID, email string) uint64 { return hash(bookingID, strings.ToLower(email)) }

// hash returns a 64-bit hash of the texts. It never returns 0, which means "none" in a mail log.
func hash(texts ...string) uint64 {
	sum := sha256.Sum256([]byte(strings.Join(texts, "\x00")))
	return binary.BigEndian.Uint64(sum[:]) | 1
}

func (b *booking) isDue() bool { return b.hasTicketNews() || b.hasMoneyNews() }

// hasTicketNews reports whether tickets or dates need a message. After the event, only a resend or a cancellation does.
func (b *booking) hasTicketNews() bool {
	told, _ := b.log.Told()
	if b.news != nil && *b.news == (nightNews{}) { // the nights were compared, and none has news
		return false
	}
	if b.content == told {
		return false
	}
	if !b.over {
		return true
	}
	staffResent := b.content.Resends > told.Resends
	lostAllTickets := b.content.Tickets == 0 && told.Tickets != 0
	return staffResent || lostAllTickets
}

func (b *booking) wasRejected() bool {
	last := b.log.Rejected()
	return last != nil && last.Content == b.content
}

// floods reports whether this message would fill the mail log with messages from the last 24 hours. A buyer can return a ticket and
// take it back without end, and may have typed a stranger's address. now is the Raft log's time, in unix ms.
func (b *booking) floods(now int64) bool {
	today := 0
	for _, m := range b.log.Mails {
		if now-m.At < (24 * time.Hour).Milliseconds() {
			today++
		}
	}
	return today+1 >= boxoffice.MaxMailLog && !b.isFromStaff()
}

// wasReferredToLink reports whether the buyer's last message about the tickets had only the link. Until then no change may be deferred,
// or the buyer would be left with a message that presents ended tickets as current.
func (b *booking) wasReferredToLink() bool {
	for _, m := range slices.Backward(b.log.Mails) {
		if m.Reply == accepted && kindOf(m.Kind) != mail.RefundChanged {
			return m.Kind == kindNumber(linkOnly)
		}
	}
	return false
}

// wasToldOutdatedTickets reports whether the last message to the buyer's address presents tickets as current that have changed since.
func (b *booking) wasToldOutdatedTickets() bool {
	told, _ := b.log.Told()
	showedTickets := told.Tickets != 0 && told.Address == b.content.Address && !b.wasReferredToLink()
	return showedTickets && b.hasTicketNews() && told.Tickets != b.content.Tickets
}

// isFromStaff reports whether staff have asked for the message, or have reissued tickets since the last one. No limit may defer
// it then: a reissue ends the last message's link, the buyer's only other way to the new tickets.
func (b *booking) isFromStaff() bool {
	told, _ := b.log.Told()
	return b.content.Resends > told.Resends || b.reissues > b.log.Reissues
}

// kind returns the kind of the message that is due. A corrected time zone makes the calendar entries wrong, so the tickets are
// sent again. An all-day event needs no message, since its entry has no time zone.
func (b *booking) kind() mail.Kind {
	switch {
	case !b.hasTicketNews():
		return mail.RefundChanged
	case !b.onlyZoneChanged():
		return b.kindOfChange()
	case slices.ContainsFunc(b.order.Events, func(ev mail.Event) bool { return !ev.AllDay && !ev.Unchanged }):
		return mail.Tickets
	case b.hasMoneyNews():
		return mail.RefundChanged
	}
	return baseline
}

// onlyZoneChanged reports whether an event starts at another instant, but at the local time that the buyer was told.
func (b *booking) onlyZoneChanged() bool {
	return b.kindOfChange() == mail.EventPostponed && b.log.LocalDates == localDatesOf(&b.order)
}

// kindOfChange takes the first case that applies. If both tickets and dates differ and an event is cancelled, the cancellation is
// taken to be the cause. If nothing differs, staff have asked for a resend.
func (b *booking) kindOfChange() mail.Kind {
	current := b.content
	told, wasToldBefore := b.log.Told()
	cancelled := slices.ContainsFunc(b.order.Events, func(ev mail.Event) bool { return ev.Cancelled })
	if b.news != nil {
		return b.news.kind(current.Tickets != 0)
	}
	switch {
	case current.Tickets == 0 && cancelled:
		return mail.EventCancelled
	case current.Tickets == 0:
		return mail.OrderCancelled
	case !wasToldBefore && current.Resends == 0:
		return b.first
	case current.Address != told.Address:
		return mail.Tickets
	case current.Tickets != told.Tickets && current.Dates != told.Dates && cancelled:
		return mail.EventCancelled
	case current.Tickets != told.Tickets:
		return mail.OrderChanged
	case current.Dates != told.Dates:
		return mail.EventPostponed
	}
	return mail.Tickets
}

// messageID is the same for each attempt to send the message that is due, so that mail programs can drop a duplicate.
func (b *booking) messageID() string {
	c := b.content
	facts := fmt.Appendln(nil, b.order.BookingID, b.log.Accepted, c.Address, c.Tickets, c.Dates, c.Resends)
	facts = fmt.Appendln(facts, b.money)
	sum := sha256.Sum256(facts)
	return fmt.Sprintf("%x", sum[:16])
}

package engine_test

import (
	"slices"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/eventspec"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/mail"
	"github.com/usherhq/usher/engine/payment"
	shardoffice "github.com/usherhq/usher/shard/boxoffice"
)

// openMailingInn returns an inn of three nights that takes cash, and mails everyone.
func openMailingInn(t *testing.T) (*inn, *mailroom) {
	t.Parallel()
	r := &mailroom{T: t, box: new(enginetest.Mailbox), clock: enginetest.NewClock(firstNight)}
	cfg := engine.Config{Groups: 1, Mail: r.box, Clock: r.clock, Payments: map[string]payment.Provider{"cash": payment.NewCounter("cash")}}
	n := openInnWith(t, cfg, 3, func(_ int, s *engine.EventSpec) { s.MailTo = eventspec.MailToEveryone })
	r.e = n.Engine
	return n, r
}

func (r *mailroom) sellForCash(claim engine.HoldRequest) engine.Booking {
	pay := engine.BookRequest{HoldID: must(r.e.Hold(r.Context(), claim))(r).HoldID, PaymentMethod: "cash"}
	pay.Email = "ada@example.org"
	return must(r.e.Book(r.Context(), pay))(r)
}

// logAsVersion18 records a booking's last message again as cluster version 18 did: without its amounts and calendar entries.
func (r *mailroom) logAsVersion18(b engine.Booking) {
	r.Helper()
	parts := r.e.Parts()
	ref, n, err := catalog.BookingID(b.BookingID)(r.Context(), parts.Catalog)
	noError(r, err)
	var log shardoffice.MailLog
	noError(r, parts.Replicas.Reader(ref.Group).ViewOffice(func(o *shardoffice.Office) { log = o.MailLog(ref.No, n) }))
	last := log.Mails[len(log.Mails)-1]
	last.At = 0
	must(parts.Replicas.Commit(r.Context(), ref.Group, &shardoffice.NoteMail{Event: ref.No, Booking: n, Mail: last, Nights: log.Nights, LocalDates: log.LocalDates}))(r)
	r.clock.Advance(time.Second)
}

func TestPayoutCorrectsAMessageFromBeforeTheUpgrade(t *testing.T) {
	n, r := openMailingInn(t)
	office := boxoffice.Of(r.e)
	b := r.sellForCash(n.stay(0, 1, "101"))
	r.want("ada tickets 2")
	must(r.e.CancelBooking(t.Context(), engine.CancelRequest{BookingID: b.BookingID, EventIDs: n.ids[1:2]}))(t)
	r.want("ada order_changed 1")
	r.logAsVersion18(b)

	r.change(n.ids[0], func(s *engine.EventSpec) { s.HoldSeconds = 100 })
	r.want()
	r.clock.Advance(7 * 24 * time.Hour) // the stay is over
	must(office.PayOut(t.Context(), boxoffice.PayoutRequest{BookingID: b.BookingID}))(t)
	if o := r.want("ada refund_changed 1")[0].Orders[0]; centsOf(o.Owed, o.Refunds.Made) != "[0 10000]" {
		t.Errorf("%+v", o)
	}
	r.wantLog(b, "sent ada", "sent ada", "sent ada", "sent ada")
}

func TestRejectedMailOfAPayoutIsRetried(t *testing.T) {
	n, r := openMailingInn(t)
	b := r.sellForCash(n.stay(0, 0, "101"))
	r.want("ada tickets 1")
	cancelSeats(t, r.e, b)
	r.want("ada order_cancelled 0")
	r.box.Fail(rejectMail(map[string]int{"ada": 550}))
	must(boxoffice.Of(r.e).PayOut(t.Context(), boxoffice.PayoutRequest{BookingID: b.BookingID}))(t)
	r.want()
	r.wantLog(b, "sent ada", "sent ada", "rejected ada")
	r.box.Fail(nil)
	must(boxoffice.Of(r.e).RetryMail(t.Context()))(t)
	r.want("ada refund_changed 0")
	r.wantLog(b, "sent ada", "sent ada", "sent ada")
}

// Version 18 has sent the first night of an extended booking under its event's id, and the stay under mail.SpanEntry.
func TestCalendarEntriesFromBeforeTheUpgradeAreReplaced(t *testing.T) {
	n, r := openMailingInn(t)
	extend := func(b engine.Booking, last int, message string) []string {
		must(r.e.MoveBooking(t.Context(), engine.MoveRequest{BookingID: b.BookingID, Through: n.ids[last], PaymentMethod: "cash"}))(t)
		return r.want(message)[0].Orders[0].CalendarIDs
	}
	night := r.sellForCash(engine.HoldRequest{EventID: n.ids[0], SeatIDs: []string{"101"}, HolderID: "ada"})
	r.want("ada tickets 1")
	extend(night, 1, "ada order_changed 2")
	r.logAsVersion18(night)
	if ids := extend(night, 2, "ada order_changed 3"); !slices.Contains(ids, n.ids[0]) || !slices.Contains(ids, mail.SpanEntry) {
		t.Errorf("the extended night has the entries %q", ids)
	}

	stay := r.sellForCash(n.stay(0, 1, "102"))
	r.want("ada tickets 2")
	r.logAsVersion18(stay)
	if ids := extend(stay, 2, "ada order_changed 3"); !slices.Equal(ids, []string{mail.SpanEntry}) {
		t.Errorf("the stay has the entries %q", ids)
	}
}

func TestCalendarEntryOfAGapDuringTheUpgradeIsCancelled(t *testing.T) {
	n, r := openMailingInn(t)
	stay := r.sellForCash(n.stay(0, 2, "101"))
	r.want("ada tickets 3")
	must(r.e.CancelBooking(t.Context(), engine.CancelRequest{BookingID: stay.BookingID, EventIDs: n.ids[1:2]}))(t)
	sent := r.want("ada order_changed 2")[0].Orders[0].CalendarIDs
	r.logAsVersion18(stay)

	must(r.e.CancelBooking(t.Context(), engine.CancelRequest{BookingID: stay.BookingID}))(t)
	if ids := r.want("ada order_cancelled 0")[0].Orders[0].CalendarIDs; len(sent) != 2 || !slices.Equal(ids, sent) {
		t.Errorf("the buyer has the entries %q, and the cancellation names %q", sent, ids)
	}
}

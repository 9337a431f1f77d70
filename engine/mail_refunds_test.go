package engine_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/internal/boxoffice/mailing"
	"github.com/usherhq/usher/engine/internal/core/guests"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/engine/mail"
	"github.com/usherhq/usher/engine/payment"
)

// centsOf describes amounts of a message, in which nil stands for 0.
func centsOf(amounts ...*payment.Money) string {
	cents := make([]int64, len(amounts))
	for i, m := range amounts {
		if m != nil {
			cents[i] = m.Amount
		}
	}
	return fmt.Sprint(cents)
}

// resent returns the order of a booking as it is mailed once all work in the background is done.
func (r *mailroom) resent(b engine.Booking, message string) mail.Order {
	r.Helper()
	must(boxoffice.Of(r.e).ResendMail(r.Context(), mail.Resend{BookingID: b.BookingID}))(r)
	return r.want(message)[0].Orders[0]
}

func TestMailAfterAChargeback(t *testing.T) {
	for name, c := range map[string]struct {
		status   payment.DisputeStatus
		disputed int64
		want     string // charged back, refunded, on hold and net
	}{
		"all is lost":    {payment.DisputeLost, 6000, "[6000 0 0 0]"},
		"a part is lost": {payment.DisputeLost, 2000, "[2000 4000 0 0]"},
		"a part is open": {payment.DisputeOpen, 2000, "[2000 0 4000 0]"},
		"it is won":      {payment.DisputeWon, 6000, "[0 6000 0 0]"},
	} {
		t.Run(name, func(t *testing.T) {
			r := newMailroom(t)
			b := r.sell("ada", "A-1")
			r.want("ada tickets 1")
			amount := &engine.Money{Amount: c.disputed, Currency: "EUR"}
			must(boxoffice.Of(r.e).RecordDispute(t.Context(), ledger.DisputeRequest{BookingID: b.BookingID, DisputeID: "d", Status: c.status, Amount: amount}))(t)
			must(r.e.CancelEvent(t.Context(), engine.EventCancellation{EventID: r.event, Reason: "storm"}))(t)
			if first := r.want("ada event_cancelled 0")[0].Orders[0]; name == "all is lost" && first.Events[0].Refundable {
				t.Error("money that was charged back is called refundable")
			}
			o := r.resent(b, "ada event_cancelled 0")
			if got := centsOf(o.ChargedBack, o.Refunds.Made, o.Refunds.OnHold, o.Net); got != c.want || o.Events[0].Refundable {
				t.Errorf("%s, want %s: %+v", got, c.want, o)
			}
		})
	}
}

func TestMailNamesThePlacesOfAResale(t *testing.T) {
	r := newMailroom(t)
	b := r.pay("ada", engine.HoldRequest{EventID: r.event, HolderID: guests.HolderPrefix + "ada", SeatIDs: []string{"A-1", "A-2"}, Areas: []engine.AreaRequest{{AreaID: "pit", Quantity: 1}}})
	r.want("ada tickets 3")
	must(r.e.GiveBack(t.Context(), engine.ResaleRequest{BookingID: b.BookingID, SeatIDs: []string{"A-1"}, Areas: b.Areas, IdempotencyKey: newKey()}))(t)
	r.want("ada order_changed 1")
	r.pay("bob", engine.HoldRequest{EventID: r.event, HolderID: "bob", SeatIDs: []string{"A-1"}})
	ev := r.want("ada order_changed 1")[0].Orders[0].Events[0]
	if len(ev.ResoldPlaces) != 1 || ev.ResoldPlaces[0].SeatID != "A-1" || ev.ResoldPlaces[0].Row != "A" || len(ev.ListedPlaces) != 1 || ev.ListedPlaces[0].Area == "" {
		t.Errorf("resold %+v, listed %+v", ev.ResoldPlaces, ev.ListedPlaces)
	}
}

func TestMailedRefundsByStateAndNight(t *testing.T) {
	refund := func(night string, state ledger.State, amount int64) ledger.Entry {
		return ledger.Entry{Type: ledger.Refund, EventID: night, State: state, Amount: amount}
	}
	refused := refund("b", ledger.Pending, 8)
	refused.Refused = true
	o := mail.Order{Events: []mail.Event{{EventID: "a"}, {EventID: "b"}}}
	mailing.SetRefunds(&o, ledger.New("EUR", []ledger.Entry{
		{Type: ledger.Payment, EventID: "a", Amount: 100}, {Type: ledger.Payment, EventID: "b", Amount: 62}, {Type: ledger.Kept, EventID: "b", Amount: 32},
		refund("a", ledger.Succeeded, 1), refund("a", ledger.Cancelled, 64), refund("b", ledger.Succeeded, 2), refund("b", ledger.Pending, 4), refused, refund("b", ledger.Owed, 16),
	}), false)
	got := []string{centsOf(o.Refunds.Made, o.Refunds.Requested, o.Refunds.Refused, o.Net, o.Kept), centsOf(o.Events[0].Refunded, o.Events[1].Refunded)}
	if !slices.Equal(got, []string{"[3 4 8 131 32]", "[1 2]"}) || !o.Events[0].Refundable || o.Events[1].Refundable {
		t.Errorf("%v: %+v", got, o.Events)
	}
}

// TestMailOfACancelledNight: the message may be composed before or after the night's refund is recorded. Its receipt adds up at both
// moments, and it announces a refund only if one is still to come.
func TestMailOfACancelledNight(t *testing.T) {
	r := newMailroom(t)
	nights := renewalSeason(t, r.e, "run", r.clock.Now().Add(2*renewalDay), 2, withPackageFees)
	b := r.pay("ada", engine.HoldRequest{EventID: nights[0], Package: "all", HolderID: "ada", SeatIDs: []string{"A-1"}})
	compose := func() mail.Order {
		enginetest.Drain(t, r.e)
		o := mail.Order{Events: []mail.Event{{EventID: nights[0]}, {EventID: nights[1]}}}
		l := must(r.e.BookingByID(t.Context(), b.BookingID))(t).Ledger
		mailing.SetReceipt(&o, l)
		mailing.SetRefunds(&o, l, false)
		return o
	}
	if o := compose(); *o.Amount != *b.Amount || centsOf(o.Refunded, o.Net, o.Events[0].Refunded) != "[0 0 0]" || !o.Events[0].Refundable {
		t.Errorf("before the refund: %+v", o)
	}
	must(r.e.CancelEvent(t.Context(), engine.EventCancellation{EventID: nights[0], Reason: "storm"}))(t)
	o := compose()
	if *o.Amount != *b.Amount || o.Amount.Amount-o.Refunded.Amount != o.Net.Amount || *o.Events[0].Refunded != *o.Refunded {
		t.Errorf("paid, refunded and total are %s", centsOf(o.Amount, o.Refunded, o.Net))
	}
	if o.Events[0].Refundable || !o.Events[1].Refundable {
		t.Errorf("the fee per booking stays with the other night: %+v", o.Events)
	}
}

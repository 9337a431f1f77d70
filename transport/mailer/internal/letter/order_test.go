package letter

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/engine/mail"
	"github.com/usherhq/usher/engine/payment"
)

func euros(n int64) *payment.Money { return &payment.Money{Amount: 100 * n, Currency: "EUR"} }

// wantInBothBodies checks the words of the text and of the HTML of a message about an order, without their colons.
func wantInBothBodies(t *testing.T, kind mail.Kind, o mail.Order, want string) {
	t.Helper()
	l, err := Write(&mail.Message{Kind: kind, Orders: []mail.Order{o}}, Site{}, time.Now())
	if err != nil {
		t.Fatal(err)
	}
	for _, body := range []string{l.Text, l.HTML} {
		if words := unlimitedLine(regexp.MustCompile(`<[^>]*>|:`).ReplaceAllString(body, " ")); !strings.Contains(words, want) {
			t.Errorf("%q is not in %q", want, words)
		}
	}
}

func TestNoRefundIsPromisedThatWillNotCome(t *testing.T) {
	say := func(text string, amount int) string { return fmt.Sprintf(text, fmt.Sprintf("€%d.00", amount)) }
	settled := mail.Event{Cancelled: true, Refunds: true}
	unsettled := mail.Event{Cancelled: true, Refunds: true, Refundable: true}
	for name, c := range map[string]struct {
		event mail.Event
		order mail.Order
		want  []string
	}{
		"not yet refunded":    {unsettled, mail.Order{}, []string{english.RefundsFollow}},
		"no refunds":          {mail.Event{Cancelled: true, Refundable: true}, mail.Order{}, []string{english.AskForRefund}},
		"paid in cash":        {settled, mail.Order{Owed: euros(50)}, []string{say(english.OwedNote, 50)}},
		"a fee is kept":       {mail.Event{}, mail.Order{Refunded: euros(48)}, []string{say(english.RefundNote, 48)}},
		"all is kept":         {mail.Event{}, mail.Order{Kept: euros(50)}, []string{english.AskForRefund}},
		"kept before":         {settled, mail.Order{Kept: euros(50)}, nil},
		"charged back":        {settled, mail.Order{ChargedBack: euros(50)}, []string{say(english.ChargedBackNote, 50)}},
		"partly charged back": {unsettled, mail.Order{ChargedBack: euros(20)}, []string{say(english.ChargedBackNote, 20), english.AskForRefund}},
		"disputed": {
			settled, mail.Order{ChargedBack: euros(20), Refunded: euros(30), Refunds: mail.Refunds{OnHold: euros(30)}},
			[]string{say(english.ChargedBackNote, 20), say(english.OnHoldNote, 30)},
		},
		"requested": {settled, mail.Order{Refunded: euros(50), Refunds: mail.Refunds{Requested: euros(50)}}, []string{say(english.RequestedNote, 50)}},
		"refused": {
			settled, mail.Order{Refunded: euros(50), Refunds: mail.Refunds{Made: euros(10), Refused: euros(40)}},
			[]string{say(english.RefundNote, 10), say(english.RefusedNote, 40)},
		},
	} {
		c.order.Amount = euros(50)
		c.order.Events = []mail.Event{c.event}
		m := &mail.Message{Kind: mail.OrderCancelled, Orders: []mail.Order{c.order}}
		if c.event.Cancelled {
			m.Kind = mail.EventCancelled
		}
		w := &writer{locale: localeOf(m), msg: m}
		if err := w.write(); err != nil || !slices.Equal(w.Notices, c.want) {
			t.Errorf("%s: %q, %v", name, w.Notices, err)
		}
	}
}

func TestReceiptAddsUp(t *testing.T) {
	o := mail.Order{Events: []mail.Event{{}}, Amount: euros(100), Refunded: euros(40), Owed: euros(5), ChargedBack: euros(30), Net: euros(25), Kept: euros(2)}
	o.Balance = mail.Balance{Tickets: euros(50), Fees: euros(3), Other: euros(-30)}
	wantInBothBodies(t, mail.OrderChanged, o, "Tickets €50.00 Booking fees €3.00 Kept for cancelled tickets €2.00 Charged back −€30.00 Total €25.00 "+
		"Paid €100.00 Refund −€40.00 Still owed to you −€5.00 Charged back −€30.00 Total €25.00")
}

func TestAReleasedPaymentIsNotRefunded(t *testing.T) {
	wantInBothBodies(t, mail.RefundChanged, mail.Order{Events: []mail.Event{{}}}, english.NotCharged)
}

func TestNewsOfMoneyNamesARefundOnlyIfThereIsOne(t *testing.T) {
	events := []mail.Event{{Tickets: make([]mail.Ticket, 1)}}
	wantInBothBodies(t, mail.RefundChanged, mail.Order{Amount: euros(150), Events: events}, english.NewReceiptIntro)
	wantInBothBodies(t, mail.RefundChanged, mail.Order{Amount: euros(150), Refunded: euros(50), Events: events}, english.RefundNewsIntro)
}

func TestACancelledNightHasItsOwnRefund(t *testing.T) {
	m := &mail.Message{Kind: mail.EventCancelled, Orders: []mail.Order{{
		Amount: euros(150), Refunded: euros(75), Refunds: mail.Refunds{Made: euros(75)},
		Events: []mail.Event{
			{Tickets: make([]mail.Ticket, 1), Refunded: euros(25), Refundable: true, Unchanged: true},
			{StartsAt: time.Date(2030, 5, 3, 0, 0, 0, 0, time.UTC), AllDay: true, Cancelled: true, Refunds: true, Refunded: euros(50)},
		},
	}}}
	w := &writer{locale: localeOf(m), msg: m}
	if err := w.write(); err != nil || !slices.Equal(w.Notices, []string{fmt.Sprintf(english.NightRefundNote, "Friday, 3 May 2030", "€50.00")}) {
		t.Errorf("%q, %v", w.Notices, err)
	}
}

func TestResaleNamesItsPlaces(t *testing.T) {
	night := mail.Event{
		Tickets: []mail.Ticket{{Row: "A", Number: "6"}}, ResoldPlaces: []mail.Ticket{{Row: "A", Number: "5"}}, ListedPlaces: []mail.Ticket{{Area: "Pit"}},
	}
	wantInBothBodies(t, mail.OrderChanged, mail.Order{Events: []mail.Event{night}}, "Resold Row A · Seat 5 Offered for resale Standing · Pit")
}

func TestAnOrderIsNotNamedAfterNightsThatHaveEnded(t *testing.T) {
	old := mail.Event{Name: "Old", Exchanged: true}
	valid := mail.Event{Name: "New", Tickets: make([]mail.Ticket, 1)}
	for _, c := range []struct {
		kind   mail.Kind
		events []mail.Event
		want   string
	}{
		{mail.OrderChanged, []mail.Event{old, valid}, "New"},
		{mail.OrderChanged, []mail.Event{old, {Name: "New", ForResale: 1}}, "New"},
		{mail.OrderChanged, []mail.Event{{Name: "Off", Cancelled: true}, valid, valid}, "New (+1)"},
		{mail.OrderCancelled, []mail.Event{old, {Name: "New"}}, "New"},
		{mail.EventCancelled, []mail.Event{{Name: "Old", Exchanged: true, Cancelled: true}, {Name: "New", Cancelled: true}}, "New"},
	} {
		l, err := Write(&mail.Message{Kind: c.kind, Orders: []mail.Order{{Events: c.events}}}, Site{}, time.Now())
		if err != nil || !strings.HasSuffix(l.Subject, ": "+c.want) {
			t.Errorf("%s: %q, %v", c.kind, l.Subject, err)
		}
	}
	wantInBothBodies(t, mail.OrderLinks, mail.Order{Events: []mail.Event{old, valid}}, "New Monday")
}

package mailer

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/engine/mail"
	"github.com/usherhq/usher/engine/payment"
)

const refundNews = "Update on your refund"

func (n *inn) paymentID(id string) string { return must(n.e.BookingByID(n.Context(), id)).PaymentID }

// wantRefunds checks the amounts that Stripe has been asked to refund for a booking.
func (n *inn) wantRefunds(id string, want ...int64) {
	n.Helper()
	var got []int64
	for _, r := range n.stripe.Refunds(n.paymentID(id)) {
		got = append(got, r.Amount)
	}
	if !slices.Equal(got, want) {
		n.Errorf("Stripe has the refunds %v, want %v", got, want)
	}
}

func (n *inn) dispute(id string, status payment.DisputeStatus) {
	must(n.office.RecordDispute(n.Context(), ledger.DisputeRequest{BookingID: id, DisputeID: "dp_1", Status: status, Amount: euros(40_00)}))
}

func TestDeclineAfterATurnHasEnded(t *testing.T) {
	n := openInn(t, 1, func(s *engine.EventSpec) {
		s.WaitingRoom = &engine.WaitingRoom{MaxActive: 1, NewPerMinute: 100, SessionSeconds: 20}
	})
	ctx := t.Context()
	holdInTurn := func(holder string) (ticket string, _ engine.Hold) {
		turn := must(n.e.Join(ctx, engine.JoinRequest{EventID: n.may(1), HolderID: holder}))
		ticket = turn.Ticket
		enginetest.Eventually(t, holder+" is admitted", func() bool {
			turn = must(n.e.QueuePlace(ctx, ticket))
			return turn.State == engine.QueueAdmitted
		})
		return ticket, must(n.e.Hold(ctx, engine.HoldRequest{EventID: n.may(1), SeatIDs: []string{"A-1"}, HolderID: holder, AdmissionToken: turn.AdmissionToken}))
	}
	ticket, held := holdInTurn("ada")
	n.clock.Advance(25 * time.Second)
	enginetest.Drain(t, n.e)
	if turn := must(n.e.QueuePlace(ctx, ticket)); turn.State != engine.QueueExpired {
		t.Fatalf("the turn has not ended: %+v", turn)
	}

	_, err := n.e.Book(ctx, n.payment(held, "pm_card_chargeDeclined"))
	if declined, ok := errors.AsType[*engine.PaymentDeclinedError](err); !ok || declined.StillHeld {
		t.Fatalf("the payment ends with %v", err)
	}
	n.wantNoMail()
	if totals := n.stripe.Totals(); totals.Captured.Count+totals.Authorized.Count+totals.Pending.Count != 0 || len(n.stripe.Payments()) != 1 {
		t.Errorf("Stripe has %+v", totals)
	}

	// The next in line gets the same seat. His is the only message, so none for Ada was on its way.
	_, held = holdInTurn("bob")
	pay := n.payment(held, visa)
	pay.Email = "bob@buyer.example"
	must(n.e.Book(ctx, pay))
	confirmation := n.next("Your tickets")
	wantAll(t, confirmation.header.Get("To"), "bob@buyer.example")
	n.wantReceipt(confirmation, "Paid: €100.00")
}

func TestRefundsOfMixedPayments(t *testing.T) {
	n := openInn(t, 4, withFeeAndTax)
	id, sold := n.sell(n.stay(1, 3), visa)
	n.wantReceipt(sold, "Tickets: €300.00, Booking fees: €3.00, Paid: €303.00")
	n.wantReceipt(n.move(id, engine.MoveRequest{Through: n.may(4)}), "Tickets: €400.00, Booking fees: €3.00, Paid: €403.00")

	// cancel returns what the preview has said that Stripe and staff refund. It retries the call, as after a lost response.
	cancel := func(r engine.CancelRequest) (byStripe, byStaff int64) {
		r.BookingID = id
		for _, refund := range must(n.e.PreviewCancel(t.Context(), r)).Refunds {
			if refund.Method == "stripe" {
				byStripe += refund.Amount
			} else {
				byStaff += refund.Amount
			}
		}
		n.cancel(id, r)
		n.cancel(id, r)
		return byStripe, byStaff
	}
	// Stripe makes a refund before or after its message is written.
	wantRefundNote := func(p *parsed, amount string) {
		t.Helper()
		if !strings.Contains(p.text, "due a refund of "+amount) && !strings.Contains(p.text, amount+" has been refunded") {
			t.Errorf("no refund of %s in:\n%s", amount, p.text)
		}
	}

	forNight, inCash := cancel(engine.CancelRequest{EventIDs: []string{n.may(2)}, IdempotencyKey: "night"})
	if forNight != 100_00 || inCash != 0 {
		t.Errorf("the preview has %d for Stripe, and %d in cash", forNight, inCash)
	}
	changed := n.next("Your booking has changed")
	n.wantRefunds(id, forNight)
	n.wantReceipt(changed, "Tickets: €300.00, Booking fees: €3.00, Total: €303.00, Paid: €403.00, Refund: −€100.00, Total: €303.00")
	wantRefundNote(changed, "€100.00")
	n.wantNone(changed, "owed")

	forRest, inCash := cancel(engine.CancelRequest{IdempotencyKey: "all"})
	if forRest != 203_00 || inCash != 100_00 {
		t.Errorf("the preview has %d for Stripe, and %d in cash", forRest, inCash)
	}
	cancelled := n.next("Your booking is cancelled")
	n.wantReceipt(cancelled, "Paid: €403.00, Refund: −€303.00, Still owed to you: −€100.00, Total: €0.00")
	wantAll(t, cancelled.text, "You are still owed €100.00")

	n.payOut(id)
	last := n.next(refundNews)
	n.wantReceipt(last, "Paid: €403.00, Refund: −€403.00, Total: €0.00")
	wantAll(t, last.text, "A total of €403.00 has been refunded")
	n.wantNone(last, "owed", "box office")
	n.payOut(id)
	n.wantNoMail()
	n.wantRefunds(id, forNight, forRest)
}

func TestMailFollowsEachPayout(t *testing.T) {
	n := openInn(t, 2)
	id, _ := n.sell(n.stay(1, 2), "cash")
	wantPayout := func(owing *parsed, total string) {
		t.Helper()
		wantAll(t, owing.text, "You are still owed €100.00")
		n.payOut(id)
		paid := n.next(refundNews)
		wantAll(t, paid.text, "A total of "+total+" has been refunded")
		n.wantNone(paid, "owed")
	}
	wantPayout(n.move(id, engine.MoveRequest{Through: n.may(1)}), "€100.00")
	must(n.office.CorrectTender(t.Context(), ledger.TenderCorrection{BookingID: id, Method: "card"}))
	n.wantNoMail()
	must(n.e.CancelEvent(t.Context(), engine.EventCancellation{EventID: n.may(1), Reason: "Flood"}))
	wantPayout(n.next("Event cancelled"), "€200.00")
}

func TestPayoutOfAStayWithoutAPassNamesItsValidNights(t *testing.T) {
	n := openInn(t, 3)
	id, _ := n.sell(n.night(1, "A-1"), "cash")
	n.move(id, engine.MoveRequest{Through: n.may(3)})
	n.move(id, engine.MoveRequest{Through: n.may(2)})
	n.payOut(id)
	wantAll(t, n.next(refundNews).subject, "1 May 2099 – Saturday, 2 May 2099")
}

func TestMailFollowsALaterRefundOfACancelledEvent(t *testing.T) {
	n := openInn(t, 1)
	n.sell(n.night(1, "A-1"), visa)
	must(n.e.CancelEvent(t.Context(), engine.EventCancellation{EventID: n.may(1), Reason: "Flood", KeepBookings: true}))
	n.wantReceipt(n.next("Event cancelled"), "Paid: €100.00")
	must(n.e.CancelEvent(t.Context(), engine.EventCancellation{EventID: n.may(1), Reason: "Flood"}))
	n.wantReceipt(n.next(refundNews), "Paid: €100.00, Refund: −€100.00, Total: €0.00")
}

func TestMailFollowsKeptMoney(t *testing.T) {
	n := openInn(t, 1, withFeeAndTax)
	id, sold := n.sell(n.night(1, "A-1", "A-2"), visa)
	wantAll(t, sold.text, " · €100.00")
	n.cancel(id, engine.CancelRequest{SeatIDs: []string{"A-2"}, Keep: euros(20_00)})
	n.wantReceipt(n.next("Your booking has changed"),
		"Tickets: €100.00, Booking fees: €3.00, Kept for cancelled tickets: €20.00, Total: €123.00, Paid: €203.00, Refund: −€80.00, Total: €123.00")
	must(n.office.RefundKept(t.Context(), ledger.KeptRefund{BookingID: id}))
	waived := n.next(refundNews)
	n.wantReceipt(waived, "Tickets: €100.00, Booking fees: €3.00, Total: €103.00, Paid: €203.00, Refund: −€100.00, Total: €103.00")
	wantAll(t, waived.text, "#order=")
}

func TestMailFollowsARefusedRefund(t *testing.T) {
	n := openInn(t, 1)
	id, _ := n.sell(n.night(1, "A-1", "A-2"), "pm_card_pendingRefund")
	// The call would wait for the refund to arrive.
	waiting, stopWaiting := context.WithCancel(t.Context())
	go func() {
		_, _ = n.e.CancelBooking(waiting, engine.CancelRequest{BookingID: id, SeatIDs: []string{"A-2"}})
	}()
	enginetest.Eventually(t, "the refund is on its way", func() bool { return len(n.stripe.Refunds(n.paymentID(id))) > 0 })
	stopWaiting()
	wantAll(t, n.next("Your booking has changed").text, "You are due a refund of €100.00")
	if err := n.stripe.SetRefund(n.stripe.Refunds(n.paymentID(id))[0].ID, "failed", "lost_or_stolen_card"); err != nil {
		t.Fatal(err)
	}
	enginetest.Eventually(t, "the refund has failed", func() bool {
		n.clock.Advance(time.Minute)
		return must(n.e.BookingByID(t.Context(), id)).Ledger.Refunds.Refused > 0
	})
	wantAll(t, n.next(refundNews).text, "€100.00 could not be refunded")

	open := must(n.e.OpenPayments(t.Context(), engine.PaymentQuery{})).Items[0]
	must(n.e.Admin().EndPayment(t.Context(), engine.EndPaymentRequest{CheckoutID: open.CheckoutID, By: "clerk", Reason: "bank transfer"}))
	paid := n.next(refundNews)
	wantAll(t, paid.text, "A total of €100.00 has been refunded")
	n.wantNone(paid, "could not")
}

func TestMailFollowsADispute(t *testing.T) {
	for outcome, want := range map[payment.DisputeStatus]string{
		payment.DisputeWon:  "Paid: €100.00, Refund: −€100.00, Total: €0.00",
		payment.DisputeLost: "Paid: €100.00, Refund: −€60.00, Charged back: −€40.00, Total: €0.00",
	} {
		t.Run(string(outcome), func(t *testing.T) {
			n := openInn(t, 1)
			id, _ := n.sell(n.night(1, "A-1"), visa)
			n.dispute(id, payment.DisputeOpen)
			n.wantNoMail()
			must(n.e.CancelEvent(t.Context(), engine.EventCancellation{EventID: n.may(1), Reason: "Flood"}))
			wantAll(t, n.next("Event cancelled").text, "is on hold")
			n.dispute(id, outcome)
			decided := n.next(refundNews)
			n.wantReceipt(decided, want)
			n.wantNone(decided, "on hold")
		})
	}
}

func TestMailFollowsAResale(t *testing.T) {
	n := openInn(t, 1, withFeeAndTax)
	id, _ := n.sell(n.night(1, "A-1", "A-2"), "cash")
	must(n.e.GiveBack(t.Context(), engine.ResaleRequest{BookingID: id, SeatIDs: []string{"A-2"}}))
	n.wantReceipt(n.next("Your booking has changed"), "Tickets: €100.00, Offered for resale: €100.00, Booking fees: €3.00, Paid: €203.00")
	held := must(n.e.Hold(t.Context(), engine.HoldRequest{EventID: n.may(1), SeatIDs: []string{"A-2"}, HolderID: "bob"}))
	pay := n.payment(held, visa)
	pay.Email = ""
	must(n.e.Book(t.Context(), pay))
	wantAll(t, n.next("Your booking has changed").text, "Resold", "You are still owed €100.00")
	n.payOut(id)
	n.wantNone(n.next(refundNews), "owed")
}

// TestAmountsAddUpInEveryLanguage relies on next, which adds up each message.
func TestAmountsAddUpInEveryLanguage(t *testing.T) {
	for _, language := range []string{"en", "de", "es", "fr", "ar"} {
		t.Run(language, func(t *testing.T) {
			n := openInn(t, 2, withFeeAndTax, func(s *engine.EventSpec) {
				s.Vouchers = map[string]engine.Voucher{"TEN": {Amount: euros(10_01)}}
			})
			both := engine.PackageSpec{EventIDs: n.nights, Prices: map[string]engine.Money{"seated": *euros(171_01)}}
			must(n.e.PutPackage(t.Context(), engine.PackageChange{EventID: n.may(1), Name: "both", PackageSpec: both}))
			single := n.night(1, "A-2", "A-3", "A-4")
			single.Voucher = "TEN"
			season := n.night(1, "A-5", "A-6")
			season.Package = "both"
			stay := n.stay(1, 2)
			stay.Voucher = "TEN"
			several := engine.HoldRequest{HolderID: "ada", Items: []engine.ItemRequest{{EventID: n.may(1), SeatIDs: []string{"A-7", "A-8"}}, {EventID: n.may(2), SeatIDs: []string{"A-7"}}}}
			for _, claim := range []engine.HoldRequest{single, season, stay, several} {
				wantAmounts := func() {
					t.Helper()
					if p := n.next(""); len(receiptRow.FindAllString(p.text, -1)) < 3 || p.header.Get("Content-Language") != language {
						t.Errorf("no list of amounts in %s:\n%s", language, p.text)
					}
				}
				pay := n.payment(must(n.e.Hold(t.Context(), claim)), "cash")
				pay.Language = language
				b := must(n.e.Book(t.Context(), pay))
				wantAmounts()
				n.cancel(b.BookingID, engine.CancelRequest{EventIDs: []string{n.may(1)}, SeatIDs: b.SeatIDs[:1], Keep: euros(7_77)})
				wantAmounts()
				n.payOut(b.BookingID)
				wantAmounts()
			}
		})
	}
}

func TestBuyerLearnsOfAReturnedRefund(t *testing.T) {
	n := openInn(t, 1, withFeeAndTax)
	id, _ := n.sell(n.night(1, "A-1"), visa)
	n.cancel(id, engine.CancelRequest{})
	n.unread()

	if err := n.stripe.SetRefund(n.stripe.Refunds(n.paymentID(id))[0].ID, "failed", "expired_or_canceled_card"); err != nil {
		t.Fatal(err)
	}
	n.clock.Advance(10 * time.Minute)
	returned := n.next(refundNews)
	n.wantReceipt(returned, "Paid: €103.00, Still owed to you: −€103.00, Total: €0.00")
	n.wantNone(returned, "has been refunded")

	n.payOut(id)
	n.wantNone(n.next(refundNews), "owed")
}

// Once a booking's mail is deferred for the day, the last message must not have tickets, since the next change ends them.
func TestLastMessageOfTheDayHasNoTickets(t *testing.T) {
	n := openInn(t, 1)
	id, last := n.sell(n.night(1, "A-1"), "cash")
	seats := []string{"A-1", "A-2"}
	moveUntilSilence := func() {
		for i := 0; ; i++ {
			must(n.e.MoveBooking(t.Context(), engine.MoveRequest{BookingID: id, Seats: map[string]string{seats[0]: seats[1]}}))
			slices.Reverse(seats)
			messages := n.unread()
			if len(messages) == 0 {
				return
			}
			if i == 12 {
				t.Fatal("the mail does not stop")
			}
			last = messages[0]
		}
	}
	wantOnlyTheLink := func() {
		t.Helper()
		n.wantNone(last, "tkt_", "These are your current tickets", "QR code")
		if !strings.Contains(last.text, "Show my tickets") {
			t.Errorf("there is no link in:\n%s", last.text)
		}
	}
	moveUntilSilence()
	wantOnlyTheLink()

	// Staff can still send the tickets, and these end with the next change too.
	must(n.office.ResendMail(t.Context(), mail.Resend{BookingID: id}))
	last = n.unread()[0]
	moveUntilSilence()
	wantOnlyTheLink()

	n.clock.Advance(26 * time.Hour)
	current := must(n.e.BookingByID(t.Context(), id)).Tickets[0].TicketID
	if next := n.next("Your booking has changed"); !strings.Contains(next.text, current) {
		t.Errorf("the next day's message lacks %s:\n%s", current, next.text)
	}
}

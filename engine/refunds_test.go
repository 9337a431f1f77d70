package engine_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/internal/boxoffice/checkout"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/shard"
)

// refundTeller sends notices of failed refunds that do not name the charge.
type refundTeller struct{ *provider }

func (refundTeller) ReadNotice(http.Header, []byte, time.Time) (payment.Notice, error) {
	return payment.Notice{ID: "n1", Payment: payment.Payment{ID: "pi_1"}, RefundFailed: &payment.RefundFailedError{Refund: "re_1"}}, nil
}

// TestRefundNoticeLooksUpLikeOthers: if a notice of a failed refund does not name the charge, the provider is
// asked for it like in all other calls: for a limited time, and counted.
func TestRefundNoticeLooksUpLikeOthers(t *testing.T) {
	t.Parallel()
	p := newProvider()
	reg := prometheus.NewRegistry()
	p.lookup = func(ctx context.Context, _ payment.Charge) (payment.Payment, error) {
		if until, ok := ctx.Deadline(); !ok || time.Until(until) > 10*time.Second {
			t.Errorf("the provider may take until %v", until)
		}
		return payment.Payment{}, payment.ErrUnknownPayment
	}
	e, _ := open(t, engine.Config{Groups: 1, Registerer: reg, Payments: sandbox(refundTeller{p})})
	if got, err := e.PaymentNotice(context.Background(), "sandbox", nil, nil); err != nil || got.Known {
		t.Errorf("%+v, %v", got, err)
	}
	if n := metric(t, reg, "usher_payment_calls_total", ""); n != 1 {
		t.Errorf("%v calls were counted", n)
	}
}

// silentWatcher does not list failed refunds until the test allows it, even after its caller's timeout.
type silentWatcher struct {
	*payment.Sandbox
	asked, speak chan struct{}
}

func (m *silentWatcher) FailedRefunds(context.Context) ([]payment.FailedRefund, error) {
	select {
	case m.asked <- struct{}{}:
	default:
	}
	<-m.speak
	return nil, nil
}

func (m *silentWatcher) SeeTo(context.Context, string, string) error { return nil }

// TestNobodyWaitsForASilentProvider: while a provider is asked for failed refunds, metrics can be read and
// open payments listed.
func TestNobodyWaitsForASilentProvider(t *testing.T) {
	t.Parallel()
	m := &silentWatcher{payment.NewSandbox(0), make(chan struct{}, 1), make(chan struct{})}
	metrics := prometheus.NewRegistry()
	clock := enginetest.NewRunningClock()
	e, _ := open(t, engine.Config{Clock: clock, Registerer: metrics, Payments: sandbox(m)})
	defer close(m.speak)
	enginetest.Drain(t, e)
	clock.Advance(10 * time.Minute)
	<-m.asked
	must(metrics.Gather())(t)
	must(e.OpenPayments(t.Context(), engine.PaymentQuery{}))(t)
}

// refusing returns a provider that refuses all refunds.
func refusing() *provider {
	p := newProvider()
	p.refund = func(context.Context, payment.Call) (payment.Payment, error) {
		return payment.Payment{}, fmt.Errorf("%w: the card is closed", payment.ErrRejected)
	}
	return p
}

// cancelling cancels a booking or some of its seats, while the provider refuses the refund. CancelBooking
// waits for the refund; told gets its response.
func cancelling(t *testing.T, e *engine.Engine, booking string, seats ...string) (told <-chan engine.Booking) {
	answer := make(chan engine.Booking, 1)
	ctx := t.Context()
	go func() {
		b, err := e.CancelBooking(ctx, engine.CancelRequest{BookingID: booking, SeatIDs: seats})
		if err != nil {
			t.Errorf("cancel: %v", err)
		}
		answer <- b
	}()
	return answer
}

func openPayments(t *testing.T, e *engine.Engine) []engine.OpenPayment {
	t.Helper()
	return must(e.OpenPayments(t.Context(), engine.PaymentQuery{}))(t).Items
}

// awaitProblem waits until the only open payment has an alarm.
func awaitProblem(t *testing.T, e *engine.Engine) (p engine.OpenPayment) {
	t.Helper()
	eventually(t, "people are alarmed", func() bool {
		open := openPayments(t, e)
		if len(open) == 1 {
			p = open[0]
		}
		return p.Problem != ""
	})
	return p
}

func endPayment(t *testing.T, e *engine.Engine, id, want string) {
	t.Helper()
	p, err := e.Admin().EndPayment(t.Context(), engine.EndPaymentRequest{CheckoutID: id, By: "ann", Reason: "paid back by bank transfer"})
	if err != nil || p.State != want || p.CheckoutID != id {
		t.Errorf("%s: %+v, %v; want it %s", id, p, err, want)
	}
}

// TestPeopleEndARefund: an operator ends a refund that the provider refuses, first for one seat, then for
// the rest. The waiting caller gets its response, the feed reports the refund, and the operator's name and
// reason are kept.
func TestPeopleEndARefund(t *testing.T) {
	t.Parallel()
	p := refusing()
	e, id := open(t, engine.Config{Groups: 1, Payments: sandbox(p)})
	h := hold(t, e, id, "A-1", "A-2")
	b := book(t, e, h)
	awaitMoney(t, e, b.BookingID, engine.PaymentCaptured)
	if open := openPayments(t, e); len(open) != 0 {
		t.Errorf("open before anything was to go back: %+v", open)
	}
	endPayment(t, e, h.HoldID, "captured") // no money is open, so nothing changes

	told := cancelling(t, e, b.BookingID, "A-1")
	o := awaitProblem(t, e)
	if o.CheckoutID != h.HoldID || o.State != "refunding" || o.Wants != "refund" || o.BookingID != b.BookingID || o.EventID != id || o.Method != "sandbox" ||
		o.PaymentID != b.PaymentID || o.Amount.Amount != 10000 || *o.ToReturn != euros(5000) || !strings.Contains(o.Problem, "the card is closed") {
		t.Errorf("%+v", o)
	}
	endPayment(t, e, o.CheckoutID, "captured")
	if got := <-told; got.PaymentStatus != engine.PaymentCaptured || got.Refunded.Amount != 5000 || got.Status != engine.BookingBooked {
		t.Errorf("who cancelled a seat is told %+v", got)
	}

	told = cancelling(t, e, b.BookingID)
	o = awaitProblem(t, e)
	if o.CheckoutID != h.HoldID+":5000" || o.ToReturn.Amount != 5000 {
		t.Errorf("%+v", o)
	}
	endPayment(t, e, h.HoldID, "refunding") // this id names the first part, which has already ended
	endPayment(t, e, o.CheckoutID, "refunded")
	endPayment(t, e, o.CheckoutID, "refunded")
	if got := <-told; got.PaymentStatus != engine.PaymentRefunded || got.Refunded.Amount != 10000 {
		t.Errorf("who cancelled the rest is told %+v", got)
	}
	if open := openPayments(t, e); len(open) != 0 {
		t.Errorf("still open: %+v", open)
	}
	feed, err := e.Feed(t.Context(), engine.FeedQuery{})
	if err != nil || len(feed.Items) != 1 || feed.Items[0].Type != "booking.refunded" || feed.Items[0].Booking.PaymentStatus != engine.PaymentRefunded {
		t.Errorf("the feed has %+v, %v", feed, err)
	}
	ended, err := e.Admin().EndedPayments(t.Context(), engine.PaymentQuery{Limit: 1})
	if err != nil || len(ended.Items) != 1 || ended.Next == "" {
		t.Fatalf("%+v, %v", ended, err)
	}
	ended, err = e.Admin().EndedPayments(t.Context(), engine.PaymentQuery{After: ended.Next})
	if err != nil || len(ended.Items) != 1 || ended.Next != "" {
		t.Fatalf("%+v, %v", ended, err)
	}
	if d := ended.Items[0]; d.CheckoutID != o.CheckoutID || d.By != "ann" || d.Reason != "paid back by bank transfer" || d.Returned.Amount != 5000 || d.State != "refunded" || d.At.IsZero() {
		t.Errorf("%+v", d)
	}
}

// TestWhatPeopleCannotEnd: money that may still pay for seats cannot be ended by hand.
func TestWhatPeopleCannotEnd(t *testing.T) {
	t.Parallel()
	p := newProvider()
	away := errors.New("connection reset")
	p.authorize = func(context.Context, payment.Charge) (payment.Payment, error) { return payment.Payment{}, away }
	p.lookup = p.authorize
	p.void = func(context.Context, payment.Call) (payment.Payment, error) { return payment.Payment{}, away }
	e, id := open(t, engine.Config{Groups: 1, Payments: sandbox(p)})
	h := hold(t, e, id, "A-1")
	ctx, leave := context.WithCancel(t.Context())
	left := make(chan error, 1)
	go func() {
		_, err := e.Book(ctx, bookRequest(h, ""))
		left <- err
	}()
	eventually(t, "it is being paid", func() bool { return len(openPayments(t, e)) == 1 })
	end := engine.EndPaymentRequest{CheckoutID: h.HoldID, By: "ann", Reason: "the provider is gone"}
	_, err := e.Admin().EndPayment(ctx, end)
	wantRefusal(t, "while it pays", err, engine.ErrMoneyWanted)
	noError(t, e.Release(ctx, engine.ReleaseRequest{HoldID: h.HoldID, FencingToken: h.FencingToken}))
	endPayment(t, e, h.HoldID, "voided")
	if got := readHold(t, e, h.HoldID); got.Payment.Status != engine.HoldPaymentReturned || strings.Contains(got.Payment.Reason, "bank transfer") {
		t.Errorf("the buyer is told %+v", got.Payment)
	}
	leave()
	<-left

	for field, r := range map[string]engine.EndPaymentRequest{
		"by": {CheckoutID: h.HoldID, Reason: "so"}, "reason": {CheckoutID: h.HoldID, By: "ann"},
	} {
		_, err := e.Admin().EndPayment(t.Context(), r)
		wantInvalid(t, field, err, field)
	}
	for _, unknown := range []string{"", "hold_x", h.HoldID + ":", h.HoldID + ":x", h.HoldID + ".7", h.HoldID + ".0"} {
		end.CheckoutID = unknown
		_, err := e.Admin().EndPayment(t.Context(), end)
		wantRefusal(t, unknown, err, engine.ErrUnknownHold)
	}
}

// TestPeopleEndWhatWasSoldLongAgo: the log has forgotten the checkout, so the payment's state comes from
// the booking.
func TestPeopleEndWhatWasSoldLongAgo(t *testing.T) {
	t.Parallel()
	e, id := open(t, engine.Config{Groups: 1, Payments: sandbox(refusing())})
	h := hold(t, e, id, "A-1")
	b := book(t, e, h)
	awaitMoney(t, e, b.BookingID, engine.PaymentCaptured)
	sellMany(t, e)
	endPayment(t, e, h.HoldID, "captured")
	told := cancelling(t, e, b.BookingID)
	o := awaitProblem(t, e)
	if !o.Since.After(b.BookedAt) {
		t.Errorf("it waits since it was sold, at %v: %+v", b.BookedAt, o)
	}
	endPayment(t, e, o.CheckoutID, "refunded")
	endPayment(t, e, o.CheckoutID, "refunded")
	if got := <-told; got.PaymentStatus != engine.PaymentRefunded {
		t.Errorf("%+v", got)
	}
}

// TestOpenPaymentsInPages: the pages have the open payments of all groups, each once; those that have
// waited longest come first.
func TestOpenPaymentsInPages(t *testing.T) {
	t.Parallel()
	p := newProvider()
	p.capture = func(context.Context, payment.Call) (payment.Payment, error) {
		return payment.Payment{}, errors.New("connection reset")
	}
	e, first := open(t, engine.Config{Groups: 3, Payments: sandbox(p)})
	events := append([]string{first}, moreEvents(t, e, 4)...)
	want := map[string]bool{}
	for _, ev := range events {
		want[book(t, e, hold(t, e, ev, "A-1")).BookingID] = true
	}
	q := engine.PaymentQuery{Limit: 2}
	for pages, last := 1, (engine.OpenPayment{}); ; pages++ {
		page := must(e.OpenPayments(t.Context(), q))(t)
		for _, o := range page.Items {
			if !want[o.BookingID] || o.Since.Before(last.Since) || o.State != "booked" || o.Wants != "capture" || o.ToReturn != nil {
				t.Errorf("%+v after %+v", o, last)
			}
			delete(want, o.BookingID)
			last = o
		}
		q.After = page.Next
		if page.Next == "" {
			if pages != 3 || len(want) != 0 {
				t.Errorf("%d pages, without %v", pages, want)
			}
			break
		}
	}
	_, err := e.OpenPayments(t.Context(), engine.PaymentQuery{Limit: 1001})
	wantInvalid(t, "limit", err, "limit")
	_, err = e.OpenPayments(t.Context(), engine.PaymentQuery{After: "x"})
	wantInvalid(t, "after", err, "after")
}

// TestOpenPaymentsInPieces: every open checkout is listed once, in the order of its waiting time, whatever
// the page size and the number of checkouts read under one lock.
func TestOpenPaymentsInPieces(t *testing.T) {
	t.Parallel()
	clock := enginetest.NewRunningClock()
	e, refs := openNights(t, engine.Config{Clock: jumping{clock}})
	ref := refs[0]
	eur := [3]byte{'E', 'U', 'R'}
	for n := range uint32(7) {
		must(e.Hold(t.Context(), engine.HoldRequest{EventID: ref.ID, SeatIDs: []string{ref.Chart.ID(n)}, HolderID: "ada"}))(t)
		commit(t, e, ref.Group, &shard.Pay{Event: ref.No, Hold: n + 1, Amount: 12_50, Currency: eur, Method: []byte("none")}) // the payment method is unknown, so the checkout stays open
	}
	for _, n := range []uint32{1, 4} { // the first one sold is the last to wait for its refund
		word := &shard.Settle{Checkout: n, Word: shard.ReportCaptured, Payment: []byte("pi"), Amount: 12_50, Currency: eur}
		if res, err := e.Parts().Payments.Record(t.Context(), ref.Group, word); err != nil || res.Checkout != shard.CheckoutCaptured {
			t.Fatalf("%+v, %v", res, err)
		}
	}
	clock.Advance(time.Second)
	commit(t, e, ref.Group, &shard.CancelSeats{Event: ref.No, Booking: 1})
	for most := 1; most < 8; most++ {
		for atOnce := 1; atOnce < 8; atOnce++ {
			var got []uint32
			for after := (shard.Cursor{}); ; {
				page, err := checkout.LongestWaiting(e.Parts().Replicas.Reader(ref.Group), after, most, atOnce)
				if err != nil || len(page) > most {
					t.Fatal(page, err)
				}
				if len(page) == 0 {
					break
				}
				for _, c := range page {
					got = append(got, c.Number)
					after = c.Cursor()
				}
			}
			if !slices.Equal(got, []uint32{2, 3, 5, 6, 7, 1}) {
				t.Errorf("pages of %d, %d looked at together: %d", most, atOnce, got)
			}
		}
	}
}

// TestRefundIsPaidOutOnce: without its payment method, a refund is both paid out and resolved by an operator. The journal must
// still pass the check that snapshots and backups make.
func TestRefundIsPaidOutOnce(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	e, id := open(t, engine.Config{Groups: 1, Dir: dir, Payments: map[string]payment.Provider{"cash": payment.NewCounter("cash")}})
	b := must(e.Book(t.Context(), engine.BookRequest{HoldID: hold(t, e, id, "A-1").HoldID, PaymentMethod: "cash"}))(t)
	awaitMoney(t, e, b.BookingID, engine.PaymentCaptured)
	e = reopen(t, e, engine.Config{Groups: 1, Dir: dir})
	go func() { _, _ = e.CancelBooking(t.Context(), engine.CancelRequest{BookingID: b.BookingID}) }() // it waits for the refund
	awaitMoney(t, e, b.BookingID, engine.PaymentRefunding)
	must(boxoffice.Of(e).PayOut(t.Context(), boxoffice.PayoutRequest{BookingID: b.BookingID, Amount: new(euros(5000))}))(t)
	must(e.Admin().EndPayment(t.Context(), engine.EndPaymentRequest{CheckoutID: b.HoldID, By: "ann", Reason: "paid in cash"}))(t)
	noError(t, enginetest.Check(e))
}

// returningBank lists the failed refunds that a test gives it, and cannot be asked about one payment.
type returningBank struct {
	*payment.Sandbox
	failed atomic.Pointer[payment.FailedRefund]
}

func (p *returningBank) FailedRefunds(context.Context) (all []payment.FailedRefund, _ error) {
	if refund := p.failed.Load(); refund != nil {
		all = append(all, *refund)
	}
	return all, nil
}

func (p *returningBank) SeeTo(context.Context, string, string) error { return nil }

func TestRefundIsReturnedAfterItsEventIsEvicted(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	bank := &returningBank{Sandbox: payment.NewSandbox(0)}
	clock := enginetest.NewClock(firstNight)
	cfg := engine.Config{Dir: t.TempDir(), Groups: 1, Clock: clock, HeatOff: true, Payments: sandbox(bank)}
	e := start(t, cfg)
	id := enginetest.Hall(t, e, func(s *engine.EventSpec) { s.EventDate = "2030-01-02" })
	b := book(t, e, hold(t, e, id, "A-1"))
	awaitMoney(t, e, b.BookingID, engine.PaymentCaptured)
	must(e.CancelBooking(ctx, engine.CancelRequest{BookingID: b.BookingID}))(t)
	(&years{e, t, clock}).endAll()
	if !e.IsArchived(id) {
		t.Fatal("the event is in memory")
	}

	bank.failed.Store(&payment.FailedRefund{Refund: "re_1", Amount: *b.Amount, PaymentID: b.PaymentID, Charge: b.HoldID})
	clock.Advance(10 * time.Minute)
	enginetest.Drain(t, e)
	bank.failed.Store(nil)
	noError(t, enginetest.Snapshot(e))
	e = reopen(t, e, cfg)
	listed := must(e.OpenPayments(ctx, engine.PaymentQuery{}))(t).FailedRefunds
	if got := must(e.BookingByID(ctx, b.BookingID))(t); got.Ledger.Owed != b.Amount.Amount || len(listed) != 1 {
		t.Fatalf("the ledger is %+v, and the failed refunds are %+v", got.Ledger, listed)
	}
	must(boxoffice.Of(e).PayOut(ctx, boxoffice.PayoutRequest{BookingID: b.BookingID, Amount: b.Amount}))(t)
	if listed := must(e.OpenPayments(ctx, engine.PaymentQuery{}))(t).FailedRefunds; len(listed) != 0 {
		t.Errorf("still listed: %+v", listed)
	}
}

// The tickets of a change are in one command, with their types.
func TestChangeThatIsTooLargeForTheLog(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	e := start(t, engine.Config{Groups: 1})
	putChart(t, e, "field", enginetest.Chart(enginetest.Layout{Areas: []chart.Area{{AreaID: "lawn", Name: "Lawn", Category: "standing", Capacity: 1000}}}))
	prices := map[string]engine.Money{"standing": euros(100)}
	oldType := strings.Repeat("a", 64)
	newType := strings.Repeat("b", 64)
	event := must(e.CreateEvent(ctx, engine.EventSpec{
		VenueID: "field", EventDate: "2099-01-01", ChartID: "field", Prices: prices, TicketTypes: map[string]map[string]engine.Money{oldType: prices, newType: prices},
	}))(t)
	b := book(t, e, must(e.Hold(ctx, engine.HoldRequest{
		EventID: event.EventID, HolderID: "ada", Areas: []engine.AreaRequest{{AreaID: "lawn", Quantity: 1000}},
		Tickets: []engine.TicketRequest{{Type: oldType, AreaID: "lawn", Count: 1000}},
	}))(t))
	retype := func(tickets []engine.Ticket) error {
		r := engine.MoveRequest{BookingID: b.BookingID, TicketTypes: map[string]string{}}
		for _, ticket := range tickets {
			r.TicketTypes[ticket.TicketID] = newType
		}
		_, err := e.MoveBooking(ctx, r)
		return err
	}
	wantInvalid(t, "all tickets at once", retype(b.Tickets), "request")
	for some := range slices.Chunk(b.Tickets, 100) {
		noError(t, retype(some))
	}
}

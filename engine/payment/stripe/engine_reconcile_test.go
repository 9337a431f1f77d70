package stripe_test

import (
	"bytes"
	"errors"
	"net/http/httptest"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/payment/stripe"
	"github.com/usherhq/usher/internal/fakestripe"
)

// mismatches reads all pages.
func mismatches(t *testing.T, e *engine.Engine, since time.Time) (all ledger.MismatchPage) {
	t.Helper()
	for q := (ledger.MismatchQuery{Since: since}); ; {
		page := must(e.Admin().PaymentMismatches(t.Context(), q))(t)
		all.Items, all.Unsupported = append(all.Items, page.Items...), append(all.Unsupported, page.Unsupported...)
		all.Compared += page.Compared
		q.After = page.Next
		if q.After == "" {
			return all
		}
	}
}

// TestPaymentMismatches: a restored engine names the payments and refunds that it has lost, and no others.
func TestPaymentMismatches(t *testing.T) {
	t.Parallel()
	fake := fakestripe.New(fakestripe.Config{})
	server := httptest.NewServer(fake)
	t.Cleanup(server.Close)
	t.Cleanup(fake.Close)
	providers := map[string]payment.Provider{
		"cash":   payment.NewCounter("cash"),
		"stripe": must(stripe.New(stripe.Config{APIKey: "sk_test_key", BaseURL: server.URL, HTTPClient: server.Client(), Rate: 10_000}))(t),
		"till":   payment.NewCounter("till"),
	}
	since := time.Now().Add(-time.Minute)
	e, event := openHall(t, providers)
	pay := func(e *engine.Engine, h engine.Hold) engine.Booking {
		return awaitMoney(t, e, must(e.Book(t.Context(), payWith(h, "pm_card_visa")))(t).BookingID, engine.PaymentCaptured)
	}
	cancel := func(b engine.Booking, seats ...string) {
		must(e.CancelBooking(t.Context(), engine.CancelRequest{BookingID: b.BookingID, SeatIDs: seats}))(t)
		enginetest.Drain(t, e)
	}
	pay(e, hold(t, e, event, "A-1"))
	cancel(pay(e, hold(t, e, event, "A-2")))
	refundedTwice := pay(e, hold(t, e, event, "A-3", "A-4", "A-5"))
	cancel(refundedTwice, "A-3")
	paidLater := hold(t, e, event, "A-6")
	raw := backupOf(t, e)

	cancel(refundedTwice, "A-4")
	pay(e, paidLater)
	heldLater := hold(t, e, event, "A-7", "A-8")
	cancel(pay(e, heldLater), "A-7")
	cancel(pay(e, hold(t, e, event, "A-9"))) // lost, but the buyer has the money back
	if _, err := e.Book(t.Context(), payWith(hold(t, e, event, "A-10"), "pm_card_chargeDeclined")); err == nil {
		t.Fatal("a declined card has paid")
	}
	if got := mismatches(t, e, since); len(got.Items) > 0 || got.Compared != 7 {
		t.Errorf("before the restore: %+v", got)
	}
	noError(t, e.Close())

	cfg := engine.Config{Dir: filepath.Join(t.TempDir(), "restored"), Payments: providers}
	must(engine.Restore(t.Context(), bytes.NewReader(raw), cfg.Dir, engine.RestoreOptions{Live: true}))(t)
	e = enginetest.OpenOnDisk(t, enginetest.WithConfig(cfg))
	pay(e, hold(t, e, event, "A-7")) // it gets the number that a lost hold had
	type row struct {
		kind                 ledger.MismatchKind
		hold, event, booking string
		difference           engine.Money
	}
	var rows []row
	got := mismatches(t, e, since)
	for _, m := range got.Items {
		rows = append(rows, row{m.Kind, m.HoldID, m.EventID, m.BookingID, m.Difference})
	}
	want := []row{
		{ledger.NoBooking, heldLater.HoldID, "", "", euros(5000)},
		{ledger.NoBooking, paidLater.HoldID, event, "", euros(5000)},
		{ledger.UnknownRefund, refundedTwice.HoldID, event, refundedTwice.BookingID, euros(5000)},
	}
	if !slices.Equal(rows, want) || !slices.Equal(got.Unsupported, []string{"cash", "till"}) {
		t.Errorf("after the restore: got %+v without %v, want %+v", rows, got.Unsupported, want)
	}

	for q, field := range map[ledger.MismatchQuery]string{{}: "since", {Since: since, After: "paypal:"}: "after", {Since: since, After: "stripe:page 2"}: "after"} {
		_, err := e.Admin().PaymentMismatches(t.Context(), q)
		wantInvalid(t, "a malformed query", err, field)
	}
}

func backupOf(t testing.TB, e *engine.Engine) []byte {
	t.Helper()
	var b bytes.Buffer
	enginetest.Eventually(t, "a backup", func() bool { // a backup fails while a group changes its leader
		b.Reset()
		err := e.Backup(t.Context(), &b)
		if err != nil && !errors.Is(err, engine.ErrNoQuorum) {
			t.Fatal(err)
		}
		return err == nil
	})
	return b.Bytes()
}

func wantInvalid(t testing.TB, what string, err error, field string) {
	t.Helper()
	var bad *engine.InvalidError
	if !errors.As(err, &bad) || bad.Field != field || engine.OutcomeOf(err) != engine.OutcomeNotApplied {
		t.Errorf("%s: %v, want an InvalidError of %s", what, err, field)
	}
}

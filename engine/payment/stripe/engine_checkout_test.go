package stripe_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/payment/stripe"
	"github.com/usherhq/usher/internal/fakestripe"
)

// TestBuyersReadWhatTheyCanDo: when Stripe refuses a payment, the error tells buyers what they can do, and
// their seats stay held.
func TestBuyersReadWhatTheyCanDo(t *testing.T) {
	t.Parallel()
	e, id, _ := openEngine(t, stripe.Config{APIKey: "sk_test_1"}, fakestripe.Config{})
	h := hold(t, e, id, "A-1")
	_, err := e.Book(t.Context(), payWith(h, "pm_missing"))
	var failed *engine.PaymentFailedError
	if !errors.As(err, &failed) || failed.Reason == "" || strings.Contains(failed.Reason, "pm_missing") || failed.Amount != nil {
		t.Fatal(err)
	}
	if got := must(e.HoldByID(t.Context(), h.HoldID))(t); got.Status != engine.HoldHeld || got.Payment.Reason != failed.Reason {
		t.Errorf("%+v", got)
	}
	wantIs(t, "Book", errOf(e.Book(t.Context(), payWith(h, "pm_card_visa"))), nil)
}

// TestTemporaryDeclineKeepsTheHold: the buyer pays the same hold again, and is charged once.
func TestTemporaryDeclineKeepsTheHold(t *testing.T) {
	t.Parallel()
	e, id, fake := openEngine(t, fastStripe, fakestripe.Config{})
	h := hold(t, e, id, "A-1")
	_, err := e.Book(t.Context(), payWith(h, "pm_card_chargeDeclinedIssuerNotAvailable"))
	if declined, ok := errors.AsType[*engine.PaymentDeclinedError](err); !ok || !declined.StillHeld || payment.DeclineCode(declined.Reason) != "try_again" {
		t.Fatal(err)
	}
	b := must(e.Book(t.Context(), payWith(h, "pm_card_visa")))(t)
	wantMoney(t, e, b, engine.PaymentCaptured, 0)
	if total := fake.Totals(); total.Captured.Count != 1 || total.Authorized.Count != 0 {
		t.Errorf("%+v", total)
	}
}

// TestPricesThatNobodyCanCharge: a price that no payment method accepts is refused when the event is
// created, with an error that says what can be charged.
func TestPricesThatNobodyCanCharge(t *testing.T) {
	t.Parallel()
	// Only its price check is used, which sends no requests.
	p := must(stripe.New(stripe.Config{APIKey: "sk_test_1", BaseURL: "http://127.0.0.1:1"}))(t)
	external := must(payment.NewExternal())(t)
	for name, tt := range map[string]struct {
		methods map[string]payment.Provider
		price   engine.Money
		wants   []string // texts in the error; none: the event is created
	}{
		"too little":            {map[string]payment.Provider{"stripe": p}, euros(49), []string{"prices.seated.amount", "0.49 EUR", "0.50 EUR", "stripe"}},
		"the least":             {map[string]payment.Provider{"stripe": p}, euros(50), nil},
		"nothing":               {map[string]payment.Provider{"stripe": p}, engine.Money{Currency: "EUR"}, nil},
		"not to the last digit": {map[string]payment.Provider{"stripe": p}, engine.Money{Amount: 4501, Currency: "KWD"}, []string{"4.501 KWD"}},
		"another takes it":      {map[string]payment.Provider{"stripe": p, "external": external}, euros(49), nil},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			e, _ := openHall(t, tt.methods)
			_, err := e.CreateEvent(t.Context(), engine.EventSpec{VenueID: "v", EventDate: "2094-03-01", ChartID: "hall", Prices: map[string]engine.Money{"seated": tt.price, "standing": {Currency: tt.price.Currency}}})
			var invalid *engine.InvalidError
			if (err != nil) != (tt.wants != nil) || err != nil && !errors.As(err, &invalid) {
				t.Fatal(err)
			}
			for _, want := range tt.wants {
				if !strings.Contains(err.Error(), want) {
					t.Errorf("%q does not say %q", err, want)
				}
			}
		})
	}
}

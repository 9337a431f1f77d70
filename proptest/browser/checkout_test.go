//go:build slow && !race

package browser

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/payment"
)

// TestBrowserCheckout checks how the page shows a payment that is slow (also over a reload),
// declined, failed, late, or stopped by the buyer. It also cancels one seat of a booking, and then
// the rest. USHER_SHOTS names a directory for pictures of the page.
func TestBrowserCheckout(t *testing.T) {
	path := findBrowser(t)
	bank := &slowProvider{Sandbox: payment.NewSandbox(0), clock: enginetest.NewRunningClock()}
	s := openStadium(t, engine.Config{Payments: map[string]payment.Provider{"sandbox": bank}, PaymentGrace: 2 * time.Second, Clock: bank.clock})
	s.sellEarlierNight()
	p := openPage(t, path, s)
	p.until(`$('usher-seat-map').dataset.live === 'live' && $('#curtain').hidden`)
	for _, step := range []struct {
		name string
		do   func(p *browserPage, b *slowProvider)
	}{
		{"a payment that takes its time outlasts a reload, and is declined", paysSlowlyAndIsDeclined},
		{"a payment that fails leaves the hold", failsToPay},
		{"a late payment is booked if it still can be", paysTooLate},
		{"one seat is cancelled with the keyboard, then the rest", cancelsSomeThenAll},
		{"who stops a payment is told what becomes of the money", stopsPaying},
	} {
		if !t.Run(step.name, func(t *testing.T) { p.t, p.s.t = t, t; step.do(p, bank) }) {
			break // the steps build on each other
		}
	}
	p.t, p.s.t = t, t
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, m := range p.console {
		if !strings.Contains(m.Text, "Failed to load resource") { // refusals are HTTP errors
			t.Errorf("console: %s %s (%s:%d)", m.Type, m.Text, m.URL, m.Line)
		}
	}
}

// sellEarlierNight creates an event with prices. The page opens it first, because it is earlier.
func (s *stadium) sellEarlierNight() {
	s.t.Helper()
	prices := map[string]any{}
	for _, c := range s.must("GET", "/v1/charts/metalist", "", nil, 200)["categories"].([]any) {
		prices[c.(map[string]any)["name"].(string)] = map[string]any{"amount": 4500, "currency": "EUR"}
	}
	body, err := json.Marshal(map[string]any{"venue_id": "metalist", "event_date": "2030-04-01", "chart_id": "metalist", "name": "A priced night", "prices": prices})
	if err != nil {
		s.t.Fatal(err)
	}
	s.event = s.must("POST", "/v1/events", "application/json", body, 201)["event_id"].(string)
}

// slowProvider is a sandbox whose results the test decides.
type slowProvider struct {
	*payment.Sandbox
	clock  *enginetest.Clock
	mu     sync.Mutex
	answer providerAnswer
}

type providerAnswer int

const (
	answerUndecided providerAnswer = iota
	answerPays
	answerDeclines
	answerFails
	answerVoids
)

func (b *slowProvider) setAnswer(m providerAnswer) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.answer = m
}

func (b *slowProvider) currentAnswer() providerAnswer {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.answer
}

// Authorize returns the result that the test has set.
func (b *slowProvider) Authorize(ctx context.Context, c payment.Charge) (payment.Payment, error) {
	id := "bank_" + c.Key
	switch b.currentAnswer() {
	case answerDeclines:
		return payment.Payment{ID: id, Status: payment.Declined, Amount: c.Amount, Reason: "Insufficient funds."}, nil
	case answerFails:
		return payment.Payment{}, fmt.Errorf("%w: no such card", payment.ErrRejected)
	case answerPays:
		return b.Sandbox.Authorize(ctx, payment.Charge{Key: c.Key, Reference: c.Reference, Amount: c.Amount})
	}
	return payment.Payment{ID: id, Status: payment.Pending, Amount: c.Amount, Next: json.RawMessage(`{"wait":true}`)}, nil
}

// Lookup asks for the result of a pending payment again.
func (b *slowProvider) Lookup(ctx context.Context, c payment.Charge) (payment.Payment, error) {
	if strings.HasPrefix(c.PaymentID, "bank_") {
		c.PaymentID = ""
	}
	p, err := b.Sandbox.Lookup(ctx, c)
	if err != nil && b.currentAnswer() != answerFails {
		return b.Authorize(ctx, c)
	}
	return p, err
}

// Void returns an error while the provider is undecided, because the money may still come.
func (b *slowProvider) Void(ctx context.Context, c payment.Call) (payment.Payment, error) {
	if b.currentAnswer() == answerVoids {
		return payment.Payment{Status: payment.Voided}, nil
	}
	return payment.Payment{}, payment.ErrUnknownPayment
}

// holdTwo holds two neighbouring seats that it clicks on the map, and returns the first.
func (p *browserPage) holdTwo(row int) int {
	p.t.Helper()
	first := p.seat("north-14", row)
	p.clickSeat(first)
	p.clickSeat(first + 1)
	p.until(`$$('.chosen li').length === 2`)
	p.press("hold")
	p.phase("held")
	return first
}

func (p *browserPage) notice(want string) {
	p.t.Helper()
	p.until(fmt.Sprintf(`$('#basket .notice')?.textContent.includes(%q)`, want))
}

func paysSlowlyAndIsDeclined(p *browserPage, b *slowProvider) {
	first := p.holdTwo(3)
	p.shot("checkout-held")
	p.press("book")
	p.phase("paying")
	p.until(`/^\d+:[0-5]\d$/.test($('.timer')?.textContent)`)
	p.notice("has not been confirmed yet")
	p.shot("checkout-paying")
	if err := chromedp.Do(p.ctx, chromedp.Reload()); err != nil {
		p.t.Fatal(err)
	}
	p.until(`$('usher-seat-map').dataset.live === 'live'`)
	p.phase("paying")
	p.awaitServerStatus(first, "held")
	b.setAnswer(answerDeclines)
	p.phase("choosing")
	p.notice("The payment was declined")
	p.shot("checkout-declined")
	p.awaitServerStatus(first, "available")
}

func failsToPay(p *browserPage, b *slowProvider) {
	b.setAnswer(answerFails)
	p.press("again") // the same seats
	p.until(`$$('.chosen li').length === 2`)
	p.press("hold")
	p.phase("held")
	p.press("book")
	p.notice("payment failed")
	p.phase("held")
	p.shot("checkout-failed")
	p.awaitServerStatus(p.seat("north-14", 3), "held")
}

func paysTooLate(p *browserPage, b *slowProvider) {
	b.setAnswer(answerUndecided)
	p.press("book")
	p.phase("paying")
	b.clock.Advance(10 * time.Minute) // the hold lasts eight
	p.phase("late")
	p.notice("checking the payment")
	p.shot("checkout-late")
	first := p.seat("north-14", 3)
	p.awaitServerStatus(first, "available")
	b.setAnswer(answerPays)
	p.phase("booked")
	p.notice("came late")
	p.until(`$$('svg.qr').length === 2 && $('.total strong').textContent === '€90.00'`)
	p.shot("checkout-late-booked")
	p.awaitServerStatus(first, "booked")
}

func cancelsSomeThenAll(p *browserPage, _ *slowProvider) {
	first := p.seat("north-14", 3)
	p.press("cancel")
	p.until(`focused.matches('.return-form input')`)
	p.keys(" ") // the first seat
	p.until(`$('[data-key=cancel-now]').textContent === 'Cancel one seat, €45.00 back'`)
	p.shot("checkout-cancel")
	p.keys(kb.Enter)
	p.notice("€45.00")
	p.until(`$$('.chosen li').length === 1`)
	p.shot("checkout-cancelled")
	p.awaitServerStatus(first, "available")
	p.awaitServerStatus(first+1, "booked")
	p.press("cancel")
	p.press("cancel-now") // the only seat left need not be chosen
	p.phase("choosing")
	p.awaitServerStatus(first+1, "available")
}

func stopsPaying(p *browserPage, b *slowProvider) {
	b.setAnswer(answerUndecided)
	first := p.holdTwo(5)
	p.press("book")
	p.phase("paying")
	b.setAnswer(answerVoids)
	p.press("release")
	p.phase("choosing")
	p.notice("you have paid nothing")
	p.shot("checkout-stopped")
	p.awaitServerStatus(first, "available")
}

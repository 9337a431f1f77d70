//go:build slow

package highdemand

import (
	"fmt"
	"testing"
	"time"

	"github.com/usherhq/usher/internal/fakestripe"
)

// TestStripeScenarios plays sales of a minute, and prints a table of the results. docs/operations/payments.md rests on them.
func TestStripeScenarios(t *testing.T) {
	const minute, bank = time.Minute, 20 * time.Second
	table := "| Sales | Requests per sale | Of them creations | 429s | Approved to booked: median | p90 | max |\n|---|---|---|---|---|---|---|\n"
	for _, c := range []struct {
		name string
		stripeScenario
		within time.Duration // the longest wait allowed, in virtual time
	}{
		{"19/s without 3-D Secure, slow responses", stripeScenario{perSecond: 19, lasts: minute, slow: true}, 0},
		{"15/s", stripeScenario{perSecond: 15, lasts: minute, bank: bank}, 2 * time.Second},
		{"15/s, slow responses", stripeScenario{perSecond: 15, lasts: minute, bank: bank, slow: true}, 2 * time.Second},
		{"15/s, a third of the webhooks lost", stripeScenario{perSecond: 15, lasts: minute, bank: bank, loseEvery: 3}, 2 * time.Second},
		{"15/s, no webhooks", stripeScenario{perSecond: 15, lasts: minute, bank: bank, loseEvery: 1}, 2 * time.Second},
		{"15/s, restart after 30 s", stripeScenario{perSecond: 15, lasts: minute, bank: bank, restartAt: minute / 2}, 2 * time.Second},
	} {
		r := playStripe(t, c.stripeScenario)
		all := 0.0
		waits := "| |"
		for op := range r.requests {
			all += r.perSale(op)
		}
		if c.bank > 0 {
			waits = fmt.Sprintf("%.2f s | %.2f s | %.2f s", r.wait(50).Seconds(), r.wait(90).Seconds(), r.wait(100).Seconds())
		}
		table += fmt.Sprintf("| %s | %.1f | %.2f | %d | %s |\n", c.name, all, r.perSale(fakestripe.Create), r.refused, waits)
		if r.refused > 0 || c.bank > 0 && r.wait(100) >= c.within {
			t.Errorf("%s: %d requests were refused; waits: %s", c.name, r.refused, waits)
		}
	}
	t.Log("\n" + table)
}

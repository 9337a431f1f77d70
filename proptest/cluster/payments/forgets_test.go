//go:build slow && !race

package payments

import (
	"fmt"
	"strings"
	"testing"

	"github.com/usherhq/usher/internal/fakestripe"
	"github.com/usherhq/usher/proptest/process"
)

// TestBankThatForgetsIsDetected runs one step of TestCheckoutKilledAtEveryStep with a provider that
// forgets its idempotency keys. The restarted node finds no payment for its checkout and makes another,
// so the buyer's money is reserved twice. Both the final state and the sums have to show that.
func TestBankThatForgetsIsDetected(t *testing.T) {
	t.Parallel()
	s := newKillStage(t, 1, process.Config{Alone: true})
	s.provider.forgetsKeys.Store(true)
	d := paying(after, fakestripe.Confirm, visa, false)(s)
	var got checkoutEnd
	s.c.Eventually(func() (err error) {
		got, err = d.endState()
		if err == nil && got.booking != endsSold.booking {
			err = fmt.Errorf("the checkout has not ended yet: %+v", got)
		}
		return err
	})
	if got == endsSold || !strings.HasPrefix(got.bank, "requires_capture and ") {
		t.Errorf("the provider forgot a key, so money must be reserved twice, but the checkout ended as %+v", got)
	}
	var c complaints
	s.sums().compare(&c, s.provider.Payments(), s.prices)
	if len(c) == 0 || !strings.Contains(strings.Join(c, "\n"), "a payment was left requires_capture") {
		t.Errorf("the comparison must notice money that stays reserved, but reported %q", c)
	}
	<-d.paid
}

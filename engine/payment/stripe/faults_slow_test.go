//go:build slow

package stripe_test

import (
	"fmt"
	"testing"

	"github.com/usherhq/usher/internal/fakestripe"
)

// TestEveryRequestGoesWrongInEveryWay: whatever fault hits one request, before or after it is
// handled, repeating the call leads to the same result, and money moves once.
func TestEveryRequestGoesWrongInEveryWay(t *testing.T) {
	for _, op := range []fakestripe.Op{fakestripe.Create, fakestripe.Retrieve, fakestripe.Confirm, fakestripe.Capture, fakestripe.Cancel, fakestripe.Refund} {
		for name, kind := range map[string]fakestripe.Kind{
			"hang": fakestripe.Hang, "500": fakestripe.Fail, "500 kept": fakestripe.FailKept, "drop": fakestripe.Drop,
			"busy": fakestripe.Busy, "rate limit": fakestripe.Limited,
		} {
			t.Run(fmt.Sprintf("%s before %s", name, op), func(t *testing.T) {
				hook, went := once(op, kind)
				p, fake := start(t, fakestripe.Config{Before: hook})
				life(t, p, fake)
				if !went.Load() {
					t.Error("nothing went wrong")
				}
			})
			t.Run(fmt.Sprintf("%s after %s", name, op), func(t *testing.T) {
				hook, went := once(op, kind)
				p, fake := start(t, fakestripe.Config{After: hook})
				life(t, p, fake)
				if !went.Load() {
					t.Error("nothing went wrong")
				}
			})
		}
	}
}

package checkout

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"
)

// A call's context ends in the same way whether the provider has waited for it, has derived another from it, or only asks Err.
func TestCallContextEnds(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		end  func(c *callContext, closeEngine func())
		want error
	}{
		"cancelled": {func(c *callContext, _ func()) { c.cancel() }, context.Canceled},
		"closed":    {func(_ *callContext, closeEngine func()) { closeEngine() }, context.Canceled},
		"timed out": {func(*callContext, func()) { time.Sleep(callTimeout) }, context.DeadlineExceeded},
	} {
		for _, derived := range []bool{false, true} {
			synctest.Test(t, func(t *testing.T) {
				parent, closeEngine := context.WithCancel(t.Context())
				defer closeEngine()
				call := &callContext{parent: parent, deadline: time.Now().Add(callTimeout)}
				if err := call.Err(); err != nil || call.real != nil {
					t.Errorf("%s: at first the error is %v; has a timer: %v", name, err, call.real != nil)
				}
				ctx := context.Context(call)
				if derived {
					var cancel func()
					ctx, cancel = context.WithCancel(call)
					defer cancel()
				}
				c.end(call, closeEngine)
				synctest.Wait()
				if err := ctx.Err(); !errors.Is(err, c.want) {
					t.Fatalf("%s, derived %v: %v, want %v", name, derived, err, c.want)
				}
				<-ctx.Done()
			})
		}
	}
}

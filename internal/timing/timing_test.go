package timing

import (
	"context"
	"maps"
	"testing"
	"testing/synctest"
	"time"
)

func TestWaitsAddUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		epoch = time.Now()
		call := Measure(t.Context())
		ctx, cancel := context.WithCancel(call)
		defer cancel()
		for _, s := range []Stage{Log, Payment, Log} {
			w := Begin(ctx, s)
			time.Sleep(time.Second)
			w.End()
			time.Sleep(time.Minute)
		}
		if got := maps.Collect(call.Spent()); !maps.Equal(got, map[Stage]time.Duration{Log: 2 * time.Second, Payment: time.Second}) {
			t.Errorf("got %v", got)
		}
	})
}

func TestWaitsDoNotAllocate(t *testing.T) {
	for _, ctx := range []context.Context{t.Context(), Measure(t.Context())} {
		if n := testing.AllocsPerRun(100, func() { Begin(ctx, Log).End() }); n != 0 {
			t.Errorf("%v allocations with a %T", n, ctx)
		}
	}
}

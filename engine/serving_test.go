package engine_test

import (
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/internal/serving"
)

// TestPublishedAllocatesNothing: a server asks this for each read of a seat map.
func TestPublishedAllocatesNothing(t *testing.T) {
	e, id := open(t, engine.Config{Groups: 1})
	ctx := t.Context()
	allocations := testing.AllocsPerRun(100, func() {
		if published, err := serving.Of(e).Published(ctx, id); err != nil || !published {
			t.Errorf("published: %v, %v", published, err)
		}
	})
	if allocations != 0 {
		t.Errorf("%v allocations", allocations)
	}
}

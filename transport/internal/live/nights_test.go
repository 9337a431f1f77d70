package live

import (
	"testing"

	"golang.org/x/time/rate"
)

func TestMapsOfNightsAreBounded(t *testing.T) {
	b := newNightsBudget()
	b.opens.SetLimit(rate.Inf)
	var release func()
	for range maxNightsMaps {
		release = must(b.takeMap())
	}
	if _, err := b.takeMap(); err != errTooManyMaps {
		t.Fatalf("one map too many: %v", err)
	}
	release()
	release() // it counts once
	must(b.takeMap())
	if _, err := b.takeMap(); err != errTooManyMaps {
		t.Fatalf("one map too many, after a release: %v", err)
	}
}

//go:build !race

// Under the race detector, a sync.Pool drops a random quarter of its items, so counts of allocations mean nothing.

package calls

import (
	"testing"

	"github.com/usherhq/usher/transport/internal/request"
)

// TestRequestIDsCostClaimsNoAllocation compares claims that need an id with those that bring one.
func TestRequestIDsCostClaimsNoAllocation(t *testing.T) {
	s := serverOf(decided{})
	allocations := func(id string) float64 {
		return testing.AllocsPerRun(20, func() {
			claims := make([]*Call, 256)
			for i := range claims {
				claims[i] = readCall(request.ReadObject(realFrame), nil, id)
			}
			s.Decide(t.Context(), claims, func(int, Frame) {})
		}) / 256
	}
	if given, random := allocations("batch.1"), allocations(""); random > given+0.1 {
		t.Errorf("%.2f allocations for each claim, and %.2f with a new id", given, random)
	}
}

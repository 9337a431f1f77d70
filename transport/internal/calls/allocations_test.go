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

func TestBasketIsReadWithNoMoreAllocationsThanSeats(t *testing.T) {
	allocations := func(frame string) float64 {
		text := ReadCall(request.ReadObject(frame), nil).body
		return testing.AllocsPerRun(100, func() {
			body := request.ReadObject(text)
			body.Share()
			request.Reservation(body, func() string { return body.Text("holder_id") })
			if err := body.Done(); err != nil {
				t.Fatal(err)
			}
			body.Free()
		})
	}
	if seats, basket := allocations(plainFrame), allocations(basketFrame); basket > seats {
		t.Errorf("%.0f allocations for two seats, and %.0f for three items", seats, basket)
	}
}

//go:build slow

package limits

import (
	"fmt"
	"testing"
)

// TestManyCallers: when there is no room for all callers, those who have used most are still limited.
func TestManyCallers(t *testing.T) {
	l := newLimiter(t, map[Limit]int{HolderJoins: 5, AddressJoins: -1})
	greedy := buyerCaller("greedy", "198.51.100.1")
	for range 5 {
		if err := l.Join(greedy); err != nil {
			t.Fatal(err)
		}
	}
	for i := range 3_000_000 {
		if err := l.Join(buyerCaller(fmt.Sprint(i), "198.51.100.1")); err != nil {
			t.Fatal(i, err)
		}
	}
	if by, _ := refusedBy(t, l.Join(greedy)); by != "holder-joins" {
		t.Error("forgotten")
	}
}

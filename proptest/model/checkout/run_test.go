package checkout

import (
	"testing"

	"pgregory.net/rapid"

	"github.com/usherhq/usher/proptest/internal/property"
	_ "github.com/usherhq/usher/shard/ballast" // fewer collections
)

// TestSagasAgainstProvider runs checkouts with a provider that misbehaves in every way, and with leaders that
// crash between any two steps. It compares the log with the provider. To run it for longer:
//
//	go test ./proptest/model/checkout -run SagasAgainstProvider -rapid.checks=100000
func TestSagasAgainstProvider(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		if _, err := Play(property.Rapid(t), Steps); err != nil {
			t.Fatal(err)
		}
	})
}

// TestSagasFromSeeds is the same without rapid. A few mutants survive over 9,000 runs.
func TestSagasFromSeeds(t *testing.T) {
	t.Parallel()
	property.Seeds(t, 150, 10_000, reach, func(d property.Dice) (property.Tally, error) { return Play(d, Steps) })
}

// reach is how often each of these must occur in the full rounds, or the runs would not test it.
var reach = map[string]int{
	"paying to booked": 500, "paying to captured": 200, "paying to declined": 100, "paying to failed": 40, "paying to unwinding": 1,
	"booked to captured": 400, "booked to refunding": 4, "booked to uncollected": 20, "lapsed to booked": 15, "lapsed to captured": 8, // wording:keep
	"lapsed to unwinding": 25, "lapsed to voided": 200, "declined to booked": 3, "declined to captured": 2, "declined to unwinding": 5, // wording:keep
	"declined to lapsed": 3, "seats gone": 4, "seats had again, replayed false": 4, // wording:keep
	"unwinding to voided": 400, "unwinding to refunded": 70, "refunding to captured": 25, "refunding to refunded": 300, "voided to unwinding": 5,
	"died at phase 0": 2000, "died at phase 1": 50, "died at phase 2": 800, "died at phase 3": 150, "take over": 1000, "fresh": 500, "late report": 200,
	"notice": 800, "notice of another sum": 3, "notice again": 100, "report lost": 60, "wrong amount": 40, "rejected": 80, "let go": 50, "declined, then paid": 30, "voided before it was": 150,
	"dispute 1": 100, "dispute 2": 40, "dispute 3": 40,
	"try again": 10, "of before": 150, "landed": 800, "released while paying": 30,
	"refunds on their way": 100, "refunds failed": 30, "refunds failed late": 100, "fate 7 of authorize": 30, "fate 7 of capture": 6, "fate 7 of refund": 6, "fate 7 of void": 30,
	"fate 1 of authorize": 30, "fate 2 of authorize": 30, "fate 3 of authorize": 30, "fate 4 of authorize": 30, "fate 5 of authorize": 30,
	"fate 1 of capture": 6, "fate 2 of capture": 6, "fate 3 of capture": 6, "fate 4 of capture": 6, "fate 5 of capture": 6, "fate 6 of capture": 6,
	"fate 1 of refund": 6, "fate 2 of refund": 6, "fate 3 of refund": 6, "fate 4 of refund": 6, "fate 5 of refund": 6, "fate 6 of refund": 6,
	"fate 1 of void": 30, "fate 2 of void": 30, "fate 3 of void": 30, "fate 4 of void": 30, "fate 5 of void": 30, "fate 6 of void": 10,
}

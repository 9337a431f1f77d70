//go:build slow

package bench

import (
	"testing"

	"github.com/usherhq/usher/cmd/usher/internal/bench/harness"
	"github.com/usherhq/usher/engine/chart"
)

func TestWrongSeatsInAResponseAreNoticed(t *testing.T) {
	stage := &harness.Stage{Index: chart.NewIndex(harness.Stadium(60))}
	for i := range uint32(60) {
		stage.SeatIDs = append(stage.SeatIDs, stage.Index.ID(i))
	}
	for got, want := range map[string][2]bool{ // for named seats, and for the best available
		`"s0-1-1","s0-1-2"`:  {true, true},
		`"s0-1-3","s0-1-4"`:  {false, true},
		`"s0-1-1","s0-1-3"`:  {},
		`"s0-1-30","s0-2-1"`: {},
		`"s0-1-1"`:           {},
		``:                   {},
	} {
		for i, named := range [][]string{stage.SeatIDs[:2], nil} {
			sale := apiSale{realStage: &realStage{Stage: stage}, best: named == nil}
			err := sale.record([]apiBuyer{{buyer: buyer{event: harness.NewEvent("", 60), seats: named}, got: got}})
			if (err == nil) != want[i] {
				t.Errorf("[%s] for %v: %v", got, named, err)
			}
		}
	}
}

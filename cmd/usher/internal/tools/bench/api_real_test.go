//go:build slow

package bench

import (
	"testing"

	"github.com/usherhq/usher/engine/chart"
)

func TestWrongSeatsInAResponseAreNoticed(t *testing.T) {
	stage := &stage{Index: chart.NewIndex(Stadium(60))}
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
			sale := apiSale{realStage: &realStage{stage: stage}, best: named == nil}
			err := sale.record([]apiBuyer{{event: NewEvent("", 60), seats: named, got: got}})
			if (err == nil) != want[i] {
				t.Errorf("[%s] for %v: %v", got, named, err)
			}
		}
	}
}

package seating

import (
	"math/rand/v2"
	"testing"
)

func TestTallyRulesOutOnlyWhatIsNotFound(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	ruledOut := 0
	for range 300 {
		spec := randomHouse(r)
		p := planFrom(t, spec)
		free := randomFree(r, p.Seats())
		tally := p.Tally(free)
		for range 20 {
			q := randomBest(r, spec)
			if !tally.RulesOut(q) {
				continue
			}
			ruledOut++
			if seats, ok := p.FindBest(q, free, OrphansAllow, nil); ok {
				t.Fatalf("%+v is ruled out by %+v, and finds %v", *q, tally, seats)
			}
		}
	}
	if ruledOut < 500 {
		t.Errorf("only %d requests were ruled out", ruledOut)
	}
}

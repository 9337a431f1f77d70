package buyer

import (
	"math/rand/v2"
	"slices"
	"testing"
)

func TestVisit(t *testing.T) {
	for name, c := range map[string]struct {
		habits   Habits
		outcomes []Outcome
		want     []Step
		party    uint8
	}{
		"pays":          {Habits{}, []Outcome{Refused, Held, Done}, []Step{Claim, Claim, Pay}, 2},
		"releases":      {Habits{Releases: 1}, []Outcome{Held, Done}, []Step{Claim, Release}, 2},
		"abandons":      {Habits{Abandons: 1}, []Outcome{Held, Done}, []Step{Claim, Abandon}, 2},
		"loses a lease": {Habits{Tries: 2}, []Outcome{Held, Refused, Refused}, []Step{Claim, Pay, Claim}, 2},
		"shrinks":       {Habits{Tries: 3, Shrinks: 1}, []Outcome{NoRoom, NoRoom, NoRoom}, []Step{Claim, Claim, Claim}, 1},
	} {
		var got []Step
		b := Buyer{Party: 2}
		err := b.Visit(t.Context(), &c.habits, rand.New(rand.NewPCG(1, 2)), func(s Step) (Outcome, error) {
			got = append(got, s)
			return c.outcomes[len(got)-1], nil
		})
		if err != nil || !slices.Equal(got, c.want) || b.Party != c.party {
			t.Errorf("%s: steps %v of %+v, %v", name, got, b, err)
		}
	}
}

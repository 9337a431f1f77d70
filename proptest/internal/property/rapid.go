package property

import (
	"sync"
	"testing"

	"pgregory.net/rapid"
)

type rapidDice struct{ *rapid.T }

func Rapid(t *rapid.T) Dice { return rapidDice{t} }

var generators sync.Map // *rapid.Generator[int] by n: creating one costs more than a draw

func (d rapidDice) Roll(n int) int {
	g, ok := generators.Load(n)
	if !ok {
		g, _ = generators.LoadOrStore(n, rapid.IntRange(0, n-1))
	}
	return g.(*rapid.Generator[int]).Draw(d.T, "roll")
}

// Check lets rapid play runs that begin with open.
func Check[R Run](t *testing.T, open func(Dice) (R, error)) {
	t.Helper()
	rapid.Check(t, func(t *rapid.T) {
		x, err := open(Rapid(t))
		if err != nil {
			t.Fatal(err)
		}
		Repeat(t, x)
	})
}

// Repeat lets rapid choose the actions of a run whose dice are [Rapid], and calls Verify after each action.
func Repeat(t *rapid.T, x Run) {
	action := func(do func() error) func(*rapid.T) {
		return func(t *rapid.T) {
			if err := do(); err != nil {
				t.Fatal(err)
			}
		}
	}
	// Rapid calls the action with the empty name after every other action.
	actions := map[string]func(*rapid.T){"": action(x.Verify)}
	for name, do := range x.Actions() {
		actions[name] = action(do)
	}
	t.Repeat(actions)
	action(x.Thaw)(t)
}

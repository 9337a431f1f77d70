package chance

import (
	"sync"

	"pgregory.net/rapid"
)

// rapidDice implements Dice with rapid.
type rapidDice struct{ *rapid.T }

// Rapid returns dice whose numbers come from rapid, which shrinks them after a failure.
func Rapid(t *rapid.T) Dice { return rapidDice{t} }

var generators sync.Map // *rapid.Generator[int] by n: creating one costs more than a draw

func (d rapidDice) Roll(n int) int {
	g, ok := generators.Load(n)
	if !ok {
		g, _ = generators.LoadOrStore(n, rapid.IntRange(0, n-1))
	}
	return g.(*rapid.Generator[int]).Draw(d.T, "roll")
}

// Repeat lets rapid choose the actions and random numbers of a run, and calls Verify after each action.
func Repeat(t *rapid.T, x Run, dice *Dice) {
	actions := map[string]func(*rapid.T){"": func(t *rapid.T) {
		if err := x.Verify(); err != nil {
			t.Fatal(err)
		}
	}}
	for name, do := range x.Actions() {
		actions[name] = func(t *rapid.T) {
			*dice = rapidDice{t}
			if err := do(); err != nil {
				t.Fatal(err)
			}
		}
	}
	t.Repeat(actions)
	if err := x.Thaw(); err != nil {
		t.Fatal(err)
	}
}

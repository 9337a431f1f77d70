// Package property runs property tests: it provides their random numbers, and says how long they run.
//
// A property test takes all random decisions from [Dice]. So the same test can run with rapid, which
// shrinks failures ([Check]), from a seed, which repeats a run ([Seeds]), and from the bytes of
// a fuzzer, which follows code coverage ([Fuzz]). [Rounds] makes tests short in `go test`, and
// gives them their full length with the build tag slow. All seeds are fixed, rapid's too, unless [SeedVariable] is set.
package property

import (
	"fmt"
	"math/rand/v2"
)

type Dice interface {
	// Roll returns a number from 0 to n-1; n is at least 1.
	Roll(n int) int
}

type seeded struct{ *rand.Rand }

func Seeded(seed uint64) Dice { return seeded{rand.New(rand.NewPCG(seed, 0x75736865))} }

func (d seeded) Roll(n int) int { return d.IntN(n) }

// FuzzDice takes its numbers from a fuzzer's bytes. After the last byte it returns zeros.
type FuzzDice struct{ Bytes []byte }

// Roll uses one byte, or two if n is greater than 256.
func (d *FuzzDice) Roll(n int) int {
	v := d.next()
	if n > 256 {
		v = v<<8 | d.next()
	}
	return v % n
}

// fuzzSteps bounds a fuzzer's run. Each step compares the whole state, so 1000 steps can take 20 seconds.
const fuzzSteps = 300

// Repeat calls step until it fails or the bytes or fuzzSteps run out. Afterwards Roll returns only zeros.
//
// To find new inputs, fuzz with -fuzzminimizetime 1x. Otherwise Go spends most of its time minimizing, and reports 0 executions a
// second.
func (d *FuzzDice) Repeat(step func() error) error {
	for n := 0; len(d.Bytes) > 0 && n < fuzzSteps; n++ {
		if err := step(); err != nil {
			return fmt.Errorf("step %d: %w", n, err)
		}
	}
	d.Bytes = nil
	return nil
}

func (d *FuzzDice) next() int {
	if len(d.Bytes) == 0 {
		return 0
	}
	v := d.Bytes[0]
	d.Bytes = d.Bytes[1:]
	return int(v)
}

func OneIn(d Dice, n int) bool { return d.Roll(n) == n-1 }

func Pick[T any](d Dice, from ...T) T { return from[d.Roll(len(from))] }

package rooms

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"testing"

	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/waitroom"
)

// TestForgettingFromSeeds plays in a standalone room before and after a crowd has passed through it.
func TestForgettingFromSeeds(t *testing.T) {
	t.Parallel()
	reach := property.Once("page forgotten", "page forgotten behind a live ticket")
	property.Seeds(t, 1, 10, reach, func(d property.Dice) (property.Tally, error) {
		x, err := NewRun(d)
		for err == nil && !x.isGate() {
			x, err = NewRun(d)
		}
		if err != nil {
			return nil, err
		}
		play := func(steps int) func() error {
			return func() error { return property.Play(steps, property.Stepper(x), x.Thaw) }
		}
		for _, stage := range []func() error{x.Verify, play(30), x.passCrowd, x.runUntilIdle, x.crash, x.Verify, play(40)} {
			if err := stage(); err != nil {
				return x.seen, err
			}
		}
		return x.seen, nil
	})
}

// isGate reports whether anybody may join the first room, and whether it is standalone.
func (x *Run) isGate() bool { return x.models[0].Cfg.Standalone && !x.models[0].Cfg.Invited }

// passCrowd pauses the first room after its opening, and lets five pages of strangers join it. All but one of them leave at once.
func (x *Run) passCrowd() error {
	m := x.models[0]
	x.now = max(x.now, m.Cfg.OpensAt)
	x.beginEntry()
	x.stock.Ended[m.Events[0]] = false
	pause := &waitroom.Set{Mask: waitroom.SetState, State: waitroom.Paused}
	if err := errors.Join(x.apply(pause, m, func() error { return m.Set(x.now, pause) }), x.Verify()); err != nil {
		return err
	}
	lane := uint8(x.Roll(len(m.Lanes)))
	stays := property.Pick(x.Dice, pageTickets, 5*pageTickets-1)
	leave := func(n uint32) error {
		return x.apply(&waitroom.Leave{Ticket: n}, m, func() error { return m.Leave(x.now, n) })
	}

	// A lane is trimmed only up to its first waiting ticket, so the crowd gets one to itself.
	for _, t := range m.Tickets {
		if t.Lane == lane && t.waits() {
			if err := leave(t.No); err != nil {
				return err
			}
		}
	}
	for i := range 5 * pageTickets {
		id := sha256.Sum256(fmt.Append(nil, "stranger ", i))
		join := &waitroom.Join{Entrants: []waitroom.Entrant{{ID: [16]byte(id[:16]), Lane: lane}}}
		err := x.apply(join, m, func() error { _, err := m.Join(x.now, join.Entrants); return err })
		if err == nil && i != stays {
			err = leave(uint32(len(m.Tickets)))
		}
		if err != nil {
			return err
		}
	}
	return x.Verify()
}

package mirror

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/backend"
)

func TestWhenCappedTypesEndALongPoll(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newNode(t)
		at, revision := must(n.SeatVersion(bg, show)), must(n.EventRevision(bg, show))
		onSale, soldOut := backend.CappedTypes{"early": engine.TypeOnSale}, backend.CappedTypes{"early": engine.TypeSoldOut}
		n.b.Settings = func(context.Context, string, engine.EventRevision) (backend.Settings, error) {
			return backend.Settings{Revision: revision, Capped: soldOut}, nil
		}
		for name, c := range map[string]struct {
			has, gets     backend.CappedTypes
			seatsAhead    uint64
			settingsAhead uint32
			waits         time.Duration
		}{
			"outdated":       {has: onSale, gets: soldOut},
			"current":        {has: soldOut, gets: soldOut, waits: pollTimeout},
			"older gateway":  {gets: soldOut, waits: pollTimeout},
			"newer seats":    {has: onSale, gets: onSale, seatsAhead: 1, waits: pollTimeout},
			"newer settings": {has: onSale, gets: onSale, settingsAhead: 1, waits: pollTimeout},
		} {
			known, start := revision, time.Now()
			known.SettingsVersion += c.settingsAhead
			res := must(NewSeatSource(n.b, tick).Seats(bg, SeatsRequest{EventID: show, Epoch: at.Epoch, Version: at.Version + c.seatsAhead, Settings: &known, Capped: c.has, Wait: true}))
			equal(t, name, res.Capped, c.gets)
			equal(t, name, time.Since(start), c.waits)
		}
	})
}

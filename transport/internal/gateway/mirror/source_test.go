package mirror

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/internal/serving"
	"github.com/usherhq/usher/transport/internal/backend"
)

func TestWhenLimitedTypesEndALongPoll(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newNode(t)
		at, revision := must(n.SeatVersion(bg, show)), must(serving.Of(n.Engine).EventRevision(bg, show))
		onSale := serving.LimitedTypes{"early": string(engine.TypeOnSale)}
		soldOut := serving.LimitedTypes{"early": string(engine.TypeSoldOut)}
		n.b.Settings = func(context.Context, string, serving.EventRevision) (backend.Settings, error) {
			return backend.Settings{Revision: revision, Limited: soldOut}, nil
		}
		for name, c := range map[string]struct {
			has, gets     serving.LimitedTypes
			seatsAhead    uint64
			settingsAhead uint32
			waits         time.Duration
		}{
			"outdated":       {has: onSale, gets: soldOut},
			"current":        {has: soldOut, gets: soldOut, waits: pollTimeout},
			"newer seats":    {has: onSale, gets: onSale, seatsAhead: 1, waits: pollTimeout},
			"newer settings": {has: onSale, gets: onSale, settingsAhead: 1, waits: pollTimeout},
		} {
			known := revision
			start := time.Now()
			known.SettingsVersion += c.settingsAhead
			res := must(NewSeatSource(n.b, tick).Seats(bg, SeatsRequest{EventID: show, Epoch: at.Epoch, Version: at.Version + c.seatsAhead, Settings: known, Limited: c.has, Wait: true}))
			equal(t, name, res.Limited, c.gets)
			equal(t, name, time.Since(start), c.waits)
		}
	})
}

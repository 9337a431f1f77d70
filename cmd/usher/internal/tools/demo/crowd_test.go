package demo

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
)

// playFor runs the everyday buyers of a hall as one start of the demo does, on virtual time.
func playFor(t *testing.T, e *engine.Engine, hall *demoHall, length time.Duration) *crowd {
	t.Helper()
	shows := must(openHalls(t.Context(), always(e), &messages{w: t.Output()}, time.Now(), hall))
	c := newCrowd(always(e), shows, 2)
	ctx, cancel := context.WithTimeout(t.Context(), length)
	defer cancel()
	c.run(ctx)
	return c
}

func theatreWith(shows ...showSpec) *demoHall {
	hall := sampleTheatre()
	hall.shows = shows
	return hall
}

// The people who stood in line before a restart take their turns after it, and a visitor among them keeps theirs.
func TestLineMovesAfterARestart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx := t.Context()
		e := enginetest.Open(t)
		hall := theatreWith(showSpec{name: "Hamlet", days: 7, time: "19:30", share: 1}, showSpec{name: "Gala", days: 21, time: "21:00", gated: true})
		gala := playFor(t, e, hall, 10*time.Second).shows[1].id
		must(e.Rooms().SetRoom(ctx, gala, engine.RoomChange{MaxActive: new(10)}))
		visitor := must(e.Join(ctx, engine.JoinRequest{EventID: gala, HolderID: "visitor", Request: &engine.SeatRequest{Quantity: 1}}))
		playFor(t, e, hall, roomOpensIn)
		before := must(e.Rooms().Room(ctx, gala))
		if before.Joined > roomFans+30 {
			t.Errorf("%d people have joined: the lobby was filled twice", before.Joined)
		}

		c := playFor(t, e, hall, 45*time.Second) // less than an unused admission lasts
		if left := must(e.Rooms().Room(ctx, gala)).Over - before.Over; left < 10 || c.counts().Errors > 0 {
			t.Errorf("%d people have finished since the restart: %+v", left, c.counts())
		}
		if place := must(e.QueuePlace(ctx, visitor.Ticket)); place.SessionStarted || place.State == engine.QueueLeft {
			t.Errorf("the visitor's turn was taken: %+v", place)
		}
	})
}

// A show that an earlier start has filled gets free seats again.
func TestBuyersReturnSeatsOfAnEarlierStart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		e := enginetest.Open(t)
		c := playFor(t, e, theatreWith(showSpec{name: "Hamlet", days: 7, time: "19:30", share: 1, presold: 0.99}), 10*time.Second)
		if n := c.counts(); n.Cancelled < 5 || n.Errors != 0 {
			t.Errorf("%+v", n)
		}
	})
}

func TestBuyersFollowAShowToASmallerChart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx := t.Context()
		e := enginetest.Open(t)
		hall := theatreWith(showSpec{name: "Hamlet", days: 7, time: "19:30", share: 1})
		c := playFor(t, e, hall, 0)
		must(c.shows[0].look(ctx))
		hall.chart.Sections = hall.chart.Sections[:1]
		hall.chart.Drawings = nil
		if err := hall.storeChart(ctx, e); err != nil {
			t.Fatal(err)
		}
		must(e.ChangeChart(ctx, engine.ChartChange{EventID: c.shows[0].id, ChartID: hall.venue}))
		c.shows[0].at = time.Time{} // the cached map has expired
		playing, cancel := context.WithTimeout(ctx, 20*time.Second)
		defer cancel()
		c.run(playing)
		if n := c.counts(); n.Held == 0 || n.Errors != 0 {
			t.Errorf("%+v", n)
		}
	})
}

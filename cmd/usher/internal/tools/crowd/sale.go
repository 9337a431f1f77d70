package crowd

import (
	"context"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/usherhq/usher/cmd/internal/process"
	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/cmd/usher/internal/tools/bench"
	"github.com/usherhq/usher/engine"
)

// maxSample bounds two samples: the polls that are timed, and the people without a connection who fetch their position again at the
// end.
const maxSample = 100_000

// size describes a crowd. watchers are among the connected, and polls is per second.
type size struct{ people, connected, watchers, polls int }

// sale is one event with its crowd. After the first error its methods do nothing, so that a scenario reads as a list of steps.
type sale struct {
	*site
	size
	ctx  context.Context
	err  error
	path string // the event's path in the API

	tally   tally // since the current phase began
	phases  []phase
	outcome outcome
}

const (
	withLobby    = true
	withoutLobby = false
)

// newSale creates an event, whose crowd will connect to servers. With a lobby, nobody is admitted before open is called;
// without one, everybody is admitted at once.
func (s *site) newSale(ctx context.Context, crowd size, servers process.Tier, lobby bool) *sale {
	s.events++

	spec := bench.RealSpec(bench.Stadium(0)) // only the chart's categories matter here, so it needs no seats
	spec.VenueID = venue
	spec.ChartID = venue
	spec.EventDate = time.Now().UTC().AddDate(1, 0, s.events).Format(time.DateOnly)
	if lobby {
		spec.OnsaleAt = new(time.Now().Add(24 * time.Hour))
		spec.WaitingRoom.NewPerMinute = 60 * s.Admissions
	}
	var event engine.Event
	x := &sale{site: s, size: crowd, ctx: ctx}
	x.request(client.Post("/v1/events", spec), &event)
	x.path = client.EventPath(event.EventID)
	if lobby {
		x.setRoom("paused")
	}

	plan := crowdPlan{
		Servers: servers.Addrs(), Shop: s.shop, EventID: event.EventID, Seats: s.Seats, People: crowd.people, Connected: crowd.connected,
		Callers: max(1, s.Callers/len(s.loads.Tier)), Nodes: s.nodes.Addrs(), Browsing: !lobby,
	}
	if lobby {
		plan.RequestsFlag = s.RequestsFlag
	}
	if slices.Contains(s.gateways, servers[0]) {
		plan.Certificate = s.certificate
	}
	x.order(order{Step: stepBegin, Plan: plan})
	return x
}

// admitAll returns a sale whose people are all admitted. Those with a websocket only look at the seats.
func (s *site) admitAll(ctx context.Context, crowd size, servers process.Tier) *sale {
	x := s.newSale(ctx, crowd, servers, withoutLobby)
	x.runStep(stepJoin)
	x.awaitRoom("the admissions", func(room engine.Room) bool { return room.Admitted == x.people })
	return x
}

func (x *sale) try(step func() error) {
	if x.err == nil {
		x.err = step()
	}
}

func (x *sale) read(measure func(context.Context) (int64, error)) (value int64) {
	if x.err == nil {
		value, x.err = measure(x.ctx)
	}
	return value
}

func (x *sale) request(r client.Request, response any) {
	x.try(func() error { return x.call(x.ctx, r, response) })
}

func (x *sale) order(o order) { x.try(func() error { return x.loads.order(o, &x.tally) }) }

func (x *sale) runStep(step step) { x.order(order{Step: step}) }

func (x *sale) runStepN(step step, n int) { x.order(order{Step: step, N: n}) }

func (x *sale) setRoom(state string) {
	x.request(client.Patch(x.path+"/room", map[string]string{"state": state}), nil)
}

func (x *sale) awaitRoom(what string, done func(engine.Room) bool) {
	for _, node := range x.nodes.Alive() {
		x.try(func() error {
			return waitFor(x.ctx, what, func() (bool, error) {
				var room engine.Room
				_, err := client.Send(x.ctx, x.asShop(node), client.Get(x.path+"/room"), &room)
				return done(room), err
			})
		})
	}
}

// draw moves the opening to now, and waits until the connected people know their positions.
func (x *sale) draw() {
	x.request(client.Patch(x.path, map[string]time.Time{"onsale_at": time.Now()}), nil)
	x.awaitRoom("the draw", func(r engine.Room) bool { return r.Phase == "line" })
	x.runStep(stepAwaitDraw)
}

func (x *sale) open() {
	x.runStepN(stepKeepPolling, x.polls)
	x.setRoom("open")
}

func (x *sale) wait() {
	x.try(func() error {
		cli.Sleep(x.ctx, x.Duration)
		return x.ctx.Err()
	})
}

func (x *sale) close() {
	x.setRoom("paused")
	x.readRoom()
	x.runStepN(stepAwaitBuyers, x.outcome.admitted())
}

func (x *sale) readRoom() {
	x.request(client.Get(x.path+"/room?consistency=linearizable"), &x.outcome.room)
}

func (x *sale) readSeats() {
	x.try(func() error {
		api, err := x.asShop(x.nodes.Alive()[0]).API()
		if err != nil {
			return err
		}
		body, err := api.Open(x.ctx, x.path+"/seats?format=packed&consistency=linearizable", "")
		if err != nil {
			return err
		}
		defer body.Close()
		packed, err := io.ReadAll(body)
		if err == nil && len(packed) != (x.Seats+3)/4 { // a packed map has four seats in a byte
			return fmt.Errorf("the map of %d seats has %d bytes", x.Seats, len(packed))
		}
		x.outcome.seats = engine.SeatMap{Seats: x.Seats, Packed: packed}
		return err
	})
}

func (x *sale) compareMaps(n int) {
	x.readSeats()
	x.tally.WrongMaps = 0
	x.order(order{Step: stepCompareMaps, N: n, Map: x.outcome.seats.Packed})
	x.outcome.maps = n
	x.outcome.wrongMaps = max(x.outcome.wrongMaps, x.tally.WrongMaps)
}

func (x *sale) recheck() { x.runStepN(stepRecheck, x.connected+maxSample) }

// verifyPositions asks the nodes for a sample that is large enough to cover each chunk of the published draw.
func (x *sale) verifyPositions() { x.runStepN(stepVerifyPositions, max(2000, x.people/200)) }

// leave waits until the servers have closed the crowd's websockets, so that the next sale does not measure that.
func (x *sale) leave() {
	x.runStep(stepLeave)
	x.outcome.records = x.tally.Records
	x.try(func() error {
		return waitFor(x.ctx, "the websockets to close", func() (bool, error) {
			open, err := x.websockets(x.ctx)
			return open == 0, err
		})
	})
}

func (x *sale) websockets(ctx context.Context) (int64, error) {
	return x.front().Metrics(ctx, "usher_live_connections")
}

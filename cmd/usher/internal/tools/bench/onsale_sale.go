package bench

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"math/rand/v2"
	"time"

	"github.com/usherhq/usher/cmd/internal/buyer"
	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/internal/serving"
)

const (
	onsaleTick    = 10 * time.Millisecond
	pollInterval  = 40 * time.Millisecond  // between polls of the room
	mapEvery      = 200 * time.Millisecond // between reads of the seat maps that people see
	lobbyStep     = 10 * second
	saleEnds      = 3 * 60 * minute // even if seats are left
	checkEvery    = minute          // how often a waiting person thinks about leaving
	checkCrowd    = 500_000         // above this many people, that interval grows to save CPU time; the rate of leaving stays the same
	openingTakes  = 2 * minute
	bookedForever = math.MaxInt64 // the value in heldUntil for a booked seat
	onsaleVenue   = "wembley"
)

// onsale is one sale of the three nights. One goroutine owns all its fields; only calls of the engine run in others. Times of
// type int64 are simulated milliseconds since the opening, unless noted.
type onsale struct {
	engine *engine.Engine
	clock  *fastClock
	cmd    *OnsaleCmd
	opens  time.Time
	events []string                        // by night
	line   serving.LocalLine[engine.Place] // nil: there is no waiting room
	index  *chart.Index
	rng    *rand.Rand
	habits *buyer.Habits

	fans        []fan
	schedule    fanSchedule
	fanByTicket []uint32 // ticket → person
	pending     []uint32 // people whose joins are sent next

	queue           []*engineCall
	callsInProgress int
	callers         *onsaleCallers

	tokens    map[uint32]string             // the admission tokens of the people inside
	holds     map[uint32]*engineCall        // of people who have not decided yet
	heldUntil [onsaleNights][]int64         // the ledger: when the hold of each seat ends, unix ms
	maps      [onsaleNights]*engine.SeatMap // the slightly old maps that people see; nil until first read
	free      [onsaleNights]int             // the free seats on each of those maps
	seenAt    time.Time

	roomReadAt time.Time
	drawn      bool // the people who came before the opening have got their positions
	room       engine.WaitingRoom

	admissions []int64 // when people were admitted, unix ms
	latency    Histogram
	perSec     map[int64]int // arrivals by second
	progress   io.Writer
	progressAt time.Time
	etaErrors  []float64 // of each estimated wait, as a share of the real one
	etasWithin int       // estimates that were off by 20 % at most
	err        error
	onsaleColumn
}

func newOnsale(ctx context.Context, e *engine.Engine, clock *fastClock, c *OnsaleCmd, gated bool) (*onsale, error) {
	s := &onsale{
		engine: e, clock: clock, cmd: c, habits: onsaleHabits(gated), rng: rand.New(rand.NewPCG(c.Seed, 2)), fans: newCrowdOf(c.Scale, c.Seed),
		tokens: map[uint32]string{}, holds: map[uint32]*engineCall{}, latency: NewHistogram(), perSec: map[int64]int{}, fanByTicket: make([]uint32, 1),
	}

	seats := c.seats()
	layout := plainChart(seats)
	if _, _, err := e.PutChart(ctx, "onsale", layout); err != nil {
		return nil, err
	}
	s.index = chart.NewIndex(layout)
	s.opens = clock.Wall().Add(time.Duration(lobbyOpens+minute) * time.Millisecond).Truncate(time.Millisecond)

	// Both sales use the same engine and venue, so each has its own series and show time.
	series := "open"
	if gated {
		series = "gated"
		s.room = c.roomOf()
	}
	for night := range onsaleNights {
		spec := engine.EventSpec{
			VenueID: onsaleVenue, EventDate: s.opens.UTC().AddDate(0, 6, night).Format(time.DateOnly), ShowTime: showTimes[series], ChartID: "onsale",
			Series: series, OnsaleAt: &s.opens, HoldSeconds: holdSeconds, Limits: &engine.Limits{PerHolder: onsaleHolder},
		}
		if gated {
			spec.WaitingRoom = &s.room
		}
		ev, err := e.CreateEvent(ctx, spec)
		if err != nil {
			return nil, err
		}
		s.events = append(s.events, ev.EventID)
		s.heldUntil[night] = make([]int64, seats)
	}

	for i := range s.fans {
		s.schedule.add(int64(s.fans[i].arrives), uint32(i), toArrive)
	}
	if !gated {
		return s, nil
	}
	var err error
	s.line, err = serving.Of(e).LineOf(ctx, s.events[0])
	return s, err
}

var showTimes = map[string]string{"gated": "19:00", "open": "21:00"}

func (s *onsale) now() int64 { return s.clock.Wall().Sub(s.opens).Milliseconds() }

func (s *onsale) run(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	s.callers = newOnsaleCallers(ctx, s)
	defer s.callers.close()
	defer cancel() // runs before close, which waits for the calls
	start := time.Now()
	tick := time.NewTicker(onsaleTick)
	defer tick.Stop()
	for s.Ended == "" {
		if err := s.step(ctx); err != nil {
			return err
		}
		if s.Ended == "" && time.Since(start) > s.cmd.MaxTime {
			s.Ended = "the time was up"
		}
		if s.skipToOpening() {
			continue
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-tick.C:
		}
	}
	s.Real = time.Since(start).Seconds()
	return errors.Join(s.finish(ctx), s.err)
}

// skipToOpening saves real time before the opening, when people only join. It reports whether it has advanced the clock.
func (s *onsale) skipToOpening() bool {
	tooLate := s.now() > -2*lobbyStep
	if tooLate || s.hasCalls() {
		return false
	}
	s.clock.AdvanceTo(s.clock.Monotonic() + time.Duration(lobbyStep)*time.Millisecond)
	return true
}

// speed returns the rate of the simulated clock, which is lower around the opening because most happens then.
func (s *onsale) speed(now int64) float64 {
	switch {
	case now < openingTakes:
		return s.cmd.Speed / 3
	case s.line == nil:
		return s.cmd.Speed * 2
	}
	return s.cmd.Speed
}

func (s *onsale) step(ctx context.Context) error {
	s.collect()
	if err := errors.Join(s.err, ctx.Err(), s.engine.Err()); err != nil {
		return err
	}
	now := s.now()
	s.clock.Run(s.speed(now))
	if now >= 0 {
		if err := s.refreshViews(ctx, now); err != nil {
			return err
		}
	}
	if err := s.runDue(now); err != nil {
		return err
	}
	s.sendJoins()
	s.dispatch()
	s.endIfOver(now)
	s.printProgress(now)
	return nil
}

func (s *onsale) refreshViews(ctx context.Context, now int64) error {
	if time.Since(s.seenAt) >= mapEvery {
		for night, id := range s.events {
			m, err := s.engine.SeatMap(ctx, id, 0)
			if err != nil {
				return err
			}
			s.maps[night] = m
			s.free[night] = countFree(m)
		}
		s.seenAt = time.Now()
		if s.NoneFree == 0 && s.free == [onsaleNights]int{} {
			s.NoneFree = float64(now) / 1000
		}
	}
	if s.line == nil || time.Since(s.roomReadAt) < pollInterval {
		return nil
	}
	s.roomReadAt = time.Now()
	return s.pollRoom(now)
}

func countFree(m *engine.SeatMap) (n int) {
	for i := range m.Seats {
		if m.Status(i) == engine.SeatAvailable {
			n++
		}
	}
	return n
}

func (s *onsale) endIfOver(now int64) {
	allSeats := len(s.heldUntil[0]) * onsaleNights
	left := allSeats
	for _, n := range s.Sold {
		left -= n
	}
	if s.NearlySold == 0 && 100*left <= allSeats {
		s.NearlySold = float64(now) / 1000
	}

	switch {
	case left == 0:
		s.SoldOut = float64(now) / 1000
		s.Ended = "all seats are sold"
	case s.isIdle() && now > 0 && !s.hasWaiting():
		s.Ended = "no buyers are left"
	case now > saleEnds:
		s.Ended = "the sale was closed"
	}
}

func (s *onsale) isIdle() bool { return len(s.schedule) == 0 && len(s.pending) == 0 && !s.hasCalls() }

func (s *onsale) hasCalls() bool { return s.callsInProgress > 0 || len(s.queue) > 0 }

func (s *onsale) hasWaiting() bool {
	if s.line == nil {
		return false
	}
	waiting := 0
	err := s.line.Inspect(func(v serving.LineDetails) {
		lobby, line := v.Crowd()
		waiting = lobby + line
	})
	return err == nil && waiting > 0
}

func (s *onsale) dispatch() {
	for len(s.queue) > 0 {
		select {
		case s.callers.todo <- s.queue[0]:
			s.queue = s.queue[1:]
			s.callsInProgress++
		default:
			return
		}
	}
}

func (s *onsale) collect() {
	for {
		select {
		case call := <-s.callers.done:
			s.callsInProgress--
			s.returned(call)
		default:
			return
		}
	}
}

func (s *onsale) finish(ctx context.Context) error {
	for until := time.Now().Add(CallTimeout); s.callsInProgress > 0 && time.Now().Before(until); time.Sleep(onsaleTick) {
		s.collect()
	}
	if s.callsInProgress > 0 {
		return fmt.Errorf("%s got no response within %v", cli.Counted(s.callsInProgress, "call"), CallTimeout)
	}
	var err error
	s.LostGrants, err = Settled(ctx, time.Now().Add(maxLag), s.differing)
	return err
}

func (s *onsale) differing(ctx context.Context) (n int64, err error) {
	for night, id := range s.events {
		m, err := s.engine.SeatMap(ctx, id, 0)
		if err != nil {
			return 0, err
		}
		for i := range m.Seats {
			if (m.Status(i) == engine.SeatBooked) != (s.heldUntil[night][i] == bookedForever) {
				n++
			}
		}
	}
	return n, nil
}

package demo

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/internal/serving"
)

const (
	roomOpensIn  = 75 * time.Second // after the start of the demo
	roomFans     = 180              // people who come before it opens: two minutes of admissions, so a visitor gets a turn
	roomLate     = 1.5              // people who come each second after that
	roomInside   = 60               // people who may shop at once
	roomPerMin   = 90               // admissions a minute
	roomNeverUse = 0.08             // share of admitted people who never enter the shop
	roomRequests = 0.7              // share of people who say which seats they want
	// roomLine is how many people may wait before simulated ones stop coming, so that a visitor is never far behind.
	roomLine = 240
	roomOpen = "open" // an engine.Room.State
)

func demoWaitingRoom() *engine.WaitingRoom {
	return &engine.WaitingRoom{MaxActive: roomInside, NewPerMinute: roomPerMin, SessionSeconds: 180, FirstUseSeconds: 60}
}

// demoLine simulates the people in a show's waiting room. Only one goroutine uses it.
type demoLine struct {
	crowd     *crowd
	no        int // index of the show in crowd.shows
	opens     time.Time
	seen      map[uint32]bool // the current admissions that letIn has handled
	dueToJoin float64         // people who should have joined by now
	wg        sync.WaitGroup
}

func newDemoLine(c *crowd, no int) *demoLine {
	return &demoLine{crowd: c, no: no, opens: c.shows[no].opens, seen: map[uint32]bool{}}
}

func (l *demoLine) line(ctx context.Context) (serving.LocalLine[engine.Place], error) {
	return serving.Of(l.crowd.engine()).LineOf(ctx, l.crowd.shows[l.no].id)
}

func (l *demoLine) run(ctx context.Context) {
	defer l.wg.Wait()

	for cli.Sleep(ctx, time.Second) {
		l.crowd.failed(ctx, l.join(ctx))
		l.crowd.failed(ctx, l.letIn(ctx))
	}
}

// arrivals returns how many people come in this second.
func (l *demoLine) arrivals(waiting int) float64 {
	if left := time.Until(l.opens); left > time.Second {
		return float64(max(roomFans-waiting, 0)) / left.Seconds()
	}
	return roomLate * l.crowd.currentPace()
}

func (l *demoLine) join(ctx context.Context) error {
	room, err := l.crowd.engine().Rooms().Room(ctx, l.crowd.shows[l.no].id)
	if err != nil {
		return err
	}

	// A line stands still once the show is sold out, so earlier buyers return seats.
	waiting := room.InLobby + room.Waiting
	l.dueToJoin += l.arrivals(waiting)
	due := int(l.dueToJoin)
	l.dueToJoin -= float64(due)
	for range due {
		l.crowd.maybeReturn(ctx, newRand(), l.no)
	}
	n := min(due, roomLine-waiting)
	if n <= 0 {
		return nil
	}
	view, err := l.crowd.shows[l.no].look(ctx)
	if err != nil || view.Seats == 0 {
		return err
	}
	for i := range n {
		fan := engine.JoinRequest{EventID: view.EventID, HolderID: fanName(uint32(room.Joined + 1 + i))} // tickets count from 1
		if rand.Float64() < roomRequests {
			fan.Request = drawRequest(view.SeatMap)
		}
		if _, err := l.crowd.engine().Join(ctx, fan); err != nil {
			return err
		}
		l.crowd.add(func(t *crowdCounts) { t.Joined++ })
	}
	return nil
}

// fanName returns the holder id of the simulated person with a ticket. A waiting room reveals no holders, so this is how the demo knows
// its people after a restart. If a visitor joins at the same moment, a few get another ticket, and never use their turn.
func fanName(ticket uint32) string { return fmt.Sprint(fanPrefix, ticket) }

func drawRequest(m *engine.SeatMap) *engine.SeatRequest {
	r := &engine.SeatRequest{Quantity: int(habits.Parties[rand.IntN(len(habits.Parties))])}
	for range 2 {
		if name := m.Chart.Category(uint32(rand.IntN(m.Seats))); name != "" && !slices.Contains(r.Categories, name) {
			r.Categories = append(r.Categories, name)
		}
	}
	return r
}

// letIn sends newly admitted simulated people to the shop. Those who were shopping when an earlier process ended leave, since
// their sessions would keep the others out for minutes.
func (l *demoLine) letIn(ctx context.Context) error {
	line, err := l.line(ctx)
	if err != nil {
		return err
	}
	started := map[uint32]bool{} // by ticket, for each current admission
	err = line.View(func(v serving.LineView) {
		v.Admitted(func(ticket uint32, _ int64, hasStarted bool) { started[ticket] = hasStarted })
	})
	if err != nil {
		return err
	}
	maps.DeleteFunc(l.seen, func(ticket uint32, _ bool) bool {
		_, isCurrent := started[ticket]
		return !isCurrent
	})
	for ticket, hasStarted := range started {
		if l.seen[ticket] {
			continue
		}
		isFan, err := l.isFan(ctx, line, ticket)
		if err != nil {
			return err
		}
		l.seen[ticket] = true
		if !isFan {
			continue
		}
		if hasStarted {
			l.crowd.failed(ctx, l.crowd.engine().LeaveQueue(ctx, line.Ticket(ticket)))
			continue
		}
		l.crowd.add(func(t *crowdCounts) { t.Admitted++ })
		if rand.Float64() >= roomNeverUse {
			l.wg.Go(func() { l.shop(ctx, ticket) })
		}
	}
	return nil
}

func (l *demoLine) isFan(ctx context.Context, line serving.LocalLine[engine.Place], ticket uint32) (bool, error) {
	position, err := line.Place(ctx, ticket)
	if err != nil || position.AdmissionToken == "" {
		return false, err
	}
	_, err = l.crowd.engine().Rooms().VerifyAdmission(ctx, engine.VerifyRequest{
		EventID: position.EventID, Token: position.AdmissionToken, HolderID: fanName(ticket),
	})
	if errors.Is(err, engine.ErrAdmissionForeign) {
		return false, nil
	}
	return err == nil, err
}

func (l *demoLine) shop(ctx context.Context, ticket uint32) {
	rng := newRand()
	noticing := time.Duration((2 + 8*rng.Float64()) * float64(time.Second))
	if !cli.Sleep(ctx, noticing) {
		return
	}
	line, err := l.line(ctx)
	if err != nil {
		l.crowd.failed(ctx, err)
		return
	}
	position, err := line.Place(ctx, ticket)
	if err != nil {
		l.crowd.failed(ctx, err)
		return
	}
	if position.AdmissionToken == "" {
		return // the admission has expired, as the machine was too busy
	}
	b := &shopper{crowd: l.crowd, show: l.crowd.shows[l.no], no: l.no, rng: rng, name: fanName(ticket), token: position.AdmissionToken, offered: position.HoldID}
	b.visit(ctx)
	if ctx.Err() == nil {
		// A person who has booked has left already, and this changes nothing.
		l.crowd.failed(ctx, l.crowd.engine().LeaveQueue(ctx, position.Ticket))
	}
}

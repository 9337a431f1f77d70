package demo

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/internal/serving"
)

// This file simulates the people in the waiting room of usher demo's queue show. Every second, some people join, and those who have
// been admitted go to the shop. A visitor can stand in line among them.
//
// A ticket here is the number of a person's entry in the waiting room. crowd.failed counts an error, and ignores nil.

const (
	roomOpensIn  = 75 * time.Second // after the start of the demo
	roomFans     = 180              // people who come before it opens: two minutes of admissions, so a visitor gets a turn
	roomLate     = 1.5              // people who come each second after that
	roomInside   = 60               // people who may shop at once
	roomPerMin   = 90               // admissions a minute
	roomNeverUse = 0.08             // share of admitted people who never enter the shop
	roomRequests = 0.7              // share of people who say which seats they want
	// roomLine is how many simulated people wait at most, so that somebody who joins the line to
	// try it is not too far behind.
	roomLine = 4000
)

func demoWaitingRoom() *engine.WaitingRoom {
	return &engine.WaitingRoom{MaxActive: roomInside, NewPerMinute: roomPerMin, SessionSeconds: 180, FirstUseSeconds: 60}
}

// demoLine simulates the people in the line of the show with a waiting room. Only one goroutine uses it.
type demoLine struct {
	crowd     *crowd
	no        int // index of the show in crowd.shows
	opens     time.Time
	names     map[uint32]string // ticket → holder, of people who have not been admitted yet
	dueToJoin float64           // people who should have joined by now
	joined    int
	wg        sync.WaitGroup
}

func newDemoLine(c *crowd, no int) *demoLine {
	return &demoLine{crowd: c, no: no, opens: c.shows[no].opens, names: map[uint32]string{}}
}

// line returns the waiting room on a node that is up.
func (l *demoLine) line(ctx context.Context) (serving.LocalLine[engine.Place], error) {
	return serving.Of(l.crowd.engine()).LineOf(ctx, l.crowd.shows[l.no].id)
}

// run lets people stand in line until ctx ends, and waits for the last to leave the shop.
func (l *demoLine) run(ctx context.Context) {
	defer l.wg.Wait()

	// rate is the number of people who join each second. Before the opening, roomFans people are spread over the time that is left.
	rate := roomLate
	if wait := time.Until(l.opens); wait > time.Second {
		rate = roomFans / wait.Seconds()
	}
	for cli.Sleep(ctx, time.Second) {
		if time.Now().After(l.opens) {
			rate = roomLate * l.crowd.currentPace()
		}
		l.dueToJoin += rate
		l.crowd.failed(ctx, l.join(ctx))
		l.crowd.failed(ctx, l.letIn(ctx))
	}
}

// join lets the people join who have come since the last call.
func (l *demoLine) join(ctx context.Context) error {
	// Take the whole people who are due, as far as the line has room, and keep the fraction for the next call.
	due := int(l.dueToJoin)
	l.dueToJoin -= float64(due)
	vacancies := max(roomLine-len(l.names), 0)
	n := min(due, vacancies)
	if n == 0 {
		return nil
	}
	seatMap, err := l.crowd.shows[l.no].look(ctx)
	if err != nil {
		return err
	}
	joins := make([]engine.JoinRequest, n)
	for i := range joins {
		joins[i].HolderID = fmt.Sprintf("fan-%x-%d", rand.Uint32(), l.joined)
		if rand.Float64() < roomRequests {
			joins[i].Request = drawRequest(seatMap)
		}
		l.joined++
	}
	positions, err := l.crowd.engine().JoinMany(ctx, l.crowd.shows[l.no].id, joins)
	if err != nil {
		return err
	}

	// Remember each ticket's holder until their admission.
	line, err := l.line(ctx)
	if err != nil {
		return err
	}
	for i, p := range positions {
		if no, ok := line.Number(p.Ticket); ok {
			l.names[no] = joins[i].HolderID
		}
	}
	l.crowd.add(func(t *crowdCounts) { t.Joined += int64(n) })
	return nil
}

// drawRequest returns a request for the categories of two random seats.
func drawRequest(m *engine.SeatMap) *engine.SeatRequest {
	r := &engine.SeatRequest{Quantity: int(habits.Parties[rand.IntN(len(habits.Parties))])}
	for range 2 {
		if name := m.Chart.Category(uint32(rand.IntN(m.Seats))); name != "" && !slices.Contains(r.Categories, name) {
			r.Categories = append(r.Categories, name)
		}
	}
	return r
}

// letIn sends the people to the shop who were admitted since the last call. v.Admitted lists everybody with a current admission, and
// started says whether they have begun to use it. Only tickets in l.names are handled, which leaves out human visitors and people who
// were sent to the shop before.
func (l *demoLine) letIn(ctx context.Context) error {
	line, err := l.line(ctx)
	if err != nil {
		return err
	}
	var admitted []uint32
	err = line.View(func(v serving.LineView) {
		v.Admitted(func(ticket uint32, _ int64, started bool) {
			if _, waits := l.names[ticket]; waits && !started {
				admitted = append(admitted, ticket)
			}
		})
	})
	for _, ticket := range admitted {
		name := l.names[ticket]
		delete(l.names, ticket)
		l.crowd.add(func(t *crowdCounts) { t.Admitted++ })
		if rand.Float64() >= roomNeverUse {
			l.wg.Go(func() { l.shop(ctx, ticket, name) })
		}
	}
	return err
}

// shop runs the visit of an admitted person. At most roomInside people are in the shop at once.
func (l *demoLine) shop(ctx context.Context, ticket uint32, name string) {
	rng := rand.New(rand.NewPCG(rand.Uint64(), rand.Uint64()))
	noticing := time.Duration((2 + 8*rng.Float64()) * float64(time.Second)) // 2 to 10 seconds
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
	b := &shopper{crowd: l.crowd, show: l.crowd.shows[l.no], no: l.no, rng: rng, name: name, token: position.AdmissionToken, offered: position.HoldID}
	b.visit(ctx)
	if ctx.Err() == nil {
		// A person who has booked has left already, and this changes nothing.
		l.crowd.failed(ctx, l.crowd.engine().LeaveQueue(ctx, position.Ticket))
	}
}

package bench

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/internal/serving"
)

const (
	queueCallers = 4
	queueBatch   = 16_384 // joins a call
	queueSample  = 4096   // people who join again
)

type queueStage struct {
	RequestsFlag
	index   *chart.Index
	parties *queueParties
	engine  *engine.Engine
	clock   *fastClock
	event   string
	line    serving.LocalLine[engine.Place]
	joined  int
	empty   uint64 // heap size before the first join

	mu     sync.Mutex
	sample map[int]string // person → ticket
}

func newQueueStage(ctx context.Context, e *engine.Engine, clock *fastClock, c *QueueCmd) (*queueStage, error) {
	layout, spec := queueEvent(min(1000+c.Tickets, onsaleSeats))
	spec.OnsaleAt = new(clock.Wall().Add(queueLead))
	spec.WaitingRoom = &engine.WaitingRoom{Scope: "event", MaxActive: queueActive, NewPerMinute: queuePerMinute, FirstUseSeconds: 300}
	stage, err := newStage(ctx, e, layout, spec, 1, 1)
	if err != nil {
		return nil, err
	}
	line, err := serving.Of(e).LineOf(ctx, stage.Events[0].ID)
	return &queueStage{
		RequestsFlag: c.RequestsFlag, index: stage.Index, parties: newQueueParties(),
		engine: e, clock: clock, event: stage.Events[0].ID, line: line, sample: map[int]string{},
	}, err
}

// nameAll makes the holder ids slices of one string, so that allocations do not distort the measurement.
func nameAll(joins []engine.JoinRequest, firstPerson int) {
	names := make([]byte, 0, 16*len(joins))
	ends := make([]int, len(joins))
	for i := range joins {
		names = strconv.AppendInt(append(names, "fan-"...), int64(firstPerson+i), 10)
		ends[i] = len(names)
	}
	all := string(names)
	start := 0
	for i, end := range ends {
		joins[i].HolderID = all[start:end]
		start = end
	}
}

// join returns the load that ran the callers, for its elapsed time and CPU time.
func (q *queueStage) join(ctx context.Context, firstPerson, people int) (*load, error) {
	var l load
	l.Run(ctx, queueCallers, time.Hour, func(ctx context.Context, _ worker) (err error) { // ctx has the real limit
		joins := make([]engine.JoinRequest, queueBatch)
		buffers := make([]requestBuffer, queueBatch)
		for offset := l.Take(queueBatch); offset < people && err == nil; offset = l.Take(queueBatch) {
			for i := range joins {
				joins[i].Request = q.request(firstPerson+offset+i, &buffers[i])
			}
			err = q.call(ctx, joins[:min(queueBatch, people-offset)], firstPerson+offset, people)
		}
		return err
	})
	q.joined += people
	return &l, l.Err()
}

func (q *queueStage) call(ctx context.Context, joins []engine.JoinRequest, firstPerson, people int) error {
	nameAll(joins, firstPerson)
	positions, err := q.engine.JoinMany(ctx, q.event, joins)
	if err != nil {
		return fmt.Errorf("joining: %w", err)
	}

	stride := max(people/queueSample, 1)
	q.mu.Lock()
	defer q.mu.Unlock()
	toNextMultiple := (stride - firstPerson%stride) % stride
	for i := toNextMultiple; i < len(positions); i += stride {
		q.sample[firstPerson+i] = strings.Clone(positions[i].Ticket) // a substring would keep the whole response in memory
	}
	return nil
}

func (q *queueStage) joinLobby(ctx context.Context, rep *queueReport) error {
	l, err := q.join(ctx, 0, rep.Tickets)
	rep.JoiningSeconds = l.Elapsed.Seconds()
	rep.JoinsPerSecond = float64(rep.Tickets) / l.Elapsed.Seconds()
	rep.JoinCPU = microsEach(l.CPU, int64(rep.Tickets))
	return err
}

func (q *queueStage) joinAgain(ctx context.Context, rep *queueReport) error {
	var joins []engine.JoinRequest
	var had []string
	for i, ticket := range q.sample {
		joins = append(joins, engine.JoinRequest{HolderID: FanName(uint32(i))})
		had = append(had, ticket)
	}
	positions, err := q.engine.JoinMany(ctx, q.event, joins)
	if err != nil {
		return err
	}
	for i, p := range positions {
		rep.Sampled++
		if p.New || p.Ticket != had[i] {
			rep.SecondTickets++
		}
	}
	return nil
}

// open steps the clock to the opening, and times the draw and the first admission.
func (q *queueStage) open(ctx context.Context, rep *queueReport) error {
	start := time.Now()
	q.clock.AdvanceTo(q.clock.Monotonic() + queueLead)
	for drawn := false; !drawn || rep.FirstAdmission == 0; {
		if err := errors.Join(ctx.Err(), q.engine.Err()); err != nil {
			return err
		}
		inside := 0
		if err := q.line.Inspect(func(v serving.LineDetails) {
			drawn = v.Drawn()
			inside = v.Inside()
		}); err != nil {
			return err
		}
		passed := float64(time.Since(start).Microseconds()) / 1000
		if inside > 0 && rep.FirstAdmission == 0 {
			rep.FirstAdmission = passed
		}
		if drawn && rep.DrawMS == 0 {
			rep.DrawMS = passed
		}
		time.Sleep(200 * time.Microsecond)
	}
	return nil
}

func (q *queueStage) joinLine(ctx context.Context, rep *queueReport) error {
	if rep.LineTickets == 0 {
		return nil
	}
	l, err := q.join(ctx, rep.Tickets, rep.LineTickets)
	rep.LineJoins = float64(rep.LineTickets) / l.Elapsed.Seconds()
	return err
}

func (q *queueStage) pause(ctx context.Context, rep *queueReport) error {
	paused := "paused"
	room, err := q.engine.Rooms().SetRoom(ctx, q.event, engine.RoomChange{State: &paused, Reason: "counting"})
	rep.UnknownTickets = room.Joined - q.joined
	rep.AdmittedAtCheck = room.Admitted
	return err
}

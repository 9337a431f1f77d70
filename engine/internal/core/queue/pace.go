package queue

import (
	"context"
	"time"

	"github.com/usherhq/usher/engine/internal/core/pace"
	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/raftfsm/jobs"
	"github.com/usherhq/usher/waitroom"
)

// paceWait bounds the time for one room, so that it does not delay the others.
const paceWait = 2 * time.Second

// PaymentWaits returns, by event, the waits for payment providers in a group since the last call.
type PaymentWaits func(group int) map[uint32]pace.Counts

// StartPacing starts the job that adjusts the automatic paces in a group that this process leads.
func (q *Queues) StartPacing(term *jobs.Runner, g *raftfsm.Replica, payments PaymentWaits) {
	q.health.take(g.No()) // drops the reports of an earlier term
	p := &pacer{q: q, g: g, payments: payments, lastRun: g.Now()}
	term.Every(pace.Interval, func() { p.run(term.Context()) })
}

type pacer struct {
	q        *Queues
	g        *raftfsm.Replica
	payments PaymentWaits
	lines    map[uint32]*pacedLine // by room number
	lastRun  int64                 // log time, unix ms
}

// pacedLine is a line with its controller. All lines of a room get the same measurements, since they load the same shop.
type pacedLine struct {
	controller *pace.Controller
	// read is the room's decision at the last run, and decided is the one that the controller made then. The room now has one of
	// the two, depending on whether the write succeeded. Any third value comes from an operator.
	read, decided pace.Decision
}

type lineState struct {
	waitroom.RoomInfo
	newlyAdmitted uint32 // admissions since the pacer's last run
}

func (p *pacer) run(ctx context.Context) {
	now := p.g.Now()
	states := p.readLines(now)
	reports := p.q.health.take(p.g.No())
	payments := p.payments(p.g.No())
	latency := p.g.ClaimLatency()
	p.lastRun = now

	// Lines that are gone are dropped with the old map.
	lines := make(map[uint32]*pacedLine, len(states))
	for i := range states {
		state := &states[i]
		in := pace.Input{
			Now: time.UnixMilli(now), Limit: state.Config.NewPerMinute, Admitted: state.newlyAdmitted,
			Admitting: isAdmitting(&state.RoomInfo), Binding: waitsForPace(&state.RoomInfo),
			Shop: reports[state.General].counts, ReportedAt: reports[state.General].at,
		}

		// Latency is measured for the whole group. An idle line has not caused it, and is not slowed down by it.
		isBusy := state.AdmittedMinute+state.Admitted+state.InShop > 0
		if isBusy {
			in.ClaimLatency = latency
		}
		for _, event := range state.Events {
			in.Payments = in.Payments.Plus(payments[event])
		}
		line := p.lineOf(state, in.Now)
		line.decided = line.controller.Step(in)
		p.write(ctx, state, line)
		lines[state.No] = line
	}
	p.lines = lines
}

func (p *pacer) readLines(now int64) (states []lineState) {
	_ = p.g.ViewRooms(func(rs *waitroom.Rooms) { // if the replica has halted, the next leader continues
		for no := range uint32(rs.Len()) {
			if _, archived := rs.Archived(no); archived {
				continue
			}
			if room := rs.Room(no); room.HasAutoPace() {
				states = append(states, lineState{room.Info(now), room.AdmittedBetween(p.lastRun, now)})
			}
		}
	})
	return states
}

func (p *pacer) lineOf(s *lineState, now time.Time) *pacedLine {
	stored := pace.Decision{Pace: s.Pace, Pacing: s.Pacing}
	line := p.lines[s.No]
	changedByOperator := line != nil && stored != line.read && stored != line.decided
	if line == nil || changedByOperator {
		line = &pacedLine{controller: pace.New(now, stored)}
	}
	line.read = stored
	return line
}

func (p *pacer) write(ctx context.Context, s *lineState, line *pacedLine) {
	if line.decided == line.read {
		return
	}

	adjust := &waitroom.AdjustPace{Room: s.No, From: s.Pace, To: line.decided.Pace, Pacing: line.decided.Pacing}
	ctx, cancel := context.WithTimeout(ctx, paceWait)
	defer cancel()
	if _, err := p.q.Replicas.Commit(ctx, p.g.No(), adjust); err != nil {
		p.q.Logger.Debug("usher: the pace of a waiting room could not be set", "room", s.ID, "pace", adjust.To, "err", err)
		return
	}
	justStopped := line.decided.Reports == waitroom.ReportsStopped && line.read.Reports != waitroom.ReportsStopped
	if justStopped && waitsForPace(&s.RoomInfo) {
		p.q.Logger.Warn("usher: the shop has stopped reporting its health, so the pace of its waiting room does not rise", "room", s.ID, "pace", adjust.To)
	}
	line.read = line.decided
}

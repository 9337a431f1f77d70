package queue

import (
	"context"
	"time"

	"github.com/usherhq/usher/engine/internal/core/pace"
	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/raftfsm/jobs"
	"github.com/usherhq/usher/waitroom"
)

// This file runs the automatic pace of waiting rooms: how many buyers each line admits in a minute. Once a second, the leader of a
// group gives its measurements to a controller of package pace for each line, and writes the decisions that have changed to the
// log.
//
// A line is one queue of a waiting room: the general one, or that of a channel, which is a set of reserved seats. In package
// waitroom each line is a room with a number of its own. The measurements are the latency of claims, the waits for payment
// providers, and the health reports in which the shop counts its slow requests.

// paceWait bounds the time for one room, so that it does not delay the others.
const paceWait = 2 * time.Second

// PaymentWaits returns, by event, the waits for payment providers in a group since the last call.
type PaymentWaits func(group int) map[uint32]pace.Counts

// StartPacing starts the job that adjusts the pace of the rooms with waitroom.Config.Auto, in a group that this process
// leads.
func (q *Queues) StartPacing(term *jobs.Runner, g *raftfsm.Group, payments PaymentWaits) {
	q.health.take(g.No()) // drops the reports of an earlier term
	p := &pacer{q: q, g: g, payments: payments, lastRun: g.Now()}
	term.Every(pace.Interval, func() { p.run(term.Context()) })
}

// pacer adjusts the automatic paces of a group during one term of its leader.
type pacer struct {
	q        *Queues
	g        *raftfsm.Group // the replica that leads
	payments PaymentWaits
	lines    map[uint32]*pacedLine // by room number
	lastRun  int64                 // log time, unix ms
}

// pacedLine is a general line or that of a channel. The lines of a room get the same measurements, since they load the same shop.
type pacedLine struct {
	controller *pace.Controller
	// These fields detect that an operator has changed the pace. read is the decision that was stored in the room at the last run, and
	// decided is the one that the controller made then. If the pacer's write succeeded, the room now has decided, and otherwise it still
	// has read. Any third value comes from an operator.
	read, decided pace.Decision
}

// lineState is what the pacer reads of a line.
type lineState struct {
	waitroom.RoomInfo
	newlyAdmitted uint32 // admissions since the pacer's last run
}

// run takes one step for every line.
func (p *pacer) run(ctx context.Context) {
	// Collect what has happened since the last run.
	now := p.g.Now()
	states := p.readLines(now)
	reports := p.q.health.take(p.g.No())
	payments := p.payments(p.g.No())
	latency := p.g.ClaimLatency()
	p.lastRun = now

	// Step each line's controller. Lines that are gone are dropped with the old map.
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

// readLines returns the lines in memory that have an automatic pace.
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

// lineOf returns a line with its controller, which is new at the beginning of a term and after an operator's change.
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

// write commits a line's decision, if it changes anything.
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

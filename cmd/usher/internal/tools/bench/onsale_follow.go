package bench

import (
	"time"

	"github.com/usherhq/usher/cmd/internal/buyer"
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/internal/serving"
)

// This file simulates the people of usher bench onsale while they are in the waiting room. Each person, a fan, arrives and joins.
// Those who come before the opening wait in the lobby until a draw gives them a position. Then they read their estimated wait (ETA)
// now and then, and either give up or are admitted to the shop, where onsale_shop.go takes over. Times are in milliseconds since
// the opening.
//
// who is a person's index in s.fans, and a ticket is the number under which the waiting room knows the person. s.line is the
// engine's handle on the waiting room, and nil in a sale without one. Capitalized fields of s are counters for the report.

// runDue runs the steps that are due. A step is one scheduled action of one person, such as arriving or giving up.
func (s *onsale) runDue(now int64) error {
	var needETA []fanStep // these steps share one view of the waiting room
	for {
		step, ok := s.schedule.due(now)
		if !ok {
			break
		}
		if step.what == toAskETA || step.what == toReconsider {
			needETA = append(needETA, step)
			continue
		}
		s.act(step, now)
	}
	if len(needETA) == 0 {
		return nil
	}

	// A person either notes the estimate, to compare it with the real wait later, or uses it to decide whether to stay.
	return s.line.Inspect(func(v serving.LineDetails) {
		for _, step := range needETA {
			person := &s.fans[step.who]
			if person.state != fanWaits {
				continue
			}
			eta := v.ETA(person.ticket)
			if step.what == toAskETA {
				s.noteEstimate(step.who, person, eta, now)
			} else {
				s.stayOrLeave(step.who, person, eta, now)
			}
		}
	})
}

// noteEstimate keeps the first estimate that a person is shown: the middle of the range. Without one, the person asks again in a minute.
func (s *onsale) noteEstimate(who uint32, person *fan, eta *serving.Wait, now int64) {
	if eta == nil {
		s.schedule.add(now+minute, who, toAskETA)
		return
	}
	person.estimatedAt = int32(now)
	person.estimate = int32(int64(eta.Low+eta.High) * second / 2)
}

// act carries out a step that needs no estimate of the wait.
func (s *onsale) act(step fanStep, now int64) {
	person := &s.fans[step.who]
	switch step.what {
	case toArrive:
		s.arrive(step.who, person, now)
	case toGiveUp:
		if person.state == fanInLobby && now < 0 {
			s.LeftLobby++
			s.quit(step.who, person)
		}
	case toEnterShop:
		if person.state == fanAdmitted {
			s.send(&engineCall{what: enterCall, who: []uint32{step.who}, ticket: person.ticket})
		}
	case toChoose:
		s.choose(step.who, person, now)
	case toDecide:
		s.decide(step.who, person)
	}
}

// send queues a call of the engine. Its response arrives in onsale.returned.
func (s *onsale) send(call *engineCall) { s.queue = append(s.queue, call) }

// arrive lets a person join the waiting room, or enter the shop if there is no room. A person who has a ticket is coming back, and
// is not counted again.
func (s *onsale) arrive(who uint32, person *fan, now int64) {
	if person.ticket == 0 {
		s.People++
		s.perSec[int64(person.arrives)/second]++
	}
	if s.line != nil {
		s.pending = append(s.pending, who)
		return
	}
	person.state = fanInside
	s.advance(who, person, buyer.Entered, max(now, 0))
}

// sendJoins sends the joins of all who arrived since its last call, in batches.
func (s *onsale) sendJoins() {
	for len(s.pending) > 0 {
		n := min(len(s.pending), joinsAtOnce)
		call := &engineCall{what: joinCall, who: append([]uint32(nil), s.pending[:n]...)}
		for _, who := range call.who {
			person := &s.fans[who]
			r := engine.JoinRequest{HolderID: FanName(who), Tier: fanTiers[person.tier]}
			for i := range onsaleNights {
				if night, ok := person.wants(i); ok {
					r.Nights = append(r.Nights, s.events[night])
				}
			}
			if s.cmd.HasRequest(int(who)) {
				r.Request = &engine.SeatRequest{Quantity: int(person.Party), Apart: true} // adjacent if possible, as in the shop
			}
			call.joins = append(call.joins, r)
		}
		s.pending = append(s.pending[:0], s.pending[n:]...)
		s.send(call)
	}
}

// joined stores the tickets, and schedules what their owners do next.
func (s *onsale) joined(call *engineCall, now int64) {
	for i, who := range call.who {
		person := &s.fans[who]
		ticket, ok := s.line.Number(call.positions[i].Ticket)
		if !ok {
			s.failed(engine.ErrUnknownTicket)
			return
		}
		person.ticket = ticket
		for int(ticket) >= len(s.fanByTicket) {
			s.fanByTicket = append(s.fanByTicket, 0)
		}
		s.fanByTicket[ticket] = who

		// A person in the lobby may give up before the opening.
		if call.positions[i].State == engine.QueueLobby && !s.drawn {
			person.state = fanInLobby
			// lobbyLeaves is the share of people who leave in a minute. A negative time is before the opening.
			meanStay := int64(float64(minute) / lobbyLeaves)
			leavesAt := now + exponential(s.rng, meanStay)
			if leavesAt < 0 {
				s.schedule.add(leavesAt, who, toGiveUp)
			}
			continue
		}
		s.placed(who, person, now)
	}
}

// placed schedules what a person does after learning their position in the line.
func (s *onsale) placed(who uint32, person *fan, now int64) {
	person.state = fanWaits
	s.schedule.add(now+minute, who, toAskETA)
	s.schedule.add(now+s.rng.Int64N(s.reconsiderInterval()), who, toReconsider)
}

// reconsiderInterval returns the mean time between two decisions of a person whether to keep waiting. It grows with crowds above
// checkCrowd.
func (s *onsale) reconsiderInterval() int64 {
	return int64(float64(checkEvery) * max(1, float64(len(s.fans))/checkCrowd))
}

// stayOrLeave decides whether a person keeps waiting, given the estimated wait.
func (s *onsale) stayOrLeave(who uint32, person *fan, eta *serving.Wait, now int64) {
	every := s.reconsiderInterval()
	estimate := time.Hour // no estimate: no seats are left, or nobody is admitted
	if eta != nil {
		estimate = time.Duration(eta.Low+eta.High) * time.Second / 2
	}
	if s.rng.Float64() < leaveProbability(estimate, every) {
		s.LeftLine++
		s.quit(who, person)
		return
	}
	s.schedule.add(now+every/2+s.rng.Int64N(every), who, toReconsider)
}

// quit lets a person leave the queue or the shop.
func (s *onsale) quit(who uint32, person *fan) {
	person.state = fanGone
	delete(s.tokens, who)
	if s.line != nil {
		s.send(&engineCall{what: leaveCall, who: []uint32{who}, ticket: person.ticket})
	}
}

// pollRoom handles new admissions, and checks the room's limits.
func (s *onsale) pollRoom(now int64) error {
	return s.line.Inspect(func(v serving.LineDetails) {
		if !s.drawn && v.Drawn() {
			s.endLobby(now)
		}

		// Track how full the shop gets.
		s.InsideMost = max(s.InsideMost, v.Inside())
		s.OverActive = max(s.OverActive, v.Inside()-s.room.MaxActive)

		// Find the admissions that have not been used yet. Each must be used within firstUseSeconds, so its deadline tells when it was
		// made.
		v.Admitted(func(ticket uint32, deadline int64, started bool) {
			if int(ticket) >= len(s.fanByTicket) || started {
				return
			}
			who := s.fanByTicket[ticket]
			person := &s.fans[who]
			if person.ticket != ticket {
				return // the response to this person's join has not arrived yet, so a later poll will find them
			}
			if person.state == fanWaits || person.state == fanInLobby {
				admittedAt := deadline - firstUseSeconds*second
				s.recordAdmission(who, person, admittedAt, now)
			}
		})
	})
}

// endLobby notes that the draw is done, and lets everybody in the lobby learn their position.
func (s *onsale) endLobby(now int64) {
	s.drawn = true
	for who := range s.fans {
		if person := &s.fans[who]; person.state == fanInLobby {
			s.placed(uint32(who), person, now)
		}
	}
}

// recordAdmission records that a person was admitted, and how good their estimate was. at is the engine's time of the admission, in
// Unix milliseconds.
func (s *onsale) recordAdmission(who uint32, person *fan, at, now int64) {
	person.state = fanAdmitted
	s.Admitted++
	s.admissions = append(s.admissions, at)

	// Compare the estimate with the real wait, if that took a minute or more.
	if person.estimate > 0 {
		if waited := at - s.opens.UnixMilli() - int64(person.estimatedAt); waited >= minute {
			relativeError := float64(int64(person.estimate)-waited) / float64(waited)
			s.etaErrors = append(s.etaErrors, relativeError)
			if relativeError >= -0.2 && relativeError <= 0.2 {
				s.etasWithin++
			}
		}
	}

	// If the person asked for seats on joining, the admission may have held some. Read that hold before the person is told.
	if s.cmd.HasRequest(int(who)) {
		s.send(&engineCall{what: offerCall, who: []uint32{who}, ticket: person.ticket})
	} else {
		s.notify(who, now)
	}
}

// notify schedules when an admitted person enters the shop. Some never do.
func (s *onsale) notify(who uint32, now int64) {
	if after, ok := reaction(s.rng); ok {
		s.schedule.add(now+after, who, toEnterShop)
	} else {
		s.Lapsed++
	}
}

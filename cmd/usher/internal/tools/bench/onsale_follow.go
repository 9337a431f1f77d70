package bench

import (
	"time"

	"github.com/usherhq/usher/cmd/internal/buyer"
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/internal/serving"
)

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

// noteEstimate keeps the first estimate that a person is shown, to compare it with the real wait later.
func (s *onsale) noteEstimate(who uint32, person *fan, eta *serving.Wait, now int64) {
	if eta == nil {
		s.schedule.add(now+minute, who, toAskETA)
		return
	}
	person.estimatedAt = int32(now)
	person.estimate = int32(int64(eta.Low+eta.High) * second / 2)
}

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

// send queues a call, whose response arrives in onsale.returned.
func (s *onsale) send(call *engineCall) { s.queue = append(s.queue, call) }

// arrive lets a person in. One who has a ticket is coming back, and is not counted again.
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

		if call.positions[i].State == engine.QueueLobby && !s.drawn {
			person.state = fanInLobby
			// A negative time is before the opening.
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

func (s *onsale) placed(who uint32, person *fan, now int64) {
	person.state = fanWaits
	s.schedule.add(now+minute, who, toAskETA)
	s.schedule.add(now+s.rng.Int64N(s.reconsiderInterval()), who, toReconsider)
}

func (s *onsale) reconsiderInterval() int64 {
	return int64(float64(checkEvery) * max(1, float64(len(s.fans))/checkCrowd))
}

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

func (s *onsale) quit(who uint32, person *fan) {
	person.state = fanGone
	delete(s.tokens, who)
	if s.line != nil {
		s.send(&engineCall{what: leaveCall, who: []uint32{who}, ticket: person.ticket})
	}
}

func (s *onsale) pollRoom(now int64) error {
	return s.line.Inspect(func(v serving.LineDetails) {
		if !s.drawn && v.Drawn() {
			s.endLobby(now)
		}

		s.InsideMost = max(s.InsideMost, v.Inside())
		s.OverActive = max(s.OverActive, v.Inside()-s.room.MaxActive)

		// The deadline of an unused admission tells when it was made.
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

func (s *onsale) endLobby(now int64) {
	s.drawn = true
	for who := range s.fans {
		if person := &s.fans[who]; person.state == fanInLobby {
			s.placed(uint32(who), person, now)
		}
	}
}

// recordAdmission notes an admission. at is the engine's time, in Unix milliseconds.
func (s *onsale) recordAdmission(who uint32, person *fan, at, now int64) {
	person.state = fanAdmitted
	s.Admitted++
	s.admissions = append(s.admissions, at)

	if person.estimate > 0 {
		if waited := at - s.opens.UnixMilli() - int64(person.estimatedAt); waited >= minute {
			relativeError := float64(int64(person.estimate)-waited) / float64(waited)
			s.etaErrors = append(s.etaErrors, relativeError)
			if relativeError >= -0.2 && relativeError <= 0.2 {
				s.etasWithin++
			}
		}
	}

	// The admission may have held seats. Read that hold before the person is told.
	if s.cmd.HasRequest(int(who)) {
		s.send(&engineCall{what: offerCall, who: []uint32{who}, ticket: person.ticket})
	} else {
		s.notify(who, now)
	}
}

func (s *onsale) notify(who uint32, now int64) {
	if after, ok := reaction(s.rng); ok {
		s.schedule.add(now+after, who, toEnterShop)
	} else {
		s.Lapsed++
	}
}

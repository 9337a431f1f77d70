package bench

import (
	"time"

	"github.com/usherhq/usher/cmd/internal/buyer"
	"github.com/usherhq/usher/engine"
)

// runDue runs the simulated people's steps that are due. now is in milliseconds since the opening.
func (s *onsale) runDue(now int64) error {
	var needETA []fanStep // these steps share one view of the waiting room
	for {
		e, ok := s.schedule.due(now)
		if !ok {
			break
		}
		if e.what == toAskETA || e.what == toReconsider {
			needETA = append(needETA, e)
			continue
		}
		s.act(e, now)
	}
	if len(needETA) == 0 {
		return nil
	}
	return s.line.View(func(v engine.LineView) {
		for _, e := range needETA {
			f := &s.fans[e.who]
			if f.state != fanWaits {
				continue
			}
			eta := v.ETA(f.ticket)
			if e.what == toAskETA {
				f.estimatedAt = int32(now)
				if eta != nil {
					f.estimate = int32(int64(eta.Low+eta.High) * second / 2)
				}
			} else {
				s.stayOrLeave(e.who, f, eta, now)
			}
		}
	})
}

func (s *onsale) act(e fanStep, now int64) {
	f := &s.fans[e.who]
	switch e.what {
	case toArrive:
		s.arrive(e.who, f, now)
	case toGiveUp:
		if f.state == fanInLobby && now < 0 {
			s.LeftLobby++
			s.quit(e.who, f)
		}
	case toEnterShop:
		if f.state == fanAdmitted {
			s.send(&engineCall{what: enterCall, who: []uint32{e.who}, ticket: f.ticket})
		}
	case toChoose:
		s.choose(e.who, f, now)
	case toDecide:
		s.decide(e.who, f)
	}
}

func (s *onsale) send(x *engineCall) { s.queue = append(s.queue, x) }

func (s *onsale) arrive(who uint32, f *fan, now int64) {
	if f.ticket == 0 {
		s.People++
		s.perSec[int64(f.arrives)/second]++
	}
	if s.line != nil {
		s.pending = append(s.pending, who)
		return
	}
	f.state = fanInside
	s.advance(who, f, buyer.Entered, max(now, 0))
}

// sendJoins joins the queue for all who arrived since the last call.
func (s *onsale) sendJoins() {
	for len(s.pending) > 0 {
		n := min(len(s.pending), joinsAtOnce)
		x := &engineCall{what: joinCall, who: append([]uint32(nil), s.pending[:n]...)}
		for _, who := range x.who {
			f := &s.fans[who]
			r := engine.JoinRequest{HolderID: FanName(who), Tier: fanTiers[f.tier]}
			for i := range onsaleNights {
				if night, ok := f.wants(i); ok {
					r.Nights = append(r.Nights, s.events[night])
				}
			}
			if s.cmd.HasRequest(int(who)) {
				r.Request = &engine.SeatRequest{Quantity: int(f.Party), Apart: true} // adjacent if possible, as in the shop
			}
			x.joins = append(x.joins, r)
		}
		s.pending = append(s.pending[:0], s.pending[n:]...)
		s.send(x)
	}
}

// joined stores the tickets, and schedules what their owners do next.
func (s *onsale) joined(x *engineCall, now int64) {
	for i, who := range x.who {
		f := &s.fans[who]
		n, ok := s.line.Number(x.positions[i].Ticket)
		if !ok {
			s.failed(engine.ErrUnknownTicket)
			return
		}
		f.ticket = n
		for int(n) >= len(s.fanByTicket) {
			s.fanByTicket = append(s.fanByTicket, 0)
		}
		s.fanByTicket[n] = who
		if x.positions[i].State == engine.QueueLobby && !s.drawn {
			f.state = fanInLobby
			if at := now + exponential(s.rng, int64(float64(minute)/lobbyLeaves)); at < 0 {
				s.schedule.add(at, who, toGiveUp)
			}
			continue
		}
		s.placed(who, f, now)
	}
}

// placed schedules what a person does after learning their place.
func (s *onsale) placed(who uint32, f *fan, now int64) {
	f.state = fanWaits
	f.placedAt = int32(now)
	s.schedule.add(now+minute, who, toAskETA)
	s.schedule.add(now+s.rng.Int64N(s.reconsiderInterval()), who, toReconsider)
}

func (s *onsale) reconsiderInterval() int64 {
	return int64(float64(checkEvery) * max(1, float64(len(s.fans))/checkCrowd))
}

// stayOrLeave decides whether a person keeps waiting, given the estimated wait.
func (s *onsale) stayOrLeave(who uint32, f *fan, eta *engine.Span, now int64) {
	every := s.reconsiderInterval()
	estimate := time.Hour // no estimate: no seats are left, or nobody is admitted
	if eta != nil {
		estimate = time.Duration(eta.Low+eta.High) * time.Second / 2
	}
	if s.rng.Float64() < leaveProbability(estimate, every) {
		s.LeftLine++
		s.quit(who, f)
		return
	}
	s.schedule.add(now+every/2+s.rng.Int64N(every), who, toReconsider)
}

// quit lets a person leave the queue or the shop.
func (s *onsale) quit(who uint32, f *fan) {
	f.state = fanGone
	delete(s.tokens, who)
	if s.line != nil {
		s.send(&engineCall{what: leaveCall, who: []uint32{who}, ticket: f.ticket})
	}
}

// pollRoom handles new admissions, and checks the room's limits.
func (s *onsale) pollRoom(now int64) error {
	return s.line.View(func(v engine.LineView) {
		if !s.drawn && v.Drawn() {
			s.drawn = true
			for who := range s.fans {
				if f := &s.fans[who]; f.state == fanInLobby {
					s.placed(uint32(who), f, now)
				}
			}
		}
		s.InsideMost = max(s.InsideMost, v.Inside())
		s.OverActive = max(s.OverActive, v.Inside()-s.room.MaxActive)
		v.Admitted(func(n uint32, deadline int64, started bool) {
			if int(n) >= len(s.fanByTicket) || started {
				return
			}
			// A person may be admitted before the response to their join is here: the next poll finds them.
			who := s.fanByTicket[n]
			if f := &s.fans[who]; f.ticket == n && (f.state == fanWaits || f.state == fanInLobby) {
				s.recordAdmission(who, f, deadline-firstUseSeconds*second, now)
			}
		})
	})
}

// recordAdmission records an admission at log time at.
func (s *onsale) recordAdmission(who uint32, f *fan, at, now int64) {
	f.state = fanAdmitted
	s.Admitted++
	s.admissions = append(s.admissions, at)
	if f.estimate > 0 {
		if waited := at - s.opens.UnixMilli() - int64(f.estimatedAt); waited >= minute {
			off := float64(int64(f.estimate)-waited) / float64(waited)
			s.etaErrors = append(s.etaErrors, off)
			if off >= -0.2 && off <= 0.2 {
				s.etasWithin++
			}
		}
	}
	if s.cmd.HasRequest(int(who)) {
		s.send(&engineCall{what: offerCall, who: []uint32{who}, ticket: f.ticket})
	} else {
		s.notify(who, now)
	}
}

// notify schedules when an admitted person comes.
func (s *onsale) notify(who uint32, now int64) {
	if after, ok := reaction(s.rng); ok {
		s.schedule.add(now+after, who, toEnterShop)
	} else {
		s.Lapsed++
	}
}

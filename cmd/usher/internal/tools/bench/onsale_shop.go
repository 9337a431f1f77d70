package bench

import (
	"cmp"
	"errors"

	"github.com/usherhq/usher/cmd/internal/buyer"
	"github.com/usherhq/usher/engine"
)

func (s *onsale) returned(call *engineCall) {
	who := call.who[0]
	now := s.now()
	person := &s.fans[who]
	switch call.what {
	case joinCall:
		if call.err != nil {
			s.failed(call.err)
			return
		}
		s.joined(call, now)
	case offerCall:
		s.offered(call, who, now)
	case enterCall:
		s.entered(call, who, person, now)
	case claimCall:
		s.claimed(call, who, person, now)
	case bookCall:
		s.bought(call, person)
	case releaseCall, leaveCall:
		if call.err != nil && !isHoldEnded(call.err) && !isAdmissionEnded(call.err) {
			s.failed(call.err)
		}
	}
}

func (s *onsale) failed(err error) { s.err = cmp.Or(s.err, err) }

func isAdmissionEnded(err error) bool {
	return errors.Is(err, engine.ErrAdmissionExpired) || errors.Is(err, engine.ErrAdmissionReplayed)
}

func (s *onsale) entered(call *engineCall, who uint32, person *fan, now int64) {
	switch {
	case call.err == nil && call.hold.HoldID != "":
		// The admission has held seats for the person's request.
		s.accepted(call, who, person, now)
	case call.err == nil:
		person.state = fanInside
		s.tokens[who] = call.position.AdmissionToken
		if call.position.NoHold != "" {
			// A request that nothing fitted counts as a first claim that failed.
			person.Refusals++
		}
		s.advance(who, person, buyer.Entered, now)
	case isAdmissionEnded(call.err), isHoldEnded(call.err):
		s.Lapsed++
		person.state = fanGone
		if s.rng.Float64() < rejoins {
			person.estimate = 0
			s.schedule.add(now+second, who, toArrive)
		}
	default:
		s.failed(call.err)
	}
}

// choose claims seats in the first of a person's nights that seems to have room.
func (s *onsale) choose(who uint32, person *fan, now int64) {
	if person.state != fanInside {
		return
	}
	tooFew := false
	for i := range onsaleNights {
		night, ok := person.wants(i)
		if !ok {
			break
		}

		if s.free[night] == 0 && s.maps[night] != nil {
			continue
		}
		if person.Refusals > 0 && s.free[night] < int(person.Party) {
			tooFew = true
			continue
		}

		s.sendClaim(who, person, night)
		return
	}

	if tooFew {
		s.advance(who, person, buyer.NoRoom, now)
		return
	}
	s.NoSeats++
	s.advance(who, person, buyer.Done, now)
}

func (s *onsale) sendClaim(who uint32, person *fan, night int) {
	call := &engineCall{what: claimCall, who: []uint32{who}, night: night}
	call.req = engine.HoldRequest{EventID: s.events[night], HolderID: FanName(who), AdmissionToken: s.tokens[who]}
	var seats []int
	if m := s.maps[night]; m != nil && s.rng.Float64() < picksOnMap {
		seats = buyer.ChooseAnywhere(s.rng, s.index, m.Packed, int(person.Party))
	}
	if seats != nil {
		call.req.SeatIDs = buyer.SeatIDs(s.index, seats)
	} else {
		call.req.Best = &engine.BestRequest{Quantity: int(person.Party), Apart: person.Refusals > 0}
	}
	s.Attempts++
	s.send(call)
}

func (s *onsale) claimed(call *engineCall, who uint32, person *fan, now int64) {
	s.latency.Add(call.took, 1)
	switch {
	case call.err == nil:
		s.recordGrant(call)
		s.holds[who] = call
		s.advance(who, person, buyer.Held, now)
	case errors.Is(call.err, engine.ErrSeatsUnavailable), errors.Is(call.err, engine.ErrNotOnSale):
		s.countRefusal(who)

		// If even seats apart were refused, the party does not fit at all.
		outcome := buyer.Refused
		if call.req.Best != nil && call.req.Best.Apart {
			outcome = buyer.NoRoom
		}
		s.advance(who, person, outcome, now)
	case isAdmissionEnded(call.err):
		s.countRefusal(who)
		s.Wasted++
		person.state = fanGone
		delete(s.tokens, who)
	default:
		s.failed(call.err)
	}
}

func (s *onsale) recordGrant(call *engineCall) {
	for _, id := range call.hold.SeatIDs {
		seat, ok := s.index.Find(id)
		if !ok || s.heldUntil[call.night][seat] > call.hold.HeldAt.UnixMilli() {
			s.DoubleAllocations++
		}
		if ok {
			s.heldUntil[call.night][seat] = call.hold.ExpiresAt.UnixMilli()
		}
	}
}

// setHeldUntil takes Unix milliseconds. 0 frees the seats.
func (s *onsale) setHeldUntil(call *engineCall, until int64) {
	for _, id := range call.hold.SeatIDs {
		if seat, ok := s.index.Find(id); ok {
			s.heldUntil[call.night][seat] = until
		}
	}
}

func (s *onsale) advance(who uint32, person *fan, outcome buyer.Outcome, now int64) {
	switch step, pause := person.Next(s.habits, s.rng, outcome); step {
	case buyer.Claim:
		s.schedule.add(now+pause.Milliseconds(), who, toChoose)
	case buyer.Leave:
		s.Wasted++
		s.quit(who, person)
	default:
		s.schedule.add(now+pause.Milliseconds(), who, toDecide)
	}
}

func (s *onsale) decide(who uint32, person *fan) {
	call := s.holds[who]
	delete(s.holds, who)
	delete(s.tokens, who)
	switch person.Intent {
	case buyer.Pay:
		s.send(&engineCall{what: bookCall, who: call.who, night: call.night, hold: call.hold})
		return
	case buyer.Release:
		s.setHeldUntil(call, 0) // before the release, because another buyer may get the seats right after it
		s.send(&engineCall{what: releaseCall, who: call.who, night: call.night, hold: call.hold, ticket: person.ticket})
	}
	person.state = fanGone
	s.Wasted++
}

func (s *onsale) bought(call *engineCall, person *fan) {
	person.state = fanBooked
	switch {
	case call.err == nil:
		s.setHeldUntil(call, bookedForever)
		s.Sold[call.night] += len(call.hold.SeatIDs)
		s.Buyers++
	case isHoldEnded(call.err):
		s.Wasted++
	default:
		s.failed(call.err)
	}
}

package bench

import (
	"cmp"
	"errors"

	"github.com/usherhq/usher/cmd/internal/buyer"
	"github.com/usherhq/usher/engine"
)

// returned handles the response to a call.
func (s *onsale) returned(x *engineCall) {
	who := x.who[0]
	now := s.now()
	f := &s.fans[who]
	switch x.what {
	case joinCall:
		if x.err != nil {
			s.failed(x.err)
			return
		}
		s.joined(x, now)
	case offerCall:
		s.offered(x, who, now)
	case enterCall:
		s.entered(x, who, f, now)
	case claimCall:
		s.claimed(x, who, f, now)
	case bookCall:
		s.bought(x, who, f)
	case releaseCall, leaveCall:
		if x.err != nil && !isHoldEnded(x.err) && !isAdmissionEnded(x.err) {
			s.failed(x.err)
		}
	}
}

func (s *onsale) failed(err error) { s.err = cmp.Or(s.err, err) }

// isAdmissionEnded reports whether a call was refused because the admission has ended.
func isAdmissionEnded(err error) bool {
	return errors.Is(err, engine.ErrAdmissionExpired) || errors.Is(err, engine.ErrAdmissionReplayed)
}

// entered handles a person who has entered the shop, or came too late.
func (s *onsale) entered(x *engineCall, who uint32, f *fan, now int64) {
	switch {
	case x.err == nil && x.hold.HoldID != "":
		s.accepted(x, who, f, now)
	case x.err == nil:
		f.state = fanInside
		s.tokens[who] = x.position.AdmissionToken
		if x.position.NoHold != "" {
			f.Refusals++ // the buyer knows as much as after a rejected claim
		}
		s.advance(who, f, buyer.Entered, now)
	case isAdmissionEnded(x.err), isHoldEnded(x.err):
		s.Lapsed++
		f.state = fanGone
		if s.rng.Float64() < rejoins {
			f.estimate = 0
			s.schedule.add(now+second, who, toArrive)
		}
	default:
		s.failed(x.err)
	}
}

// choose claims seats for a person, in the first of their nights that has free seats.
func (s *onsale) choose(who uint32, f *fan, now int64) {
	if f.state != fanInside {
		return
	}
	tooFew := false
	for i := range onsaleNights {
		night, ok := f.wants(i)
		if !ok {
			break
		}
		if s.free[night] == 0 && s.maps[night] != nil {
			continue
		}
		if f.Refusals > 0 && s.free[night] < int(f.Party) {
			tooFew = true
			continue
		}
		x := &engineCall{what: claimCall, who: []uint32{who}, night: night}
		x.req = engine.HoldRequest{EventID: s.events[night], HolderID: FanName(who), AdmissionToken: s.tokens[who]}
		var seats []int
		if m := s.maps[night]; m != nil && s.rng.Float64() < picksOnMap {
			seats = buyer.ChooseAnywhere(s.rng, s.index, m.Packed, int(f.Party))
		}
		if seats != nil {
			x.req.SeatIDs = buyer.SeatIDs(s.index, seats)
		} else {
			x.req.Best = &engine.BestRequest{Quantity: int(f.Party), Apart: f.Refusals > 0}
		}
		s.Attempts++
		s.send(x)
		return
	}
	if tooFew {
		s.advance(who, f, buyer.NoRoom, now)
		return
	}
	s.NoSeats++
	s.advance(who, f, buyer.Done, now)
}

// claimed handles the response to a claim.
func (s *onsale) claimed(x *engineCall, who uint32, f *fan, now int64) {
	s.latency.Add(x.took, 1)
	switch {
	case x.err == nil:
		s.recordGrant(x)
		s.holds[who] = x
		s.advance(who, f, buyer.Held, now)
	case errors.Is(x.err, engine.ErrSeatsUnavailable), errors.Is(x.err, engine.ErrNotOnSale):
		s.countRefusal(who)
		outcome := buyer.Refused
		if x.req.Best != nil && x.req.Best.Apart {
			outcome = buyer.NoRoom
		}
		s.advance(who, f, outcome, now)
	case isAdmissionEnded(x.err):
		s.countRefusal(who)
		s.Wasted++
		f.state = fanGone
		delete(s.tokens, who)
	default:
		s.failed(x.err)
	}
}

// recordGrant records a grant in the ledger. If another hold of the seat has not ended, the seat was given twice.
func (s *onsale) recordGrant(x *engineCall) {
	for _, id := range x.hold.SeatIDs {
		seat, ok := s.index.Find(id)
		if !ok || s.heldUntil[x.night][seat] > x.hold.HeldAt.UnixMilli() {
			s.DoubleAllocations++
		}
		if ok {
			s.heldUntil[x.night][seat] = x.hold.ExpiresAt.UnixMilli()
		}
	}
}

func (s *onsale) setHeldUntil(x *engineCall, until int64) {
	for _, id := range x.hold.SeatIDs {
		if seat, ok := s.index.Find(id); ok {
			s.heldUntil[x.night][seat] = until
		}
	}
}

// advance schedules the next step of a person in the shop.
func (s *onsale) advance(who uint32, f *fan, last buyer.Outcome, now int64) {
	switch step, pause := f.Next(s.habits, s.rng, last); step {
	case buyer.Claim:
		s.schedule.add(now+pause.Milliseconds(), who, toChoose)
	case buyer.Leave:
		s.Wasted++
		s.quit(who, f)
	default:
		s.schedule.add(now+pause.Milliseconds(), who, toDecide)
	}
}

// decide pays for a hold, releases it, or lets it expire.
func (s *onsale) decide(who uint32, f *fan) {
	x := s.holds[who]
	delete(s.holds, who)
	delete(s.tokens, who)
	switch f.Intent {
	case buyer.Pay:
		s.send(&engineCall{what: bookCall, who: x.who, night: x.night, hold: x.hold})
		return
	case buyer.Release:
		s.setHeldUntil(x, 0) // before the release, because another buyer may get the seats right after it
		s.send(&engineCall{what: releaseCall, who: x.who, night: x.night, hold: x.hold, ticket: f.ticket})
	}
	f.state = fanGone
	s.Wasted++
}

// bought handles the response to a payment.
func (s *onsale) bought(x *engineCall, who uint32, f *fan) {
	f.state = fanBooked
	switch {
	case x.err == nil:
		s.setHeldUntil(x, bookedForever)
		s.Sold[x.night] += len(x.hold.SeatIDs)
		s.Buyers++
	case isHoldEnded(x.err):
		s.Wasted++
	default:
		s.failed(x.err)
	}
}

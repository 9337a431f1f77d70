package bench

import (
	"cmp"
	"errors"

	"github.com/usherhq/usher/engine"
)

const rowsSearched = 16

// returned handles the response to a call.
func (s *onsale) returned(x *engineCall) {
	who, now := x.who[0], s.now()
	f := &s.fans[who]
	switch x.what {
	case joinCall:
		if x.err != nil {
			s.failed(x.err)
			return
		}
		s.joined(x, now)
	case enterCall:
		s.entered(x, who, f, now)
	case claimCall:
		s.claimed(x, who, f, now)
	case bookCall:
		s.bought(x, who, f)
	case releaseCall, leaveCall:
		if x.err != nil && !isLate(x.err) && !isOver(x.err) {
			s.failed(x.err)
		}
	}
}

func (s *onsale) failed(err error) { s.err = cmp.Or(s.err, err) }

// isOver reports whether a call was refused because the admission has ended.
func isOver(err error) bool {
	return errors.Is(err, engine.ErrAdmissionExpired) || errors.Is(err, engine.ErrAdmissionReplayed)
}

// entered handles a person who has entered the shop, or came too late.
func (s *onsale) entered(x *engineCall, who uint32, f *fan, now int64) {
	switch {
	case x.err == nil:
		f.state = fanInside
		s.tokens[who] = x.token
		s.schedule.add(now+think(s.rng, 25*second, 3*minute), who, toChoose)
	case isOver(x.err):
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
	for i := range onsaleNights {
		night, ok := f.wants(i)
		if !ok {
			break
		}
		if s.free[night] == 0 && s.maps[night] != nil {
			continue
		}
		x := &engineCall{what: claimCall, who: []uint32{who}, night: night}
		x.req = engine.HoldRequest{EventID: s.events[night], HolderID: FanName(who), AdmissionToken: s.tokens[who]}
		if ids := s.pick(night, int(f.party)); ids != nil {
			x.req.SeatIDs = ids
		} else {
			x.req.Best = &engine.BestRequest{Quantity: int(f.party), Apart: f.tries > 0}
		}
		s.Attempts++
		s.send(x)
		return
	}
	s.NoSeats++
	s.Wasted++
	s.quit(who, f)
}

// pick chooses free seats side by side on the map. It returns nil if the engine is to choose the best ones.
func (s *onsale) pick(night, party int) []string {
	m := s.maps[night]
	if m == nil || s.rng.Float64() >= picksOnMap {
		return nil
	}
	for range rowsSearched {
		from, to := s.index.RowRange(uint32(s.rng.IntN(m.Seats)))
		run := 0
		for i := from + uint32(s.rng.IntN(int(to-from))); i < to; i++ {
			if run++; m.Status(int(i)) != engine.SeatAvailable {
				run = 0
			}
			if run == party {
				ids := make([]string, party)
				for k := range ids {
					ids[k] = s.index.ID(i + 1 - uint32(party-k))
				}
				return ids
			}
		}
	}
	return nil
}

// claimed handles the response to a claim.
func (s *onsale) claimed(x *engineCall, who uint32, f *fan, now int64) {
	s.latency.Add(x.took, 1)
	switch {
	case x.err == nil:
		s.note(x)
		s.holds[who] = x
		s.schedule.add(now+think(s.rng, 75*second, 7*minute), who, toDecide)
	case errors.Is(x.err, engine.ErrSeatsUnavailable), errors.Is(x.err, engine.ErrNotOnSale):
		s.Refused++
		s.tryAgain(x, who, f, now)
	case isOver(x.err):
		s.Refused++
		s.Wasted++
		f.state = fanGone
		delete(s.tokens, who)
	default:
		s.failed(x.err)
	}
}

// note records a grant in the ledger. If another hold of the seat has not ended, the seat was given twice.
func (s *onsale) note(x *engineCall) {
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

func (s *onsale) mark(x *engineCall, until int64) {
	for _, id := range x.hold.SeatIDs {
		if seat, ok := s.index.Find(id); ok {
			s.heldUntil[x.night][seat] = until
		}
	}
}

// tryAgain lets a person who was refused try again: maxTries times in all with a waiting room, four times as often without one,
// and only while the map shows free seats.
func (s *onsale) tryAgain(x *engineCall, who uint32, f *fan, now int64) {
	if f.tries++; f.tries >= maxTries && s.line != nil || f.tries >= 4*maxTries {
		s.Wasted++
		s.quit(who, f)
		return
	}
	if x.req.Best != nil && x.req.Best.Apart && f.party > 1 && s.rng.Float64() < smaller {
		f.party--
	}
	s.schedule.add(now+think(s.rng, 6*second, minute), who, toChoose)
}

// decide pays for a hold, releases it, or lets it expire.
func (s *onsale) decide(who uint32, f *fan) {
	x := s.holds[who]
	delete(s.holds, who)
	delete(s.tokens, who)
	switch mood := s.rng.Float64(); {
	case mood < booksHold:
		s.send(&engineCall{what: bookCall, who: x.who, night: x.night, hold: x.hold})
		return
	case mood < booksHold+freesHold:
		s.mark(x, 0) // before the release, because another buyer may get the seats right after it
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
		s.mark(x, bookedForever)
		s.Sold[x.night] += len(x.hold.SeatIDs)
		s.Buyers++
	case isLate(x.err):
		s.Wasted++
	default:
		s.failed(x.err)
	}
}

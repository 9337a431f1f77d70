package bench

import (
	"fmt"
	"slices"

	"github.com/usherhq/usher/cmd/internal/buyer"
	"github.com/usherhq/usher/engine"
)

// offered records what an admission has done for a request. The ledger gets the hold even if its buyer never comes.
func (s *onsale) offered(x *engineCall, who uint32, now int64) {
	switch {
	case x.err != nil:
		s.failed(x.err)
	case x.position.NoHold != "":
		s.NoFit++
	case x.hold.Status != engine.HoldHeld: // the admission has ended meanwhile
	case !slices.Contains(x.position.Events, x.hold.EventID):
		s.failed(fmt.Errorf("%s wants %v, but has a hold at %s", FanName(who), x.position.Events, x.hold.EventID))
	default:
		s.Offers++
		x.night = slices.Index(s.events, x.hold.EventID)
		s.recordGrant(x)
	}
	s.notify(who, now)
}

// accepted handles a person who has entered the shop with a hold. They look at its seats for as long as they would have taken to
// choose some, so that the model does not make a sale with requests faster by assumption.
func (s *onsale) accepted(x *engineCall, who uint32, f *fan, now int64) {
	f.state = fanInside
	s.holds[who] = x
	x.night = slices.Index(s.events, x.hold.EventID)
	s.setHeldUntil(x, x.hold.ExpiresAt.UnixMilli())
	_, looking := f.Next(s.habits, s.rng, buyer.Entered)
	_, deciding := f.Next(s.habits, s.rng, buyer.Held)
	s.schedule.add(now+min(looking+deciding, longestDecision).Milliseconds(), who, toDecide)
}

func (s *onsale) countRefusal(who uint32) {
	s.Refused++
	if s.line != nil && s.cmd.HasRequest(int(who)) {
		s.RefusedNoFit++
	}
}

package bench

import (
	"fmt"
	"slices"

	"github.com/usherhq/usher/cmd/internal/buyer"
	"github.com/usherhq/usher/engine"
)

// offered records an offer's seats in the ledger at once. They are taken even if the person never enters the shop.
func (s *onsale) offered(call *engineCall, who uint32, now int64) {
	switch {
	case call.err != nil:
		s.failed(call.err)
	case call.position.NoHold != "": // the reason why no seats fitted the request
		s.NoFit++
	case call.hold.Status != engine.HoldHeld: // the admission has ended meanwhile
	case !slices.Contains(call.position.Events, call.hold.EventID):
		s.failed(fmt.Errorf("%s wants %v, but has a hold at %s", FanName(who), call.position.Events, call.hold.EventID))
	default:
		s.Offers++
		call.night = slices.Index(s.events, call.hold.EventID)
		s.recordGrant(call)
	}
	s.notify(who, now)
}

// accepted lets a person whose seats are already held spend as much time as a buyer who has to choose. Otherwise the simulation
// would favour requests merely by assuming that these buyers are quicker.
func (s *onsale) accepted(call *engineCall, who uint32, person *fan, now int64) {
	person.state = fanInside
	s.holds[who] = call
	call.night = slices.Index(s.events, call.hold.EventID)
	s.setHeldUntil(call, call.hold.ExpiresAt.UnixMilli())

	_, looking := person.Next(s.habits, s.rng, buyer.Entered)
	_, deciding := person.Next(s.habits, s.rng, buyer.Held)
	s.schedule.add(now+min(looking+deciding, longestDecision).Milliseconds(), who, toDecide)
}

// countRefusal counts a refused claim. A person with a request makes a claim only if no seats fitted the request.
func (s *onsale) countRefusal(who uint32) {
	s.Refused++
	if s.line != nil && s.cmd.HasRequest(int(who)) {
		s.RefusedNoFit++
	}
}

package bench

import (
	"fmt"
	"slices"

	"github.com/usherhq/usher/cmd/internal/buyer"
	"github.com/usherhq/usher/engine"
)

// This file simulates the people in usher bench onsale who have a request: on joining the waiting room, they say what seats they
// want. Their admission then tries to hold such seats for them, which is called an offer.
//
// who is a person's index in s.fans, and now is in milliseconds since the opening. call holds the engine's response. Capitalized
// fields of s are counters for the report.

// offered handles the result of an admitted person's request. If seats were held, it records them at once in the benchmark's ledger of
// granted seats. They are taken from now on, even if the person never enters the shop.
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

// accepted handles a person who enters the shop and finds seats already held. The person still spends as much time as a buyer who has
// to choose seats. Otherwise the simulation would favour requests merely by assuming that these buyers are quicker.
func (s *onsale) accepted(call *engineCall, who uint32, person *fan, now int64) {
	person.state = fanInside
	s.holds[who] = call
	call.night = slices.Index(s.events, call.hold.EventID)
	s.setHeldUntil(call, call.hold.ExpiresAt.UnixMilli())

	// Draw the two pauses that a buyer without a request would make: after entering, and after getting a hold.
	_, looking := person.Next(s.habits, s.rng, buyer.Entered)
	_, deciding := person.Next(s.habits, s.rng, buyer.Held)
	s.schedule.add(now+min(looking+deciding, longestDecision).Milliseconds(), who, toDecide)
}

// countRefusal counts a refused claim. A person with a request normally gets an offer, and makes no claim. If they do claim, no seats
// fitted their request, so the refusal is also counted in RefusedNoFit. s.line is nil in the sale without a waiting room, which has no
// requests.
func (s *onsale) countRefusal(who uint32) {
	s.Refused++
	if s.line != nil && s.cmd.HasRequest(int(who)) {
		s.RefusedNoFit++
	}
}

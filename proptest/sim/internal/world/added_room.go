//go:build linux

package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/proptest/sim/internal/kernel"
)

// This workload adds a waiting room to an event and to a series while their buyers claim and pay. Each buyer wants other seats, so
// only a room can be the reason for a rejection. A claim that begins after the room is known must need an admission, and a hold from
// before the room must stay usable. fail ends the run, and count records that a rare path was reached.
//
// script is the run's plan. Each call is retried at random nodes until it has a final response, and returns the times at which it
// began and ended.

const rushBuyers = 24

// rush is a set of events ("nights") that get one waiting room together.
type rush struct {
	nights  []*event
	addIn   time.Duration // from the start of the sale
	begun   bool          // set before the first attempt to add the room
	knownAt time.Duration // when a response has first shown the room, at any of the nights
	added   chan struct{} // closed when the change is acknowledged
}

var rushes []*rush

func createRushes() {
	for _, nights := range [][]*event{{createEvent(withPlainPrices)}, createNights("rush", withPlainPrices)} {
		rushes = append(rushes, &rush{nights: nights, addIn: nearFault(), knownAt: never, added: make(chan struct{})})
	}
}

// withPlainPrices folds the fee into the prices, unless the plan has taxes or vouchers. A claim without fees or ticket types names
// no version of the event's settings. So if a lagging node does not know the room yet, only the state machine's own check of the
// admission can stop the claim.
func withPlainPrices(spec *engine.EventSpec) {
	if script.Pricing || script.Vouchers {
		return
	}
	spec.Fees = nil
	spec.TicketTypes = nil
	for category, price := range spec.Prices {
		spec.Prices[category] = euros(price.Amount + ticketFee)
	}
}

// runRushes returns when the rooms are added, and their buyers have left.
func runRushes() {
	var wg sync.WaitGroup
	for _, r := range rushes {
		wg.Go(r.add)
	}
	for i := range rushBuyers {
		wg.Go(func() { oneOf(rushes).shop(firstOwnSeat + 2*i) })
	}
	wg.Wait()
	for _, r := range rushes {
		addRoom(r.nights, wideRoom(len(r.nights))) // a late retry
	}
}

// add adds the room at the planned time, and checks that every night has it.
func (r *rush) add() {
	time.Sleep(r.addIn)
	r.begun = true
	times := addRoom(r.nights, wideRoom(len(r.nights)))
	if times.unsure {
		count("added room retried")
	}
	r.knownAt = min(r.knownAt, times.end)
	close(r.added)
	for _, ev := range r.nights {
		checkHasRoom(readEvent(ev.id))
	}
}

// addRoom adds a room to the first night, and thereby to the others.
func addRoom(nights []*event, room engine.WaitingRoom) callTimes {
	c := engine.EventChange{EventID: nights[0].id, IfVersion: 1, IdempotencyKey: "add-room"}
	c.Change = func(spec *engine.EventSpec) error {
		spec.WaitingRoom = new(room)
		return nil
	}
	changed, s := mustCall("add a room to "+c.EventID, func(ctx context.Context, e *engine.Engine) (engine.Event, error) { return e.ChangeEvent(ctx, c) })
	checkHasRoom(changed)
	return s
}

// checkHasRoom checks that an event has a room, and that its settings have changed exactly once since it was created.
func checkHasRoom(ev engine.Event) {
	if ev.WaitingRoom == nil || ev.SettingsVersion != 2 {
		fail("added room", "%s has the room %+v in version %d of its settings", ev.EventID, ev.WaitingRoom, ev.SettingsVersion)
	}
}

// shop claims two seats without an admission: before the room is added, at the same time, or just after it.
func (r *rush) shop(firstSeat int) {
	switch rand.N(4) {
	case 0:
		time.Sleep(r.addIn - rand.N(2*time.Second))
	case 1:
		time.Sleep(r.addIn + 10*time.Millisecond - rand.N(20*time.Millisecond))
	default:
		<-r.added
	}
	if kernel.OneIn(5) {
		claimInBothRushes(firstSeat)
		return
	}
	b := newBuyer()
	request := claimOfPair(oneOf(r.nights), firstSeat)
	times, err := b.claimOwnSeats(request)
	switch {
	case err == nil:
		r.useEarlyHold(b, times)
	// A rejection is correct only once the addition of the room has begun. The rejection also proves that the room exists.
	case r.begun && errors.Is(err, engine.ErrAdmissionRequired):
		r.knownAt = min(r.knownAt, times.end) // even if the change is not acknowledged yet
		r.queueAndClaim(request)
	default:
		fail("added room", "%s's claim: %v", b.holder, err)
	}
}

// queueAndClaim repeats a rejected claim with an admission, as a new buyer with a new idempotency key. If the rejected claim had
// in fact got a hold, this claim would lose and fail the run.
func (r *rush) queueAndClaim(request engine.HoldRequest) {
	b := newBuyer()
	request.AdmissionToken = admit(b.holder, oneOf(r.nights))
	if kernel.OneIn(3) {
		raceSessions(b.holder, request.EventID, request.AdmissionToken)
	}
	_, err := b.claimOwnSeats(request)
	expect(b.holder+"'s claim with an admission", err)
	count("admitted by an added room")
}

// claimInBothRushes claims a seat in one event of each rush, without an admission. The two events may be in different Raft groups. The
// claim must be rejected as soon as either event has its room.
func claimInBothRushes(seat int) {
	b := newBuyer()
	times, err := b.claimOwnSeats(claimOfNights([]*event{rushes[0].nights[0], oneOf(rushes[1].nights)}, seat))
	switch {
	case err == nil:
		first := slices.MinFunc(rushes, func(x, y *rush) int { return cmp.Compare(x.knownAt, y.knownAt) })
		first.useEarlyHold(b, times)
	case times.lastAttempt > times.start: // an earlier attempt timed out, and may still hold its seat in one group
		expect(b.holder+"'s claim", err, engine.ErrAdmissionRequired, engine.ErrSeatsUnavailable)

		// The final audit repeats the claim, to learn whether the abandoned attempt has won.
		b.unsureClaim = times.start
	default:
		expect(b.holder+"'s claim", err, engine.ErrAdmissionRequired)
	}
}

// useEarlyHold checks that a hold without an admission is from before the room, and that the room changes nothing for its buyer.
func (r *rush) useEarlyHold(b *buyer, claimed callTimes) {
	if claimed.start >= r.knownAt {
		fail("added room", "%s's claim began at %v and needed no admission, but the room was known at %v", b.holder, claimed.start, r.knownAt)
	}
	<-r.added

	// With the room in place, a retry of the claim must still return the same hold, and the buyer must be able to pay.
	b.retryLate()
	if b.pay() {
		count("hold paid after a room was added")
	}
}

// raceSessions lets two browsers show one admission at the same time. Exactly one of them gets in.
func raceSessions(holder, eventID, token string) {
	var winners []string
	var wg sync.WaitGroup
	for _, session := range []string{"phone", "laptop"} {
		wg.Go(func() {
			r := engine.VerifyRequest{EventID: eventID, Token: token, Session: session}
			what := fmt.Sprint(holder, " visits by ", session)
			_, _, err := call(what, func(ctx context.Context, e *engine.Engine) (engine.VerifiedAdmission, error) {
				return e.Rooms().VerifyAdmission(ctx, r)
			})
			expect(what, err, engine.ErrAdmissionInUse)
			if err == nil {
				winners = append(winners, session)
			}
		})
	}
	wg.Wait()
	if len(winners) != 1 {
		fail("session", "%s's admission has let in %q", holder, winners)
	}
	count("second session refused")
}

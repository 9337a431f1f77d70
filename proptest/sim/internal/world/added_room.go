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

// A waiting room is added to an event and to a series while their buyers claim and pay. A claim that begins after the room is
// known must need an admission, and a hold from before must stay usable. Each buyer wants other seats, so only a room can cause a
// rejection.

const rushBuyers = 24

// rush is a set of events that get one waiting room together.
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

// withPlainPrices folds the fee into the prices. A claim without fees or ticket types names no version of the event's settings,
// so at a lagging node only the state machine's own check of the admission can stop it.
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

func checkHasRoom(ev engine.Event) {
	if ev.WaitingRoom == nil || ev.SettingsVersion != 2 {
		fail("added room", "%s has the room %+v in version %d of its settings", ev.EventID, ev.WaitingRoom, ev.SettingsVersion)
	}
}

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
	// A rejection also proves that the room exists.
	case r.begun && errors.Is(err, engine.ErrAdmissionRequired):
		r.knownAt = min(r.knownAt, times.end) // even if the change is not acknowledged yet
		r.queueAndClaim(request)
	default:
		fail("added room", "%s's claim: %v", b.holder, err)
	}
}

// queueAndClaim claims again with an admission, as a new buyer. If the rejected claim had in fact got a hold, this one would lose
// and fail the run.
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

// claimInBothRushes claims a seat in one event of each rush, which must be rejected as soon as either has its room.
func claimInBothRushes(seat int) {
	b := newBuyer()
	times, err := b.claimOwnSeats(claimOfNights([]*event{rushes[0].nights[0], oneOf(rushes[1].nights)}, seat))
	switch {
	case err == nil:
		first := slices.MinFunc(rushes, func(x, y *rush) int { return cmp.Compare(x.knownAt, y.knownAt) })
		first.useEarlyHold(b, times)
	case times.lastAttempt > times.start: // an earlier attempt timed out, and may still hold its seat in one group
		expect(b.holder+"'s claim", err, engine.ErrAdmissionRequired, engine.ErrSeatsUnavailable)

		b.unsureClaim = times.start
	default:
		expect(b.holder+"'s claim", err, engine.ErrAdmissionRequired)
	}
}

// useEarlyHold checks that a hold without an admission is from before the room, and stays usable.
func (r *rush) useEarlyHold(b *buyer, claimed callTimes) {
	if claimed.start >= r.knownAt {
		fail("added room", "%s's claim began at %v and needed no admission, but the room was known at %v", b.holder, claimed.start, r.knownAt)
	}
	<-r.added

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

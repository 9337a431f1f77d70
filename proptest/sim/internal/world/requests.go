//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"sync"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/proptest/sim/internal/kernel"
	"github.com/usherhq/usher/proptest/sim/internal/plan"
)

// An event is sold by requests: an admitted buyer gets an offer, a hold of matching seats. The sale begins with a presale for a
// club, which has the last row and a line of its own.

const (
	askerCount    = 28
	clubKey       = "members-only"
	firstClubSeat = seatCount - seatsPerRow
)

// asker is a buyer who waits with a request.
type asker struct {
	*buyer
	member   bool
	position engine.Place
	// wanted is the request that was acknowledged last. It is nil if a delayed attempt may have replaced it.
	wanted *engine.SeatRequest
}

var (
	askers              []*asker
	presaleAt, onsaleAt time.Time
	presaleOfAllSeats   bool
	offerTime           = 4 * time.Second // short enough to end during a fault, except in a ballot
)

func withPresale(spec *engine.EventSpec) {
	presaleAt = kernel.Start.Add(kernel.Now() + lobbyTime/2).Truncate(time.Second)
	presaleOfAllSeats = kernel.OneIn(2)
	onsaleAt = presaleAt.Add(lobbyTime / 2)
	club := engine.Channel{Key: clubKey, Presale: &engine.Presale{From: presaleAt.Format(time.RFC3339), AllSeats: presaleOfAllSeats}}
	for no := firstClubSeat; no < seatCount; no++ {
		club.SeatIDs = append(club.SeatIDs, seatID(no))
	}
	if script.Ballot {
		offerTime = 30 * time.Minute
	}
	spec.OnsaleAt = &onsaleAt
	spec.Channels = map[string]engine.Channel{"club": club}
	spec.WaitingRoom = &engine.WaitingRoom{MaxActive: maxActive, NewPerMinute: 6000, FirstUseSeconds: int(offerTime.Seconds()), SessionSeconds: 3600}
}

func runAskers() {
	var wg sync.WaitGroup
	for i := range askerCount {
		askers = append(askers, &asker{buyer: newBuyer(), member: i%2 == 0})
		wg.Go(askers[i].visit)
	}
	wg.Wait()
}

func randomRequest() *engine.SeatRequest {
	r := &engine.SeatRequest{Quantity: 1 + rand.N(2), Categories: [][]string{{"seated"}, {"premium"}, {"premium", "seated"}}[rand.N(3)]}
	if r.Quantity == 2 {
		r.Types = map[string]int{"child": 1}
	}
	if kernel.OneIn(4) {
		r.MaxPrice = new(euros(premiumPrice - 1))
	}
	return r
}

func (a *asker) visit() {
	time.Sleep(rand.N(lobbyTime))
	joined := a.join()
	a.checkLine()
	if script.Ballot && joined.unsure {
		a.resolve = a.leaveAllLines
	}

	elections := kernel.Counters[plan.Elections]
	for a.isWaiting() && !a.position.NothingLeft {
		a.poll()
		if kernel.OneIn(8) {
			a.changeRequest()
		}
	}

	// The room must have served the request that it acknowledged last.
	if a.wanted != nil && !reflect.DeepEqual(a.position.Request, a.wanted) {
		fail("requests", "%s has asked for %+v, but the place has %+v", a.holder, a.wanted, a.position.Request)
	}
	if a.position.HoldID != "" {
		if kernel.Counters[plan.Elections] > elections {
			count("offer after a failover")
		}
		a.useOffer(joined)
	} else if a.position.State == engine.QueueAdmitted {
		a.checkMiss()
	}
	a.leave()
}

func (a *asker) isWaiting() bool {
	return a.position.State == engine.QueueLobby || a.position.State == engine.QueueWaiting
}

func (a *asker) join() (times callTimes) {
	r := engine.JoinRequest{EventID: requestEvent.id, HolderID: a.holder, Request: randomRequest()}
	if a.member {
		r.ChannelKey = clubKey
	}
	if script.Ballot {
		r.Email = a.email()
	}
	a.position, times = mustCall(a.holder+" asks", func(ctx context.Context, e *engine.Engine) (engine.Place, error) { return e.Join(ctx, r) })

	// After an unsure join, a delayed attempt could overwrite a later change of the request, so wanted stays nil.
	if !times.unsure {
		a.wanted = r.Request
	}
	return times
}

func (a *asker) poll() {
	time.Sleep(kernel.Between(time.Second/4, time.Second))
	a.position = mustRead(a.holder+" polls", func(ctx context.Context, e *engine.Engine) (engine.Place, error) {
		return e.QueuePlace(ctx, a.position.Ticket)
	})
}

func (a *asker) changeRequest() {
	c := engine.RequestChange{Ticket: a.position.Ticket, Request: randomRequest()}
	p, times, err := call(a.holder+" changes the request", func(ctx context.Context, e *engine.Engine) (engine.Place, error) { return e.SetRequest(ctx, c) })
	expect(a.holder+"'s new request", err, engine.ErrNotWaiting)
	if times.unsure {
		a.wanted = nil
	} else if err == nil && a.wanted != nil {
		count("request changed")
		a.position = p
		a.wanted = c.Request
	}
}

func (a *asker) leave() {
	mustCall(a.holder+" leaves", func(ctx context.Context, e *engine.Engine) (any, error) {
		return nil, e.LeaveQueue(ctx, a.position.Ticket)
	})
}

// inClubLine reports whether the asker waits in the presale's line. A member who comes after the presale joins the general line
// if the club has no free seats.
func (a *asker) inClubLine() bool { return a.position.Channel != "" }

func (a *asker) checkLine() {
	afterPresale := !a.position.ServerTime.Before(onsaleAt)
	mayBeInEitherLine := a.member && afterPresale
	if a.inClubLine() != a.member && !mayBeInEitherLine {
		fail("requests", "%s (member: %t) is in the line %q at %v of the presale", a.holder, a.member, a.position.Channel, a.position.ServerTime.Sub(presaleAt))
	}
}

// leaveAllLines undoes a delayed attempt to join, whose offer in a ballot would hold seats beyond the end of the run.
func (a *asker) leaveAllLines() {
	a.join()
	a.leave()
	if a.inClubLine() {
		a.member = false
		a.leaveAllLines()
	}
}

func (a *asker) awaitMail() {
	eventually("ballot", func() error {
		var seats []string
		if m := offersMailed[a.email()]; m != nil {
			for _, t := range m.Event.Tickets {
				seats = append(seats, t.SeatID)
			}
		}
		if !slices.Equal(seats, a.hold.SeatIDs) {
			return fmt.Errorf("%s has won %v, but was mailed %v", a.holder, a.hold.SeatIDs, seats)
		}
		return nil
	})
	count("ballot result mailed")
}

// accepts reports whether a category fits the request. A maximum price is always just too low for premium seats.
func (a *asker) accepts(category string) bool {
	affordable := category == "seated" || a.position.Request.MaxPrice == nil
	return affordable && slices.Contains(a.position.Request.Categories, category)
}

// checkMiss checks why nothing was held. The category "seated" never sells out.
func (a *asker) checkMiss() {
	count("nothing fitted")
	want := engine.NoHoldSeats
	if !a.accepts("seated") && !a.accepts("premium") {
		want = engine.NoHoldPrice
	}
	mustHaveFitted := !a.inClubLine() && a.accepts("seated")
	if a.position.NoHold != want || mustHaveFitted {
		fail("requests", "%s has asked for %+v, and got nothing because of %q", a.holder, a.position.Request, a.position.NoHold)
	}
}

func (a *asker) checkOffer() {
	admitted := a.position.ExpiresAt.Add(-offerTime) // by the log's clock
	if admitted.Before(onsaleAt) {
		count("offer in a presale")
	}

	if !a.offerFitsRequest() || !a.offerWasOnSale(admitted) {
		fail("requests", "%s (member: %t) has asked for %+v, and got %v at %v of the presale", a.holder, a.member, a.position.Request, a.hold.SeatIDs, admitted.Sub(presaleAt))
	}

	// Within one line, offers must follow the order of the draw. Fencing tokens show their order.
	for _, b := range askers {
		servedInSameLine := b.inClubLine() == a.inClubLine() && b.hold.HoldID != ""
		drawnEarlier := b.position.Drawn < a.position.Drawn
		servedEarlier := b.hold.FencingToken < a.hold.FencingToken
		if servedInSameLine && drawnEarlier != servedEarlier {
			fail("requests", "%s at place %d and %s at place %d were served out of order", a.holder, a.position.Drawn, b.holder, b.position.Drawn)
		}
	}
}

func (a *asker) offerFitsRequest() bool {
	seats := a.hold.SeatIDs
	for i, id := range seats {
		no := seatNumber(id)
		if !a.accepts(categoryOf(no)) || no != seatNumber(seats[0])+i {
			return false
		}
	}
	return len(seats) == a.position.Request.Quantity
}

func (a *asker) offerWasOnSale(admitted time.Time) bool {
	inPresale := admitted.Before(onsaleAt)
	switch {
	case admitted.Before(presaleAt):
		return false
	case inPresale && !a.member:
		return false
	case inPresale && presaleOfAllSeats:
		return true
	}

	// The club's line gets the last row, and the general line gets the other rows.
	for _, id := range a.hold.SeatIDs {
		if isClubSeat := seatNumber(id) >= firstClubSeat; isClubSeat != a.inClubLine() {
			return false
		}
	}
	return true
}

func (a *asker) useOffer(joined callTimes) {
	a.hold = a.readHold(a.position.HoldID)
	a.recordHold(a.hold, joined.start, kernel.Now())
	a.checkOffer()
	offersAreMailed := script.Ballot && script.Mail
	if offersAreMailed && !joined.unsure && kernel.OneIn(3) {
		a.awaitMail()
	}
	think()
	switch {
	case kernel.OneIn(5):
		a.leave()
	case ignoresOffer() || !a.accept():
		for a.position.State == engine.QueueAdmitted {
			a.poll()
		}
		count("offer expired")
	default:
		count("offer accepted")
		if !a.accept() { // accepting a second time must succeed too
			fail("idempotency", "%s cannot accept the offer again", a.holder)
		}
		if !kernel.OneIn(3) && a.pay() {
			count("offer booked")
		} else if a.parts != nil {
			a.release()
		}
		return
	}

	a.recordOp(free, joined.start, kernel.Now())
	if h := a.readHold(a.hold.HoldID); h.Status == engine.HoldHeld {
		fail("requests", "%s's admission has ended, but its offer is still held by %s", a.holder, h.HolderID)
	}
}

// ignoresOffer is never true in a ballot, whose offers outlast the run.
func ignoresOffer() bool { return !script.Ballot && kernel.OneIn(5) }

// accept returns false if the offer has expired.
func (a *asker) accept() bool {
	h, _, err := call(a.holder+" accepts", func(ctx context.Context, e *engine.Engine) (engine.Hold, error) {
		return e.AcceptHold(ctx, engine.AcceptRequest{HoldID: a.hold.HoldID, HolderID: a.holder})
	})
	if errors.Is(err, engine.ErrHoldExpired) {
		return false
	}
	expect(a.holder+"'s acceptance", err)
	if h.HolderID != a.holder || h.ExpiresAt.Sub(*a.position.ExpiresAt) < time.Hour-offerTime {
		fail("requests", "%s has accepted an offer, which %s now holds until %v", a.holder, h.HolderID, h.ExpiresAt)
	}
	return true
}

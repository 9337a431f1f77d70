//go:build linux

package main

import (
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

const (
	// hotSeats is how many seats, from the first, most buyers want.
	hotSeats = 4
	// maxBuyers bounds the buyers that pile up during an outage, since each costs the linearizability check time.
	maxBuyers = 40
	// shortTTL is the lifetime of the holds that are left to expire.
	shortTTL = 2 * time.Second
)

// buyer makes one claim, and then releases, abandons or books it.
type buyer struct {
	holder  string
	request engine.HoldRequest
	hold    engine.Hold    // zero if the claim was rejected
	booking engine.Booking // as last changed; zero without one
	booked  callTimes

	// With neither of these fields, the caller is trusted.
	guestToken string
	usesKey    bool // the buyer calls with the second organizer's API key

	// These fields say what the buyer has now, and the audit expects in the end.
	parts     []engine.HoldItem
	status    engine.SeatStatus
	earlySeat string          // the seat with an early-bird ticket, as long as it is in parts
	earlyIn   string          // the event of that seat
	forSale   []engine.Ticket // listed for resale, and not sold yet

	// These hold the start of a claim or a move that was rejected while an earlier attempt may yet succeed, or else zero. The
	// audit repeats such a call.
	unsureClaim, unsureMove time.Duration
	tryMove                 func() (callTimes, error) // sends the move, and records its result
	resolve                 func()                    // if not nil, the audit first calls it to undo what a delayed attempt may have done

	stays       [][]string // for each change of a multi-night stay: the places before it, and those asked for
	erasure     string
	usedTicket  string
	takesBack   bool // has tried to withdraw a ticket from resale
	changedLate bool // has begun to change a booking of a past event
}

var buyers []*buyer

func newBuyer() *buyer {
	b := &buyer{holder: fmt.Sprint("b", len(buyers)+1)}
	buyers = append(buyers, b)
	return b
}

// customers returns the buyers who have booked, even if they have cancelled since.
func customers() []*buyer {
	return slices.DeleteFunc(slices.Clone(buyers), func(b *buyer) bool { return b.booking.BookingID == "" })
}

func runBuyers() {
	var wg sync.WaitGroup
	active := 0
	for ; script.Buyers > 0 && kernel.Now() < saleEnd; time.Sleep(rand.N(2 * time.Second / time.Duration(script.Buyers))) {
		if active < maxBuyers {
			active++
			wg.Go(func() {
				newBuyer().shop(oneOf(onSale()))
				active--
			})
		}
	}
	wg.Wait()
}

func (b *buyer) shop(ev *event) {
	var held bool
	switch {
	case script.Prepaid && script.Confirm && kernel.OneIn(10):
		b.confirmLate()
	case script.Choices && kernel.OneIn(8):
		held = b.claimAnyOf()
	case script.Choices && kernel.OneIn(10):
		held = b.claimSameSeats()
	case slices.Contains(inn, ev) && !kernel.OneIn(4):
		held = b.visitInn()
	case script.Packages && slices.Contains(series, ev) && kernel.OneIn(3):
		held = b.claimPackage(series, rand.N(seatCount))
	default:
		held = b.claim(randomClaim(ev, true))
	}
	if held {
		b.proceed()
	} else if script.Waitlist && len(b.request.SeatIDs) > 0 && seatNumber(b.request.SeatIDs[0]) < hotSeats {
		waitForSeats(ev)
	}
}

func think() { time.Sleep(rand.N(400 * time.Millisecond)) }

func pair(first int) []string { return []string{seatID(first), seatID(first + 1)} }

func randomClaim(ev *event, manyNights bool) engine.HoldRequest {
	r := engine.HoldRequest{EventID: ev.id, TTL: time.Hour}
	switch kind := rand.N(10); {
	case kind < 3 && manyNights:
		r.EventID = ""
		r.Items = sharedSeats()
	case kind < 4:
		r.Areas = []engine.AreaRequest{{AreaID: "pit", Quantity: 2}}
	case kind < 6:
		r.Best = &engine.BestRequest{Quantity: 2}
		r.Tickets = []engine.TicketRequest{{Type: "child"}}
	default:
		among := oneOf([]int{hotSeats, seatCount})
		r.SeatIDs = pair(rand.N(among - 1))
		r.Tickets = []engine.TicketRequest{{Type: "child", SeatID: r.SeatIDs[1]}}
		if script.Pricing && !kernel.OneIn(3) {
			r.Tickets[0].Type = earlyBird
		}
	}
	if script.Vouchers && r.EventID != "" && kernel.OneIn(2) {
		r.Voucher = halfPrice
	}
	if kernel.OneIn(10) {
		r.TTL = shortTTL
	}
	return r
}

func (b *buyer) send(r engine.HoldRequest) (engine.Hold, callTimes, error) {
	what := fmt.Sprint(r.IdempotencyKey, " claims ", r.EventID, r.SeatIDs)
	if script.Gateway && gatewayCanSend(r) && kernel.OneIn(3) {
		return retry(what, func() (engine.Hold, string, error) {
			h, err := withSecret(b, func(secret string) (engine.Hold, error) { return holdAtGateway(r, secret) })
			return h, gateway.Name, err
		})
	}
	return call(what, asBuyer(b, func(ctx context.Context, e *engine.Engine) (engine.Hold, error) { return e.Hold(ctx, r) }))
}

// gatewayCanSend reports whether holdAtGateway can express a claim.
func gatewayCanSend(r engine.HoldRequest) bool {
	hasSeveralEvents := len(r.Items) > 0 || r.Package != "" || r.Through != ""
	return !hasSeveralEvents && r.Best == nil
}

// claim reports whether the buyer has a hold to go on with.
func (b *buyer) claim(r engine.HoldRequest) bool {
	r.HolderID, r.IdempotencyKey = b.holder, b.holder
	if r.EventID != "" && r.AdmissionToken == "" {
		r.HolderID = b.signIn(r.EventID)
	}
	b.request = r
	h, times, err := b.send(r)
	if err != nil && times.unsure {
		b.unsureClaim = times.start
	}

	if errors.Is(err, engine.ErrTicketTypeSoldOut) {
		count("ticket type sold out")
		return false
	}
	if r.Voucher != "" && errors.Is(err, engine.ErrVoucherUsedUp) {
		count("voucher used up")
		return false
	}
	if errors.Is(err, engine.ErrAdmissionExpired) && timeMayJump() {
		return false
	}
	if taken, ok := errors.AsType[*engine.SeatsUnavailableError](err); ok {
		b.rejected(taken, times)
		return false
	}
	expect(b.holder+"'s claim", err)

	b.hold = h
	b.recordHold(h, times.start, times.end)
	for _, p := range b.parts {
		eventByID(p.EventID).acknowledge(p.Version)
	}
	if r.TTL == shortTTL {
		b.abandon(times.start)
		b.checkExpiry(times)
	}
	return r.TTL != shortTTL
}

// rejected checks that a rejection is not stale, and records the statuses that it shows.
func (b *buyer) rejected(taken *engine.SeatsUnavailableError, times callTimes) {
	if b.request.AnyOf || b.request.SameSeats { // the rejection is about several events
		return
	}
	if b.request.Through != "" {
		count("span contested")
		if b.request.Best != nil { // a search over a span is about several events too
			return
		}
	}
	ev := eventByID(taken.EventID)
	ev.checkFresh("the rejection of "+b.holder, taken.Version, times.lastAttempt)
	for _, c := range taken.Conflicts {
		count("seat contested")
		ev.saw(b.holder, seatNumber(c.SeatID), c.Status, times.lastAttempt, times.end)
	}
	if len(taken.Areas) > 0 {
		count("area sold out")
	}
	if len(b.request.Items) > 0 && script.Groups > 1 {
		count("multi-group rejection")
	}
}

func partsOf(items []engine.HoldItem, single engine.HoldItem) []engine.HoldItem {
	if len(items) > 0 {
		return items
	}
	return []engine.HoldItem{single}
}

func holdParts(h engine.Hold) []engine.HoldItem {
	return partsOf(slices.Clone(h.Items), engine.HoldItem{EventID: h.EventID, SeatIDs: h.SeatIDs, Areas: h.Areas, FencingToken: h.FencingToken, Version: h.Version})
}

func (b *buyer) readHold(id string) engine.Hold {
	return mustRead(b.holder+" reads the hold", func(ctx context.Context, e *engine.Engine) (engine.Hold, error) { return e.HoldByID(ctx, id) })
}

func places(areas []engine.AreaRequest) (n int) {
	for _, a := range areas {
		n += a.Quantity
	}
	return n
}

// recordHold records a hold that was granted between two times, and checks that no area, ticket type or voucher is oversold.
func (b *buyer) recordHold(h engine.Hold, start, end time.Duration) {
	b.status = engine.SeatHeld
	if t := b.request.Tickets; len(t) > 0 && t[0].Type == earlyBird {
		b.earlySeat = t[0].SeatID
		b.earlyIn = h.EventID
	}
	b.parts = holdParts(h)
	for _, p := range b.parts {
		ev := eventByID(p.EventID)
		ev.record(p.SeatIDs, operation{holder: b.holder, verb: hold, token: p.FencingToken, start: start, end: end})
		if b.request.TTL == shortTTL {
			continue // it may have expired already
		}
		ev.inPit += places(p.Areas)
		if ev.inPit > pitCapacity {
			fail("oversold", "%s got places in the pit of %s, where buyers now have %d of %d", b.holder, ev.id, ev.inPit, pitCapacity)
		}
		ev.earlyBirds += b.earlyBirdsIn(ev)
		if ev.earlyBirds > earlyBirdCap {
			fail("oversold", "%s got an early-bird ticket of %s, where buyers now have %d of %d", b.holder, ev.id, ev.earlyBirds, earlyBirdCap)
		}
		ev.vouchers += b.vouchersIn(ev)
		if ev.vouchers > voucherUses {
			fail("oversold", "%s has used the voucher of %s, which now has %d of %d uses", b.holder, ev.id, ev.vouchers, voucherUses)
		}
	}
}

// recordOp records an operation in the history of each of the buyer's seats. Unrelated events may be in different groups, some of
// which apply it after the response, so it then gets the end never.
func (b *buyer) recordOp(v verb, start, end time.Duration) {
	if len(b.parts) > 1 && !b.inSeries() && !b.isStay() {
		end = never
	}
	for _, p := range b.parts {
		eventByID(p.EventID).record(p.SeatIDs, operation{holder: b.holder, verb: v, start: start, end: end})
	}
	if v == free {
		b.parts = nil
	}
}

const (
	mayBeFreed = -1 // before a call that may free what the buyer has
	stillTaken = 1  // after that call, for what the buyer has left
)

// countTaken updates the events' counts of what is certainly taken.
func (b *buyer) countTaken(sign int) {
	for _, p := range b.parts {
		ev := eventByID(p.EventID)
		ev.inPit += sign * places(p.Areas)
		ev.earlyBirds += sign * b.earlyBirdsIn(ev)
	}
	if b.request.Voucher != "" { // a voucher counts at the event first claimed, even after an exchange
		ev := eventByID(b.request.EventID)
		ev.vouchers += sign * b.vouchersIn(ev)
	}
}

// proceed goes on with the hold. Most buyers free their seats in the end, so that the hall does not sell out.
func (b *buyer) proceed() {
	think()
	if b.request.HolderID != "" && kernel.OneIn(8) {
		b.retryLate()
	}
	hasOnePair := len(b.parts) == 1 && len(placeNames(b.parts)) == 2
	if hasOnePair && b.request.AdmissionToken == "" && kernel.OneIn(12) {
		b.exceedLimit()
	}
	wantsToPay := b.inSeries() || b.isStay() || kernel.OneIn(2)
	if wantsToPay && b.pay() {
		b.changeBooking()
		return
	}
	if b.parts != nil {
		b.release()
	}
}

func (b *buyer) retryLate() {
	count("late retry")
	again, _, err := b.send(b.request)
	b.checkRetry(again, err)
}

func (b *buyer) checkRetry(again engine.Hold, err error) {
	if err != nil || again.HoldID != b.hold.HoldID || again.FencingToken != b.hold.FencingToken {
		fail("idempotency", "%s got the hold %s, but a retry got %q: %v", b.holder, b.hold.HoldID, again.HoldID, err)
	}
}

// exceedLimit checks the limit per holder. An attempt may be delayed until the buyer's hold has ended, and then succeed, so it
// asks for a short hold on the lawn, which disturbs no other buyer.
func (b *buyer) exceedLimit() {
	r := engine.HoldRequest{
		EventID: b.hold.EventID, HolderID: b.hold.HolderID, IdempotencyKey: b.holder + "-more", TTL: time.Second,
		Areas: []engine.AreaRequest{{AreaID: "lawn", Quantity: holderLimit - 1}},
	}
	_, _, err := call(r.IdempotencyKey, func(ctx context.Context, e *engine.Engine) (engine.Hold, error) { return e.Hold(ctx, r) })
	if _, ok := errors.AsType[*engine.LimitError](err); !ok {
		fail("limit", "%s has two places, and a claim of %d more got: %v", b.holder, holderLimit-1, err)
	}
	count("limit enforced")
}

func (b *buyer) release() {
	b.countTaken(mayBeFreed)
	_, times := mustCall(b.holder+" releases", asBuyer(b, func(ctx context.Context, e *engine.Engine) (any, error) {
		return nil, e.Release(ctx, engine.ReleaseRequest{HoldID: b.hold.HoldID, IdempotencyKey: b.holder + "-release"})
	}))
	b.recordOp(free, times.start, times.end)
}

// resolveClaim repeats a rejected claim, to learn whether a delayed attempt has won after all. No attempt may be in flight any more.
func (b *buyer) resolveClaim() {
	h, _, err := b.send(b.request)
	expect(b.holder+"'s claim", err, engine.ErrSeatsUnavailable, engine.ErrTicketTypeSoldOut, engine.ErrVoucherUsedUp,
		engine.ErrAdmissionReplayed, engine.ErrAdmissionExpired, engine.ErrAdmissionRequired)
	if err != nil {
		return
	}
	b.recordHold(h, b.unsureClaim, never)
	if b.request.TTL == shortTTL {
		b.abandon(b.unsureClaim)
	}
}

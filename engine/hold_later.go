package engine

import (
	"context"
	"errors"
	"strconv"

	"github.com/usherhq/usher/engine/internal/publicid"
	"github.com/usherhq/usher/engine/internal/replicas"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/saga"
	"github.com/usherhq/usher/raftfsm/propose"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// Release gives a hold's seats back. If the hold is being paid, the money is returned. Releasing a released
// or expired hold is no error. Errors: ErrAlreadyBooked if it was booked; ErrStaleFencingToken if the token
// is not the hold's; ErrTokenRequired for a lease without its token.
func (e *Engine) Release(ctx context.Context, r ReleaseRequest) error {
	if err := e.check(ctx); err != nil {
		return err
	}
	ref, req, err := e.releaseRequest(ctx, &r)
	if err != nil {
		return err
	}
	n := req.Cmd.(*shard.Release).Hold
	res, err := e.replicas.Propose(ctx, ref.group, req, true)
	if err == nil {
		err = res.Err
	}
	if err == nil {
		e.bundles.TellOfHold(ctx, ref.group, ref.no, n)
	}
	return err
}

// releaseRequest checks the request, and resolves its names to numbers.
func (e *Engine) releaseRequest(ctx context.Context, r *ReleaseRequest) (*eventRef, *propose.Request, error) {
	ref, n, err := e.catalogue.find(ctx, publicid.Hold, r.HoldID, ErrUnknownHold)
	if err != nil {
		return nil, nil, err
	}
	token := r.FencingToken
	if err := e.checkTokens(ctx, ref, n, &token, r.FencingTokens); err != nil {
		return nil, nil, err
	}
	key, former, err := requestKey(ctx, "release", ref, r.IdempotencyKey, r.HoldID, strconv.FormatUint(token, 10))
	if err != nil {
		return nil, nil, err
	}
	req := propose.NewRequest()
	req.FormerKey = former
	req.SetRelease(shard.Release{Event: ref.no, Hold: n, Token: token, Key: key})
	return ref, req, nil
}

// ReleaseMany releases many holds at once, and returns one error for each, in their order: what Release would
// return. The releases are independent of each other. It is to Release what HoldMany is to Hold.
func (e *Engine) ReleaseMany(ctx context.Context, rs []ReleaseRequest) []error {
	errs := make([]error, len(rs))
	if err := e.check(ctx); err != nil {
		for i := range errs {
			errs[i] = err
		}
		return errs
	}
	var groups []*groupReleases
	for i := range rs {
		ref, req, err := e.releaseRequest(ctx, &rs[i])
		if err != nil {
			errs[i] = err
			continue
		}
		var g *groupReleases
		for _, known := range groups {
			if known.group == ref.group {
				g = known
			}
		}
		if g == nil {
			g = &groupReleases{group: ref.group}
			groups = append(groups, g)
		}
		g.indexes, g.requests = append(g.indexes, i), append(g.requests, req)
	}
	for _, g := range groups {
		g.proposed = e.replicas.ProposeMany(ctx, g.group, g.requests)
	}
	for _, g := range groups {
		g.finish(ctx, e, errs)
	}
	return errs
}

// groupReleases has the releases of one call that one group decides.
type groupReleases struct {
	group    int
	indexes  []int // of the caller's requests
	requests []*propose.Request
	proposed *replicas.Many
}

// finish waits for the results, and writes the errors of those that have failed.
func (g *groupReleases) finish(ctx context.Context, e *Engine, errs []error) {
	g.proposed.Wait(ctx, func(*propose.Request) bool { return true })
	released := make([]shard.Release, 0, len(g.requests))
	for i, r := range g.requests {
		err := g.proposed.Err(r)
		if err == nil {
			err = r.Result.Err
		}
		if err == nil {
			released = append(released, *r.Cmd.(*shard.Release))
		}
		errs[g.indexes[i]] = err
		r.Free()
	}
	e.bundles.TellOfHolds(ctx, g.group, released)
}

// Extend sets a hold's end to now + TTL. Errors: ErrHoldExpired or ErrHoldReleased if the hold has ended;
// ErrStaleFencingToken if the token is not the hold's, or one of its seats has been granted again since;
// ErrPaymentOpen while the hold is being paid; ErrAlreadyBooked; ErrUnknownHold.
func (e *Engine) Extend(ctx context.Context, r ExtendRequest) (Hold, error) {
	if err := e.check(ctx); err != nil {
		return Hold{}, err
	}
	if r.FencingToken == 0 && len(r.FencingTokens) == 0 {
		return Hold{}, &InvalidError{"fencing_token", "is required"}
	}
	if err := checkTTL("ttl_seconds", r.TTL); err != nil {
		return Hold{}, err
	}
	if err := e.checkLongHold(ctx, r.TTL); err != nil {
		return Hold{}, err
	}
	ref, n, err := e.catalogue.find(ctx, publicid.Hold, r.HoldID, ErrUnknownHold)
	if err != nil {
		return Hold{}, err
	}
	if err := e.checkTokens(ctx, ref, n, &r.FencingToken, r.FencingTokens); err != nil {
		return Hold{}, err
	}
	key, former, err := requestKey(ctx, "extend", ref, r.IdempotencyKey, r.HoldID, strconv.FormatUint(r.FencingToken, 10), r.TTL.String())
	if err != nil {
		return Hold{}, err
	}
	req := propose.NewRequest()
	req.FormerKey = former
	req.Cmd = &shard.Extend{Event: ref.no, Hold: n, Token: r.FencingToken, TTL: r.TTL.Milliseconds(), Key: key}
	// Repeatable: a second extension by the same TTL moves the end by moments only.
	res, err := e.replicas.Propose(ctx, ref.group, req, true)
	if err == nil {
		err = res.Err
	}
	if err != nil {
		return Hold{}, err
	}
	h, _, err := e.readBack(ctx, ref, n)
	if err != nil {
		return Hold{}, replicas.Applied(err)
	}
	h.asOfCommand(&res)
	return h, nil
}

// Fence lets another system check whether this token still owns the hold's seats, before it writes
// something on the holder's behalf. The answer is linearizable. The token of a booked hold stays valid
// until the booking is cancelled. Errors: ErrStaleFencingToken if the token is not the hold's, or one of
// its seats has been granted again since; ErrHoldExpired; ErrHoldReleased; ErrUnknownHold.
func (e *Engine) Fence(ctx context.Context, holdID string, token uint64) (Hold, error) {
	if err := e.check(ctx); err != nil {
		return Hold{}, err
	}
	if token == 0 {
		return Hold{}, &InvalidError{"token", "is required"}
	}
	ref, n, err := e.catalogue.find(ctx, publicid.Hold, holdID, ErrUnknownHold)
	if err != nil {
		return Hold{}, err
	}
	// From here on reads see every write that was committed before the call.
	if err := e.replicas.CatchUp(ctx, ref.group, replicas.Linearizable); err != nil {
		return Hold{}, err
	}
	// Read the hold before the check: if it ends in between, Fence refuses it, and never returns an ended
	// hold as valid.
	h, _, err := e.readHold(ctx, ref, n)
	if err != nil {
		return Hold{}, err
	}
	g := e.replicas.Reader(ref.group)
	var why error
	if err := g.View(func(s *shard.State) {
		ev, now := s.Event(ref.no), g.Now()
		if why = s.CheckUsable(now, ref.no, n, token); why == ErrAlreadyBooked {
			why = nil
			info, _ := ev.HoldInfo(n)
			if b, ok := ev.BookingInfo(info.Booking); ok && b.State == inventory.BookingCancelled {
				why = ErrHoldReleased
			}
		}
	}); err != nil {
		return Hold{}, err
	}
	if why != nil {
		return Hold{}, why
	}
	return h, nil
}

// In the log, a hold or booking over several events is a bundle. This file reads bundles; package bundles
// creates and ends those over several groups.

// bundlePart is one event's part of a bundle.
type bundlePart struct {
	ref     *eventRef
	item    HoldItem
	seats   []uint32
	booking uint32 // the number of the event's booking; 0: none
}

// readItems returns the parts of a bundle whose record is in the group home.
func (e *Engine) readItems(ctx context.Context, home int, b *shard.BundleInfo) ([]HoldItem, error) {
	parts, err := e.readParts(ctx, home, b)
	if err != nil {
		return nil, err
	}
	items := make([]HoldItem, len(parts))
	for i := range parts {
		items[i] = parts[i].item
	}
	return items, nil
}

// readParts is readItems with the numbers that the log uses.
func (e *Engine) readParts(ctx context.Context, home int, b *shard.BundleInfo) ([]bundlePart, error) {
	parts := make([]bundlePart, 0, len(b.Parts))
	for _, p := range b.Parts {
		ref, err := e.partEvent(ctx, home, p)
		if err != nil {
			return nil, err
		}
		part := bundlePart{ref: ref, item: HoldItem{EventID: ref.id}}
		it := &part.item
		part.seats, err = e.partSeats(ctx, ref, home, b, p, func(ev *inventory.Event, booking uint32) {
			it.FencingToken, it.Version, part.booking = ev.Token(p.Hold), ev.Version(), booking
		})
		if err != nil && !errors.Is(err, ErrUnknownHold) {
			return nil, err
		}
		it.SeatIDs, it.Areas = ref.places(part.seats)
		parts = append(parts, part)
	}
	return parts, nil
}

// partEvent returns the event of a part of a bundle whose record is in the group home.
func (e *Engine) partEvent(ctx context.Context, home int, p shard.Part) (*eventRef, error) {
	if p.Group != 0 {
		home = int(p.Group)
	}
	return e.catalogue.eventByNumber(ctx, home, p.Event)
}

// partSeats returns the seats of a part of a bundle, or ErrUnknownHold if nothing is left of it. more can
// read other data of the event at the same moment.
func (e *Engine) partSeats(ctx context.Context, ref *eventRef, home int, b *shard.BundleInfo, p shard.Part, more func(ev *inventory.Event, booking uint32)) (seats []uint32, err error) {
	if err := e.replicas.AwaitFreshness(ctx, ref.group); err != nil {
		return nil, err
	}
	err = e.replicas.RetryAfterCatchUp(ctx, ref.group, func() error {
		if err := e.replicas.Reader(ref.group).View(func(s *shard.State) {
			var booking uint32
			seats, booking = partSeats(s, shard.Txn{Home: uint16(home), Bundle: b.Number}, p)
			more(s.Event(p.Event), booking)
		}); err != nil {
			return err
		}
		if len(seats) == 0 {
			return ErrUnknownHold
		}
		return nil
	})
	return seats, err
}

// partSeats returns the seats of a part's hold or, once the hold's record is gone, of its booking. booking
// is the booking's number, 0 if there is none.
func partSeats(s *shard.State, t shard.Txn, p shard.Part) (seats []uint32, booking uint32) {
	ev := s.Event(p.Event)
	if info, ok := ev.HoldInfo(p.Hold); ok {
		return info.Seats, info.Booking
	}
	if p.Group != 0 {
		joined, _ := s.JoinedBundle(t)
		for _, q := range joined.Parts {
			if q.Event == p.Event && q.Hold == p.Hold {
				p = q
			}
		}
	}
	info, _ := ev.BookingInfo(p.Booking)
	return info.Seats, info.Number
}

// checkTokens compares the caller's tokens for a hold over several events with those of its parts, and sets
// token to that of the first event. Tokens never change, so a read is enough.
func (e *Engine) checkTokens(ctx context.Context, ref *eventRef, n uint32, token *uint64, by map[string]uint64) error {
	if len(by) == 0 {
		return nil
	}
	h, _, err := e.readHold(ctx, ref, n)
	if err != nil {
		return err
	}
	want := map[string]uint64{h.EventID: h.FencingToken}
	for _, it := range h.Items {
		want[it.EventID] = it.FencingToken
	}
	for _, id := range sortedKeys(by) {
		t, ok := want[id]
		if !ok {
			return &InvalidError{"fencing_tokens." + id, "is not an event of this hold"}
		}
		if t != by[id] {
			return ErrStaleFencingToken
		}
	}
	for _, id := range sortedKeys(want) {
		if _, given := by[id]; !given {
			return &InvalidError{"fencing_tokens." + id, "is missing"}
		}
	}
	if *token != 0 && *token != h.FencingToken {
		return ErrStaleFencingToken
	}
	*token = h.FencingToken
	return nil
}

// addPayment adds the latest checkout to a hold.
func (h *Hold) addPayment(ref *eventRef, c *shard.CheckoutInfo) {
	if h.Status == HoldHeld && c.State == shard.CheckoutPaying {
		h.Status = HoldPaying
	}
	p := &HoldPayment{Status: holdPaymentStatus(c), Method: c.Method, Reason: saga.Reason(c), Late: c.Late, Amount: moneyOf(c.Amount, c.Currency)}
	if p.Status == HoldPaymentDeclined {
		p.DeclineCode = payment.DeclineCode(p.Reason)
	}
	if c.Booking != 0 {
		p.BookingID = ref.bookingID(c.Booking)
	}
	h.Payment = p
}

// holdPaymentStatus converts a checkout's state to the status in Hold.Payment. If a booking was made, it is
// succeeded: refunds after a cancellation show only in the booking.
func holdPaymentStatus(c *shard.CheckoutInfo) HoldPaymentStatus {
	switch c.State {
	case shard.CheckoutPaying:
		return HoldPaymentPending
	case shard.CheckoutLapsed:
		return HoldPaymentLate
	case shard.CheckoutDeclined:
		return HoldPaymentDeclined
	case shard.CheckoutFailed:
		if saga.KeptHold(c) {
			return HoldPaymentDeclined
		}
		return HoldPaymentFailed
	case shard.CheckoutUncollected:
		return HoldPaymentReturned
	}
	switch {
	case c.Booking != 0:
		return HoldPaymentSucceeded
	case c.State == shard.CheckoutUnwinding:
		return HoldPaymentReturning
	}
	return HoldPaymentReturned
}

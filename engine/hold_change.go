package engine

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"
	"strconv"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/internal/boxoffice/billing"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/propose"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// Release frees a hold's seats. If the hold is being paid for, the payment is refunded. Releasing a released or expired
// hold is not an error. Errors: ErrAlreadyBooked if it was booked; ErrStaleFencingToken if the token is not the hold's;
// ErrTokenRequired for a lease without its token.
func (eng *Engine) Release(ctx context.Context, r ReleaseRequest) error {
	e := instanceOf(eng)
	ref, cmd, req, err := e.releaseRequest(ctx, &r)
	if err != nil {
		return err
	}
	res, err := e.replicas.Propose(ctx, ref.Group, req, true)
	if err = cmp.Or(err, res.Err); err == nil {
		e.bundles.TellOfHold(ctx, ref.Group, ref.No, cmd.Hold) // frees a multi-event hold's seats in other groups
	}
	return err
}

// releaseRequest checks the request, and resolves its names to numbers. Releases are as frequent as claims, so they
// bypass commit, whose command would be an allocation.
func (e *instance) releaseRequest(ctx context.Context, r *ReleaseRequest) (ref *catalog.Event, cmd shard.Release, req *propose.Request, err error) {
	ref, cmd.Hold, err = e.find(ctx, catalog.HoldID(r.HoldID))
	if err != nil {
		return nil, cmd, nil, err
	}
	cmd.Token, err = fencingToken(ctx, ref, cmd.Hold, r.FencingToken, r.FencingTokens)
	if err != nil {
		return nil, cmd, nil, err
	}
	var former *[16]byte
	if r.IdempotencyKey != "" {
		key := idempotencyKey(ctx, "release", r.IdempotencyKey)
		cmd.Key, former, err = key.For(ctx, ref, r.HoldID, strconv.FormatUint(cmd.Token, 10))
		if err != nil {
			return nil, cmd, nil, err
		}
	}
	cmd.Event = ref.No
	req = propose.NewRequest()
	req.SetRelease(cmd)
	req.FormerKey = former
	return ref, cmd, req, nil
}

// ReleaseMany releases many holds at once, and returns one error for each, in their order: what Release would
// return. The releases are independent of each other. It is to Release what HoldMany is to Hold.
func (eng *Engine) ReleaseMany(ctx context.Context, rs []ReleaseRequest) []error {
	e := instanceOf(eng)
	errs := make([]error, len(rs))
	var groups []*groupReleases
	for i := range rs {
		ref, _, req, err := e.releaseRequest(ctx, &rs[i])
		errs[i] = err
		if err != nil {
			continue
		}
		at := slices.IndexFunc(groups, func(g *groupReleases) bool { return g.group == ref.Group })
		if at < 0 {
			at = len(groups)
			groups = append(groups, &groupReleases{group: ref.Group})
		}
		g := groups[at]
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
func (g *groupReleases) finish(ctx context.Context, e *instance, errs []error) {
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

// Extend sets a hold's end to now + TTL, at most to Hold.ExtendableUntil. A buyer gets at most the event's HoldSeconds at a
// time. Errors: *NotExtendableError if the hold already lasts as long as it may; ErrHoldExpired or ErrHoldReleased if it has ended;
// ErrStaleFencingToken if the token is not the hold's, or one of its seats has been granted again since;
// ErrPaymentOpen while the hold is being paid; ErrAlreadyBooked; ErrUnknownHold.
func (eng *Engine) Extend(ctx context.Context, r ExtendRequest) (Hold, error) {
	e := instanceOf(eng)
	ref, n, _, err := e.findHold(ctx, r.HoldID,
		input.Required("fencing_token", r.FencingToken != 0 || len(r.FencingTokens) > 0), checkTTL("ttl_seconds", r.TTL), checkLongHold(orBackground(ctx), r.TTL))
	if err != nil {
		return Hold{}, err
	}
	token, err := fencingToken(ctx, ref, n, r.FencingToken, r.FencingTokens)
	if err != nil {
		return Hold{}, err
	}
	cmd := &shard.Extend{Event: ref.No, Hold: n, Token: token, TTL: r.TTL.Milliseconds()}
	if limitsCaller(ctx, e.replicas) {
		cmd.BuyerTTL, err = buyerTTLOfHold(ctx, ref, n)
		if err != nil {
			return Hold{}, err
		}
	}
	return commit(ctx, txn.Op[Hold]{
		Event: ref, Key: idempotencyKey(ctx, "extend", r.IdempotencyKey), Fields: []string{r.HoldID, strconv.FormatUint(token, 10), r.TTL.String()},
		Idempotent: true, // a second extension by the same TTL moves the end by moments only
		Command: func(_ *catalog.Event, key inventory.Key) (command.Command, error) {
			cmd.Key = key
			return cmd, nil
		},
		ReadBack: func(_ *catalog.Event, res *shard.Result) (Hold, error) {
			h, _, err := readHoldAfter(ctx, ref, n, res)
			return h, err
		},
	})
}

// ChangeHold gives a hold other seats, places, ticket types or another voucher, all or nothing. The result is a new hold, with its
// own HoldID and FencingToken, the current prices, and the old one's HeldAt and ExpiresAt. The old one is then released, and has
// ReplacedBy. If the change is rejected, the hold stays as it is. Only a change that adds seats or places needs an admission.
//
// A change that only gives seats or places back is not a sale: the others keep their prices, fees, ticket types and discount, and the
// event need not be on sale.
//
// The hold of a package changes on all its nights. It loses those that are no longer to come, so its EventID may change.
// The hold of a span changes on all its events, and keeps them all.
//
// Errors: those of Hold; *PricesChangedError; ErrNotChangeable for a hold with Items, for the seats of a waiting list's offer, and
// for adding to a hold with more than an hour left without the permission to run sales; ErrPaymentOpen while the hold is being
// paid; ErrHoldExpired, ErrHoldReleased or ErrStaleFencingToken if it has ended or was replaced; ErrTokenRequired for a lease
// without its token; ErrIdempotencyShare once a buyer has used three quarters of its share of the idempotency keys;
// ErrAlreadyBooked; ErrUnknownHold.
func (eng *Engine) ChangeHold(ctx context.Context, r HoldChange) (Hold, error) {
	e := instanceOf(eng)
	ref, n, _, err := e.findHold(ctx, r.HoldID)
	if err != nil {
		return Hold{}, err
	}
	fields := []any{r.SeatIDs, r.Areas, r.Tickets, r.Voucher, r.Reprice, r.ChannelKey}
	if r.Best != nil {
		fields = append(fields, r.Best)
	}
	if r.WaiveFees != nil {
		fields = append(fields, r.WaiveFees)
	}
	asked, err := json.Marshal(fields)
	if err != nil {
		return Hold{}, input.Invalid("best.near", "is not a finite point")
	}
	r.AtCounter = r.AtCounter && identityFrom(ctx).May(access.Run)
	r.Override = r.Override && r.AtCounter && e.replicas.Supports(shard.GuaranteeVersion)
	c := &claim{e: e, buyer: limitsCaller(ctx, e.replicas)}
	op := txn.Op[Hold]{
		Event: ref, Key: idempotencyKey(ctx, "change hold", r.IdempotencyKey), Optimistic: true,
		Fields: []string{r.HoldID, strconv.FormatUint(r.FencingToken, 10), string(asked)},
		Command: func(ref *catalog.Event, key inventory.Key) (command.Command, error) {
			cmd := &boxoffice.ChangeHold{Hold: n, Token: r.FencingToken, Buyer: c.buyer, Long: identityFrom(ctx).May(access.Run), Key: key}
			cmd.Override = r.Override
			return c.changeCommand(ctx, ref, &r, cmd)
		},
		Rejected: func(ref *catalog.Event, res *shard.Result) error {
			return rejection(c.nightOr(ref, res.Event), res, nil)
		},
		ReadBack: func(ref *catalog.Event, res *shard.Result) (Hold, error) { return readChangedHold(ctx, ref, n, res) },
	}
	h, err := retrySearch(r.Best, func() (Hold, error) { return commit(ctx, op) })
	if err == nil && r.Override {
		e.warnOfOverride(ctx, &h)
	}
	return h, err
}

// changeCommand completes the command, or returns that for a package in its place.
func (c *claim) changeCommand(ctx context.Context, ref *catalog.Event, r *HoldChange, cmd *boxoffice.ChangeHold) (command.Command, error) {
	var old heldNight
	if err := txn.Local(ctx, ref, func(v txn.View) (err error) {
		if v.Version != ref.Version {
			return ErrSettingsChanged // the command is built again
		}
		if err := v.Office.RefuseHoldChangeAs(v.Now, v.No, cmd.Hold, cmd.Token, v.Office.PriceTerms(v.No, cmd.Hold).Package != nil); err != nil {
			return err
		}
		if v.Inventory().NearsShare(&cmd.Key) { // leave the buyer enough idempotency keys to pay
			return ErrIdempotencyShare
		}
		old, err = readHeldNight(v, cmd.Hold, r)
		return err
	}); err != nil {
		return nil, err
	}
	if old.terms.Package != nil {
		return c.preparePackageChange(ctx, r, &old, cmd)
	}
	return cmd, c.prepareChange(ctx, ref, r, &old, cmd)
}

// heldNight is what a hold that is being changed has in one event.
type heldNight struct {
	inventory.HoldInfo
	ref      *catalog.Event
	terms    boxoffice.HoldTerms
	bill     *pricing.Bill
	waived   []string // the fees that stay waived unless the change names others
	channels []string // those that the hold itself opens
}

func readHeldNight(v txn.View, hold uint32, r *HoldChange) (heldNight, error) {
	info, _ := v.Inventory().HoldInfo(hold)
	terms := v.Office.PriceTerms(v.No, hold)
	sale, err := billing.Compute(v.Event, info.Seats, &terms)
	old := heldNight{HoldInfo: info, ref: v.Event, terms: terms.HoldTerms, bill: sale.Bill}
	if r.AtCounter {
		old.channels = v.Inventory().ChannelsOf(hold, info.Seats)
		old.waived = waivedFees(v.Event, &terms.HoldTerms)
	}
	if stock := v.Office.RenewalChannel(v.No, hold); stock != "" {
		old.channels = append(old.channels, stock)
	}
	return old, err
}

// shrinkFor returns the change to the wanted seats if it only gives some back.
func (old *heldNight) shrinkFor(r *HoldChange, wanted *HoldRequest, seats []uint32) (shrink, bool) {
	dropped, added := inventory.Difference(old.Seats, seats)
	sameTerms := pricing.Code(wanted.Voucher) == old.terms.Voucher && slices.Equal(wanted.WaiveFees, old.waived)
	if len(added) > 0 || len(dropped) == 0 || r.Reprice || !sameTerms || !old.ref.Replicas.Supports(shard.LineageVersion) {
		return shrink{}, false
	}
	return shrinkTo(old.ref, wanted, old.Seats, old.bill)
}

var errNoSeatsLeft = input.Invalid("seat_ids", "would leave the hold without seats: release it instead")

// prepareChange completes the command. Unless the hold only shrinks, it takes the steps of a claim for all that the hold is to have.
func (c *claim) prepareChange(ctx context.Context, ref *catalog.Event, r *HoldChange, old *heldNight, cmd *boxoffice.ChangeHold) error {
	wanted := old.after(r)
	c.holder = old.Holder
	if r.Best != nil {
		if err := c.admitChange(ctx, ref, &wanted, cmd); err != nil {
			return err
		}
		if err := c.addBest(ctx, ref, r.Best, old.Seats, &wanted); err != nil {
			return err
		}
	}
	if len(wanted.SeatIDs)+len(wanted.Areas) == 0 {
		return errNoSeatsLeft
	}
	p, err := c.resolveOne(ref, &wanted)
	if err == nil {
		err = c.pairCompanions(ctx, ref, &p.item, old.Seats, r.AtCounter)
	}
	if err != nil {
		return err
	}
	cmd.Seats = slices.Clone(p.item.Seats)
	if s, ok := old.shrinkFor(r, &wanted, cmd.Seats); ok {
		return s.prepare(ctx, cmd, r.AtCounter)
	}
	_, added := inventory.Difference(old.Seats, cmd.Seats)
	if len(added) > 0 && r.Best == nil {
		if err := c.admitChange(ctx, ref, &wanted, cmd); err != nil {
			return err
		}
	}
	if err := c.makeTerms(ctx, 0, &wanted.items()[0], &wanted, old.bill); err != nil {
		return err
	}
	p.item.Seats = added // only these need a channel's key
	if err := c.openChannels(ctx, wanted.Channels); err != nil {
		return err
	}
	cmd.Terms = p.termsOrUsual()
	cmd.Channel = p.item.Channel
	if r.Reprice {
		return nil
	}
	return txn.Local(ctx, ref, func(v txn.View) error { return refuseRise(v, &old.HoldInfo, cmd, r.AtCounter) })
}

// admitChange checks that the caller may get more seats of the event, and adds its admission to the command.
func (c *claim) admitChange(ctx context.Context, ref *catalog.Event, wanted *HoldRequest, cmd *boxoffice.ChangeHold) error {
	if err := cmp.Or(c.e.catalog.CheckVisible(ctx, ref), checkGuestCaller(ctx, ref)); err != nil {
		return err
	}
	if err := c.admit(ctx, ref, wanted); err != nil {
		return err
	}
	pass := c.admission.passFor(ref.Group)
	c.approved = c.admission.ok
	cmd.Admitted = c.admission.ok
	cmd.Room, cmd.Ticket = pass.Room, pass.Ticket
	cmd.ByLine = c.admission.line() != ""
	return nil
}

// refuseRise returns a *PricesChangedError if a change would make what the hold has already more expensive.
func refuseRise(v txn.View, old *inventory.HoldInfo, cmd *boxoffice.ChangeHold, atCounter bool) error {
	if risen, err := billing.HasRisen(v, old, &cmd.Terms.HoldTerms, atCounter); err != nil || !risen {
		return err
	}
	channel := v.Inventory().ChannelWithKey(cmd.Channel)
	if channel == "" && cmd.Channel != [16]byte{} {
		return ErrUnknownChannel // returning the amount would bypass the rate limit on wrong channel keys
	}
	sale, err := billing.Quote(v, cmd.Seats, cmd.Terms.HoldTerms, cmp.Or(channel, v.Office.PriceTerms(v.No, old.Number).Channel.Name), old.Number)
	return cmp.Or[error](err, &PricesChangedError{EventID: v.ID, Amount: sale.Total()})
}

// after returns the claim for what the hold has after a change.
func (old *heldNight) after(r *HoldChange) HoldRequest {
	out := HoldRequest{
		EventID: old.ref.ID, Voucher: *cmp.Or(r.Voucher, &old.terms.Voucher), ChannelKey: r.ChannelKey, Channels: slices.Concat(r.Channels, old.channels),
		AdmissionToken: r.AdmissionToken, AtCounter: r.AtCounter, WaiveFees: slices.Sorted(slices.Values(*cmp.Or(r.WaiveFees, &old.waived))),
	}
	ids, areas := placesOf(old.ref, old.Seats)
	out.SeatIDs = *cmp.Or(r.SeatIDs, &ids)
	out.Areas = *cmp.Or(r.Areas, &areas)
	keepsType := make(map[string]bool, len(out.SeatIDs))
	for _, id := range out.SeatIDs {
		keepsType[id] = true
	}
	for _, t := range r.Tickets {
		delete(keepsType, t.SeatID)
		if t.Type != "" {
			out.Tickets = append(out.Tickets, t)
		}
	}
	if old.bill == nil { // it has neither prices nor ticket types
		return out
	}
	for _, p := range old.bill.Places {
		if p.TicketType != "" && (keepsType[p.SeatID] || p.AreaID != "" && r.Areas == nil) {
			out.Tickets = append(out.Tickets, TicketRequest{Type: p.TicketType, SeatID: p.SeatID, AreaID: p.AreaID})
		}
	}
	return out
}

// buyerTTLOfHold returns the shortest buyerTTL of a hold's events, in milliseconds.
func buyerTTLOfHold(ctx context.Context, ref *catalog.Event, n uint32) (int64, error) {
	var bundle shard.BundleInfo // lists the parts of a multi-event hold; a part's Group is 0 if it is ref's
	if err := txn.Read(ctx, ref, func(v txn.View) error {
		_, number, found := v.Inventory().HoldState(n)
		bundle, _ = v.Seats().Bundle(number)
		if !found || bundle.State == shard.BundleOpen {
			return ErrUnknownHold
		}
		return nil
	}); err != nil {
		return 0, err
	}
	ttl := buyerTTL(ref)
	for _, p := range bundle.Parts {
		partEvent, err := ref.Catalog.ByNumber(ctx, cmp.Or(int(p.Group), ref.Group), p.Event)
		if err != nil {
			return 0, err
		}
		ttl = min(ttl, buyerTTL(partEvent))
	}
	return ttl.Milliseconds(), nil
}

// Fence lets another system check whether this token still owns the hold's seats, before it writes
// something on the holder's behalf. The result is linearizable. The token of a booked hold stays valid
// until the booking is cancelled. Errors: ErrStaleFencingToken if the token is not the hold's, or one of
// its seats has been granted again since; ErrHoldExpired; ErrHoldReleased; ErrUnknownHold.
func (eng *Engine) Fence(ctx context.Context, holdID string, token uint64) (Hold, error) {
	e := instanceOf(eng)
	ref, n, err := e.find(ctx, catalog.HoldID(holdID), input.Required("token", token != 0))
	if err != nil {
		return Hold{}, err
	}
	// Only the hold's own group must be linearizable: the other groups of a multi-event hold may be without a leader.
	if err := e.replicas.CatchUp(ctx, ref.Group, replicas.Linearizable); err != nil {
		return Hold{}, err
	}
	// Read the hold before the check: if it ends in between, Fence rejects it, and never returns an ended
	// hold as valid.
	h, _, err := readHold(ctx, ref, n)
	if err != nil {
		return Hold{}, err
	}
	if err := txn.Local(ctx, ref, func(v txn.View) error {
		if err := v.Seats().CheckUsable(v.Now, v.No, n, token); err != ErrAlreadyBooked {
			return err
		}
		info, _ := v.Inventory().HoldInfo(n)
		if b, ok := v.Inventory().BookingInfo(info.Booking); ok && b.State == inventory.BookingCancelled {
			return ErrHoldReleased
		}
		return nil
	}); err != nil {
		return Hold{}, err
	}
	return h, nil
}

// fencingToken returns the token of a request for a hold. If the request has tokens by event, they are compared with those
// of the hold's parts, and the result is that of the first. Tokens never change, so a read is enough.
func fencingToken(ctx context.Context, ref *catalog.Event, n uint32, token uint64, byEvent map[string]uint64) (uint64, error) {
	if len(byEvent) == 0 {
		return token, nil
	}
	h, _, err := readHold(ctx, ref, n)
	if err != nil {
		return 0, err
	}
	want := map[string]uint64{h.EventID: h.FencingToken}
	for _, it := range h.Items {
		want[it.EventID] = it.FencingToken
	}
	for _, id := range input.SortedKeys(byEvent) {
		if t, ok := want[id]; !ok {
			return 0, input.Invalid("fencing_tokens."+id, "is not an event of this hold")
		} else if t != byEvent[id] {
			return 0, ErrStaleFencingToken
		}
	}
	for _, id := range input.SortedKeys(want) {
		if _, given := byEvent[id]; !given {
			return 0, input.Invalid("fencing_tokens."+id, "is missing")
		}
	}
	if token != 0 && token != h.FencingToken {
		return 0, ErrStaleFencingToken
	}
	return h.FencingToken, nil
}

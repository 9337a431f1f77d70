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
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// A change is checked by the code for claims, as if the holder asked for everything that the new hold is to have. One that only gives
// seats back takes a shorter way (hold_change_tickets.go), and so keeps its prices.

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
	asked, err := changeFingerprint(&r)
	if err != nil {
		return Hold{}, err
	}

	r.Override = r.Override && r.AtCounter

	// c is never sent to the log, and only provides the checks of a claim.
	c := &claim{e: e, buyer: limitsCaller(ctx)}
	op := txn.Op[Hold]{
		Event: ref, Key: idempotencyKey(ctx, "change hold", r.IdempotencyKey), Optimistic: true,
		Fields: []string{r.HoldID, strconv.FormatUint(r.FencingToken, 10), asked},
		Command: func(ref *catalog.Event, key inventory.Key) (command.Command, error) {
			cmd := &boxoffice.ChangeHold{Hold: n, Token: r.FencingToken, Buyer: c.buyer, Long: identityFrom(ctx).May(access.Run), Key: key}
			cmd.Override = r.Override
			return c.changeCommand(ctx, ref, &r, cmd)
		},
		Rejected: func(ref *catalog.Event, res *shard.Result) error {
			return rejection(c.nightOr(ref, res.Event), res, nil)
		},
		Reconsider: searchAgain(r.Best),
		ReadBack:   func(ref *catalog.Event, res *shard.Result) (Hold, error) { return readChangedHold(ctx, ref, n, res) },
	}
	h, err := commit(ctx, op)
	if err == nil && r.Override {
		e.warnOfOverride(ctx, &h)
	}
	return h, err
}

func changeFingerprint(r *HoldChange) (string, error) {
	fields := []any{r.SeatIDs, r.Areas, r.Tickets, r.Voucher, r.Reprice, r.ChannelKey}
	if r.Best != nil {
		fields = append(fields, r.Best)
	}
	if r.WaiveFees != nil {
		fields = append(fields, r.WaiveFees)
	}
	encoded, err := json.Marshal(fields)
	if err != nil {
		return "", input.Invalid("best.near", "is not a finite point")
	}
	return string(encoded), nil
}

// changeCommand completes cmd, or returns another command for a hold on several nights.
func (c *claim) changeCommand(ctx context.Context, ref *catalog.Event, r *HoldChange, cmd *boxoffice.ChangeHold) (command.Command, error) {
	var old heldNight
	if err := txn.Local(ctx, ref, func(v txn.View) (err error) {
		if v.Version != ref.Version {
			return ErrSettingsChanged // This error makes commit build the command again.
		}
		hasNights := v.Office.PriceTerms(v.No, cmd.Hold).Package != nil
		// Reject now what the log would reject, such as a hold that has ended or is being paid.
		if err := v.Office.RefuseHoldChangeAs(v.Now, v.No, cmd.Hold, cmd.Token, hasNights); err != nil {
			return err
		}
		if v.Inventory().NearsShare(&cmd.Key) { // The buyer must keep enough of their quota of idempotency keys to pay.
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

func (c *claim) prepareChange(ctx context.Context, ref *catalog.Event, r *HoldChange, old *heldNight, cmd *boxoffice.ChangeHold) error {
	// A search always adds seats, so it needs the waiting room's admission first.
	wanted, err := old.after(r)
	if err != nil {
		return err
	}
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

	part, err := c.resolveOne(ref, &wanted)
	if err != nil {
		return err
	}
	if err := c.pairCompanions(ctx, ref, &part.item, old.Seats, r.AtCounter); err != nil {
		return err
	}
	cmd.Seats = slices.Clone(part.item.Seats)

	// Giving seats back is not a sale, so the remaining checks do not apply to it.
	if shrink, ok := old.shrinkFor(r, &wanted, cmd.Seats); ok {
		return shrink.prepare(ctx, cmd, r.AtCounter)
	}

	// The ticket types and the voucher are checked for all seats. Only the added seats need an admission and a channel's key.
	_, added := inventory.Difference(old.Seats, cmd.Seats)
	if len(added) > 0 && r.Best == nil {
		if err := c.admitChange(ctx, ref, &wanted, cmd); err != nil {
			return err
		}
	}
	const onlyPart = 0
	if err := c.makeTerms(ctx, onlyPart, &wanted.items()[0], &wanted, old.bill); err != nil {
		return err
	}
	part.item.Seats = added
	if err := c.openChannels(ctx, wanted.Channels); err != nil {
		return err
	}
	cmd.Terms = part.termsOrUsual()
	cmd.Channel = part.item.Channel

	if r.Reprice {
		return nil
	}
	return txn.Local(ctx, ref, func(v txn.View) error { return refuseRise(v, &old.HoldInfo, cmd, r.AtCounter) })
}

var errNoSeatsLeft = input.Invalid("seat_ids", "would leave the hold without seats: release it instead")

// heldNight is what a hold that is being changed has in one event.
type heldNight struct {
	inventory.HoldInfo
	ref      *catalog.Event
	terms    boxoffice.HoldTerms
	bill     *pricing.Bill // nil if the hold has neither prices nor ticket types
	waived   []string      // the fees that stay waived, unless the change names others
	channels []string      // from which the hold may get more seats without a key
}

func readHeldNight(v txn.View, hold uint32, r *HoldChange) (heldNight, error) {
	info, _ := v.Inventory().HoldInfo(hold)
	terms := v.Office.PriceTerms(v.No, hold)
	sale, err := billing.Compute(v.Event, info.Seats, &terms)
	old := heldNight{HoldInfo: info, ref: v.Event, terms: terms.HoldTerms, bill: sale.Bill}

	// Staff at the counter may add seats from the hold's channels, and its waived fees stay waived.
	if r.AtCounter {
		old.channels = v.Inventory().ChannelsOf(hold, info.Seats)
		old.waived = waivedFees(v.Event, &terms.HoldTerms)
	}

	// A renewal may have a channel from which the subscriber can choose other seats.
	if stock := v.Office.RenewalChannel(v.No, hold); stock != "" {
		old.channels = append(old.channels, stock)
	}
	return old, err
}

// after returns a request for all that the hold is to have after a change.
func (old *heldNight) after(r *HoldChange) (HoldRequest, error) {
	oldSeatIDs, oldAreas := placesOf(old.ref, old.Seats)
	out := HoldRequest{
		EventID:        old.ref.ID,
		SeatIDs:        *cmp.Or(r.SeatIDs, &oldSeatIDs),
		Areas:          *cmp.Or(r.Areas, &oldAreas),
		Voucher:        *cmp.Or(r.Voucher, &old.terms.Voucher),
		WaiveFees:      slices.Sorted(slices.Values(*cmp.Or(r.WaiveFees, &old.waived))),
		ChannelKey:     r.ChannelKey,
		Channels:       slices.Concat(r.Channels, old.channels),
		AdmissionToken: r.AdmissionToken,
		AtCounter:      r.AtCounter,
	}
	var err error
	out.Tickets, err = old.ticketsAfter(r, &out)
	return out, err
}

// shrinkFor returns false if the change does anything but give seats back.
func (old *heldNight) shrinkFor(r *HoldChange, wanted *HoldRequest, seats []uint32) (shrink, bool) {
	dropped, added := inventory.Difference(old.Seats, seats)
	onlyDrops := len(added) == 0 && len(dropped) > 0
	sameTerms := pricing.Code(wanted.Voucher) == old.terms.Voucher && slices.Equal(wanted.WaiveFees, old.waived)
	keepsPrices := sameTerms && !r.Reprice
	if !onlyDrops || !keepsPrices {
		return shrink{}, false
	}
	return shrinkTo(old.ref, wanted, old.Seats, old.bill)
}

// admitChange checks that the caller may get more seats, and adds the admission to cmd.
func (c *claim) admitChange(ctx context.Context, ref *catalog.Event, wanted *HoldRequest, cmd *boxoffice.ChangeHold) error {
	if err := cmp.Or(c.e.catalog.CheckVisible(ctx, ref), ref.CheckGuest(identityFrom(ctx))); err != nil {
		return err
	}
	if err := c.admit(ctx, ref, wanted); err != nil {
		return err
	}
	admission := c.admission.forGroup(ref.Group)
	c.approved = c.admission.ok // If the command is built again, Config.Admission is not asked a second time.
	cmd.Admitted = c.admission.ok
	cmd.Room, cmd.Ticket = admission.Room, admission.Ticket
	cmd.ByLine = c.admission.line() != ""
	return nil
}

// refuseRise returns a *PricesChangedError if a change would make what the hold already has more expensive.
func refuseRise(v txn.View, old *inventory.HoldInfo, cmd *boxoffice.ChangeHold, atCounter bool) error {
	if risen, err := billing.HasRisen(v, old, &cmd.Terms.HoldTerms, atCounter); err != nil || !risen {
		return err
	}

	// The error says what the new hold would cost in its channel: the one that the key opens, or else the old hold's.
	channel := v.Inventory().ChannelWithKey(cmd.Channel)
	if channel == "" && cmd.Channel != [16]byte{} {
		return ErrUnknownChannel // Returning the amount would bypass the rate limit on wrong channel keys.
	}
	channel = cmp.Or(channel, v.Office.PriceTerms(v.No, old.Number).Channel.Name)
	sale, err := billing.Quote(v, cmd.Seats, cmd.Terms.HoldTerms, channel, old.Number)
	return cmp.Or[error](err, &PricesChangedError{EventID: v.ID, Amount: sale.Total()})
}

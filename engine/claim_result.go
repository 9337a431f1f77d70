package engine

import (
	"context"
	"slices"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/publicid"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// The log's result for a claim is one of three things: a new hold, a rejection, or the replay of a hold that an earlier attempt with
// the same idempotency key was granted.

// respond converts the result of a claim that one group has decided.
func (c *claim) respond(ctx context.Context, res *shard.Result, h *Hold) error {
	granted := c.granted(res)
	c.countAttempts(c.group(), res, granted)

	// The holder's session begins with their first claim, even if that claim is rejected or replayed.
	switch {
	case res.Err != nil:
		if err := c.beginSession(ctx); err != nil {
			return err
		}
		return c.rejection(c.group(), res)
	case res.Replayed:
		_ = c.beginSession(ctx) // A known key gets its first response, whatever has become of the admission.
		return c.replay(ctx, res, h)
	}
	return c.grant(ctx, res, granted, h)
}

// granted supplies the list that the log omits for the simplest claims. It is inlined, so the slice needs no allocation.
func (c *claim) granted(res *shard.Result) []inventory.Granted {
	if res.Granted != nil || res.Err != nil {
		return res.Granted
	}
	return []inventory.Granted{{Event: res.Event, Hold: res.Number, Token: res.Token, Version: res.Version, Seats: c.parts[0].item.Seats}}
}

// grant writes a new hold to h. granted has one element for each part, or only the chosen one of alternatives.
func (c *claim) grant(ctx context.Context, res *shard.Result, granted []inventory.Granted, h *Hold) error {
	// The top-level fields of a Hold describe its first event.
	first := &granted[0]
	primary := &c.parts[0]
	if len(granted) < len(c.parts) {
		primary = c.partOf(c.group(), first.Event)
	}
	ref := primary.ref

	// Set the hold's id and seats. For a batch, namedHolds has usually done that already.
	if !c.isBatched() || h.HoldID == "" {
		h.HoldID = string(c.holdID(ref, res.Number))
		h.SeatIDs = nil
		if c.seatsAsAsked != nil {
			h.SeatIDs = append(make([]string, 0, len(c.seatsAsAsked)), c.seatsAsAsked...) // This is faster than slices.Clone.
		}
	}

	setHold(h, ref, &inventory.HoldInfo{
		State: inventory.HoldHeld, HeldAt: res.Now, Expires: res.Expires, Lease: c.mode == ModeLease, Holder: c.holder, Seats: first.Seats,
	}, res.Token, first.Version, res.Now)
	h.Substituted = primary.substituted(first.Seats)
	h.Routing = c.routing
	if c.pkg != nil {
		h.Package = c.pkg.Name
		h.Through = c.pkg.Through()
	}
	addHoldWarnings(h, ref, res.Now, res.Expires)

	// The price, and the limit on extensions, depend on all events of the hold.
	if len(granted) == 1 {
		h.setExtendable(ref.Settings.HoldLife().End(res.Now, c.buyer), res.Expires)
	} else {
		h.setExtendable(lifeOf(c.parts...).End(res.Now, c.buyer), res.Expires)
		c.addItems(res, granted, primary, h)
	}
	switch {
	case c.pkg != nil && len(h.Areas) == 0 && c.spanHasListPrices():
		c.setListPriceOfSpan(granted, h)
		return nil
	case len(granted) == 1:
		return c.setPrice(ctx, primary, res, first, h)
	}
	return c.setPriceOfItems(ctx, granted, h)
}

// addItems fills h.Items. h already has the warnings of the primary part.
func (c *claim) addItems(res *shard.Result, granted []inventory.Granted, primary *claimPart, h *Hold) {
	h.Items = make([]HoldItem, len(granted))
	places := 0
	for i := range granted {
		places += len(granted[i].Seats)
	}
	unused := make([]string, places) // the items' lists of seats are cut from it
	for i := range granted {
		part := &c.parts[i]
		got := &granted[i]
		item := &h.Items[i]
		item.EventID = part.ref.ID
		item.FencingToken = got.Token
		item.Version = got.Version
		item.Substituted = part.substituted(got.Seats)
		ids := unused[:0:len(got.Seats)]
		unused = unused[len(got.Seats):]
		if part.repeats && slices.Equal(got.Seats, granted[i-1].Seats) {
			item.SeatIDs = append(ids, h.Items[i-1].SeatIDs...)
			item.Areas = slices.Clone(h.Items[i-1].Areas)
		} else {
			item.SeatIDs, item.Areas = appendPlaces(ids, part.ref, got.Seats)
		}
		item.Counts = countsOf(item.EventID, item.Areas)
		if part != primary {
			addHoldWarnings(h, part.ref, res.Now, res.Expires)
		}
	}
	h.Counts = totalCounts(h.Items)
}

// holdID returns the public id of a new hold. The id overwrites the holder in the claim's buffer, which the applied command no
// longer needs. A buffer of its own would escape to the heap.
func (c *claim) holdID(ref *catalog.Event, number uint32) []byte {
	id := (*[publicid.Len]byte)(c.holderBuf[:])
	ref.Ciphers.Put(id, publicid.Hold, ref.Group, ref.No, number)
	return id[:]
}

// partOf returns the part for an event of a group, or the first part if none matches.
func (c *claim) partOf(group int, event uint32) *claimPart {
	for i := range c.parts {
		if p := &c.parts[i]; p.ref.Group == group && p.ref.No == event {
			return p
		}
	}
	return &c.parts[0]
}

func (c *claim) replay(ctx context.Context, res *shard.Result, h *Hold) error {
	part := &c.parts[0]
	if c.anyOf && res.GrantedItem() < len(c.parts) {
		part = &c.parts[res.GrantedItem()]
	}

	// Read the hold from this node's replica. The hold exists even if that fails, so the error is marked as applied.
	if err := c.e.replicas.AwaitWrites(ctx, part.ref.Group); err != nil {
		return replicas.Applied(err)
	}
	stored, seats, err := readHoldAfter(ctx, part.ref, res.Number, res)
	if err != nil {
		return replicas.Applied(err)
	}
	*h = stored

	// Restore what the first response had, but the log does not store.
	if c.seatsAsAsked != nil {
		h.SeatIDs = slices.Clone(c.seatsAsAsked)

		// Sort the price's breakdown into the request's order, too.
		if price := h.price.known; price != nil {
			position := make(map[string]int, len(c.seatsAsAsked))
			for i, id := range c.seatsAsAsked {
				position[id] = i
			}
			slices.SortStableFunc(price.Places, func(a, b pricing.PlacePrice) int { return position[a.SeatID] - position[b.SeatID] })
		}
	}
	h.Substituted = part.substituted(seats)
	h.Routing = c.routing
	return nil
}

// replayOr replays the hold of the claim's idempotency key, or else returns cause.
func (c *claim) replayOr(ctx context.Context, cause error, h *Hold) error {
	if c.key.IsZero() {
		return cause
	}
	if c.anyOf && !c.inOneGroup() {
		if found, err := c.replayAnyItem(ctx, h); found || err != nil {
			return err
		}
		return cause
	}

	request := txn.Request{Event: c.parts[0].ref, Key: c.key, Former: c.formerKey}
	res, err := request.AgreeOnResult(ctx, cause)
	if err != nil {
		return err
	}
	return c.replay(ctx, &res, h)
}

// errClaimTooLarge takes hundreds of seats that each name a ticket type, or dozens of nights that each waive many fees.
var errClaimTooLarge = input.Invalid("request", "names too many ticket types or waived fees for one entry of the log: claim fewer seats or nights at a time")

// rejection returns nil for a grant.
func (c *claim) rejection(group int, res *shard.Result) error {
	if res.Err == command.ErrTooLarge {
		return errClaimTooLarge
	}
	part := c.partOf(group, res.Event)
	if res.Err == ErrNotOnSale && c.pkg != nil && c.pkg.IsSpan() {
		return notOnSaleYet(part.ref)
	}

	// In a rejection, Granted lists the seats that the claim could have got instead.
	hasSuggestion := res.Err == ErrSeatsUnavailable && len(res.Granted) > 0
	if !hasSuggestion {
		return rejection(part.ref, res, c.seatsAsAsked)
	}
	taken := unavailable(part.ref, res, nil)
	taken.Suggested = substitutions(part.ref, part.item.Seats, res.Granted[0].Seats)
	return taken
}

func (p *claimPart) substituted(got []uint32) []Substitution {
	if p.item.IfGone != inventory.GoneReplace {
		return nil
	}
	return substitutions(p.ref, p.item.Seats, got)
}

// substitutions pairs the wanted seats that were not granted with the granted seats that were not wanted,
// both in chart order.
func substitutions(ref *catalog.Event, wanted, got []uint32) (out []Substitution) {
	// The event may have moved to another chart since ref was read.
	ref, got = ref.Covering(got)
	gone, others := seatsWithout(wanted, got), seatsWithout(got, wanted)
	for i := range min(len(gone), len(others)) {
		out = append(out, Substitution{Wanted: ref.Chart.ID(gone[i]), Got: ref.Chart.ID(others[i])})
	}
	return out
}

// seatsWithout returns the seats of a that are not in b, without standing places. Both lists must be ascending.
func seatsWithout(a, b []uint32) (out []uint32) {
	for _, code := range a {
		_, inB := slices.BinarySearch(b, code)
		_, _, isArea := inventory.SplitCode(code)
		if !inB && !isArea {
			out = append(out, code)
		}
	}
	return out
}

package engine

import (
	"context"
	"slices"
	"time"

	"github.com/usherhq/usher/engine/internal/boxoffice/billing"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/publicid"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/settings"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// This file turns the log's result for a claim into a Hold or an error.

// respond turns the result of a claim in one group into its hold, which it writes to h, or into its error.
func (c *claim) respond(ctx context.Context, res *shard.Result, h *Hold) error {
	granted := c.granted(res)
	c.countAttempts(c.group(), res, granted)
	switch {
	case res.Err != nil:
		if err := c.beginSession(ctx); err != nil {
			return err
		}
		return c.rejection(c.group(), res)
	case res.Replayed:
		_ = c.beginSession(ctx) // a known key gets its first response, whatever has become of the admission
		return c.replay(ctx, res, h)
	}
	return c.grant(ctx, res, granted, h)
}

// granted returns what a result has granted. A shard.Hold's result omits the seats, since they are those that were requested. The
// function is inlined, so the slice needs no allocation.
func (c *claim) granted(res *shard.Result) []inventory.Granted {
	if res.Granted != nil || res.Err != nil {
		return res.Granted
	}
	return []inventory.Granted{{Event: res.Event, Hold: res.Number, Token: res.Token, Version: res.Version, Seats: c.parts[0].item.Seats}}
}

// holdID returns the id of a new hold, in the claim's memory.
func (c *claim) holdID(ref *catalog.Event, number uint32) []byte {
	id := (*[publicid.Len]byte)(c.shortHolder[:]) // the command has been applied, and a buffer of its own would escape
	ref.Ciphers.Put(id, publicid.Hold, ref.Group, ref.No, number)
	return id[:]
}

// count counts the end of a claim in the metrics, and returns err.
func (c *claim) count(err error) error {
	c.e.metrics.Claim(settings.ModeNumber(c.mode), err)
	if c.admission.shown {
		c.e.metrics.AdmissionOfClaim(err, c.admission.mayBeginSession())
	}
	if c.routing != nil {
		c.e.metrics.Route(settings.ModeNumber(c.mode))
		c.e.router.Observe(time.Since(c.more.routedAt))
	}
	return err
}

// partOf finds a part by the group and number of its event.
func (c *claim) partOf(group int, event uint32) *claimPart {
	for i := range c.parts {
		if p := &c.parts[i]; p.ref.Group == group && p.ref.No == event {
			return p
		}
	}
	return &c.parts[0]
}

// grant writes a new hold to h. granted has one element for each part, or only that of the part that was chosen.
func (c *claim) grant(ctx context.Context, res *shard.Result, granted []inventory.Granted, h *Hold) error {
	primary := &c.parts[0]
	if len(granted) < len(c.parts) {
		primary = c.partOf(c.group(), granted[0].Event)
	}
	ref := primary.ref
	g := &granted[0]
	if c.slab == nil || h.HoldID == "" { // otherwise h is one of namedHolds
		h.HoldID = string(c.holdID(ref, res.Number))
		h.SeatIDs = nil
		if c.asAsked != nil {
			h.SeatIDs = append(make([]string, 0, len(c.asAsked)), c.asAsked...) // faster than slices.Clone
		}
	}
	setHold(h, ref, &inventory.HoldInfo{
		State: inventory.HoldHeld, HeldAt: res.Now, Expires: res.Expires, Lease: c.mode == ModeLease, Holder: c.holder, Seats: g.Seats,
	}, res.Token, g.Version, res.Now)
	h.Substituted = primary.substituted(g.Seats)
	h.Routing = c.routing
	if c.pkg != nil {
		h.Package = c.pkg.Name
		h.Through = c.pkg.Through()
	}
	addHoldWarnings(h, ref, res.Now, res.Expires)
	if len(granted) == 1 {
		h.setExtendable(ref.Settings.HoldLife().End(res.Now, c.buyer), res.Expires)
		return c.setPrice(ctx, primary, res, g, h)
	}
	h.setExtendable(lifeOf(c.parts...).End(res.Now, c.buyer), res.Expires)
	h.Items = slices.Grow(h.Items, len(granted))
	for i := range granted {
		p := &c.parts[i]
		g := &granted[i]
		it := HoldItem{EventID: p.ref.ID, FencingToken: g.Token, Version: g.Version, Substituted: p.substituted(g.Seats)}
		it.SeatIDs, it.Areas = placesOf(p.ref, g.Seats)
		h.Items = append(h.Items, it)
		if p != primary {
			addHoldWarnings(h, p.ref, res.Now, res.Expires)
		}
		if s, err := c.bill(ctx, p, false, g); err != nil {
			return err
		} else if s.Bill != nil {
			h.Amount, h.parts.known = billing.Add(h.Amount, h.parts.known, p.ref.ID, s)
		}
	}
	return nil
}

// replay writes to h the hold that the claim's idempotency key was granted before.
func (c *claim) replay(ctx context.Context, res *shard.Result, h *Hold) error {
	p := &c.parts[0]
	if c.anyOf && res.GrantedItem() < len(c.parts) {
		p = &c.parts[res.GrantedItem()]
	}
	if err := c.e.replicas.AwaitWrites(ctx, p.ref.Group); err != nil {
		return replicas.Applied(err)
	}
	read, seats, err := readHoldAfter(ctx, p.ref, res.Number, res)
	if err != nil {
		return replicas.Applied(err)
	}
	*h = read
	if c.asAsked != nil {
		h.SeatIDs = slices.Clone(c.asAsked)
		if price := h.parts.known; price != nil { // the first response has its places in that order too
			asked := make(map[string]int, len(c.asAsked))
			for i, id := range c.asAsked {
				asked[id] = i
			}
			slices.SortStableFunc(price.Places, func(a, b PlacePrice) int { return asked[a.SeatID] - asked[b.SeatID] })
		}
	}
	h.Substituted = p.substituted(seats)
	h.Routing = c.routing
	return nil
}

// replayOr writes to h the hold that this replica has for the claim's idempotency key. If it has none, it returns cause.
func (c *claim) replayOr(ctx context.Context, cause error, h *Hold) error {
	if c.key.IsZero() {
		return cause
	}
	if c.anyOf && !c.oneGroup() {
		if found, err := c.replayAnyItem(ctx, h); found {
			return err
		}
		return cause
	}
	request := txn.Request{Event: c.parts[0].ref, Key: c.key, Former: c.former}
	res, err := request.Reject(ctx, cause)
	if err != nil {
		return err
	}
	return c.replay(ctx, &res, h)
}

// rejection converts a group's rejection to an error with seat ids and suggested seats. It returns nil for a grant.
func (c *claim) rejection(group int, res *shard.Result) error {
	p := c.partOf(group, res.Event)
	if res.Err == ErrNotOnSale && c.pkg != nil && c.pkg.IsSpan() {
		return notOnSaleYet(p.ref)
	}
	if res.Err != ErrSeatsUnavailable || len(res.Granted) == 0 {
		return rejection(p.ref, res, c.asAsked)
	}
	taken := unavailable(p.ref, res, nil)
	taken.Suggested = substitutions(p.ref, p.item.Seats, res.Granted[0].Seats)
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
	ref, got = ref.Covering(got)
	gone, others := seatsWithout(wanted, got), seatsWithout(got, wanted)
	for i := range min(len(gone), len(others)) {
		out = append(out, Substitution{Wanted: ref.Chart.ID(gone[i]), Got: ref.Chart.ID(others[i])})
	}
	return out
}

// seatsWithout returns the seats of a that are not in b, without areas. Both are in ascending order.
func seatsWithout(a, b []uint32) (out []uint32) {
	for _, x := range a {
		_, among := slices.BinarySearch(b, x)
		if _, _, area := inventory.SplitCode(x); !among && !area {
			out = append(out, x)
		}
	}
	return out
}

// setPrice sets the price of a new hold on one event. The holder has the hold, even if this returns an error.
func (c *claim) setPrice(ctx context.Context, p *claimPart, res *shard.Result, g *inventory.Granted, h *Hold) error {
	// The list prices apply if the claim has no terms (ticket types, voucher), and the log had the same settings as this node. Only
	// a single-event claim's result names these: see Office.NoteSettings.
	usual := p.terms == nil && len(c.parts) == 1 && res.PricedAtSettings() == p.ref.Version
	if list := p.ref.Prices; usual && list.Seats != nil && len(h.Areas) == 0 {
		for _, seat := range g.Seats {
			h.Amount.Amount += list.Seats[seat]
		}
		h.Amount.Currency = list.Currency
		h.parts.usual = p.ref
		return nil
	} else if usual && list.Currency == "" {
		return nil
	}
	s, err := c.bill(ctx, p, usual, g)
	if s.Bill != nil {
		h.Amount = s.Amount
		h.parts.known = &s.Price
	}
	return err
}

// bill returns the price of what a part was granted. It reads the log's state only if the claim does not tell the
// price. usual means that the part has no terms, and was granted with its event's current settings.
func (c *claim) bill(ctx context.Context, p *claimPart, usual bool, g *inventory.Granted) (s billing.Sale, err error) {
	switch {
	case usual:
		s, err = billing.Compute(p.ref, g.Seats, &boxoffice.PriceTerms{Hold: g.Hold})
	case p.terms != nil && p.terms.Settings != 0 && p.item.Channel == [16]byte{}: // the log has checked the settings
		s, err = billing.Compute(p.ref, g.Seats, &boxoffice.PriceTerms{Hold: g.Hold, HoldTerms: p.terms.HoldTerms})
	default:
		if err = c.e.replicas.AwaitWrites(ctx, p.ref.Group); err == nil {
			s, err = billing.OfHold(ctx, p.ref, g.Hold, g.Seats)
		}
	}
	return s, replicas.Applied(err)
}

// countAttempts records one group's result in the contention statistics. A wanted seat counts as lost if it was taken, and also if
// it has changed since the caller read it, because another claim was first. Other errors say nothing about contention. A replayed
// response was counted the first time.
func (c *claim) countAttempts(group int, res *shard.Result, granted []inventory.Granted) {
	switch {
	case c.e.cfg.HeatOff || res.Replayed:
	case res.Err == nil:
		for i := range granted {
			p := c.partOf(group, granted[i].Event)
			seats := granted[i].Seats
			p.ref.Attempts.Attempt(p.ref.Chart.Places(billing.SeatsOf(seats)), true)
			if p.item.IfGone != inventory.GoneReplace {
				continue
			}
			if gone := seatsWithout(p.item.Seats, seats); len(gone) > 0 {
				p.ref.Attempts.Attempt(p.ref.Chart.Places(gone), false)
			}
		}
	case res.Err == ErrSeatsUnavailable || res.Err == ErrVersionConflict:
		lost := make([]uint32, 0, 8)
		for _, k := range res.Conflicts {
			if _, _, area := inventory.SplitCode(k.Seat); !area {
				lost = append(lost, k.Seat)
			}
		}
		ref := c.partOf(group, res.Event).ref
		ref.Attempts.Attempt(ref.Chart.Places(lost), false)
	}
}

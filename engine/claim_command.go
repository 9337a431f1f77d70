package engine

import (
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
)

// A claim that spans groups sends a command to each of them, which is why these functions take a group's number.

// attachCredentials sets what the group checks before it looks at the seats.
func (c *claim) attachCredentials(cmd *command.Buffer, group int) {
	cmd.Admission = c.admission.forGroup(group)

	// The hash of an idempotency key depends on the caller. If an earlier attempt may have been sent without an API key, the group
	// must also look for the hash that the key had then.
	cmd.FormerKey = c.formerKey

	// The group rejects a command whose API key has been revoked. The claims of a batch may come from different callers, so each
	// names its own key. A single claim gets its key when it is proposed.
	if c.isBatched() {
		caller := c.slab.call.caller(int(c.requestIndex))
		cmd.APIKey = caller.key
	}
}

// fillCompactCommand copies a claim into hold. The log has two commands for claims. The compact one, shard.Hold, only names seats of
// one event, which is all that most claims need. The general one, shard.Claim, can express every claim.
func (c *claim) fillCompactCommand(hold *shard.Hold, group int) {
	item := &c.parts[0].item
	hold.Event = item.Event
	hold.Seats = item.Seats
	hold.TTL = c.ttl.Milliseconds()
	hold.Holder = c.holderBytes()
	hold.Key = c.key
	hold.Admitted = c.admission.covers(group)
	hold.Lease = c.mode == ModeLease
	hold.Buyer = c.buyer // The limits for members of the public apply.
	hold.Mark = c.mark   // The mark identifies the IP network of a buyer without an account, which has a limit too.
}

// generalCommand returns the general command for the whole claim.
func (c *claim) generalCommand(group int) *shard.Claim {
	items := c.memory().command.Items[:0] // The claim's own memory is reused, which saves an allocation.
	for i := range c.parts {
		items = append(items, c.parts[i].item)
	}
	general := c.claimOf(group, items)
	general.Key = c.key
	return general
}

// spanCommand returns the command for a plain span.
func (c *claim) spanCommand(group int) *shard.Claim {
	if c.hasSpanCommand {
		return &c.extra.command
	}
	c.hasSpanCommand = c.isBatched() // A batch asks for the command twice, and never changes a claim.
	span := c.generalCommand(group)
	span.Settings = c.extra.settings[:0]
	for i := range c.parts {
		span.Settings = append(span.Settings, c.parts[i].terms.Settings)
	}
	c.extra.settings = span.Settings
	return span
}

// fitsCompactCommand reports whether the claim simply names seats or places of one event.
func (c *claim) fitsCompactCommand() bool {
	if len(c.parts) != 1 {
		return false
	}
	item := &c.parts[0].item

	// The claim neither searches for the best seats, nor settles for others if its seats are gone.
	exactSeats := item.Best == nil && item.IfGone == inventory.GoneRefuse

	// It does not insist that the seats are unchanged since the buyer saw them, or that no single free seat is left beside them.
	unconditional := item.Versions == nil && !item.IfSince && item.Orphans == seating.OrphansAllow

	// It presents no presale's key, and staff do not override a waiting room's promises with it.
	publicSale := item.Channel == [16]byte{} && !c.override

	return exactSeats && unconditional && publicSale
}

// claimOf returns the general command for some of the claim's items, which must all be in the given group. The command has no
// idempotency key yet. It lives in the claim's memory, so the next call overwrites it.
func (c *claim) claimOf(group int, items []inventory.Item) *shard.Claim {
	extra := c.memory()
	extra.command = shard.Claim{
		Items:    items,
		Holder:   c.holderBytes(),
		TTL:      c.ttl.Milliseconds(),
		Any:      c.anyOf && len(items) > 1,
		Same:     c.sameSeats && len(items) > 1,
		Lease:    c.mode == ModeLease,
		Buyer:    c.buyer,
		Mark:     c.mark,
		Override: c.override,
		Admitted: c.admission.covers(group),
		ByLine:   c.admission.line() != "", // A presale channel's own queue has admitted the holder.
	}

	// A stay is a claim for the same seats on consecutive nights (c.pkg). Its search prefers seats that are taken on the nights just
	// before and after it, so that long gaps stay free for long stays. That applies even if the stay is a single night.
	if c.pkg != nil && len(extra.adjacent) > 0 {
		extra.command.Adjacent = extra.adjacent
		extra.command.Same = true
	}
	return &extra.command
}

// Command writes the log's command for a prepared claim to cmd. All the claim's events must be in one group; a claim that spans
// groups has a protocol of its own. The method is exported only to implement an interface, claims.Claim.
func (c *claim) Command(cmd *command.Buffer) {
	// Before the group looks at the seats, it checks who sends the claim, their admission, and their voucher and ticket types.
	group := c.group() // the number of the group of the claim's events
	c.attachCredentials(cmd, group)
	if c.hasSpanCommand || c.isPlainSpan() {
		cmd.Terms = nil
		cmd.Cmd = c.spanCommand(group)
		return
	}
	cmd.Terms = c.termsIn(group)

	// The log has two commands for claims. A claim that simply names seats of one event fits the compact one, shard.Hold, which
	// costs every replica less.
	if c.fitsCompactCommand() {
		c.fillCompactCommand(cmd.SetHold(), group)
		return
	}

	// All other claims, such as a search for the best seats or a claim for several events, need the general shard.Claim.
	cmd.Cmd = c.generalCommand(group)
}

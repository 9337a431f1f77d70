package engine

import (
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
)

func (c *claim) attachCredentials(cmd *command.Buffer, group int) {
	cmd.Admission = c.admission.forGroup(group)

	// An earlier attempt without an API key had another hash of the idempotency key.
	cmd.FormerKey = c.formerKey

	// The group rejects a revoked API key. The claims of a batch may have different callers, so each names its own. A single
	// claim gets its key when it is proposed.
	if c.isBatched() {
		caller := c.slab.call.caller(int(c.requestIndex))
		cmd.APIKey = caller.key
	}
}

func (c *claim) fillCompactCommand(hold *shard.Hold, group int) {
	item := &c.parts[0].item
	hold.Event = item.Event
	hold.Seats = item.Seats
	hold.TTL = c.ttl.Milliseconds()
	hold.Holder = c.holderBytes()
	hold.Key = c.key
	hold.Admitted = c.admission.covers(group)
	hold.Lease = c.mode == ModeLease
	hold.Buyer = c.buyer
	hold.Mark = c.mark
}

func (c *claim) generalCommand(group int) *shard.Claim {
	items := c.memory().command.Items[:0]
	for i := range c.parts {
		items = append(items, c.parts[i].item)
	}
	general := c.claimOf(group, items)
	general.Key = c.key
	return general
}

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

func (c *claim) fitsCompactCommand() bool {
	if len(c.parts) != 1 {
		return false
	}
	item := &c.parts[0].item

	exactSeats := item.Best == nil && item.IfGone == inventory.GoneRefuse

	unconditional := item.Versions == nil && !item.IfSince && item.Orphans == seating.OrphansAllow

	publicSale := item.Channel == [16]byte{} && !c.override

	return exactSeats && unconditional && publicSale
}

// claimOf returns the general command for some items of one group, without an idempotency key. The next call overwrites the result.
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
		ByLine:   c.admission.line() != "",
	}

	// The search for a span prefers seats that are taken on the adjacent nights, even if the span is a single night.
	if c.pkg != nil && len(extra.adjacent) > 0 {
		extra.command.Adjacent = extra.adjacent
		extra.command.Same = true
	}
	return &extra.command
}

// Command implements claims.Claim. All events of the prepared claim must be in one group.
func (c *claim) Command(cmd *command.Buffer) {
	// Before the group looks at the seats, it checks who sends the claim, their admission, and their voucher and ticket types.
	group := c.group()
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

package engine

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/claims"
	"github.com/usherhq/usher/engine/internal/core/guests"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/publicid"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/settings"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/router"
	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/outcome"
	"github.com/usherhq/usher/raftfsm/propose"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/network"
	"github.com/usherhq/usher/shard/seating"
)

// MaxItems is the most events in one hold.
const MaxItems = shard.MaxItems // 64

// claim is a request for a hold on its way to the log and back. Whatever it asks for, and whichever method was called, it takes
// the same steps: prepare turns names into numbers, Command makes the log's command, package claims gets the result, and respond
// turns that into a Hold or an error.
//
// Thousands are in flight, and are out of the CPU cache when their result comes. So a plain claim has all its memory in
// this struct, which is kept small.
type claim struct {
	e                *instance
	slab             *claimSlab // the memory of a batched claim; nil for a single claim
	holder           string     // in normal form C
	mode             Mode
	routing          *Routing
	pkg              *catalog.Package // the package or span whose nights are the parts; nil: the request has neither
	ttl              time.Duration
	parts            []claimPart // one for each event; the first event's group decides the claim
	asAsked          []string    // the request's seats, if the hold lists them in this order and not in chart order
	admission        claimAdmission
	key              inventory.Key
	former           *[16]byte // the key's hash if the request was first sent without an API key: see txn.Key.Hash
	index            int32     // of a batched claim's request
	anyOf, sameSeats bool      // as in HoldRequest
	searched         bool      // its seats are those that claimSameSeats has found
	buyer            bool      // see limitsCaller
	override         bool      // staff take places that are promised to others
	renewal          bool      // it changes the hold of a renewal
	approved         bool      // Config.Admission has admitted an earlier attempt, and may accept a token only once
	confirmed        bool      // this node has caught up with the leader since the request came
	stage            claimStage
	shared           bool  // the proposer may still read the claim's memory, so it must not be reused
	fetched          uint8 // see fetch

	firstPart   [1]claimPart // this and the next three are inline buffers, which save allocations
	fewSeats    [4]uint32
	fewIDs      [2]string    // for asAsked
	shortHolder [36]byte     // a UUID fits
	mark        network.Mark // that of a guest
	more        *claimMemory
}

// claimStage is how far prepare has come.
type claimStage uint8

const (
	claimUnchecked   claimStage = iota // it checks what depends on the request alone
	claimChecked                       // it resolves names
	claimNotAdmitted                   // it has failed at the admission
	claimAdmitted
)

// claimPart is what a claim asks of one event.
type claimPart struct {
	ref       *catalog.Event
	item      inventory.Item
	terms     *boxoffice.EventTerms // ticket types and voucher; nil: the list prices apply
	people    int32                 // seats and places
	byChannel bool                  // item.Channel comes from HoldRequest.Channels
}

// claimMemory is what only some claims need. It is kept from one claim to the next.
type claimMemory struct {
	terms    boxoffice.EventTerms // of the first part
	fewTypes [2]boxoffice.TicketType
	allTerms boxoffice.Terms
	fewTerms [1]boxoffice.EventTerms // the first memory of allTerms
	command  shard.Claim
	nights   []claimPart            // with claim.pkg: for claim.parts
	others   []boxoffice.EventTerms // the terms of the parts after the first
	adjacent []uint32               // with claim.pkg: as in shard.Claim
	routedAt time.Time
}

func (c *claim) memory() *claimMemory {
	if c.more == nil {
		c.more = new(claimMemory)
	}
	return c.more
}

// reset empties the claim.
func (c *claim) reset(e *instance) {
	more := c.more
	*c = claim{}
	c.e = e
	c.more = more
}

// fetch prefetches the cache lines of a claim whose result has come, so that the cache misses overlap. It stores the meaningless
// sum, or the compiler would drop the reads.
func (c *claim) fetch() {
	p := &c.firstPart[0]
	c.fetched = uint8(len(c.holder)+len(c.parts)+int(c.admission.ticket)+int(c.index)+len(p.item.Seats)+int(p.people)+len(c.fewIDs[0])) + c.shortHolder[publicid.Len-1]
}

// setEvent makes the only part of a request without items. It returns the memory for the numbers of r.seatsToFind.
func (c *claim) setEvent(ref *catalog.Event, r *HoldRequest) []uint32 {
	p := &c.firstPart[0]
	n := len(r.seatsToFind())
	c.parts = c.firstPart[:]
	p.ref = ref
	p.item.Seats = slices.Grow(c.fewSeats[:0], n)[:n]
	return p.item.Seats
}

// findEvent loads an evicted event, here and at the leader. Its sale is over, but rejecting the claim must not stop other sales.
func (c *claim) findEvent(ctx context.Context, id string) (*catalog.Event, error) {
	ref, err := c.e.catalog.Event(ctx, id)
	if err == nil && ref.Evicted {
		c.e.replicas.Preload(ctx, ref.Group, ref.No)
	}
	return ref, err
}

// findEvents makes a part for each event of the request, and finds the seats of a request without items.
func (c *claim) findEvents(ctx context.Context, r *HoldRequest) error {
	if r.hasNights() {
		return c.findNights(ctx, r)
	}
	if len(r.Items) == 0 {
		ref, err := c.findEvent(ctx, r.EventID)
		if err != nil {
			return err
		}
		ref.Chart.FindAll(r.seatsToFind(), c.setEvent(ref, r))
		return nil
	}
	if err := r.checkItems(); err != nil {
		return err
	}
	for i := range r.Items {
		ref, err := c.findEvent(ctx, r.Items[i].EventID)
		if err != nil {
			return err
		}
		if j := slices.IndexFunc(c.parts, func(p claimPart) bool { return p.ref.ID == ref.ID }); j >= 0 {
			return input.Invalid(fmt.Sprintf("items[%d].event_id", i), "duplicates that of items[%d]", j)
		}
		c.parts = append(c.parts, claimPart{ref: ref})
	}
	return nil
}

// seatsToFind returns SeatIDs, or none if they are too many for a claim.
func (r *HoldRequest) seatsToFind() []string {
	if len(r.SeatIDs) > MaxSeatsPerHold {
		return nil
	}
	return r.SeatIDs
}

// errMustWait means that a batched claim cannot be prepared without waiting, and must go alone.
var errMustWait = errors.New("usher: the claim must wait")

// prepare checks the request, and resolves its names. The events have been found.
func (c *claim) prepare(ctx context.Context, r *HoldRequest) error {
	if err := c.prepareCommon(ctx, r); err != nil {
		return err
	}
	c.stage = claimChecked
	if len(c.parts) > 1 && !r.AnyOf {
		if err := c.oneCurrency(); err != nil {
			return err
		}
	}
	if guests.IsHolder(c.holder) { // spares all other claims the lookup of their caller
		for i := range c.parts {
			if err := checkGuestCaller(ctx, c.parts[i].ref); err != nil {
				return err
			}
		}
		c.mark = markOf(ctx, c.e.replicas)
	}
	if c.pkg != nil {
		return c.prepareNights(ctx, r)
	}
	items := r.items()
	people := 0
	for i := range items {
		p := &c.parts[i]
		var b itemBuilder // a literal of this size would be copied twice
		b.ref = p.ref
		b.found = p.item.Seats
		b.path = r.pathOf(i)
		b.mode = c.mode
		b.routed = c.routing != nil
		b.accept = r.Accept
		b.orphans = r.Orphans
		b.in = items[i]
		n, err := b.build(&p.item)
		if err != nil {
			return err
		}
		p.people = int32(n)
		people += n
		if !r.AnyOf && people > MaxSeatsPerHold {
			return b.bad("seat_ids", "%d seats and places in all, at most %d are allowed", people, MaxSeatsPerHold)
		}
		p.byChannel = len(r.Channels) > 0 && items[i].ChannelKey == ""
	}
	if err := c.admitParts(ctx, r); err != nil {
		return err
	}
	if r.SameSeats && !c.sameBest() {
		return input.Invalid("same_seats", "needs the same best in every item, and events on the same chart")
	}
	if r.IdempotencyKey != "" {
		if err := c.makeKey(ctx, r, items); err != nil {
			return err
		}
	}
	for i := range items {
		if err := c.makeTerms(ctx, i, &items[i], r, nil); err != nil {
			return err
		}
		if err := c.pairCompanions(ctx, c.parts[i].ref, &c.parts[i].item, nil, r.AtCounter); err != nil {
			return err
		}
		if err := c.upgradeLimits(ctx, c.parts[i].ref); err != nil {
			return err
		}
	}
	if len(items) > 1 && !r.AnyOf {
		c.countOtherNights()
	}
	if p := &c.parts[0]; p.terms == nil && !p.byChannel && r.namesOnlySeats(c.mode) {
		c.asAsked = r.SeatIDs
		if len(r.SeatIDs) <= len(c.fewIDs) {
			c.asAsked = c.fewIDs[:copy(c.fewIDs[:], r.SeatIDs)]
		}
	}
	return nil
}

// admitParts checks the claim's admission to each of its events.
func (c *claim) admitParts(ctx context.Context, r *HoldRequest) error {
	for i := range c.parts {
		if err := c.admit(ctx, c.parts[i].ref, r); err != nil {
			c.stage = claimNotAdmitted
			return err
		}
	}
	c.stage = claimAdmitted
	return c.checkOneRoom()
}

// items returns the request's items, or the only one of a request without any. It is inlined, so that one needs no allocation.
func (r *HoldRequest) items() []ItemRequest {
	if len(r.Items) > 0 {
		return r.Items
	}
	return []ItemRequest{{
		EventID: r.EventID, SeatIDs: r.SeatIDs, Areas: r.Areas, Best: r.Best, Expected: r.Expected, IfVersion: r.IfVersion,
		ChannelKey: r.ChannelKey, Tickets: r.Tickets, Voucher: r.Voucher,
	}}
}

// prepareCommon sets what all parts have in common: holder, mode and TTL.
func (c *claim) prepareCommon(ctx context.Context, r *HoldRequest) (err error) {
	c.anyOf, c.sameSeats = r.AnyOf, r.SameSeats
	c.holder = input.NFC(r.HolderID)
	if len(c.holder) > shortHolder || r.TTL > longestHold || len(r.Channels) > 0 {
		if c.slab != nil {
			return errMustWait // for the cluster's version, or for this replica's channels
		}
		if err := c.awaitVersions(ctx, r); err != nil {
			return err
		}
	}
	if err := c.chooseMode(r); err != nil {
		return err
	}
	if len(r.Items) == 0 && (r.AnyOf || r.SameSeats) {
		return input.Invalid("items", "are required with any_of and same_seats")
	}
	err = input.CheckClaimant(c.holder)
	if err == nil && r.Orphans != "" {
		err = settings.CheckOrphans(r.Orphans)
	}
	if err != nil {
		return err
	}
	c.ttl = r.TTL
	switch {
	case c.ttl != 0:
	case r.Mode == ModeLease:
		c.ttl = defaultLease
	default:
		// A lease chosen by the event or the router lasts as long as a normal hold: a caller that did not ask for a lease
		// will not renew it.
		c.ttl = time.Duration(c.parts[0].ref.Settings.HoldSeconds) * time.Second
	}
	if err := checkTTL("ttl_seconds", c.ttl); err != nil || !c.buyer {
		return err
	}
	for i := range c.parts {
		c.ttl = min(c.ttl, buyerTTL(c.parts[i].ref))
	}
	return nil
}

// upgradeLimits tells the log that an event allows large claims, if the event's settings are from before cluster version 16. Its buyers
// would otherwise have the default limit.
func (c *claim) upgradeLimits(ctx context.Context, ref *catalog.Event) error {
	if !c.buyer || ref.Settings.HoldLimits().BuyerSeats == 0 {
		return nil
	}
	known := false
	if err := txn.Group(c.e.replicas, ref.Group, func(s *shard.State) { known = s.Event(ref.No).HoldLimits().BuyerSeats != 0 }); err != nil || known {
		return err
	}
	if c.slab != nil {
		return errMustWait
	}
	cmd := &boxoffice.LimitHolds{Event: ref.No, IfVersion: ref.Version, Limits: ref.Settings.LimitsToStore()}
	_, err := c.e.replicas.Commit(ctx, ref.Group, cmd)
	if _, hasOutcome := errors.AsType[*outcome.Error](err); hasOutcome {
		return replicas.NotApplied(err) // whatever became of the command, the claim was not made
	}
	return err
}

// buyerTTL returns the longest TTL that a buyer gets in an event.
func buyerTTL(ref *catalog.Event) time.Duration {
	return time.Duration(ref.Settings.HoldSeconds) * time.Second
}

// lifeOf returns the maximum lifetime of a hold with these parts, including extensions: the strictest limit of their events.
func lifeOf(parts ...claimPart) (life inventory.Life) {
	for i := range parts {
		life = life.And(parts[i].ref.Settings.HoldLife())
	}
	return life
}

// defaultLease is how long a lease without a TTL lasts.
const defaultLease = 30 * time.Second

// pathOf returns where item i is in the request, with a final dot; empty if the request has no items.
func (r *HoldRequest) pathOf(i int) string {
	if len(r.Items) == 0 {
		return ""
	}
	return fmt.Sprintf("items[%d].", i)
}

// group returns the group of the claim's first event.
func (c *claim) group() int { return c.parts[0].ref.Group }

// Command makes the log's command for a claim whose events are all in one group. Seats and places that need no search and have no
// conditions get a shard.Hold in place of a shard.Claim, which costs less on every replica.
func (c *claim) Command(cmd *command.Buffer) {
	cmd.Admission = c.admission.passFor(c.group())
	cmd.Terms = c.termsIn(c.group())
	cmd.FormerKey = c.former
	if c.slab != nil { // replicas.Set.Decide sets the key of a single claim
		cmd.APIKey = c.slab.call.caller(int(c.index)).key
	}
	if it := &c.parts[0].item; len(c.parts) == 1 && it.Best == nil && it.IfGone == inventory.GoneRefuse && it.Versions == nil && !it.IfSince &&
		it.Orphans == seating.OrphansAllow && it.Channel == [16]byte{} && !c.override {
		h := cmd.SetHold()
		h.Event = it.Event
		h.Seats = it.Seats
		h.TTL = c.ttl.Milliseconds()
		h.Holder = c.holderBytes()
		h.Key = c.key
		h.Admitted = c.admission.covers(c.group())
		h.Lease = c.mode == ModeLease
		h.Buyer = c.buyer
		h.Mark = c.mark
		return
	}
	items := c.memory().command.Items[:0]
	for i := range c.parts {
		items = append(items, c.parts[i].item)
	}
	claim := c.claimOf(c.group(), items)
	cmd.Cmd = claim
	claim.Key = c.key
}

func (c *claim) holderBytes() []byte { return append(c.shortHolder[:0], c.holder...) }

// claimOf returns the log's claim for some of the items, all of one group. It is valid until the next call.
func (c *claim) claimOf(group int, items []inventory.Item) *shard.Claim {
	c.memory().command = shard.Claim{
		Items: items, Any: c.anyOf && len(items) > 1, Same: c.sameSeats && len(items) > 1, Lease: c.mode == ModeLease,
		Admitted: c.admission.covers(group), Buyer: c.buyer, Mark: c.mark, ByLine: c.admission.line() != "", TTL: c.ttl.Milliseconds(),
		Holder: c.holderBytes(), Override: c.override,
	}
	if c.pkg != nil && len(c.more.adjacent) > 0 {
		c.more.command.Adjacent = c.more.adjacent
		c.more.command.Same = true // also for a span of one event
	}
	return &c.more.command
}

// run gets the result of a prepared claim whose caller waits, and writes the hold to h.
func (c *claim) run(ctx context.Context, h *Hold) error {
	if len(c.parts) > 1 || c.sameSeats {
		return c.runItems(ctx, h)
	}
	return c.runInGroup(ctx, h)
}

// runInGroup is run for a claim that one entry decides.
func (c *claim) runInGroup(ctx context.Context, h *Hold) error {
	r := propose.NewRequest()
	c.Command(&r.Buffer)
	r.OwnHold()
	r.NeedsLog = c.admission.mayBeginSession()
	r, err := claims.Decide(ctx, c.e.replicas, c.group(), r)
	if err != nil {
		c.shared = true
		return err
	}
	c.fetch()
	err = c.respond(ctx, &r.Result.Result, h)
	r.Free()
	return err
}

func checkTTL(field string, d time.Duration) error {
	if d < time.Second || d > MaxLongHold || d%time.Millisecond != 0 {
		return input.Invalid(field, "%v is not between 1 second and 1 hour, or 45 days with the permission to run sales, in whole milliseconds", d)
	}
	return nil
}

// longestHold is the longest TTL that needs no special permission.
const longestHold = time.Hour

// checkLongHold rejects a TTL beyond longestHold, unless the caller may run sales.
func checkLongHold(ctx context.Context, d time.Duration) error {
	if d <= longestHold {
		return nil
	}
	if !CallerFrom(ctx).Identity.May(access.Run) {
		return input.Invalid("ttl_seconds", "%v is more than 1 hour, which needs the permission to run sales", d)
	}
	return checkTTL("ttl_seconds", d)
}

// shortHolder is the longest holder_id, in bytes, that clusters below raftfsm.LongHoldersVersion accept.
const shortHolder = 128

// awaitVersions waits until all nodes accept a claim with a long holder_id or TTL. Other commands get this from
// replicas.Set.Propose; claims skip it, since few of them need it.
func (c *claim) awaitVersions(ctx context.Context, r *HoldRequest) error {
	if err := cmp.Or(input.CheckHolder(c.holder), checkLongHold(ctx, r.TTL)); err != nil {
		return err
	}
	switch {
	case r.TTL > longestHold:
		return c.e.replicas.AwaitVersion(ctx, raftfsm.BoxOfficeVersion, "holds of more than an hour")
	case len(c.holder) > shortHolder:
		return c.e.replicas.AwaitVersion(ctx, raftfsm.LongHoldersVersion, fmt.Sprintf("holder_ids of more than %d bytes (this one has %d)", shortHolder, len(c.holder)))
	}
	return nil
}

// chooseMode sets the claim's mode: the request's, or else that of its first event, or the router's choice for ModeAuto.
func (c *claim) chooseMode(r *HoldRequest) error {
	mode := cmp.Or(r.Mode, c.parts[0].ref.Settings.Strategy)
	if mode == ModeAuto {
		return c.route(r)
	}
	if settings.ModeNumber(mode) < 0 {
		return settings.CheckMode("mode", mode)
	}
	c.mode = mode
	return nil
}

func (c *claim) route(r *HoldRequest) error {
	events := func(yield func(*catalog.Event) bool) {
		for i := 0; i < len(c.parts) && yield(c.parts[i].ref); i++ {
		}
	}
	request := router.Inputs{Tier: r.Tier, Accept: string(r.Accept)}
	if request.Accept == "" || r.hasVersions() || r.hasNights() {
		request.Accept = string(AcceptExact)
	}
	request.Nights, request.Party, request.NamedSeats = r.shape()
	d, err := c.e.router.Choose(events, request)
	if err == nil {
		c.mode = Mode(d.Pattern)
		c.memory().routedAt = time.Now()
		c.routing = &Routing{Pattern: c.mode, Because: d.Because}
	}
	return err
}

// hasVersions reports whether the claim has versions that its caller read. Such a claim takes no substitutes.
func (r *HoldRequest) hasVersions() bool {
	return r.Expected != nil || r.IfVersion != nil ||
		slices.ContainsFunc(r.Items, func(it ItemRequest) bool { return it.Expected != nil || it.IfVersion != nil })
}

// shape returns the router's inputs: the number of events, the most seats in one of them, and whether all seats are named.
func (r *HoldRequest) shape() (nights, party int, named bool) {
	countSeats := func(seats []string, areas []AreaRequest, best *BestRequest) int {
		n := len(seats)
		for _, a := range areas {
			n += a.Quantity
		}
		if best != nil {
			n += best.Quantity
		}
		return n
	}
	if len(r.Items) == 0 {
		return 1, countSeats(r.SeatIDs, r.Areas, r.Best), r.Best == nil
	}
	named = true
	for i := range r.Items {
		it := &r.Items[i]
		party = max(party, countSeats(it.SeatIDs, it.Areas, it.Best))
		named = named && it.Best == nil
	}
	if r.AnyOf {
		return 1, party, named
	}
	return len(r.Items), party, named
}

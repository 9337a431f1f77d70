package engine

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/usherhq/usher/engine/internal/bundles"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/propose"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
	"github.com/usherhq/usher/waitroom"
)

// MaxItems is the most events in one hold.
const MaxItems = shard.MaxItems // 64

// claim is a request for a hold, with its names resolved to numbers.
type claim struct {
	e         *Engine
	req       *HoldRequest
	mode      Mode
	routing   *Routing
	refs      []*eventRef             // the items' events
	items     []inventory.Item        // one for each event
	asked     []ItemRequest           // the items as they were asked for
	people    []int                   // seats and places of each item
	terms     []*boxoffice.EventTerms // what the places of each item are to cost; nil: what they usually do
	toOpen    []int                   // the items for which the caller has HoldRequest.Channels, and no ChannelKey
	ttl       time.Duration
	admission claimAdmission
	key       inventory.Key // for the home: the event of the first item
	former    *[16]byte     // see requestKey
}

// holdOne handles a claim on one event that asks for more than a list of seats.
func (e *Engine) holdOne(ctx context.Context, ref *eventRef, r *HoldRequest, mode Mode, routing *Routing) (Hold, error) {
	if r.AnyOf || r.SameSeats {
		return Hold{}, &InvalidError{"items", "are required with any_of and same_seats"}
	}
	c := &claim{e: e, req: r, mode: mode, routing: routing, refs: []*eventRef{ref}}
	it := ItemRequest{EventID: r.EventID, SeatIDs: r.SeatIDs, Areas: r.Areas, Best: r.Best, Expected: r.Expected, IfVersion: r.IfVersion, ChannelKey: r.ChannelKey, Tickets: r.Tickets, Voucher: r.Voucher}
	return c.hold(ctx, []ItemRequest{it})
}

// holdItems handles a claim on several events. It also returns the events as it knew them.
func (e *Engine) holdItems(ctx context.Context, r *HoldRequest) (Hold, []*eventRef, error) {
	if err := r.checkItems(); err != nil {
		return Hold{}, nil, err
	}
	c := &claim{e: e, req: r}
	for i := range r.Items {
		ref, err := e.catalogue.event(ctx, r.Items[i].EventID)
		if err != nil {
			return Hold{}, nil, err
		}
		for j, other := range c.refs {
			if other == ref {
				return Hold{}, nil, &InvalidError{fmt.Sprintf("items[%d].event_id", i), fmt.Sprintf("is that of items[%d] as well", j)}
			}
		}
		c.refs = append(c.refs, ref)
	}
	if err := c.oneCurrency(); err != nil {
		return Hold{}, nil, err
	}
	var err error
	if c.mode, c.routing, err = e.modes.mode(c.refs, r); err != nil {
		return Hold{}, nil, err
	}
	if c.routing != nil {
		defer e.modes.latency.startTimer()()
	}
	h, err := c.hold(ctx, r.Items)
	return h, c.refs, err
}

// hold claims the items.
func (c *claim) hold(ctx context.Context, items []ItemRequest) (Hold, error) {
	if err := c.prepare(ctx, items); err != nil {
		return Hold{}, err
	}
	if err := c.makeTerms(); err != nil {
		return c.answerFromBefore(ctx, err) // the event's settings may have changed since the first answer
	}
	if err := c.openChannels(ctx); err != nil {
		return Hold{}, err
	}
	if c.admission.ok {
		if err := c.e.beginSession(ctx, &c.admission); err != nil {
			return Hold{}, err
		}
	}
	return c.run(ctx)
}

// checkItems refuses fields that belong in the items.
func (r *HoldRequest) checkItems() error {
	for _, f := range []struct {
		name  string
		given bool
	}{
		{"event_id", r.EventID != ""}, {"seat_ids", r.SeatIDs != nil}, {"areas", r.Areas != nil}, {"best", r.Best != nil},
		{"expected", r.Expected != nil}, {"if_version", r.IfVersion != nil}, {"channel_key", r.ChannelKey != ""},
		{"ticket_types", r.Tickets != nil}, {"voucher", r.Voucher != ""},
	} {
		if f.given {
			return &InvalidError{f.name, "belongs into the items, where there are items"}
		}
	}
	switch {
	case len(r.Items) > MaxItems:
		return &InvalidError{"items", fmt.Sprintf("%d events, at most %d are possible", len(r.Items), MaxItems)}
	case r.AnyOf && r.SameSeats:
		return &InvalidError{"same_seats", "cannot be combined with any_of"}
	}
	return nil
}

// oneCurrency refuses items in different currencies that would be paid together.
func (c *claim) oneCurrency() error {
	currency := ""
	for i, ref := range c.refs {
		own := ref.list.currency
		if own == "" || c.req.AnyOf {
			continue
		}
		if currency != "" && own != currency {
			return &InvalidError{fmt.Sprintf("items[%d].event_id", i), fmt.Sprintf("%s costs %s, another item %s", ref.id, own, currency)}
		}
		currency = own
	}
	return nil
}

// pathOf returns where item i is in the request, with a final dot; empty if the request has no items.
func (c *claim) pathOf(i int) string {
	if len(c.req.Items) == 0 {
		return ""
	}
	return fmt.Sprintf("items[%d].", i)
}

// prepare checks the request, and resolves its names.
func (c *claim) prepare(ctx context.Context, items []ItemRequest) error {
	r := c.req
	if err := checkHolder(r.HolderID); err != nil {
		return err
	}
	if err := r.Orphans.check(); err != nil {
		return err
	}
	var err error
	if c.ttl, err = c.refs[0].ttl(r, c.mode); err != nil {
		return err
	}
	people := 0
	for i := range items {
		b := itemBuilder{ref: c.refs[i], in: &items[i], mode: c.mode, routed: c.routing != nil, accept: r.Accept, orphans: orphanPolicies[r.Orphans]}
		b.path = c.pathOf(i)
		it, n, err := b.build()
		if err != nil {
			return err
		}
		c.items, c.people = append(c.items, it), append(c.people, n)
		if people += n; !r.AnyOf && people > MaxSeatsPerHold {
			return &InvalidError{b.path + "seat_ids", fmt.Sprintf("%d seats and places in all, at most %d are possible", people, MaxSeatsPerHold)}
		}
		a, err := c.e.admit(ctx, c.refs[i], r, c.mode)
		if err != nil {
			return err
		}
		if a.ok && c.admission.room == nil {
			c.admission = a
		}
	}
	c.asked = items
	if err := c.checkOneRoom(); err != nil {
		return err
	}
	if r.SameSeats && !c.sameBest() {
		return &InvalidError{"same_seats", "needs the same best in every item, and events on the same chart"}
	}
	if err := c.makeKey(ctx, items); err != nil {
		return err
	}
	for i := range items {
		if len(r.Channels) > 0 && items[i].ChannelKey == "" {
			c.toOpen = append(c.toOpen, i)
		}
	}
	return nil
}

// openChannels adds to the items the keys of the caller's channels that they need.
func (c *claim) openChannels(ctx context.Context) error {
	for _, i := range c.toOpen {
		ref, it := c.refs[i], &c.items[i]
		if err := c.e.replicas.AwaitFreshness(ctx, ref.group); err != nil {
			return err
		}
		if err := c.e.replicas.Reader(ref.group).View(func(s *shard.State) { it.Channel = s.Event(ref.no).KeyFor(it, c.req.Channels) }); err != nil {
			return err
		}
	}
	return nil
}

func (c *claim) sameBest() bool {
	first := c.items[0].Best
	for i := range c.items {
		b := c.items[i].Best
		if b == nil || first == nil || *b != *first || !c.refs[i].numbersSeatsLike(c.refs[0]) {
			return false
		}
	}
	return true
}

// numbersSeatsLike reports whether both events have one chart, and the same numbers for its seats.
func (ref *eventRef) numbersSeatsLike(other *eventRef) bool {
	asDrawn := ref.chart.Shown() == ref.chart && other.chart.Shown() == other.chart
	return ref.chartSum == other.chartSum && (asDrawn || ref.planSum == other.planSum)
}

// makeKey sets the idempotency key, whose fingerprint covers the whole request.
func (c *claim) makeKey(ctx context.Context, items []ItemRequest) (err error) {
	r := c.req
	if r.IdempotencyKey == "" {
		return nil
	}
	if len(r.Items) == 0 && r.exact() && (c.mode == ModeDirect || c.mode == ModeLease || c.mode == ModeQueue) {
		c.key, c.former, err = requestKey(ctx, "hold", c.refs[0], r.IdempotencyKey, r.plainFields()...)
		return err
	}
	said, err := json.Marshal([]any{items, r.AnyOf, r.SameSeats, r.Mode, r.Accept, r.Orphans, r.TTL, r.HolderID})
	if err != nil {
		return err
	}
	c.key, c.former, err = requestKey(ctx, "hold", c.refs[0], r.IdempotencyKey, string(said))
	return err
}

// run executes the claim and counts its result in the metrics.
func (c *claim) run(ctx context.Context) (Hold, error) {
	h, err := c.dispatch(ctx)
	if errors.Is(err, ErrUnknownChannel) && len(c.toOpen) > 0 { // a channel got another key a moment ago
		if err = c.openChannels(WithConsistency(ctx, Leader)); err == nil {
			h, err = c.dispatch(ctx)
		}
	}
	for try := 0; errors.Is(err, ErrSettingsChanged) && try < changeTries; try++ {
		if err = c.refreshTerms(ctx); err == nil {
			h, err = c.dispatch(ctx)
		}
	}
	c.e.metrics.Claim(c.mode.number(), err)
	h.Routing = c.routing
	return h, err
}

// dispatch chooses how to execute the claim. If all events are in one group, one log entry decides it.
func (c *claim) dispatch(ctx context.Context) (Hold, error) {
	switch {
	case c.req.SameSeats && !c.haveOnePlan():
		return c.sameSeats(ctx)
	case c.oneGroup():
		return c.inGroup(ctx)
	case c.req.AnyOf:
		return c.claimFirstPossible(ctx)
	}
	return c.claimInGroups(ctx)
}

func (c *claim) oneGroup() bool {
	for _, ref := range c.refs {
		if ref.group != c.refs[0].group {
			return false
		}
	}
	return true
}

// command returns the log's command for some of the items.
func (c *claim) command(items []inventory.Item) *shard.Claim {
	return &shard.Claim{
		Items: items, Any: c.req.AnyOf && len(items) > 1, Same: c.req.SameSeats && len(items) > 1, Lease: c.mode == ModeLease,
		Admitted: c.admission.ok, TTL: c.ttl.Milliseconds(), Holder: []byte(c.req.HolderID),
	}
}

func (c *claim) inGroup(ctx context.Context) (Hold, error) {
	cmd := c.command(c.items)
	cmd.Key = c.key
	res, err := c.e.claimIn(ctx, c.refs[0].group, cmd, c.termsIn(c.refs[0].group), c.admission.passFor(c.refs[0].group), c.former)
	if err != nil {
		return Hold{}, err
	}
	c.countAttempts(c.refs[0].group, &res)
	if res.Err != nil {
		return Hold{}, c.refusal(&res)
	}
	return c.answerGranted(ctx, &res)
}

func (e *Engine) claimIn(ctx context.Context, group int, cmd *shard.Claim, terms *boxoffice.Terms, pass waitroom.Pass, former *[16]byte) (shard.Result, error) {
	r := propose.NewRequest()
	r.Cmd.Op, r.Cmd.Claim, r.Cmd.Terms, r.Cmd.Admission, r.Cmd.FormerKey = command.OpClaim, cmd, terms, pass, former
	return e.replicas.Propose(ctx, group, r, !cmd.Key.IsZero())
}

// claimFirstPossible tries items in several groups one after the other. Each try has its own key, derived
// from the caller's, so that a repeated request finds its earlier result.
func (c *claim) claimFirstPossible(ctx context.Context) (h Hold, first error) {
	for i := range c.refs {
		h, err := c.onlyItem(i).inGroup(ctx)
		if err == nil || OutcomeOf(err) != OutcomeNotApplied || !bundles.IsRefusal(err) {
			return h, err
		}
		if first == nil {
			first = err
		}
	}
	return Hold{}, first
}

// onlyItem returns the try of claimFirstPossible for one item.
func (c *claim) onlyItem(i int) *claim {
	one := *c
	one.refs, one.items, one.terms = c.refs[i:i+1], c.items[i:i+1], c.terms[i:i+1]
	if !c.key.IsZero() {
		one.key.Hash[15] ^= byte(i + 1)
		if c.former != nil {
			former := *c.former
			former[15] ^= byte(i + 1)
			one.former = &former
		}
	}
	return &one
}

// claimInGroups claims seats of events in several groups, all or none.
func (c *claim) claimInGroups(ctx context.Context) (Hold, error) {
	r := c.reservation()
	res, known, err := c.e.bundles.Reserve(ctx, r)
	switch {
	case err != nil:
		return Hold{}, err
	case known:
		return c.repeatedAnswer(ctx, c.refs[0], &res)
	}
	h := c.refs[0].newHold(&res, c.req.HolderID, c.mode)
	h.Version = r.Granted[0].Version
	for i := range r.Granted {
		h.Items = append(h.Items, c.item(c.refs[i], i, &r.Granted[i]))
	}
	h.SeatIDs, h.Areas, h.Substituted = h.Items[0].SeatIDs, h.Items[0].Areas, h.Items[0].Substituted
	return h, c.setPrice(ctx, &h, &res, r.Granted)
}

func (c *claim) reservation() *bundles.Reservation {
	r := &bundles.Reservation{
		TTL: c.ttl, Key: c.key, FormerKey: c.former, Command: c.command, Terms: c.termsIn, Pass: c.admission.passFor,
		OnAnswer: func(group int, res *shard.Result) error {
			c.countAttempts(group, res)
			if res.Err == nil {
				return nil
			}
			ref, i := c.refOf(group, res.Event)
			return c.refusalOf(ref, i, res)
		},
	}
	for i, ref := range c.refs {
		r.Items = append(r.Items, bundles.Item{Group: ref.group, Item: c.items[i]})
	}
	return r
}

// sameTries is how often sameSeats searches again after other claims have taken the seats that it found.
const sameTries = 3

// haveOnePlan reports whether all events are in one group and share one seating plan there. The group
// itself can then find seats that are free at all events. Events of one chart can have two plans if an
// older program created some of them.
func (c *claim) haveOnePlan() bool {
	if !c.oneGroup() {
		return false
	}
	one := true
	// If this replica does not know an event yet, the group decides.
	_ = c.e.replicas.Reader(c.refs[0].group).View(func(s *shard.State) {
		var plan *seating.Plan
		for _, ref := range c.refs {
			if ev := s.Event(ref.no); ev != nil {
				one = one && (plan == nil || ev.Plan() == plan)
				plan = ev.Plan()
			}
		}
	})
	return one
}

// sameSeats reads the free seats from each group, finds the best ones that are free at all events, and
// claims exactly these.
func (c *claim) sameSeats(ctx context.Context) (h Hold, err error) {
	for range sameTries {
		var seats []uint32
		if seats, err = c.findSameSeats(ctx); err != nil {
			return c.answerFromBefore(ctx, err)
		}
		one := *c
		plain := *c.req
		plain.SameSeats = false
		one.req, one.items = &plain, slices.Clone(c.items)
		for i := range one.items {
			one.items[i].Best = nil
			one.items[i].Seats = append(slices.Clone(seats), c.items[i].Seats...)
		}
		if h, err = one.dispatch(ctx); !errors.Is(err, ErrSeatsUnavailable) {
			return h, err
		}
	}
	return h, err
}

// answerFromBefore answers a claim that cannot be proposed: with the earlier hold if its idempotency key was
// granted one, else with the error why.
func (c *claim) answerFromBefore(ctx context.Context, why error) (Hold, error) {
	if c.key.IsZero() {
		return Hold{}, why
	}
	if c.req.AnyOf && !c.oneGroup() {
		for i := range c.refs {
			if h, err := c.onlyItem(i).answerFromBefore(ctx, why); !errors.Is(err, why) {
				return h, err
			}
		}
		return Hold{}, why
	}
	ref, known := c.refs[0], false
	var res shard.Result
	g := c.e.replicas.Reader(ref.group)
	if err := g.View(func(s *shard.State) {
		key := s.KnownKey(g.Now(), ref.no, c.key, c.former)
		known = s.Replay(g.Now(), ref.no, &key, &res)
	}); err != nil {
		return Hold{}, err
	}
	if !known || res.Err != nil {
		return Hold{}, cmp.Or(res.Err, why)
	}
	return c.answerGranted(ctx, &res)
}

func (c *claim) findSameSeats(ctx context.Context) ([]uint32, error) {
	var all []uint64
	var plan *seating.Plan
	policy := seating.OrphansAllow
	for i, ref := range c.refs {
		if err := c.e.replicas.AwaitFreshness(ctx, ref.group); err != nil {
			return nil, err
		}
		if err := c.e.replicas.Reader(ref.group).View(func(s *shard.State) {
			ev := s.Event(ref.no)
			free := ev.FreeForKey(c.items[i].Channel)
			policy = max(policy, ev.Rules().Orphans, c.items[i].Orphans)
			plan = ev.Plan()
			if i == 0 {
				all = free
			}
			for w := range all {
				all[w] &= free[w]
			}
		}); err != nil {
			return nil, err
		}
	}
	if plan == nil {
		return nil, ErrNoPlan
	}
	seats, ok := plan.FindBest(c.items[0].Best, all, policy, nil)
	if !ok {
		return nil, &SeatsUnavailableError{EventID: c.refs[0].id}
	}
	return seats, nil
}

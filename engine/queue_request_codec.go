package engine

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"math/bits"
	"slices"
	"strings"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/queue"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/settings"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/group"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/waitroom"
)

// This file validates a buyer's request for seats in a waiting room, and packs it into the few bytes that the log stores for each
// queue ticket. Names of categories and ticket types become small numbers, from a table that the room keeps. The events that share
// a room are its nights, and a set of nights is a uint64 with one bit for each. The loop `for ; set != 0; set &= set - 1` visits
// such a set from its lowest bit.

// requestCodec converts between a SeatRequest and the log's form, for one version of a line's events. A crowd brings a million
// requests a second, so what each event allows is worked out in advance, as sets of nights. A codec never changes once it is built.
type requestCodec struct {
	channel string           // of the line; empty for the general line
	nights  []*catalog.Event // by bit; nil for a deleted event
	names   waitroom.Names   // the room's table of names
	// What must be written to the log before it can serve requests.
	allow             *waitroom.AllowRequests               // nil if the room takes requests, and has all the names
	withoutRules      []*catalog.Event                      // the events whose rules for offers are not stored yet
	categories, types numberedNames                         // for packing
	categoryNames     [1 + waitroom.MaxCategoryNames]string // for unpacking, by number
	typeNames         [1 + waitroom.MaxTypeNames]string
	sizes             [1 + waitroom.MaxQuantity]uint64 // by the size of a party: the nights that allow it
	existing, public  uint64                           // the nights that are not deleted, and those of them that are neither hidden nor over
}

// numberedNames is a list, because a room has few names, and a scan of those is faster than a map.
type numberedNames []numberedName

type numberedName struct {
	name   string
	number uint8  // in waitroom.Names, from 1; 0 if the table does not have the name
	nights uint64 // the nights that have the name
}

// isAt reports whether the name can be requested for all these nights.
func (n numberedName) isAt(nights uint64) bool { return nights&^n.nights == 0 && n.number != 0 }

// find returns the entry for a name, or the zero value if there is none.
func (list numberedNames) find(name string) numberedName {
	for _, n := range list {
		if n.name == name {
			return n
		}
	}
	return numberedName{}
}

// with adds a night to a name. It keeps the list in the order of the numbers, so that a retry packs the same on any node.
func (list numberedNames) with(name string, number uint8, night uint64) numberedNames {
	at, known := slices.BinarySearchFunc(list, name, func(n numberedName, name string) int {
		return cmp.Or(cmp.Compare(n.number, number), cmp.Compare(n.name, name))
	})
	if !known {
		list = slices.Insert(list, at, numberedName{name: name, number: number})
	}
	list[at].nights |= night
	return list
}

// codecOf returns the codec for a state of a room.
func (e *instance) codecOf(ctx context.Context, room *queue.Room, info *waitroom.RoomInfo) (*requestCodec, error) {
	nights := make([]*catalog.Event, len(info.Events))
	for i, no := range info.Events {
		if ref, err := e.catalog.ByNumber(ctx, room.Group, no); err == nil {
			nights[i] = ref
		} else if !errors.Is(err, ErrUnknownEvent) {
			return nil, err
		}
	}

	// The cached codec is still good if no event's settings have changed, and the room has no new names.
	cached := &e.lineOf(room).impl.(*roomLine).codec
	if c := cached.Load(); c != nil && slices.Equal(c.nights, nights) && c.names.Len() == info.Names.Len() {
		return c, nil
	}

	// Build a new codec night by night, and collect all the names that the room needs.
	c := &requestCodec{channel: room.Channel, nights: nights, names: info.Names}
	all := info.Names
	for i, ref := range nights {
		if ref == nil {
			continue
		}
		var stored *inventory.OfferRules
		over := false
		if err := txn.Group(e.replicas, ref.Group, func(s *shard.State) {
			over = s.Archived(ref.No) || s.Event(ref.No).SaleOver(s.Now())
			if !over {
				stored = s.Event(ref.No).HoldLimits().Offers
			}
		}); err != nil {
			return nil, err
		}
		if stored == nil && !over {
			c.withoutRules = append(c.withoutRules, ref)
		}
		all = all.With(c.addNight(1<<i, ref, ref.Prices.OfferRules().After(stored, nil), over))
	}

	// Note the command that the room still needs, if any.
	if !info.TakesRequests || all.Len() > info.Names.Len() {
		c.allow = &waitroom.AllowRequests{Room: room.No, Names: all}
	}
	cached.Store(c)
	return c, nil
}

// addNight adds to the codec what one event allows. night is the event's bit, and over says that its sale has ended. It returns the
// names that the room needs for the event.
func (c *requestCodec) addNight(night uint64, ref *catalog.Event, rules *inventory.OfferRules, over bool) (names waitroom.Names) {
	c.existing |= night
	if !rules.Hidden && !over {
		c.public |= night
	}

	// Note the sizes of party that the event's limits allow.
	for size := range c.sizes {
		if most := ref.Settings.MostPerHolder(); settings.AllowsClaim(ref.Settings.Limits, size) && (most == 0 || size <= most) {
			c.sizes[size] |= night
		}
	}

	// Add the categories. The rules identify each by its number in the chart, and by the hash of the name that it had then.
	for _, category := range rules.Categories {
		all := ref.Chart.Chart().Categories
		number := uint8(1 + slices.Index(c.names.Categories, category.Name))
		if int(category.Number) > len(all) {
			continue // of a newer chart
		}
		name := all[category.Number-1].Name
		current := inventory.NameHash(name) == category.Name
		if current && ref.Prices.ByCategory().Has(name) {
			c.categories = c.categories.with(name, number, night)
			names.Categories = append(names.Categories, category.Name)
		}
		if number != 0 && (current || c.categoryNames[number] == "") {
			c.categoryNames[number] = name
		}
	}

	// Add the ticket types that are not hidden from this line.
	for i, name := range rules.Types {
		if hash := inventory.NameHash(name); rules.List(c.channel).Hidden>>i&1 == 0 { // Hidden has one bit for each type
			number := uint8(1 + slices.Index(c.names.Types, hash))
			c.types = c.types.with(name, number, night)
			c.typeNames[number] = name
			names.Types = append(names.Types, hash)
		}
	}
	return names
}

// ready reports whether the log can serve what the codec packs.
func (c *requestCodec) ready() bool { return c.allow == nil && len(c.withoutRules) == 0 }

// localCodec returns the codec for the room's state on this replica. The codec may not be ready.
func (e *instance) localCodec(ctx context.Context, room *queue.Room) (*requestCodec, error) {
	var info waitroom.RoomInfo
	if err := room.View(func(r *waitroom.Room, now int64) { info = r.Info(now) }); err != nil {
		return nil, err
	}
	return e.codecOf(ctx, room, &info)
}

// readyCodec returns a codec that is ready. It first writes to the log what is missing there, one caller at a time.
func (e *instance) readyCodec(ctx context.Context, room *queue.Room) (*requestCodec, error) {
	c, err := e.localCodec(ctx, room)
	if err != nil || c.ready() {
		return c, err
	}

	// A standalone room sells no seats, and an older cluster does not know requests.
	if i := slices.IndexFunc(c.nights, func(ref *catalog.Event) bool { return ref != nil && ref.Settings.IsStandalone() }); i >= 0 {
		return nil, c.nights[i].Settings.NeedSeats("quantity")
	}
	if err := e.replicas.AwaitVersion(ctx, shard.RequestsVersion, "requests in waiting rooms"); err != nil {
		return nil, err
	}

	// Take the line's lock, unless the caller gives up first.
	line := e.lineOf(room).impl.(*roomLine)
	select {
	case line.preparing <- struct{}{}:
		defer func() { <-line.preparing }()
	case <-ctx.Done():
		return nil, replicas.NotApplied(ctx.Err())
	}

	// Write what is missing, and build the codec again, until nothing is.
	for try := 0; ; try++ {
		c, err = e.localCodec(ctx, room)
		if err != nil || c.ready() {
			return c, err
		}
		if try == txn.MaxTries {
			return nil, replicas.NotApplied(ErrOverloaded) // the events keep changing
		}
		if err = c.prepareLog(ctx, e.replicas, room.Group); err != nil {
			return nil, replicas.NotApplied(err) // whatever became of those commands, the request was not made
		}
		line.codec.Store(nil)
	}
}

// prepareLog commits what the log lacks to serve requests: the events' rules for offers, and then the room's permission and names.
func (c *requestCodec) prepareLog(ctx context.Context, set *replicas.Set, groupNo int) error {
	for _, ref := range c.withoutRules {
		cmd := &boxoffice.LimitHolds{Event: ref.No, IfVersion: ref.Version, Limits: ref.Settings.LimitsToStore()}
		cmd.Limits.Offers = ref.Prices.OfferRules()
		if _, err := set.Commit(ctx, groupNo, cmd); err != nil && !errors.Is(err, boxoffice.ErrSettingsChanged) && !errors.Is(err, ErrUnknownEvent) {
			return err
		}
	}
	if c.allow != nil {
		for more := true; more; { // otherwise the first offer would index all holders in one long command
			res, err := set.Commit(ctx, groupNo, &group.IndexHolders{Room: c.allow.Room})
			if err != nil {
				return err
			}
			more = res.More
		}
		if _, err := set.Commit(ctx, groupNo, c.allow); err != nil {
			return err
		}
	}
	return set.AwaitWrites(ctx, groupNo)
}

// packRequest checks and packs one request. If this replica would reject the request, it catches up with the leader and tries
// again.
func (e *instance) packRequest(ctx context.Context, room *queue.Room, nights waitroom.Nights, r *SeatRequest) (p waitroom.PackedRequest, _ error) {
	err := e.replicas.RetryAfterCatchUp(ctx, room.Group, func() error {
		c, err := e.readyCodec(ctx, room)
		if err == nil {
			p, err = c.pack(nights, r)
		}
		return err
	})
	return p, err
}

// pack checks a request for some nights. Its party and each of its categories must be possible at one of them. Its ticket types and
// its currency must be right for all.
func (c *requestCodec) pack(n waitroom.Nights, r *SeatRequest) (none waitroom.PackedRequest, _ error) {
	// Check against the wanted nights that exist, and only against the public ones if there are any. An empty set wants all nights.
	wanted := cmp.Or(n.Set(), c.existing) & c.existing
	wanted = cmp.Or(wanted&c.public, wanted)
	if wanted == 0 {
		return none, ErrSaleOver
	}

	q := waitroom.Request{Quantity: uint8(r.Quantity), Accessible: uint8(r.Accessible), Companion: uint8(r.Companion), Apart: r.Apart}
	if err := c.checkParty(wanted, r); err != nil {
		return none, err
	}
	if err := c.packCategories(wanted, r.Categories, &q); err != nil {
		return none, err
	}
	if err := c.packTypes(wanted, r, &q); err != nil {
		return none, err
	}

	// A maximum price must be in the currency of every night.
	for rest := wanted; r.MaxPrice != nil && rest != 0; rest &= rest - 1 {
		if err := checkMaxPrice(c.first(rest), r.MaxPrice); err != nil {
			return none, err
		}
		q.HasMaxPrice = true
		q.MaxPrice = r.MaxPrice.Amount
	}
	return q.Pack(), nil
}

// first returns the first event in a set of existing nights.
func (c *requestCodec) first(nights uint64) *catalog.Event {
	return c.nights[bits.TrailingZeros64(nights)]
}

func checkMaxPrice(ref *catalog.Event, price *Money) error {
	switch {
	case price.Amount < 0 || price.Amount > pricing.MaxAmount:
		return input.Invalid("max_price.amount", "%d is not between 0 and %d", price.Amount, int64(pricing.MaxAmount))
	case ref.Prices.Currency != "" && !strings.EqualFold(price.Currency, ref.Prices.Currency):
		return input.Invalid("max_price.currency", "is %q, but the prices of %s are in %s", price.Currency, ref.ID, ref.Prices.Currency)
	}
	return nil
}

// checkParty checks the number of seats. At least one of the wanted nights must allow it.
func (c *requestCodec) checkParty(wanted uint64, r *SeatRequest) error {
	err := input.InRange("quantity", r.Quantity, 1, waitroom.MaxQuantity)
	if err == nil && (r.Accessible != 0 || r.Companion != 0) {
		err = c.checkSpecialSeats(wanted, r)
	}
	if err != nil || c.sizes[r.Quantity]&wanted != 0 {
		return err
	}
	ref := c.first(wanted)
	return cmp.Or(checkClaimSize(ref, r.Quantity), input.Invalid("quantity", "is %d, but %s allows %d for each holder", r.Quantity, ref.ID, ref.Settings.MostPerHolder()))
}

// checkSpecialSeats checks the numbers of accessible and companion seats. At least one of the wanted nights must allow their
// combination; otherwise alone is the last night's error.
func (c *requestCodec) checkSpecialSeats(wanted uint64, r *SeatRequest) (alone error) {
	for ; wanted != 0; wanted &= wanted - 1 {
		alone = checkCompanions(c.first(wanted), r.Accessible, r.Companion)
		if alone == nil {
			break
		}
	}
	return cmp.Or(
		input.InRange("accessible", r.Accessible, 0, min(r.Quantity, waitroom.MaxSpecialSeats)),
		input.InRange("companion", r.Companion, 0, min(r.Quantity-r.Accessible, waitroom.MaxSpecialSeats)),
		alone,
	)
}

// packCategories writes the numbers of the named categories to q, in order of preference.
func (c *requestCodec) packCategories(wanted uint64, names []string, q *waitroom.Request) error {
	if len(names) > waitroom.MaxRanked {
		return input.Invalid("categories", "%d categories, at most %d are allowed", len(names), waitroom.MaxRanked)
	}
	for i, name := range names {
		switch category := c.categories.find(name); {
		case category.nights&wanted == 0 && !c.first(wanted).Prices.ByCategory().Has(name):
			return input.Invalid(fmt.Sprintf("categories[%d]", i), "the chart has no category %q", name)
		case category.nights&wanted == 0 || category.number == 0:
			return input.Invalid(fmt.Sprintf("categories[%d]", i), "only the first %d categories of a waiting room can be requested", waitroom.MaxCategoryNames)
		case slices.Contains(q.Categories[:i], category.number):
			return input.Invalid(fmt.Sprintf("categories[%d]", i), "%q is listed twice", name)
		default:
			q.Categories[i] = category.number
		}
	}
	return nil
}

// packTypes writes the request's ticket types and their counts to q, and checks them against each wanted night's ticket rules.
func (c *requestCodec) packTypes(wanted uint64, r *SeatRequest, q *waitroom.Request) error {
	if len(r.Types) == 0 {
		return nil
	}

	// Pack the valid types, in the order of their numbers. types fills the array q.Types in place.
	types := q.Types[:0]
	untyped := r.Quantity
	for i := 0; i < len(c.types) && len(types) < len(r.Types); i++ { // a few lookups cost less than ranging over the map
		t := &c.types[i]
		switch count := r.Types[t.name]; {
		case count <= 0 || count > r.Quantity || !t.isAt(wanted):
		case len(types) == waitroom.MaxTypes:
			return input.Invalid("ticket_types", "has more than %d types", waitroom.MaxTypes)
		default:
			types = append(types, waitroom.TypeCount{Type: t.number, Count: uint8(count)})
			untyped -= count
		}
	}

	// If a type was left out, find out why.
	if len(types) < len(r.Types) {
		if err := c.checkTypes(wanted, r); err != nil {
			return err
		}
	}
	if untyped < 0 {
		return input.Invalid("ticket_types", "has %d tickets, but quantity is %d", r.Quantity-untyped, r.Quantity)
	}

	// Some types are sold only together with others.
	for ; wanted != 0; wanted &= wanted - 1 {
		if ref := c.first(wanted); len(ref.Prices.TicketRules) > 0 {
			count := maps.Clone(r.Types)
			count[""] = untyped
			if missing := ref.Prices.Company(count); missing != nil {
				return &TicketsMissingError{ref.ID, missing.Type, ref.Settings.TypesFor([]string{c.channel}).TicketRules[missing.Type]}
			}
		}
	}
	return nil
}

// checkTypes returns why packTypes has left out a type, or nil if that was only for a count of 0.
func (c *requestCodec) checkTypes(wanted uint64, r *SeatRequest) error {
	for name, count := range r.Types {
		if count < 0 || count > r.Quantity {
			return input.InRange("ticket_types."+name, count, 0, r.Quantity)
		}
		if t := c.types.find(name); count > 0 && !t.isAt(wanted) {
			return c.unknownType(c.first(cmp.Or(wanted&^t.nights, wanted)), name)
		}
	}
	return nil
}

// unknownType returns the error for a ticket type that cannot be requested at an event.
func (c *requestCodec) unknownType(ref *catalog.Event, name string) error {
	if _, has := ref.Settings.TypesFor([]string{c.channel}).TicketTypes[name]; has {
		return input.Invalid("ticket_types."+name, "only the first %d ticket types of a waiting room can be requested", waitroom.MaxTypeNames)
	}
	return input.Invalid("ticket_types."+name, "is not a ticket type of %s", ref.ID)
}

// unpack reverses pack. It leaves out the names that no event has any more.
func (c *requestCodec) unpack(n waitroom.Nights, p *waitroom.PackedRequest) *SeatRequest {
	q := p.Unpack()
	r := &SeatRequest{Quantity: int(q.Quantity), Accessible: int(q.Accessible), Companion: int(q.Companion), Apart: q.Apart}
	for _, number := range q.Categories {
		if name := c.categoryNames[number]; name != "" && !slices.Contains(r.Categories, name) {
			r.Categories = append(r.Categories, name)
		}
	}
	for _, t := range q.Types {
		if name := c.typeNames[t.Type]; name != "" && t.Count > 0 {
			if r.Types == nil {
				r.Types = make(map[string]int)
			}
			r.Types[name] = int(t.Count)
		}
	}

	// The log stores no currency, so take that of the first wanted night that has one.
	for wanted := cmp.Or(n.Set(), c.existing) & c.existing; q.HasMaxPrice && wanted != 0 && r.MaxPrice == nil; wanted &= wanted - 1 {
		if currency := c.first(wanted).Prices.Currency; currency != "" {
			r.MaxPrice = &Money{Amount: q.MaxPrice, Currency: currency}
		}
	}
	return r
}

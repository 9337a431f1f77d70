package engine

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync/atomic"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/queue"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/settings"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/group"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/waitroom"
)

// A packed request numbers categories and ticket types by a table that the room keeps. The log makes offers by itself, so it must
// first have each event's OfferRules.

// requestCodec converts between a SeatRequest and the log's form, for one version of a line's events. A crowd brings a million
// requests a second, so what each event allows is precomputed as sets of nights. A codec is immutable.
type requestCodec struct {
	channel string           // empty for the general line
	nights  []*catalog.Event // by bit; nil for a deleted event
	names   waitroom.Names

	// What the log still lacks to serve requests.
	allow        *waitroom.AllowRequests // nil if the room takes requests, and has all the names
	withoutRules []*catalog.Event

	// Numbers count from 1.
	categories, types numberedNames
	categoryNames     [1 + waitroom.MaxCategoryNames]string
	typeNames         [1 + waitroom.MaxTypeNames]string

	// Sets of nights.
	sizes    [1 + waitroom.MaxQuantity]uint64 // by the size of party that they allow
	existing uint64
	public   uint64 // neither hidden nor over
}

// numberedNames is a list, because scanning a few names is faster than a map.
type numberedNames []numberedName

type numberedName struct {
	name   string
	number uint8 // 0 if the room's table lacks the name
	nights uint64
}

func (n numberedName) isAt(nights uint64) bool { return nights&^n.nights == 0 && n.number != 0 }

func (list numberedNames) find(name string) numberedName {
	for _, n := range list {
		if n.name == name {
			return n
		}
	}
	return numberedName{}
}

// with adds a night to a name. The list stays sorted by number, so that a retry packs the same on any node.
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

func (e *instance) codecOf(ctx context.Context, room *queue.Room, info *waitroom.RoomInfo) (*requestCodec, error) {
	nights := make([]*catalog.Event, len(info.Events))
	for i, no := range info.Events {
		if ref, err := e.catalog.ByNumber(ctx, room.Group, no); err == nil {
			nights[i] = ref
		} else if !errors.Is(err, ErrUnknownEvent) {
			return nil, err
		}
	}

	// The cached codec is good if no event's settings have changed, and the room has no new names.
	cached := &e.lineOf(room).codec
	if c := cached.Load(); c != nil && slices.Equal(c.nights, nights) && c.names.Len() == info.Names.Len() {
		return c, nil
	}

	// Build a new codec night by night, and collect the names that the room needs.
	c := &requestCodec{channel: room.Channel, nights: nights, names: info.Names}
	allNames := info.Names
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

		// The stored rules add the former names of renamed categories.
		rules := ref.Prices.OfferRules().After(stored, nil)
		needed := c.addNight(1<<i, ref, rules, over)
		allNames = allNames.With(needed)
	}

	if !info.TakesRequests || allNames.Len() > info.Names.Len() {
		c.allow = &waitroom.AllowRequests{Room: room.No, Names: allNames}
	}
	cached.Store(c)
	return c, nil
}

// addNight adds an event, whose bit is night, and returns the names that the room needs for it.
func (c *requestCodec) addNight(night uint64, ref *catalog.Event, rules *inventory.OfferRules, over bool) (names waitroom.Names) {
	c.existing |= night
	if !rules.Hidden && !over {
		c.public |= night
	}

	perHolder := ref.Settings.MostPerHolder() // 0 means no limit
	for size := range c.sizes {
		withinHolderLimit := perHolder == 0 || size <= perHolder
		if settings.AllowsClaim(ref.Settings.Limits, size) && withinHolderLimit {
			c.sizes[size] |= night
		}
	}

	c.addCategories(night, ref, rules, &names)
	c.addTypes(night, rules, &names)
	return names
}

// addCategories adds an event's categories to the codec, and those that can be requested to needed.
func (c *requestCodec) addCategories(night uint64, ref *catalog.Event, rules *inventory.OfferRules, needed *waitroom.Names) {
	for _, category := range rules.Categories {
		inChart := ref.Chart.Chart().Categories
		if int(category.Number) > len(inChart) {
			continue // the category belongs to a newer chart than ref has
		}
		name := inChart[category.Number-1].Name
		isCurrentName := inventory.NameHash(name) == category.Name
		number := uint8(1 + slices.Index(c.names.Categories, category.Name))

		// New requests may use only the current name.
		if isCurrentName && ref.Prices.ByCategory().Has(name) {
			c.categories = c.categories.with(name, number, night)
			needed.Categories = append(needed.Categories, category.Name)
		}

		// A request that was stored before a category was renamed has the former name's number. That number must unpack to the
		// new name, unless another category now has the former one.
		mayTakeNumber := isCurrentName || c.categoryNames[number] == ""
		if number != 0 && mayTakeNumber {
			c.categoryNames[number] = name
		}
	}
}

func (c *requestCodec) addTypes(night uint64, rules *inventory.OfferRules, needed *waitroom.Names) {
	for i, name := range rules.Types {
		hidden := rules.List(c.channel).Hidden>>i&1 != 0
		if !hidden {
			hash := inventory.NameHash(name)
			number := uint8(1 + slices.Index(c.names.Types, hash))
			c.types = c.types.with(name, number, night)
			c.typeNames[number] = name
			needed.Types = append(needed.Types, hash)
		}
	}
}

func (c *requestCodec) ready() bool { return c.allow == nil && len(c.withoutRules) == 0 }

func (e *instance) localCodec(ctx context.Context, room *queue.Room) (*requestCodec, error) {
	var info waitroom.RoomInfo
	if err := room.View(func(r *waitroom.Room, now int64) { info = r.Info(now) }); err != nil {
		return nil, err
	}
	return e.codecOf(ctx, room, &info)
}

// readyCodec first commits what the log lacks to serve requests, one caller at a time.
func (e *instance) readyCodec(ctx context.Context, room *queue.Room) (*requestCodec, error) {
	c, err := e.localCodec(ctx, room)
	if err != nil || c.ready() {
		return c, err
	}

	if i := slices.IndexFunc(c.nights, func(ref *catalog.Event) bool { return ref != nil && ref.Settings.IsStandalone() }); i >= 0 {
		return nil, c.nights[i].Settings.NeedSeats("quantity")
	}

	line := e.lineOf(room)
	select {
	case line.preparing <- struct{}{}:
		defer func() { <-line.preparing }()
	case <-ctx.Done():
		return nil, replicas.NotApplied(ctx.Err())
	}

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

func (c *requestCodec) prepareLog(ctx context.Context, set *replicas.Set, groupNo int) error {
	for _, ref := range c.withoutRules {
		cmd := &boxoffice.LimitHolds{Event: ref.No, IfVersion: ref.Version, Limits: ref.Settings.LimitsToStore()}
		cmd.Limits.Offers = ref.Prices.OfferRules()
		_, err := set.Commit(ctx, groupNo, cmd)
		eventChanged := errors.Is(err, boxoffice.ErrSettingsChanged) || errors.Is(err, ErrUnknownEvent) // readyCodec then tries again
		if err != nil && !eventChanged {
			return err
		}
	}

	// Index the holders in portions, or the first offer would do so in one long command.
	if c.allow != nil {
		for more := true; more; {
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

// roomLine is what the engine keeps for a line, beside its queue.Room.
type roomLine struct {
	e    *instance
	room *queue.Room

	codec     atomic.Pointer[requestCodec]
	preparing chan struct{} // a lock, held while readyCodec commits
}

func (e *instance) lineOf(room *queue.Room) *roomLine {
	line, known := e.lines.Load(room)
	if !known {
		line, _ = e.lines.LoadOrStore(room, &roomLine{e: e, room: room, preparing: make(chan struct{}, 1)})
	}
	return line.(*roomLine)
}

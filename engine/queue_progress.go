package engine

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/queue"
	"github.com/usherhq/usher/engine/internal/core/settings"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/progress"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
	"github.com/usherhq/usher/waitroom"
)

// This file builds a waiting room's progress document, which all waiting buyers share. Besides how far the line has moved, it shows
// each event's stock: how many places are left in each category, and at what prices. A channel is a set of reserved seats, and has
// a line of its own with its own stock.

// Progress returns the progress document of an event's waiting room, as this process's replica had it at most a second ago.
// Callers share it, and must not change it. Errors: ErrUnknownEvent, ErrNoWaitingRoom, and read errors.
func (eng *Engine) Progress(ctx context.Context, eventID string) (*progress.Document, error) {
	e := instanceOf(eng)
	_, room, err := e.eventLine(ctx, eventID)
	if err != nil {
		return nil, err
	}
	report, err := (&roomLine{e: e, room: room.Room}).report(ctx, time.Second)
	return report.Document, err
}

// report returns the line's progress document, and builds a new one if it is older than maxAge. Deleted and unpublished events get
// no id and no stock in it.
func (l *roomLine) report(ctx context.Context, maxAge time.Duration) (queue.Report, error) {
	return l.room.Progress(maxAge, func(event uint32, at int64) (string, *progress.Stock, error) {
		var stock *progress.Stock
		ref, err := l.e.catalog.ByNumber(ctx, l.room.Group, event)
		if err == nil && !ref.Settings.Unpublished {
			stock, err = stockOf(ctx, ref, l.room.Channel, at)
		}
		switch {
		case errors.Is(err, ErrUnknownEvent):
			return "", nil, nil
		case err != nil || ref.Settings.Unpublished:
			return "", nil, err
		}
		return ref.ID, stock, nil
	})
}

// stockOf returns what an event has left for a channel's line, or for the general line if channel is empty. The prices are those at
// the time at, in Unix milliseconds. It returns nil if the event sells nothing to that line.
func stockOf(ctx context.Context, ref *catalog.Event, channel string, at int64) (*progress.Stock, error) {
	categories := []progress.Category{}
	stock, err := scanStock(ctx, ref, channel, at, func(c progress.Category) { categories = append(categories, c) })
	if stock != nil {
		stock.Categories = categories
	}
	return stock, err
}

// scanStock works out an event's stock for a line, or nil if the event sells nothing to it. It calls visit with each category
// instead of listing the categories in the result.
func scanStock(ctx context.Context, ref *catalog.Event, channel string, at int64, visit func(progress.Category)) (*progress.Stock, error) {
	if ref.Offsale != 0 && at >= ref.Offsale { // it may be archived
		return nil, nil
	}

	// Copy the counts of free places and the states of the ticket types while the group is locked.
	var pools []freePool
	var types map[string]TicketTypeState
	if err := txn.Local(ctx, ref, func(v txn.View) error {
		ev := v.Inventory()
		ref = v.Event
		v.Now = at
		if ev.Plan() != nil && !ev.SaleOver(at) && (channel == "" || !ev.SaleOf(channel, at).Over) {
			pools = poolsOf(v, channel)
			types = typeStates(v, v.Settings.TicketTypeInfo)
		}
		return nil
	}); err != nil || pools == nil {
		return nil, err
	}

	// Find the ticket types that pages select by default, and that are on sale.
	var preselected []string
	for _, name := range input.SortedKeys(ref.Settings.TypesFor([]string{channel}).TicketTypes) {
		if ref.Settings.TicketTypeInfo[name].Preselect && cmp.Or(types[name].Status, TypeOnSale) == TypeOnSale {
			preselected = append(preselected, name)
		}
	}

	// Count and price each category.
	stock := &progress.Stock{Currency: ref.Prices.Currency}
	free := make([]settings.FreePlaces, len(pools)) // reused for each category
	for i, c := range ref.Chart.Chart().Categories {
		left := 0
		for k, pool := range pools {
			free[k] = settings.FreePlaces{Channel: pool.channel, Count: pool.left[i], Seats: pool.seats}
			left += int(pool.left[i])
		}
		stock.Left += left
		if i < inventory.MaxOfferCategories && ref.Prices.ByCategory().Has(c.Name) {
			priced := func(offered []string) progress.Category { return pricedCategory(ref, c.Name, channel, offered, free) }
			category := priced(preselected)
			category.Left = left
			addLaterPrices(&category, preselected, types, priced)
			visit(category)
		}
	}
	return stock, nil
}

// freePool holds what is free on general sale, or among the seats and places of one channel. The two may have different prices.
type freePool struct {
	channel string
	left    []uint32        // by category
	seats   seating.SeatSet // nil unless some seat has a price of its own
}

// poolsOf returns the pools from which a channel's line buys at v.Now. An empty channel means the general line. There is at least
// one pool.
func poolsOf(v txn.View, channel string) (pools []freePool) {
	ev := v.Inventory()
	add := func(channel string, reach inventory.Reach) {
		pool := freePool{channel: channel, left: ev.LeftByCategory(reach)}
		if len(v.Settings.SeatPrices) > 0 {
			pool.seats = ev.FreeIn(nil, reach)
		}
		pools = append(pools, pool)
	}

	// A channel's buyers have the channel's own pool, and the general one too unless they are limited to the channel.
	var reach inventory.Reach
	if channel != "" {
		reach, _ = ev.ReachOf(v.Now, ev.KeyOf(channel), true)
		add(channel, inventory.Reach{Channel: reach.Channel, Only: true})
	}
	if !reach.Only {
		add("", inventory.Reach{})
	}
	return pools
}

// pricedCategory returns a category with the price range that pages show: that of the cheapest preselected ticket type with a price
// for the category, or else that without a type.
func pricedCategory(ref *catalog.Event, name, channel string, preselected []string, free []settings.FreePlaces) progress.Category {
	prices := ref.Prices.ByCategory()
	shown := prices.Range(name, channel, "", free...)
	c := progress.Category{Name: name}
	for _, t := range preselected {
		if _, priced := ref.Settings.TicketTypes[t][name]; priced {
			if r := prices.Range(name, channel, t, free...); c.TicketType == "" || r.Low < shown.Low {
				c.TicketType = t
				shown = r
			}
		}
	}
	c.Price, c.PlusTax = shown.Low, shown.PlusTax
	if shown.High > shown.Low {
		c.MaxPrice = shown.High
	}
	return c
}

// addLaterPrices says what a category costs once the cap of its ticket type is reached, if that comes before its last place is sold.
// priced returns the category's prices while only some of the preselected types are on sale.
func addLaterPrices(c *progress.Category, preselected []string, states map[string]TicketTypeState, priced func([]string) progress.Category) {
	capLeft := states[c.TicketType].Left
	if capLeft == nil || *capLeft >= c.Left {
		return
	}
	c.TypeLeft = *capLeft

	// The next type may have a cap too, which other categories can use up. So the range reaches to the first type without one.
	var prices []int64
	offered := slices.Clone(preselected)
	for soldOut := c.TicketType; states[soldOut].Left != nil; {
		offered = slices.DeleteFunc(offered, func(name string) bool { return name == soldOut })
		next := priced(offered)
		prices = append(prices, next.Price, max(next.Price, next.MaxPrice))
		soldOut = next.TicketType
	}
	c.LaterPrice = slices.Min(prices)
	if highest := slices.Max(prices); highest > c.LaterPrice {
		c.LaterMaxPrice = highest
	}
}

// LineUpdate lets another process keep copies of places current without reading each of them again.
type LineUpdate struct {
	Line       string    `json:"line"` // the same for all tickets of a waiting room, on every node
	Version    uint64    `json:"version"`
	ServerTime time.Time `json:"server_time"`
	// Document gives the positions. It is shared, and may be half a second older than Version.
	Document *progress.Document `json:"document"`
	// Basis changes when any place may have changed in a way that neither Document nor Changed shows, for example because an event
	// was published.
	Basis string `json:"basis"`
	// Changed lists the numbers of the tickets whose state, events or admission token have changed, except by the draw.
	Changed []uint32 `json:"changed,omitempty"`
	// Gap means that the changes are no longer known: any ticket may have changed.
	Gap bool `json:"gap,omitempty"`
}

// updateMaxAge is the age at which Update replaces a document: just under half a second, so that polls at that interval
// always get a new one.
const updateMaxAge = 450 * time.Millisecond

// Update returns what has happened in the line since it had a version.
func (line *Line) Update(ctx context.Context, since uint64) (LineUpdate, error) {
	l := line.impl.(*roomLine)
	report, err := l.report(orBackground(ctx), updateMaxAge)
	if err != nil {
		return LineUpdate{}, err
	}
	u := LineUpdate{Line: fmt.Sprintf("%d/%d", l.room.Group, l.room.No), Document: report.Document, Basis: report.Basis}
	err = l.room.View(func(room *waitroom.Room, now int64) {
		changed, known := room.ChangedSince(since)
		u.Version = room.Version()
		u.ServerTime = unixMilli(now)
		u.Changed = changed
		u.Gap = !known
	})
	return u, err
}

package engine

import (
	"cmp"
	"context"
	"errors"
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
)

// Progress returns the progress document of an event's waiting room, as this process's replica had it at most a second ago.
// Callers share it, and must not change it. Errors: ErrUnknownEvent, ErrNoWaitingRoom, and read errors.
func (rooms *Rooms) Progress(ctx context.Context, eventID string) (*progress.Document, error) {
	e := instanceOf(rooms.eng)
	_, room, err := e.eventLine(ctx, eventID)
	if err != nil {
		return nil, err
	}
	report, err := e.progressOf(ctx, room.Room, time.Second)
	return report.Document, err
}

// progressOf rebuilds the document if it is older than maxAge. Deleted and unpublished events get no id and no stock.
func (e *instance) progressOf(ctx context.Context, room *queue.Room, maxAge time.Duration) (queue.Report, error) {
	return room.Progress(maxAge, func(event uint32, at int64) (string, *progress.Stock, error) {
		var stock *progress.Stock
		ref, err := e.catalog.ByNumber(ctx, room.Group, event)
		if err == nil && !ref.Settings.Unpublished {
			stock, err = stockOf(ctx, ref, room.Channel, at)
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

// stockOf returns what an event has left for a line, or nil if it sells nothing to that line. An empty channel is the general
// line, and at is in unix ms.
func stockOf(ctx context.Context, ref *catalog.Event, channel string, at int64) (*progress.Stock, error) {
	categories := []progress.Category{}
	stock, err := scanStock(ctx, ref, channel, at, func(c progress.Category) { categories = append(categories, c) })
	if stock != nil {
		stock.Categories = categories
	}
	return stock, err
}

// scanStock is stockOf, but passes the categories to visit instead of listing them.
func scanStock(ctx context.Context, ref *catalog.Event, channel string, at int64, visit func(progress.Category)) (*progress.Stock, error) {
	if ref.Offsale != 0 && at >= ref.Offsale { // the event may be evicted: do not load it
		return nil, nil
	}

	var pools []freePool
	var types map[string]TicketTypeState
	if err := txn.Local(ctx, ref, func(v txn.View) error {
		ev := v.Inventory()
		ref = v.Event
		v.Now = at
		if ev.Plan() == nil || ev.SaleOver(at) {
			return nil
		}
		if channel != "" && ev.SaleOf(channel, at).Over {
			return nil
		}
		pools = poolsOf(v, channel)
		types = typeStates(v, v.Settings.TicketTypeInfo)
		return nil
	}); err != nil || pools == nil {
		return nil, err
	}

	preselected := preselectedOnSale(ref, channel, types)

	// The total includes the categories that visit does not get.
	stock := &progress.Stock{Currency: ref.Prices.Currency}
	free := make([]settings.FreePlaces, len(pools))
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

func preselectedOnSale(ref *catalog.Event, channel string, states map[string]TicketTypeState) (preselected []string) {
	for _, name := range input.SortedKeys(ref.Settings.TypesFor([]string{channel}).TicketTypes) {
		onSale := cmp.Or(states[name].Status, TypeOnSale) == TypeOnSale // a type without dates or a cap has no status
		if ref.Settings.TicketTypeInfo[name].Preselect && onSale {
			preselected = append(preselected, name)
		}
	}
	return preselected
}

// freePool is what is free on general sale or in one channel, whose prices may differ.
type freePool struct {
	channel string
	left    []uint32
	seats   seating.SeatSet // nil unless some seat has a price of its own
}

// poolsOf returns the pools from which a line buys at v.Now, at least one.
func poolsOf(v txn.View, channel string) (pools []freePool) {
	ev := v.Inventory()
	add := func(channel string, reach inventory.Reach) {
		pool := freePool{channel: channel, left: ev.LeftByCategory(reach)}
		if len(v.Settings.SeatPrices) > 0 {
			pool.seats = ev.FreeIn(nil, reach)
		}
		pools = append(pools, pool)
	}

	var reach inventory.Reach
	if channel != "" {
		const fromChannelLine = true
		reach, _ = ev.ReachOf(v.Now, ev.KeyOf(channel), fromChannelLine)
		add(channel, inventory.Reach{Channel: reach.Channel, Only: true})
	}
	if !reach.Only {
		add("", inventory.Reach{})
	}
	return pools
}

// pricedCategory shows the prices of the category's cheapest preselected type, or else those without a type.
func pricedCategory(ref *catalog.Event, name, channel string, preselected []string, free []settings.FreePlaces) progress.Category {
	prices := ref.Prices.ByCategory()
	shown := prices.Range(name, channel, "", free...)
	category := progress.Category{Name: name}
	for _, ticketType := range preselected {
		if _, priced := ref.Settings.TicketTypes[ticketType][name]; !priced {
			continue
		}
		typed := prices.Range(name, channel, ticketType, free...)
		isFirst := category.TicketType == ""
		if isFirst || typed.Low < shown.Low {
			category.TicketType = ticketType
			shown = typed
		}
	}
	category.Price, category.PlusTax = shown.Low, shown.PlusTax
	if shown.High > shown.Low {
		category.MaxPrice = shown.High
	}
	return category
}

// addLaterPrices adds what a category will cost once the shown ticket type has reached its cap, if that comes before the category
// sells out. priced returns the prices while only the given types are on sale.
func addLaterPrices(category *progress.Category, preselected []string, states map[string]TicketTypeState, priced func([]string) progress.Category) {
	capLeft := states[category.TicketType].Left
	if capLeft == nil || *capLeft >= category.Left {
		return
	}
	category.TypeLeft = *capLeft

	// The next type may have a cap too, which sales in other categories can use up.
	var prices []int64
	offered := slices.Clone(preselected)
	for soldOut := category.TicketType; states[soldOut].Left != nil; {
		offered = slices.DeleteFunc(offered, func(name string) bool { return name == soldOut })
		next := priced(offered)
		prices = append(prices, next.Price, max(next.Price, next.MaxPrice))
		soldOut = next.TicketType
	}
	category.LaterPrice = slices.Min(prices)
	if highest := slices.Max(prices); highest > category.LaterPrice {
		category.LaterMaxPrice = highest
	}
}

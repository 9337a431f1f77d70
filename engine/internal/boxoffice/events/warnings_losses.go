package events

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/settings"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// This file warns about what an event loses when it moves to another chart, or when its channels change: blocked seats, seats of
// channels, special prices, and the categories that people on the waiting list want. A "channel" keeps seats for buyers who know its
// key.
//
// A "block" keeps seats off sale. The type blocks groups seats by their block or channel, and writes a warning for each group. ref is
// this node's copy of the event, with its old chart. A chart's Place returns chart.NoSeat for a seat that it lacks.

// moveWarnings lists what an event loses on another chart, and the categories without a price. renamed maps old category names to new
// ones.
func moveWarnings(ctx context.Context, ref *catalog.Event, move *chartMove, renamed map[string]string) ([]chart.Problem, error) {
	// Find the seats that the new chart lacks.
	var removed, priced []uint32
	for position := range uint32(ref.Chart.Shown().Len()) {
		// A seat keeps its number across charts. Its position is its index in the displayed chart.
		if seat := ref.Chart.Number(position); move.index.Place(seat) == chart.NoSeat {
			removed = append(removed, seat)
			if _, has := ref.Settings.SeatPrices[ref.Chart.ID(seat)]; has {
				priced = append(priced, seat)
			}
		}
	}

	// Find out which blocks and channels lose seats or standing places.
	var seats blocks
	var places []blocks
	if err := txn.Read(ctx, ref, func(v txn.View) error {
		if v.Version == ref.Version { // otherwise the move is rejected, and planned again
			for _, seat := range removed {
				seats.addSeat(v, seat)
			}
			places = lostPlaces(v, move.index)
		}
		return nil
	}); err != nil {
		return nil, err
	}

	// Write the warnings.
	all := seats.warnings(func(b *block) string {
		return "loses " + b.size() + " that the new chart lacks" + seatList(ref.Chart, b.seats)
	})
	for area := range places {
		all = append(all, places[area].warnings(func(b *block) string {
			return "loses " + b.size() + " that the new chart lacks: " + ref.Chart.Areas()[area].AreaID
		})...)
	}
	if len(priced) > 0 {
		all = append(all, chart.Problem{Where: "seat_prices", Problem: "individual prices are lost for " + plural(len(priced), "seat") + " that the new chart lacks" + seatList(ref.Chart, priced)})
	}
	ofCategories, err := categoryLosses(ctx, ref, move.index, renamed)
	return slices.Concat(move.priceWarnings(), all, ofCategories), err
}

// priceWarnings lists the prices that the move still needs, or else the doubtful ones that it has.
func (move *chartMove) priceWarnings() (all []chart.Problem) {
	if len(move.unpriced) == 0 {
		return move.next.PriceWarnings(move.index.Shown().Chart())
	}
	for _, category := range move.unpriced {
		all = append(all, chart.Problem{Where: "prices." + category, Problem: "is missing: the event cannot move to this chart without it"})
	}
	return all
}

// lostPlaces returns, by area, the blocked and channel places that no longer fit on the next chart. A lot is one block's or
// channel's places in one area. As in inventory.Lots.Shrink, the newest lots lose theirs first.
func lostPlaces(v txn.View, next *chart.Index) []blocks {
	ev := v.Inventory()
	lost := make([]blocks, ev.Areas())
	capacityLeft := make([]int, ev.Areas())
	for i := range capacityLeft {
		area := ev.Area(i)
		resizedBy := int(area.Capacity) - int(ev.Plan().Areas()[i].Capacity)
		if next.AreaPlace(uint32(i)) != chart.NoSeat {
			capacityLeft[i] = max(next.Areas()[i].Capacity+resizedBy-int(area.Held+area.Booked), 0)
		}
	}
	for _, lot := range ev.Lots() {
		if inForce(lot.Label, v.Now) {
			stay := min(int(lot.Free), capacityLeft[lot.Area])
			capacityLeft[lot.Area] -= stay
			if stay < int(lot.Free) {
				lost[lot.Area].of(lot.Label).places += int(lot.Free) - stay
			}
		}
	}
	return lost
}

// categoryLosses lists the prices of ticket types and channels that seats lose with their category, and the parties who would wait
// for a category that is gone.
func categoryLosses(ctx context.Context, ref *catalog.Event, next *chart.Index, renamed map[string]string) (all []chart.Problem, _ error) {
	usedBefore, usedAfter := categoriesInUse(ref.Chart), categoriesInUse(next)
	split := splitCategories(ref.Chart, next, usedBefore, renamed)

	// Warn about each old category.
	waiting, err := countWaiting(ctx, ref)
	for i, c := range ref.Chart.Chart().Categories {
		warn := func(format string, args ...any) {
			all = append(all, chart.Problem{Where: "categories." + c.Name, Problem: fmt.Sprintf(format, args...)})
		}
		gone := usedBefore[c.Name] && !usedAfter[c.Name] && renamed[c.Name] == ""
		prices := specialPrices(&ref.Settings, c.Name)
		to := split[c.Name]
		switch {
		case prices == "": // the category has no special prices to lose
		case gone:
			warn("the new chart has nothing in the category %q, so its prices for %s no longer apply", c.Name, prices)
		case to != "" && specialPrices(&ref.Settings, to) == "":
			warn("what moves from the category %q to %q loses its prices for %s", c.Name, to, prices)
		}
		if n := waiting[uint32(i+1)]; gone && n > 0 { // categories are numbered from 1
			warn("the new chart has nothing in the category %q, so %s on the waiting list will get no offer", c.Name, plural(n, "buyer"))
		}
	}
	return all, err
}

// splitCategories finds the seats and areas that move into a new category. The result maps the name of their old category to the name
// of the new category. A category is new if the old chart did not use it, and it is not just another name for an old one.
func splitCategories(old, next *chart.Index, usedBefore map[string]bool, renamed map[string]string) map[string]string {
	newNames := make(map[string]bool)
	for _, name := range renamed {
		newNames[name] = true
	}
	split := make(map[string]string)
	note := func(from, to string) {
		if !usedBefore[to] && !newNames[to] {
			split[from] = to
		}
	}
	for seat := range uint32(old.Len()) {
		if old.Place(seat) != chart.NoSeat && next.Place(seat) != chart.NoSeat {
			note(old.Seat(seat).Category, next.Seat(seat).Category)
		}
	}
	for i, a := range old.Areas() {
		if old.AreaPlace(uint32(i)) != chart.NoSeat && next.AreaPlace(uint32(i)) != chart.NoSeat {
			note(a.Category, next.Areas()[i].Category)
		}
	}
	return split
}

func categoriesInUse(x *chart.Index) map[string]bool {
	names := make(map[string]bool)
	for _, c := range x.Shown().Chart().Contents().Categories {
		names[c.Name] = c.Seats > 0
	}
	for _, a := range x.Shown().Areas() { // also without places: it may get some later
		names[a.Category] = true
	}
	return names
}

// specialPrices names the ticket types and channels that have a price for a category.
func specialPrices(s *settings.Settings, category string) string {
	hasPrice := func(prices map[string]payment.Money) bool { _, ok := prices[category]; return ok }
	var names []string
	for _, name := range input.SortedKeys(s.TicketTypes) {
		if hasPrice(s.TicketTypes[name]) {
			names = append(names, fmt.Sprintf("the ticket type %q", cmp.Or(s.TicketTypeInfo[name].DisplayName, name)))
		}
	}
	for _, name := range input.SortedKeys(s.ChannelPrices) {
		if c := s.ChannelPrices[name]; hasPrice(c.Prices) || slices.ContainsFunc(slices.Collect(maps.Values(c.TicketTypes)), hasPrice) {
			names = append(names, fmt.Sprintf("the channel %q", name))
		}
	}
	return strings.Join(names, " and ")
}

// partiesAtOnce is how many parties of a waiting list are read under one lock of their group.
const partiesAtOnce = 1024

// countWaiting counts the parties on the waiting list by the category that they want. Categories are numbered from 1.
func countWaiting(ctx context.Context, ref *catalog.Event) (map[uint32]int, error) {
	counts := make(map[uint32]int)
	for after := uint32(0); ; {
		page, err := txn.Get(ctx, ref, func(v txn.View) ([]boxoffice.Party, error) { return v.Office.Parties(v.No, after, partiesAtOnce), nil })
		if len(page) == 0 {
			return counts, err
		}
		for _, p := range page {
			after = p.Number
			if p.Status == boxoffice.PartyWaiting {
				counts[p.Wish.Category]++
			}
		}
	}
}

// channelWarnings warns when a change gives a channel seats that are blocked, or that belong to another channel. There is no warning if
// the same request ends that other channel or sets its seats, because the caller then intends the loss.
func channelWarnings(ctx context.Context, ref *catalog.Event, changes inventory.ChannelChanges) (all []chart.Problem, _ error) {
	replaced := make(map[string]bool)
	for _, c := range changes {
		replaced[c.Name] = c.End || c.SetSeats
	}
	for _, c := range changes {
		var taken blocks
		if err := txn.Local(ctx, ref, func(v txn.View) error {
			for seat := range c.Seats.All() {
				if !replaced[v.Inventory().KeptFor(seat)] {
					taken.addSeat(v, seat)
				}
			}
			return nil
		}); err != nil {
			return nil, err
		}
		all = append(all, taken.warnings(func(b *block) string {
			return fmt.Sprintf("loses %s to the channel %q%s", b.size(), c.Name, seatList(ref.Chart, b.seats))
		})...)
	}
	return all, nil
}

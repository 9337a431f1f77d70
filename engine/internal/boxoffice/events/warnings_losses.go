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
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/settings"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/invalid"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// moveEffects are what a move to another chart does to an event's settings.
type moveEffects struct {
	prices []chart.Problem
	// losses need an override. A place that the chart lacks may only have another name, or return with a later chart, and would then be
	// on general sale at its category's price.
	losses  []chart.Problem
	remarks []chart.Problem
}

func (e moveEffects) all() []chart.Problem { return slices.Concat(e.prices, e.losses, e.remarks) }

// allowedEffects is effectsOf, but rejects losses unless the move has an override.
func allowedEffects(ctx context.Context, ref *catalog.Event, move *chartMove, to Move) (moveEffects, error) {
	effects, err := effectsOf(replicas.WithLevel(ctx, replicas.Linearizable), ref, move, to.RenamedCategories) // another node may have just made a block
	if err != nil || to.Override || len(effects.losses) == 0 {
		return effects, err
	}
	causes := summarize(effects.losses)
	if ref.Settings.Guarantees() {
		causes += ". An override would also take places that the waiting room has promised"
	}
	return effects, input.Refused(invalid.DropsSettings, "chart_id", "%s. List what only has a new name in renamed or renamed_categories, or set override to accept the loss", causes)
}

func effectsOf(ctx context.Context, ref *catalog.Event, move *chartMove, renamed map[string]string) (moveEffects, error) {
	var removed, priced []uint32
	for position := range uint32(ref.Chart.Shown().Len()) {
		if seat := ref.Chart.Number(position); move.index.Place(seat) == chart.NoSeat {
			removed = append(removed, seat)
			if _, has := ref.Settings.SeatPrices[ref.Chart.ID(seat)]; has {
				priced = append(priced, seat)
			}
		}
	}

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
		return moveEffects{}, err
	}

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
	effects := moveEffects{prices: move.priceWarnings(), losses: append(all, lostLimits(ref, move.index)...)}
	err := effects.addCategories(ctx, ref, move.index, renamed)
	return effects, err
}

// lostLimits finds the areas whose new ids take them out of a product with a limit.
func lostLimits(ref *catalog.Event, next *chart.Index) (all []chart.Problem) {
	limits := ref.Settings.PerProduct()
	for no, area := range ref.Chart.Areas() {
		product := settings.ProductOf(area.AreaID)
		if limits[product] == 0 || ref.Chart.AreaPlace(uint32(no)) == chart.NoSeat {
			continue
		}
		isRemoved := next.AreaPlace(uint32(no)) == chart.NoSeat
		if isRemoved || limits[settings.ProductOf(next.Areas()[no].AreaID)] == 0 {
			all = append(all, chart.Problem{Where: "limits.per_product." + product, Problem: fmt.Sprintf("the limit of %q is lost for an area that the new chart lacks: %s", product, area.AreaID)})
		}
	}
	return all
}

func (move *chartMove) priceWarnings() (all []chart.Problem) {
	if len(move.unpriced) == 0 {
		return move.next.PriceWarnings(move.index.Shown().Chart())
	}
	for _, category := range move.unpriced {
		all = append(all, chart.Problem{Where: "prices." + category, Problem: "is missing: the event cannot move to this chart without it"})
	}
	return all
}

// lostPlaces returns, by area, the lots' places that no longer fit on the next chart. As in inventory.Lots.Shrink, the newest
// lots lose theirs first.
func lostPlaces(v txn.View, next *chart.Index) []blocks {
	ev := v.Inventory()
	lost := make([]blocks, ev.Areas())
	capacityLeft := make([]int, ev.Areas())
	for i := range capacityLeft {
		area := ev.Area(i)
		resizedBy := int(area.Capacity) - int(ev.Plan().Areas()[i].Capacity)
		isClosed := next.Areas()[i].Capacity == 0 && ev.Plan().Areas()[i].Capacity > 0 // as in inventory.Event.CapacityIn
		if next.AreaPlace(uint32(i)) != chart.NoSeat && !isClosed {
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

// addCategories counts a category that disappears as a loss if another appears, which may be the same under a new name.
func (e *moveEffects) addCategories(ctx context.Context, ref *catalog.Event, next *chart.Index, renamed map[string]string) error {
	usedBefore, usedAfter := categoriesInUse(ref.Chart), categoriesInUse(next)
	split := splitCategories(ref.Chart, next, usedBefore, renamed)

	waiting, err := countWaiting(ctx, ref)
	hasNew := hasNewCategory(usedBefore, usedAfter, renamed)
	for i, c := range ref.Chart.Chart().Categories {
		gone := usedBefore[c.Name] && !usedAfter[c.Name] && renamed[c.Name] == ""
		list := &e.remarks
		if gone && hasNew {
			list = &e.losses
		}
		warn := func(format string, args ...any) {
			*list = append(*list, chart.Problem{Where: "categories." + c.Name, Problem: fmt.Sprintf(format, args...)})
		}
		prices := specialPrices(&ref.Settings, c.Name)
		to := split[c.Name]
		switch {
		case prices == "":
		case gone:
			warn("the new chart has nothing in the category %q, so its prices for %s no longer apply", c.Name, prices)
		case to != "" && specialPrices(&ref.Settings, to) == "":
			warn("what moves from the category %q to %q loses its prices for %s", c.Name, to, prices)
		}
		if n := waiting[uint32(i+1)]; gone && n > 0 { // categories are numbered from 1
			warn("the new chart has nothing in the category %q, so %s on the waiting list will get no offer", c.Name, plural(n, "buyer"))
		}
	}
	return err
}

func hasNewCategory(usedBefore, usedAfter map[string]bool, renamed map[string]string) bool {
	added := maps.Clone(usedAfter)
	for _, name := range renamed {
		delete(added, name)
	}
	maps.DeleteFunc(added, func(name string, isUsed bool) bool { return !isUsed || usedBefore[name] })
	return len(added) > 0
}

// splitCategories maps an old category to the new one that some of its seats or areas move into. A renamed category is not new.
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

const partiesAtOnce = 1024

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

// channelWarnings warns when a channel gets seats that are blocked or another channel's. If the same request ends that other
// channel or sets its seats, the caller intends the loss.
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

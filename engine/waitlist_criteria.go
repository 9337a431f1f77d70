package engine

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard/boxoffice"
)

// A boxoffice.Wish numbers categories from 1, and 0 means any. The preferred one is in Category, and the others in Fallbacks,
// padded with zeros.

func waitCriteria(ref *catalog.Event, r *WaitRequest) (boxoffice.Wish, error) {
	if err := input.InRange("quantity", r.Quantity, 1, MaxParty); err != nil {
		return boxoffice.Wish{}, err
	}

	builder := itemBuilder{ref: ref, in: ItemRequest{Best: &BestRequest{
		Quantity: r.Quantity, Category: r.Category, Apart: r.Apart, Accessible: r.Accessible, Companion: r.Companion,
	}}}
	best, err := builder.best()
	if err != nil {
		return boxoffice.Wish{}, withoutBest(err)
	}
	wish := boxoffice.Wish{
		Quantity: uint32(best.Quantity), Category: uint32(best.Category), Accessible: uint32(best.Accessible), Companion: uint32(best.Companion), Apart: best.Apart,
	}
	if r.Choices == nil {
		return wish, nil
	}
	return withChoices(ref, wish, r)
}

// withChoices adds the acceptable categories that are now within the maximum price, chosen as a waiting room would.
func withChoices(ref *catalog.Event, wish boxoffice.Wish, r *WaitRequest) (boxoffice.Wish, error) {
	offer := boxoffice.QueueOffer{Party: wish}
	names := r.Choices.Categories
	inChart := ref.Chart.Chart().Categories
	switch {
	case len(names) > MaxRequestCategories:
		return wish, input.Invalid("categories", "%d categories, at most %d are allowed", len(names), MaxRequestCategories)
	case r.Category != "" && len(names) > 0:
		return wish, input.Invalid("categories", "cannot be given together with category")
	case r.Category != "":
		names = []string{r.Category}
	}

	for i, name := range names {
		number := uint32(1 + slices.IndexFunc(inChart, func(c chart.Category) bool { return c.Name == name }))
		if number == 0 {
			return wish, input.Invalid(fmt.Sprintf("categories[%d]", i), "the chart has no category %q", name)
		} else if slices.Contains(offer.Categories, number) {
			return wish, input.Invalid(fmt.Sprintf("categories[%d]", i), "%q is listed twice", name)
		}
		offer.Categories = append(offer.Categories, number)
	}

	// What a category costs the party depends on its ticket types.
	if price := r.Choices.MaxPrice; price != nil {
		if err := checkMaxPrice(ref, price); err != nil {
			return wish, err
		}
		offer.MaxPrice = &price.Amount
	}
	for name, count := range cmp.Or(r.Tickets, new(OfferTickets)).Types {
		if count > 0 {
			offer.Types = append(offer.Types, boxoffice.TicketType{Name: name, Count: uint32(count)})
		}
	}

	wish, ok := offer.Wish(ref.Prices.OfferRules(), uint16(len(inChart)))
	if !ok {
		return wish, input.Invalid("max_price", "is below the price of every wanted category")
	}
	return wish, nil
}

func entryChoices(ref *catalog.Event, party *boxoffice.Party) *WaitChoices {
	if party.MaxPrice == nil && party.Wish.Fallbacks[0] == 0 {
		return nil
	}
	choices := new(WaitChoices)
	if party.MaxPrice != nil && ref.Prices.Currency != "" {
		choices.MaxPrice = &Money{Amount: *party.MaxPrice, Currency: ref.Prices.Currency}
	}
	for _, number := range append([]uint32{party.Wish.Category}, party.Wish.Fallbacks[:]...) {
		if number > 0 {
			choices.Categories = append(choices.Categories, ref.Chart.Chart().Categories[number-1].Name)
		}
	}
	return choices
}

// checkParty rejects a party that the event's limits do not allow, or that it could not seat even if all its seats were free.
func checkParty(v txn.View, r *WaitRequest, wish *boxoffice.Wish) error {
	if err := cmp.Or(checkClaimSize(v.Event, r.Quantity), checkCompanions(v.Event, r.Accessible, r.Companion)); err != nil {
		return err
	}
	if ev := v.Inventory(); ev.Plan() == nil || wish.Possible(ev) {
		return nil
	}
	what := "has"
	if r.Category != "" {
		what = fmt.Sprintf("has in category %q", r.Category)
	}
	if r.Apart {
		return input.Invalid("quantity", "is %d, more than the event %s for such a party", r.Quantity, what)
	}
	return input.Invalid("quantity", "is %d, more than the event %s side by side; with adjacent set to false, the party can be split up", r.Quantity, what)
}

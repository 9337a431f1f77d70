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

// This file converts between what a party on a waiting list asks for and the log's form of it, a boxoffice.Wish. A party is the
// people of one entry. The log knows a category by its number in the chart, from 1; 0 means any.

// waitCriteria converts what a party wants to the log's form.
func waitCriteria(ref *catalog.Event, r *WaitRequest) (boxoffice.Wish, error) {
	if err := input.InRange("quantity", r.Quantity, 1, MaxParty); err != nil {
		return boxoffice.Wish{}, err
	}
	b := itemBuilder{ref: ref, in: ItemRequest{Best: &BestRequest{
		Quantity: r.Quantity, Category: r.Category, Apart: r.Apart, Accessible: r.Accessible, Companion: r.Companion,
	}}}
	best, err := b.best()
	if err != nil {
		return boxoffice.Wish{}, withoutBest(err)
	}
	w := boxoffice.Wish{
		Quantity: uint32(best.Quantity), Category: uint32(best.Category), Accessible: uint32(best.Accessible), Companion: uint32(best.Companion), Apart: best.Apart,
	}
	if r.Choices == nil {
		return w, nil
	}
	return withChoices(ref, w, r)
}

// withChoices adds a party's acceptable categories to w, without those that cost more than its maximum price now. It chooses them
// as a waiting room would for the same request.
func withChoices(ref *catalog.Event, w boxoffice.Wish, r *WaitRequest) (boxoffice.Wish, error) {
	q := boxoffice.QueueOffer{Party: w}
	names := r.Choices.Categories
	all := ref.Chart.Chart().Categories
	switch {
	case len(names) > MaxRequestCategories:
		return w, input.Invalid("categories", "%d categories, at most %d are allowed", len(names), MaxRequestCategories)
	case r.Category != "" && len(names) > 0:
		return w, input.Invalid("categories", "cannot be given together with category")
	case r.Category != "":
		names = []string{r.Category}
	}

	// Convert the categories to their numbers.
	for i, name := range names {
		n := uint32(1 + slices.IndexFunc(all, func(c chart.Category) bool { return c.Name == name }))
		if n == 0 {
			return w, input.Invalid(fmt.Sprintf("categories[%d]", i), "the chart has no category %q", name)
		} else if slices.Contains(q.Categories, n) {
			return w, input.Invalid(fmt.Sprintf("categories[%d]", i), "%q is listed twice", name)
		}
		q.Categories = append(q.Categories, n)
	}

	// What a category costs the party depends on its ticket types.
	if price := r.Choices.MaxPrice; price != nil {
		if err := checkMaxPrice(ref, price); err != nil {
			return w, err
		}
		q.MaxPrice = &price.Amount
	}
	for name, count := range cmp.Or(r.Tickets, new(OfferTickets)).Types {
		if count > 0 {
			q.Types = append(q.Types, boxoffice.TicketType{Name: name, Count: uint32(count)})
		}
	}
	w, ok := q.Wish(ref.Prices.OfferRules(), uint16(len(all)))
	if !ok {
		return w, input.Invalid("max_price", "is below the price of every wanted category")
	}
	return w, nil
}

// entryChoices returns a party's categories and maximum price, or nil if it has neither several categories nor a maximum.
func entryChoices(ref *catalog.Event, p *boxoffice.Party) *WaitChoices {
	if p.MaxPrice == nil && p.Wish.Fallbacks[0] == 0 {
		return nil
	}
	c := new(WaitChoices)
	if p.MaxPrice != nil && ref.Prices.Currency != "" {
		c.MaxPrice = &Money{Amount: *p.MaxPrice, Currency: ref.Prices.Currency}
	}
	for _, n := range append([]uint32{p.Wish.Category}, p.Wish.Fallbacks[:]...) {
		if n > 0 {
			c.Categories = append(c.Categories, ref.Chart.Chart().Categories[n-1].Name)
		}
	}
	return c
}

// checkParty rejects a party that the event's limits do not allow, or that no seats of it could ever suit.
func checkParty(v txn.View, r *WaitRequest, w *boxoffice.Wish) error {
	if err := cmp.Or(checkClaimSize(v.Event, r.Quantity), checkCompanions(v.Event, r.Accessible, r.Companion)); err != nil {
		return err
	}
	if plan := v.Inventory().Plan(); plan == nil || w.Possible(plan) {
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

package inventory

import (
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"slices"

	"github.com/usherhq/usher/shard/fields"
)

// The engine checks an ordinary claim against the event's settings before it proposes it. A waiting room's request is served
// later by the state machine, which cannot parse those settings. OfferRules is a copy of the few that matter.

// OfferRules are the settings of an event that are needed to hold seats for a request. They are replaced, and never modified.
type OfferRules struct {
	HoldSeconds uint32 // how long a hold lasts; never 0
	Min, Max    uint32 // the fewest and most seats and places in one hold; 0 means no limit
	Hidden      bool   // the event is not published
	Paired      bool   // a companion seat is sold only with an accessible seat
	// Categories lists the categories' current names, by number, and then their former names.
	Categories []NamedCategory
	// Types lists the names of the ticket types, ascending, without the base type, which has no name.
	Types []string
	// Lists holds the price list of the general sale, and then the lists of the channels that differ from it.
	Lists []OfferList
	// Company says, for each of the Types, which other tickets must be bought with it. It is empty if no type has such a rule.
	Company []TypeCompany
}

// These limits keep OfferRules small, because they share a command with the event's settings.
const (
	MaxOfferCategories = 63 // only the plan's first categories are offered
	MaxOfferTypes      = 15
	MaxOfferPrices     = 2048 // of all lists together
)

// NamedCategory maps the name of a seat category to its number.
type NamedCategory struct {
	Name   uint64 // the NameHash of the name
	Number uint32 // as in seating.Best
}

// OfferList holds the ticket types and prices for the buyers of one channel.
type OfferList struct {
	Channel uint64 // the NameHash of the channel's name
	Hidden  uint32 // bit i is set if OfferRules.Types[i] is reserved for other buyers
	// Prices has a row for each category, with the highest price of the base type and then of each of OfferRules.Types, with
	// fees, in minor units. It is empty if there was no room for it.
	Prices []int64
}

// TypeCompany says that tickets of a type are sold only together with other tickets, as a child's is with an adult's. It mirrors
// pricing.TicketRule.
type TypeCompany struct {
	Ruled     bool   // if false, the type needs no company
	Needs     uint32 // the types that count as company: bit 0 is the base type, and bit i+1 is OfferRules.Types[i]
	PerNeeded uint32 // the most tickets of the type for each accompanying ticket; 0 means any number
}

// NameHash returns a hash that stands for a name where its text would take too much room.
func NameHash(name string) uint64 {
	sum := sha256.Sum256([]byte(name))
	return binary.LittleEndian.Uint64(sum[:])
}

// Accompanied reports whether a set of tickets satisfies the rules in Company. tickets[0] counts the base type, and tickets[i+1]
// counts Types[i].
func (r *OfferRules) Accompanied(tickets *[1 + MaxOfferTypes]uint32) bool {
	for i, rule := range r.Company {
		if !rule.Ruled || tickets[1+i] == 0 {
			continue
		}
		company := uint64(0)
		for other, count := range tickets {
			if rule.Needs>>other&1 != 0 {
				company += uint64(count)
			}
		}
		tooMany := rule.PerNeeded != 0 && uint64(tickets[1+i]) > company*uint64(rule.PerNeeded)
		if company == 0 || tooMany {
			return false
		}
	}
	return true
}

// Category returns the number of the category whose name has this NameHash, or 0 if there is none.
func (r *OfferRules) Category(name uint64) uint32 {
	if i := slices.IndexFunc(r.Categories, func(c NamedCategory) bool { return c.Name == name }); i >= 0 {
		return r.Categories[i].Number
	}
	return 0
}

// List returns the price list for the buyers of a channel, or else that of the general sale.
func (r *OfferRules) List(channel string) (l OfferList) {
	if len(r.Lists) == 0 {
		return l
	}
	if channel == "" {
		return r.Lists[0]
	}
	name := NameHash(channel)
	if i := slices.IndexFunc(r.Lists, func(l OfferList) bool { return l.Channel == name }); i >= 0 {
		return r.Lists[i]
	}
	return r.Lists[0]
}

// Affordable returns the categories in which none of the ticket types costs more than price, as a set of bits for
// seating.Best.Among. The base type is "".
func (r *OfferRules) Affordable(list *OfferList, types []string, price int64) (categories uint64) {
	width := 1 + len(r.Types)
	rows := len(list.Prices) / width
	categories = 1<<rows - 1
	for _, name := range types {
		column := 1 + slices.Index(r.Types, name) // 0 for the base type
		for at := column; at < len(list.Prices); at += width {
			if list.Prices[at] > price {
				categories &^= 1 << (at / width)
			}
		}
	}
	return categories
}

// After returns a copy of r that also lists the category names of the earlier rules, so that a waiting buyer's request survives a
// rename. merged maps the old numbers of merged categories to the new ones. Both r and earlier may be nil.
func (r *OfferRules) After(earlier *OfferRules, merged map[uint32]uint32) *OfferRules {
	if r == nil || earlier == nil {
		return r
	}
	next := *r
	for _, category := range earlier.Categories {
		if next.Category(category.Name) == 0 && len(next.Categories) < 2*MaxOfferCategories {
			number := cmp.Or(merged[category.Number], category.Number)
			next.Categories = append(slices.Clip(next.Categories), NamedCategory{Name: category.Name, Number: number})
		}
	}
	return &next
}

// Fields implements [fields.Value].
func (r *OfferRules) Fields(f *fields.Fields) {
	f.U32(&r.HoldSeconds)
	f.U32(&r.Min)
	f.U32(&r.Max)
	f.Bool(&r.Hidden)
	f.Bool(&r.Paired)
	fields.List(f, &r.Categories, 2*MaxOfferCategories, func(f *fields.Fields, c *NamedCategory) {
		f.U64(&c.Name)
		f.U32(&c.Number)
	})
	fields.List(f, &r.Types, MaxOfferTypes, func(f *fields.Fields, name *string) { f.Text(name, MaxTypeName) })
	prices := 0 // all lists share MaxOfferPrices
	fields.List(f, &r.Lists, 1+MaxChannels, func(f *fields.Fields, l *OfferList) {
		f.U64(&l.Channel)
		f.U32(&l.Hidden)
		fields.List(f, &l.Prices, max(MaxOfferPrices-prices, 0), (*fields.Fields).I64)
		prices += len(l.Prices)
	})
	fields.List(f, &r.Company, MaxOfferTypes, func(f *fields.Fields, c *TypeCompany) {
		f.Bool(&c.Ruled)
		f.U32(&c.Needs)
		f.U32(&c.PerNeeded)
	})
}

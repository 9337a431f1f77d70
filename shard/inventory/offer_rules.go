package inventory

import (
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"slices"

	"github.com/usherhq/usher/shard/fields"
)

// Limits of OfferRules, which share a command with the event's settings.
const (
	MaxOfferCategories = 63 // the first ones of the plan
	MaxOfferTypes      = 15
	MaxOfferPrices     = 2048 // of all lists together
)

// OfferRules are what the log must know of an event's settings to hold seats for a request of its waiting room. For a claim, the
// engine checks the same before it proposes the command, but a request is served long after it was made. They never change in place.
type OfferRules struct {
	HoldSeconds uint32 // not 0
	Min, Max    uint32 // seats and places in one hold; 0: no limit
	Hidden      bool   // the event is not published
	Paired      bool   // companion seats need an accessible one
	// Categories has the present names first, by number, and then those that categories had before they were renamed.
	Categories []NamedCategory
	Types      []string      // ticket types, ascending
	Lists      []OfferList   // that of the general sale, then those of the channels that differ from it
	Company    []TypeCompany // by index in Types; empty: no type has a rule
}

// TypeCompany says that tickets of a type are sold only together with others, as pricing.TicketRule does.
type TypeCompany struct {
	Ruled     bool   // false: the type needs no others
	Needs     uint32 // bit 0: the base type counts; bit i+1: OfferRules.Types[i] does
	PerNeeded uint32 // most tickets for each one that counts; 0: any number
}

// NamedCategory has the NameHash of a category, and its number as in seating.Best.
type NamedCategory struct {
	Name   uint64
	Number uint32
}

// OfferList has the ticket types and prices for the buyers of a channel.
type OfferList struct {
	Channel uint64 // its NameHash
	Hidden  uint32 // bit i: OfferRules.Types[i] is reserved for others
	// Prices has the highest price of a ticket with its fees, in minor units: for each category that of the base type, and then those of
	// OfferRules.Types. It is empty if there was no room for it.
	Prices []int64
}

// NameHash returns what stands for a name where its text would take too much room.
func NameHash(name string) uint64 {
	sum := sha256.Sum256([]byte(name))
	return binary.LittleEndian.Uint64(sum[:])
}

// ListOfferRules lists the fields of rules that may be nil.
func ListOfferRules(f *fields.Fields, rules **OfferRules) {
	present := *rules != nil
	f.Bool(&present)
	if !present {
		return
	}
	if f.Reading() {
		*rules = new(OfferRules)
	}
	r := *rules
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
	prices := 0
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

// Accompanied reports whether some tickets keep to Company. They are counted by type, in the order of TypeCompany.Needs.
func (r *OfferRules) Accompanied(tickets *[1 + MaxOfferTypes]uint32) bool {
	for i, c := range r.Company {
		if !c.Ruled || tickets[1+i] == 0 {
			continue
		}
		company := uint64(0)
		for other, n := range tickets {
			company += uint64(n * (c.Needs >> other & 1))
		}
		if company == 0 || c.PerNeeded != 0 && uint64(tickets[1+i]) > company*uint64(c.PerNeeded) {
			return false
		}
	}
	return true
}

// Category returns the number of the category with a NameHash; 0: there is none.
func (r *OfferRules) Category(name uint64) uint32 {
	if i := slices.IndexFunc(r.Categories, func(c NamedCategory) bool { return c.Name == name }); i >= 0 {
		return r.Categories[i].Number
	}
	return 0
}

// List returns the list for the buyers of a channel; "": the general sale.
func (r *OfferRules) List(channel string) (l OfferList) {
	if len(r.Lists) == 0 {
		return l
	}
	if channel == "" {
		return r.Lists[0]
	}
	name := NameHash(channel)
	return r.Lists[max(slices.IndexFunc(r.Lists, func(l OfferList) bool { return l.Channel == name }), 0)]
}

// Affordable returns, as in seating.Best.Among, the categories in which no ticket of some types costs more than a price. The base
// type is "".
func (r *OfferRules) Affordable(l *OfferList, types []string, price int64) (categories uint64) {
	width := 1 + len(r.Types)
	categories = 1<<(len(l.Prices)/width) - 1
	for _, name := range types {
		for at := 1 + slices.Index(r.Types, name); at < len(l.Prices); at += width {
			if l.Prices[at] > price {
				categories &^= 1 << (at / width)
			}
		}
	}
	return categories
}

// After returns the rules with the names of categories that only earlier rules have, so that requests follow a category that is
// renamed. merged has the new numbers of categories that were merged into others. Either rules may be nil.
func (r *OfferRules) After(earlier *OfferRules, merged map[uint32]uint32) *OfferRules {
	if r == nil || earlier == nil {
		return r
	}
	next := *r
	for _, c := range earlier.Categories {
		if next.Category(c.Name) == 0 && len(next.Categories) < 2*MaxOfferCategories {
			next.Categories = append(slices.Clip(next.Categories), NamedCategory{c.Name, cmp.Or(merged[c.Number], c.Number)})
		}
	}
	return &next
}

// MarkPending notes that a waiting room has offered the hold.
func (e *Event) MarkPending(n uint32) { e.setFlag(n, HoldPending, true) }

// Accept gives a pending hold, which is held, to t.Holder, or returns the error of a claim that the holder's limits forbid. The hold
// then lasts at least as long as a new one would.
func (e *Event) Accept(now int64, n uint32, t *Terms, out *Outcome) error {
	h, _ := e.HoldInfo(n)
	if err := e.RefuseLimit(t, countPeople(h.Seats), out); err != nil {
		return err
	}
	if err := e.refuseBuyer(t, countPeople(h.Seats), out); err != nil {
		return err
	}
	e.SetHoldHolder(n, t.Holder)
	e.setFlag(n, HoldPending, false)
	if r := e.limits.Offers; r != nil {
		until := now + 1000*int64(r.HoldSeconds)
		if !IsLong(h.Expires - h.HeldAt) { // a ballot's offer may be older than any Life
			until = min(until, e.HoldLife().End(h.HeldAt, false))
		}
		e.SetExpiry(n, max(h.Expires, until))
	}
	return nil
}

package boxoffice

import (
	"iter"

	"github.com/usherhq/usher/shard/lookup"
	"github.com/usherhq/usher/shard/spelling"
)

// orderIndexes find orders in all events of a group. They are derived, and only look-ups fill them.
type orderIndexes struct {
	words     *lookup.Index // by the words of the events' own indexes, to tell which of these to ask
	fragments *lookup.Index // by every three consecutive bytes of the texts that SearchTexts covers
}

// An order has about 6 words and 50 fragments, so these many orders fill a filter.
const (
	ordersInWordFilter     = 10
	ordersInFragmentFilter = 5
)

func (o *Office) initOrderIndexes() {
	o.orderIndexes.words = o.seats.NewBookingIndex(ordersInWordFilter, o.hasEvictedOrders, o.wordKeys)
	o.orderIndexes.fragments = o.seats.NewBookingIndex(ordersInFragmentFilter, o.Archived, o.fragmentKeys)
}

// hasEvictedOrders reports whether the index of words must leave an event out, so that every search asks the event's own index.
func (o *Office) hasEvictedOrders(event uint32) bool {
	return o.Archived(event) || len(o.read(event).orders.words.evicted) > 0
}

func (f *file) evictWords(r *orderRecord) {
	f.orders.words.evict(r)
	if f.office != nil {
		f.office.orderIndexes.words.Forget(f.event)
	}
}

func (f *file) reindexOrder(booking uint32) {
	if f.office != nil {
		f.office.orderIndexes.words.Changed(f.event, booking)
		f.office.orderIndexes.fragments.Changed(f.event, booking)
	}
}

// SearchOrders returns the search for the bookings that FindOrders can find. A look-up.
func (o *Office) SearchOrders(q *OrderQuery) lookup.Search {
	var query lookup.Query
	for _, words := range q.needs(spelling.NewQuery(q.Name)) {
		keys := make([]lookup.Key, len(words))
		for i, w := range words {
			keys[i] = lookup.Whole(uint64(w))
		}
		query = append(query, keys)
	}
	return o.orderIndexes.words.Search(query)
}

func (o *Office) wordKeys(event, after, last uint32) iter.Seq[lookup.Key] {
	return func(yield func(lookup.Key) bool) {
		for n := after; n < last; n++ {
			order := o.Order(event, n+1)
			for w := range order.words {
				if !yield(lookup.Whole(uint64(w))) {
					return
				}
			}
		}
	}
}

// maxFragments bounds the work for a long search text. Far fewer exclude nearly every order.
const maxFragments = 32

// laterPart is the key of a record whose order is stored with another event.
var laterPart = lookup.Whole(0)

// SearchTexts returns the search for the bookings whose Order.Texts contain each of the folded texts, after spelling.Fold and
// ignoring spaces. A text of less than three bytes excludes nothing. With laterParts, it also finds all records whose order is
// stored with another event. A look-up.
func (o *Office) SearchTexts(folded []string, laterParts bool) lookup.Search {
	var query lookup.Query
	for _, text := range folded {
		eachFragment(text, func(key lookup.Key) bool {
			keys := []lookup.Key{key}
			if laterParts {
				keys = append(keys, laterPart)
			}
			query = append(query, keys)
			return len(query) < maxFragments
		})
	}
	return o.orderIndexes.fragments.Search(query)
}

func (o *Office) fragmentKeys(event, after, last uint32) iter.Seq[lookup.Key] {
	return func(yield func(lookup.Key) bool) {
		for n := after; n < last; n++ {
			isLaterPart := o.seats.Event(event).Booking(n+1).Bundle != 0 && !o.seats.BookingIsShown(event, n+1)
			if isLaterPart && !yield(laterPart) {
				return
			}
			order := o.Order(event, n+1)
			for text := range order.Texts {
				if !eachFragment(spelling.Fold(text), yield) {
					return
				}
			}
		}
	}
}

// Texts yields what a search for parts of words covers: the buyer's name, the e-mail address, the reference and the other names.
func (r *Order) Texts(yield func(string) bool) {
	if !yield(r.BuyerName) || !yield(r.Email) || !yield(r.Reference) {
		return
	}
	for _, n := range r.Names {
		if n.Name != r.BuyerName && !yield(n.Name) {
			return
		}
	}
}

func eachFragment(folded string, yield func(lookup.Key) bool) bool {
	var lastThree uint64
	length := 0
	for _, c := range []byte(folded) {
		if c == ' ' {
			continue
		}
		lastThree = (lastThree<<8 | uint64(c)) & 0xffffff
		length++
		if length >= 3 && !yield(lookup.Fragment(lastThree)) {
			return false
		}
	}
	return true
}

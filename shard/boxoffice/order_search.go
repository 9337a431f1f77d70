package boxoffice

import (
	"slices"
	"strings"
	"unicode"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/frame"
	"github.com/usherhq/usher/shard/spelling"
)

// Each event has an inverted index from hashed words to bookings. A search takes the candidates for the query's rarest word, and
// compares their orders with the query. It runs in bounded steps, because it holds the group's lock.

// OrderQuery finds bookings by their orders. All fields that are set must match. Case and whitespace are ignored.
type OrderQuery struct {
	Reference string
	Email     string
	Name      string // each word of it must be in the same name, the buyer's or a ticket's, in any spelling: see package spelling
	Key       string // the key of a metadata field that must have Value; if empty, metadata is ignored
	Value     string // of the metadata field; numbers and bools as in JSON
}

// OrderAt is a booking that has an order.
type OrderAt struct{ Event, Booking uint32 }

// IsZero reports whether the query asks for nothing.
func (q *OrderQuery) IsZero() bool {
	return q.Reference == "" && q.Email == "" && q.Name == "" && q.Key == ""
}

// FindOrders is like shard.State.ScanBookings, for the bookings whose orders match q. It ignores scan.Parts, because only a booking's
// first record has an order. The event must exist. Read-only.
func (o *Office) FindOrders(q *OrderQuery, scan *shard.BookingScan, buf []uint32) []uint32 {
	e := o.seats.Event(scan.Event)
	orders := &o.read(scan.Event).orders
	name := spelling.NewQuery(q.Name)
	needs := q.needs(name)
	rarest := orders.words.rarest(needs)
	for found := 0; scan.Look > 0 && found < scan.Most; scan.Look-- {
		n, mayMatch := orders.words.next(needs, rarest, scan.After)
		if n == 0 {
			scan.After = e.Bookings()
			break
		}
		scan.After = n
		if mayMatch && scan.Selects(e, n) && q.matches(&orders.get(orders.byBooking.get(n)).Order, name) {
			buf = append(buf, n)
			found++
		}
	}
	return buf
}

// OrderMatches reports whether FindOrders would find a booking. Every booking matches a query that IsZero. Read-only.
func (o *Office) OrderMatches(q *OrderQuery, at OrderAt) bool {
	return q.matches(new(o.Order(at.Event, at.Booking).Order), spelling.NewQuery(q.Name))
}

func (q *OrderQuery) matches(r *Order, name spelling.Query) bool {
	if q.Reference != "" && joined(r.Reference) != joined(q.Reference) {
		return false
	}
	if q.Email != "" && joined(r.Email) != joined(q.Email) {
		return false
	}
	isWantedField := func(d OrderField) bool { return d.Key == q.Key && joined(d.Value) == joined(q.Value) }
	if q.Key != "" && !slices.ContainsFunc(r.Free, isWantedField) {
		return false
	}
	if q.Name == "" {
		return true
	}
	isBuyer := r.BuyerName != "" && name.Matches(r.BuyerName)
	return isBuyer || slices.ContainsFunc(r.Names, func(n SeatName) bool { return name.Matches(n.Name) })
}

func joined(text string) string {
	text = strings.ToLower(text)
	if strings.ContainsFunc(text, unicode.IsSpace) {
		return strings.Join(strings.Fields(text), "")
	}
	return text
}

// The fields that an indexed word can come from. They seed its hash.
const (
	ofReference = iota
	ofEmail
	ofName
	ofMetadata
)

// word is the hash of a searchable text. Hashes can collide, so each match is verified.
type word uint64

func newWord(field uint64, text string) word { return word(frame.MixBytes(field, []byte(text))) }

func nameWord(term []byte) word { return word(frame.MixBytes(ofName, term)) }

func metadataWord(key, value string) word {
	return newWord(frame.MixBytes(ofMetadata, []byte(key)), joined(value))
}

// words may yield a word twice.
func (r *Order) words(yield func(word) bool) {
	if r.Reference != "" && !yield(newWord(ofReference, joined(r.Reference))) {
		return
	}
	if r.Email != "" && !yield(newWord(ofEmail, joined(r.Email))) {
		return
	}
	if r.BuyerName != "" {
		for term := range spelling.Terms(r.BuyerName) {
			if !yield(nameWord(term.Text)) {
				return
			}
		}
	}
	for _, n := range r.Names {
		for term := range spelling.Terms(n.Name) {
			if !yield(nameWord(term.Text)) {
				return
			}
		}
	}
	for _, d := range r.Free {
		if !yield(metadataWord(d.Key, d.Value)) {
			return
		}
	}
}

type anyOf []word

// needs returns sets of words, from each of which a matching order has at least one.
func (q *OrderQuery) needs(name spelling.Query) (all []anyOf) {
	r := Order{Reference: q.Reference, Email: q.Email}
	if q.Key != "" {
		r.Free = []OrderField{{Key: q.Key, Value: q.Value}}
	}
	for w := range r.words {
		all = append(all, anyOf{w})
	}
	for _, terms := range name.Needs() {
		var words anyOf
		for _, term := range terms {
			words = append(words, nameWord(term))
		}
		all = append(all, words)
	}
	return all
}

type candidates [][]uint32

func (c candidates) after(booking uint32) (next uint32) {
	for _, list := range c {
		i, _ := slices.BinarySearch(list, booking+1)
		if i == len(list) {
			continue
		}
		if next == 0 || list[i] < next {
			next = list[i]
		}
	}
	return next
}

// wordIndex maps each word to its bookings, ascending. Most words are in only one order, and are kept in single. Words depend on
// the Unicode tables of the Go release, so replicas do not compare this index.
type wordIndex struct {
	single map[word]uint32
	lists  map[word][]uint32

	evicted []evictedWords // the words of evicted orders, which the maps lack
	most    int            // the most words that evict has seen in the present maps
}

func newWordIndex() wordIndex {
	return wordIndex{single: make(map[word]uint32), lists: make(map[word][]uint32)}
}

func (x *wordIndex) find(w word) []uint32 {
	if n, ok := x.single[w]; ok {
		return []uint32{n}
	}
	return x.lists[w]
}

func (x *wordIndex) rarest(needs []anyOf) (best candidates) {
	fewest := 0
	for i, words := range needs {
		lists := make(candidates, len(words))
		count := 0
		for j, w := range words {
			lists[j] = x.find(w)
			count += len(lists[j])
		}
		if i == 0 || count < fewest {
			best = lists
			fewest = count
		}
	}
	return best
}

func (x *wordIndex) add(w word, n uint32) {
	if list := x.lists[w]; list != nil {
		if list[len(list)-1] < n { // avoids searching a long list
			x.lists[w] = append(list, n)
		} else {
			addTo(x.lists, w, n)
		}
		return
	}
	switch other, known := x.single[w]; {
	case !known:
		x.single[w] = n
	case other != n:
		delete(x.single, w)
		x.lists[w] = []uint32{min(n, other), max(n, other)}
	}
}

func (x *wordIndex) remove(w word, n uint32) {
	x.removeFromMaps(w, n)
	if at, element := locateWord(w, n); at < len(x.evicted) {
		x.evicted[at] = without(x.evicted[at], element)
	}
}

func (x *wordIndex) removeFromMaps(w word, n uint32) {
	if x.single[w] == n {
		delete(x.single, w)
	} else {
		removeFrom(x.lists, w, n)
	}
}

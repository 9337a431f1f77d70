package spelling

import "slices"

// A name is searched by its terms. A term is one to three adjacent words, normalized and written together, so that "van der Berg"
// matches "Vanderberg".

// maxWords bounds the work of a search. A name has at most 128 bytes.
const maxWords = 64

// Query is a name that somebody looks for, or some of its words, in any order.
type Query struct {
	terms []Term
	words int
}

// NewQuery prepares a search. A query with more words than a name can have finds nothing.
func NewQuery(text string) (q Query) {
	for t := range Terms(text) {
		if t.To > maxWords {
			return Query{}
		}
		t.Text = slices.Clone(t.Text)
		q.terms = append(q.terms, t)
		q.words = max(q.words, t.To)
	}
	return q
}

// Needs returns a list of terms for each word of the query. A matching name has at least one term of each list. It is for indexes.
func (q Query) Needs() [][][]byte {
	needs := make([][][]byte, q.words)
	for _, t := range q.terms {
		for word := t.From; word < t.To; word++ {
			needs[word] = append(needs[word], t.Text)
		}
	}
	return needs
}

// Matches reports whether the query's words can be grouped into terms that the name has.
func (q Query) Matches(name string) bool {
	inName := make(map[string]bool)
	for t := range Terms(name) {
		inName[string(t.Text)] = true
	}
	matched := [maxWords + 1]bool{0: true} // matched[n]: the query's first n words are matched
	for _, t := range q.terms {
		matched[t.To] = matched[t.To] || matched[t.From] && inName[string(t.Text)]
	}
	return q.words > 0 && matched[q.words]
}

package spelling

import "slices"

// maxWords bounds the work of a search. A name has at most 128 bytes.
const maxWords = 64

// Query is a name that somebody looks for, or some of its words, in any order. Names are compared by their terms, so that "van
// der Berg" matches "Vanderberg".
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
		t.Text = slices.Clone(t.Text) // Terms reuses the memory
		q.terms = append(q.terms, t)
		q.words = max(q.words, t.To)
	}
	return q
}

// Needs returns, for each word of the query, the texts of the terms that cover the word. A matching name has at least one term of
// each list, so an index of terms can use the lists to find candidates for Matches.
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

	// matched[n] says whether the query's first n words match. The terms are ordered by From, so one scan is enough.
	matched := [maxWords + 1]bool{0: true}
	for _, t := range q.terms {
		if matched[t.From] && inName[string(t.Text)] {
			matched[t.To] = true
		}
	}
	return q.words > 0 && matched[q.words]
}

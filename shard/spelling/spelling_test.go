package spelling

import (
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"
)

func TestSpellingsOfOneNameFindEachOther(t *testing.T) {
	for _, spellings := range [][]string{
		{"José Díaz", "jose diaz", "DÍAZ, JOSÉ", "Jose\u0301 Di\u0301az", "ＪＯＳＥ ＤＩＡＺ"},
		{"Jürgen Müller-Berg", "Juergen Mueller Berg", "jurgen muller–berg", "Müllerberg Jürgen", "Mül\u00adler‑Berg, Jürgen"},
		{"Sinéad O’Brien", "Sinead O'Brien", "sinead obrien", "Sinead O Brien", "Sinead O`Brien", "Sinead O´Brien", "Sinead OʼBrien"},
		{"Strauß", "STRAUSS", "STRAUẞ"},
		{"Søren Kierkegård", "Soeren Kierkegaard", "soren kierkegard", "Sören Kierkegard"},
		{"Łukasz Wałęsa", "Lukasz Walesa"},
		{"Đoković", "Djokovic", "Dokovic"},
		{"IŞIK İpek", "Işık ipek", "isik ipek"},
		{"Þóra Guðnadóttir", "Thora Gudnadottir"},
		{"Nguyễn Thị", "nguyen thi"},
		{"Chloë Lætitia", "Chloe Laetitia"},
		{"van der Berg", "Vanderberg", "Van Derberg"},
		{"Jo-Ellen", "JoEllen"},
		{"ΟΔΥΣΣΕΑΣ", "Οδυσσέας"},
		{"Семёнов", "СЕМЕНОВ"},
		{"山田 太郎", "山田太郎", "山田　太郎"},
		{"???", " ??? "},
	} {
		for _, name := range spellings {
			for _, query := range spellings {
				if !NewQuery(query).Matches(name) {
					t.Errorf("%q does not find %q", query, name)
				}
			}
		}
	}
}

func TestQueryNeedsWholeWords(t *testing.T) {
	for _, c := range []struct {
		query, name string
		want        bool
	}{
		{"Müller", "Jürgen Müller-Berg", true},
		{"berg jurgen", "Jürgen Müller-Berg", true},
		{"Brien", "Sinéad O’Brien", true},
		{"Müll", "Jürgen Müller-Berg", false},
		{"Miller", "Jürgen Müller-Berg", false},
		{"Hans Müller", "Jürgen Müller-Berg", false},
		{"O'Neill", "Sinéad O’Brien", false},
		{"-", "Müller-Berg", false},
		{"", "Berg", false},
		{"कमल", "कुमल", false},
		{"かき", "がき", false},
		{strings.Repeat("a ", maxWords+1), "a", false},
	} {
		if got := NewQuery(c.query).Matches(c.name); got != c.want {
			t.Errorf("%q finds %q: %v", c.query, c.name, got)
		}
	}
}

// TestAnyNameIsFound: an index of terms has whatever a query for the name, or for some of its words, needs.
func TestAnyNameIsFound(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		word := rapid.StringMatching(`\pL[aeoudjüß'\-\pL\pM\pS]{0,4}`).Filter(func(w string) bool { return Fold("x "+w) != "x" })
		words := rapid.SliceOfN(word, 1, 4).Draw(t, "words")
		name := strings.Join(words, " ")
		q := NewQuery(strings.Join(rapid.Permutation(words).Draw(t, "order")[rapid.IntRange(0, len(words)-1).Draw(t, "left out"):], " "))
		index := map[string]bool{}
		for term := range Terms(name) {
			index[string(term.Text)] = true
		}
		for _, anyOf := range q.Needs() {
			if !slices.ContainsFunc(anyOf, func(term []byte) bool { return index[string(term)] }) {
				t.Fatalf("the index of %q has none of %q", name, anyOf)
			}
		}
		if !q.Matches(name) {
			t.Fatalf("%q is not found", name)
		}
	})
}

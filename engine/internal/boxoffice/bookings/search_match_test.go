package bookings

import (
	"slices"
	"strings"
	"testing"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/spelling"
)

// TestEveryPartOfANameFindsIt also shows that mayBeIn passes over no match.
func TestEveryPartOfANameFindsIt(t *testing.T) {
	for _, name := range []string{"Jürgen Groß-MUELLER", "Seán O’Brien", "Æsa Đorđević", "Jose\u0301 Nguyễn", "Οδυσσέας", "Наталья", "山田 太郎", "김민준", "Ｆｕｌｌ ﬁt", "=1+1", "???"} {
		for _, whole := range strings.Fields(spelling.Fold(name)) {
			letters := []rune(whole)
			for from := range letters {
				for to := from + 1; to <= len(letters); to++ {
					if piece := string(letters[from:to]); !wordsOf(piece).areIn(&boxoffice.Order{BuyerName: name}) {
						t.Errorf("%q does not find %q", piece, name)
					}
				}
			}
		}
		if order := (&boxoffice.Order{BuyerName: name}); !wordsOf(name).areIn(order) || wordsOf(name+" zz").areIn(order) {
			t.Errorf("%q is not found by exactly its words", name)
		}
	}
}

func TestSeatsAreNamedByTheirLabels(t *testing.T) {
	c := &chart.Chart{Categories: []chart.Category{{Name: "all"}}}
	row := func(name string, numbers ...string) chart.Row {
		r := chart.Row{Name: name}
		for _, n := range numbers {
			id, number, _ := strings.Cut(n, "=")
			r.Seats = append(r.Seats, chart.Seat{SeatID: id, Number: number, Category: "all"})
		}
		return r
	}
	c.Sections = []chart.Section{
		{Name: "Stalls", Rows: []chart.Row{row("A", "a=3", "b=13"), row("1", "c=12"), row("11", "d=2")}},
		{Name: "Block 1", Rows: []chart.Row{row("A", "e=3"), row("1", "f=2b")}},
	}
	x := chart.NewIndex(c)
	for text, want := range map[string]string{
		"A3": "ae", "row a, seat 3": "ae", "stalls A-3": "a", "Block 1 A 3": "e", "1 12": "c", "11/2": "d", "1 1 2B": "f", "d": "d", "3": "", "112": "", "circle A 3": "",
	} {
		if got := seatsNamed(x, text); !slices.Equal(got, strings.Split(want, "")) {
			t.Errorf("%q names %q, want %q", text, got, want)
		}
	}
}

package charts

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/usherhq/usher/engine/chart"
)

func TestAlmostTheSame(t *testing.T) {
	seat := func(id, number, more string) string {
		return `{"seat_id":"` + id + `","number":"` + number + `","category":"gold"` + more + `}`
	}
	checkShown(t, `{"categories":[{"name":"gold"},{"name":"Gold "},{"name":"silver"}],"sections":[
		{"name":"Left","rows":[{"name":"a","seats":[`+seat("1", "", "")+`,`+seat("2", "", "")+`]},{"name":"A","seats":[`+seat("3", "1", "")+`]}]},
		{"name":"LEFT","rows":[{"name":"a","seats":[`+seat("4", "3", `,"x":1,"y":1`)+`,`+seat("5", "2", `,"x":1,"y":1`)+`]}]}]}`,
		[]string{"1|Left|a|", "2|Left|a|", "3|Left|A|1", "4|LEFT|a|3", "5|LEFT|a|2"},
		`categories[1].name: category "Gold " differs from "gold" in white space, letter case or punctuation only`,
		`sections[1].name: section "LEFT" differs from "Left"`,
		`sections[0].rows[1].name: row "A" of section "Left" differs from "a"`,
		`sections[0].rows[0].seats[0].number: the seat has no number, so its ticket names the row only (seats without a number: 2)`,
		`sections[1].rows[0].seats[1]: has the same position as sections[1].rows[0].seats[0]`)
}

func TestSeatFarOffItsRow(t *testing.T) {
	checkShown(t, "seat_id,section,row,number,category,x,y\n1,S,A,1,c,10,0\n2,S,A,2,c,20,0\n3,S,A,3,c,300,0\n4,S,A,4,c,40,0\n5,S,A,5,c,50,0\n6,S,A,6,c,110,0\n",
		[]string{"1|S|A|1", "2|S|A|2", "4|S|A|4", "5|S|A|5", "6|S|A|6", "3|S|A|3"}, "line 4: is far from the other seats of its row, at 300, 0")
}

func TestSimilarProblemsAreGrouped(t *testing.T) {
	var lines strings.Builder
	for i := range 1_000 {
		fmt.Fprintf(&lines, "%d,S,A,%d,c\n", i, i%10)
	}
	_, err := Read([]byte(csvHead+lines.String()), "csv", "")
	bad, ok := errors.AsType[*chart.BadChart](err)
	if !ok {
		t.Fatal(err)
	}
	// 990 seats repeat one of ten. The third problem stands for all but the first two of these.
	groups := Group(bad.Problems)
	if n := len(groups); n != 3 || !strings.Contains(groups[0].Problem, "; 98 more like it, in lines 22, 32,") || !strings.Contains(groups[2].Problem, "; 791 more") {
		t.Errorf("%d problems, the last %v", n, groups[n-1])
	}
}

// Half-width and full-width letters look the same, as do accents written as one character or two.
func TestSameLetters(t *testing.T) {
	checkShownWith(t, withDuplicates, csvHead+"1,S,A,1,Stalls\n2,S,A,1.,Stalls.\n3,S,A,1.1,Stalls\n", []string{"1|S|A|1", "2|S|A|1.", "3|S|A|1.1"},
		`line 3: category "Stalls." differs from "Stalls"`)
	checkShownWith(t, withDuplicates, csvHead+"1,Ｓ１,A,1,x\n2,S1,A,1,x\n3,Re\u0301gie,A,1,x\n4,Régie,A,1,x\n",
		[]string{"1|Ｓ１|A|1", "2|S1|A|1", "3|Régie|A|1", "4|Régie|A|1"}, `line 3: section "S1" differs from "Ｓ１"`)
}

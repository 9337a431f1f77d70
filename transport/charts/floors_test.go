package charts

import (
	"cmp"
	"slices"
	"strings"
	"testing"

	"github.com/usherhq/usher/engine/chart"
)

// floorsAndViews reads a file, and lists "id|section|floor|view" of each seat, and "id|floor" of each area.
func floorsAndViews(t *testing.T, data string) (c *chart.Chart, list []string, warnings string) {
	t.Helper()
	r, err := Read([]byte(data), "", "")
	if err != nil {
		t.Fatal(err)
	}
	for _, s := range r.Chart.Sections {
		for _, row := range s.Rows {
			for _, seat := range row.Seats {
				list = append(list, strings.Join([]string{seat.SeatID, s.Name, s.Floor, r.Chart.Address(cmp.Or(seat.View, row.View, s.View))}, "|"))
			}
		}
	}
	for _, a := range r.Chart.Areas {
		list = append(list, a.AreaID+"|"+a.Floor)
	}
	for _, w := range r.Warnings {
		warnings += w.String() + "\n"
	}
	return r.Chart, list, warnings
}

func TestFloorsAndViewsOfFiles(t *testing.T) {
	sioFloor := func(row, more string) string {
		return `{"height":50,` + more + `"rows":[{"label":"` + row + `","categoryKey":1,"seats":[{"label":"1","x":1,"y":2,"viewFromYourSeatImage":null}]}]}`
	}
	for name, c := range map[string]struct {
		data, warning string
		want          []string
	}{
		"beside a section": {
			"Floor,Section,Row,Seat,Category,Capacity\nGround,Left,A,1,c,\nBalcony,Left,A,1,c,\nBALCONY,Bar,,,c,20\n", `column "Floor" names the floors`,
			[]string{"Ground_Left-A-1|Ground Left|Ground|", "Balcony_Left-A-1|Balcony Left|Balcony|", "BALCONY_Bar|Balcony"},
		},
		"in German, with merged cells": {
			"Block;Etage / Floor;Reihe;Platz;PK\r\nA;EG;1;1;c\r\nB;;1;1;c\r\nC;OG;1;1;c\r\n", `line 3: the floor is empty: "EG" was copied from the line above, but is not part of the name of section "B"`,
			[]string{"A_EG-1-1|A EG|EG|", "B-1-1|B|EG|", "C_OG-1-1|C OG|OG|"},
		},
		"merged cells that put a section on two floors": {
			"Floor,Section,Row,Seat,Category\n1,L,A,1,c\n,R,A,1,c\n2,L,B,1,c\n,R,B,1,c\n", `line 5: section "R" is on two floors, so the chart has no floors`,
			[]string{"1_L-A-1|1 L||", "2_L-B-1|2 L||", "R-A-1|R||", "R-B-1|R||"},
		},
		"numbers with a point": {
			"Level,Block,Row,Seat,Category\n1.0,L,A,1,c\n1,R,A,1,c\n2.0,L,A,1,c\n", "names the floors",
			[]string{"1_L-A-1|1 L|1|", "1_R-A-1|1 R|1|", "2_L-A-1|2 L|2|"},
		},
		"in place of a section": {"Level,Row,Seat,Category\n1,A,1,c\n2,A,1,c\n", "", []string{"1-A-1|1||", "2-A-1|2||"}},
		"one floor":             {"Level,Block,Row,Seat,Category\n1,L,A,1,c\n1,R,A,1,c\n", "combined", []string{"1_L-A-1|1 L||", "1_R-A-1|1 R||"}},
		"called area":           {"Area,Block,Row,Seat,Category\n1,L,A,1,c\n2,L,A,1,c\n", "combined", []string{"1_L-A-1|1 L||", "2_L-A-1|2 L||"}},
		"not in each line": {
			"Block,Level,Row,Seat,Category\nL,,A,1,c\nL,1,A,1,c\nL,2,A,1,c\n", "line 2: the floor is empty",
			[]string{"L-A-1|L||", "L_1-A-1|L 1||", "L_2-A-1|L 2||"},
		},
		"views": {
			"Section,Row,Seat,Category,Foto\nL,A,1-2,c,/a.jpg\nL,B,1,c,https://example.com/b.jpg\nL,B,2,c,\n", "",
			[]string{"L-A-1|L||/a.jpg", "L-A-2|L||/a.jpg", "L-B-1|L||https://example.com/b.jpg", "L-B-2|L||"},
		},
		"remarks on the view": {
			"Section,Row,Seat,Category,View\nL,A,1,c,good\n", `line 2: view "good" is not an image URL`, []string{"L-A-1|L||"},
		},
		"remarks beside pictures": {
			"Section,Row,Seat,Category,View,Photo\nL,A,1,c,good,\nL,A,2,c,,/a.jpg\n", `were ignored: "View"`, []string{"L-A-1|L||", "L-A-2|L||/a.jpg"},
		},
		"a view of standing room": {
			"Section,Row,Seat,Category,Capacity,View\nPit,,,c,20,/a.jpg\n", "line 2: a standing area cannot have a view", []string{"Pit|"},
		},
		"seats.io": {
			`{` + sioCategories + `,"subChartFloors":[` + sioFloor("A", `"floorName":"1","floorDisplayName":"Stalls",`) + `,` + sioFloor("B", `"floorName":"OG",`) + `,` + sioFloor("C", "") + `]}`, "",
			[]string{"A-1|Main (Stalls)|Stalls|", "B-1|Main (OG)|OG|", "C-1|Main (3)|3|"},
		},
		"seats.io, one floor with a picture": {
			`{` + sioCategories + `,"subChartFloors":[` + strings.Replace(sioFloor("A", `"floorName":"1",`), "null", `{"a":1}`, 1) + `]}`, "viewFromYourSeatImage: was ignored",
			[]string{"A-1|Main||"},
		},
		"seats.io, a table with a picture": {
			`{` + sioCategories + `,"subChart":{"tables":[{"label":"T","categoryKey":1,"viewFromYourSeatImage":{"a":1},"seats":[{"label":"1"}]}]}}`, "viewFromYourSeatImage: was ignored",
			[]string{"T-1|Main||"},
		},
		"seats.io, an area with a picture": {
			`{` + sioCategories + `,"subChart":{"generalAdmissionAreas":[{"label":"Pit","capacity":9,"categoryKey":1,"viewFromYourSeatImage":{"a":1}}]}}`, "viewFromYourSeatImage: was ignored",
			[]string{"Pit|"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			_, got, warnings := floorsAndViews(t, c.data)
			if !slices.Equal(got, c.want) || !strings.Contains(warnings, c.warning) || c.warning == "" && warnings != "" {
				t.Errorf("got %q\nwant %q\nwarnings: %s", got, c.want, warnings)
			}
		})
	}
}

func TestMergedCellsAreNamedAsTheCauseOfEqualSeats(t *testing.T) {
	for name, lines := range map[string]string{
		"floors":   "1,L,A,1,c\n,R,A,1,c\n2,L,A,1,c\n,R,A,1,c\n",
		"sections": "1,L,A,1,c\n1,,B,1,c\n1,R,A,1,c\n1,,B,1,c\n",
		"both":     "1,L,A,1,c\n,R,A,1,c\n,,B,1,c\n2,L,A,1,c\n,R,C,1,c\n,,B,1,c\n",
	} {
		if _, err := Read([]byte("Floor,Section,Row,Seat,Category\n"+lines), "", ""); err == nil || !strings.Contains(err.Error(), mergedCells) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestSeatsOfTwoFloorsDoNotHideEachOther(t *testing.T) {
	_, _, warnings := floorsAndViews(t, "Floor,Section,Row,Seat,Category,x,y\n1,L,A,1,c,0,0\n2,L,A,1,c,0,0\n2,R,A,1,c,0,0\n")
	if strings.Count(warnings, "hides") != 1 || !strings.Contains(warnings, "line 4: has the same position as line 3") {
		t.Error(warnings)
	}
}

func TestSharedViewsAreWrittenOnce(t *testing.T) {
	c, _, _ := floorsAndViews(t, "Section,Row,Seat,Category,View\nL,A,1-9,c,/l.jpg\nL,B,1-9,c,/l.jpg\nR,A,1-9,c,/a.jpg\nR,B,1-9,c,/b.jpg\n")
	if n := strings.Count(string(c.Encode()), `"view"`); n != 3 {
		t.Errorf("%d views: %s", n, c.Encode())
	}
}

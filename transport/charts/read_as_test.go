package charts

import (
	"fmt"
	"strings"
	"testing"

	"github.com/usherhq/usher/engine/chart"
)

func TestGuesses(t *testing.T) {
	no := new(false)
	yes := new(true)
	for name, c := range map[string]struct {
		data     string
		options  Options
		as, want string // want has the seats' ids, or "!" and a part of the error
	}{
		"two locations":      {"Stand,Sector,Row,Seat\nW,1,1,1-2\nW,2,1,1-3\n", Options{}, "section section row number ranges=true", "W_1-1-1 W_1-1-2 W_2-1-1 W_2-1-2 W_2-1-3"},
		"ranges in headings": {"L\nRow,Seat\nA,1-2\nR,\nA,1-3\n", Options{}, "row number headings=true ranges=true", "L-A-1 L-A-2 R-A-1 R-A-2 R-A-3"},
		"merged cells":       {"Block,Row,Seat\nL,A,9\n,B,1-2\nR,A,9\n,B,1-3\n", Options{}, "section row number ranges=true", "L-A-9 L-B-1 L-B-2 R-A-9 R-B-1 R-B-2 R-B-3"},
		"unknown location":   {"Vak,Row,Seat\nL,1,1-10\nR,1,1-12\n", Options{}, "ignore row number ranges=true", `!ignored ("Vak")`},
		"needless location":  {"Block,Zone,stand_name,Row,Seat\nL,a,W,A,1\nL,b,W,A,2\n", Options{}, "section ignore ignore row number", "L-A-1 L-A-2"},
		"one location":       {"section_id,Row,Seat\n7,A,1\n7,A,2\n", Options{}, "ignore row number", "A-1 A-2"},
		"a typing error":     {"Block,Zone,Row,Seat\n" + numbered("L,a,A,%d\n", 30) + "L,b,A,29\n", Options{}, "section ignore row number", "!duplicates seat"},
		"labels":             {"Row,Seat\nA,1-101\nA,1-102\nA,1-103\n", Options{}, "row number ranges=false", "A-1-101 A-1-102 A-1-103"},
		"said to be labels":  {"Row,Seat\nA,1-3\n", Options{Ranges: no}, "row number ranges=false", "A-1-3"},
		"said to be ranges":  {"Row,Seat\nA,1-1\nA,1-2\n", Options{Ranges: yes}, "row number ranges=true", "!duplicates seat"},
		"other lists":        {"Row,Seat\nA,1-2 / 5\nB,1 3 5 7\nC,1~2\nD,1/2\n", Options{}, "row number ranges=true", "A-1 A-2 A-5 B-1 B-3 B-5 B-7 C-1 C-2 D-1_2"},

		"database":        {"seat_id,seat_row,seat_number\nx,A,1\ny,B,1\n", Options{}, "seat_id row number", "x y"},
		"keys and names":  {"block_id,block_name,row_id,SeatRow,seat_col,category_id,category_name\n7,L,8,A,1,9,c\n7,L,8,A,2,9,c\n", Options{}, "ignore section ignore row number ignore category", "L-A-1 L-A-2"},
		"usual pairs":     {"id,seat_code,RowNumber,RowLabel,SeatNumber,SeatLabel,is_accessible\n1,k,1,A,1,A1,true\n", Options{}, "ignore seat_id ignore row number ignore accessible", "k"},
		"another pair":    {"Row,Seat,Chair\nA,1,2\n", Options{}, "row number ", "!both give"},
		"a risky column":  {"Row,Seat,Removed\nA,1,x\n", Options{}, "row number ", "!must not be sold"},
		"start and end":   {"row_code,start_seat,end_seat\nA,1,2\n", Options{}, "row number last_seat", "A-1 A-2"},
		"running number":  {"row_id,seat,category\n1,A1,c\n2,A2,c\n", Options{}, "ignore number category split=true", "A-1 A-2"},
		"unknown headers": {"Vak,Rij,Stoel\nL,A,1\nL,A,2\nL,A,3\n", Options{}, "ignore ignore ignore", "!no header"},
		"unknown row":     {"id,Rij,Seat\n1,A,1\n2,B,1\n", Options{}, "seat_id ignore number", `!"row" is missing`},

		"only seats":         {"Seat,Notes\nA1,door\nA2,\nB1,\nTotal: 3,\n", Options{}, "number ignore split=true", "A-1 A-2 B-1"},
		"empty columns":      {"Seat;;\nA1;;\n", Options{}, "number split=true", "A-1"},
		"only ids":           {"seat_id\nA1\nB1\n", Options{}, "seat_id split=true", "A1 B1"},
		"only numbers":       {"Seat\n1\n2.0\n", Options{}, "number", "1 2"},
		"other forms":        {"Seat\n12A\nRow 3 Seat 4\nR5S6\nB7a\n", Options{}, "number split=true", "3-4 5-6 12-A B-7a"},
		"row-seat":           {"Seat\n1-1\n1-2\n2-1\n", Options{}, "number ranges=false split=true", "1-1 1-2 2-1"},
		"with the section":   {"Seat\nStalls A1\nCircle-A-1\n", Options{}, "number split=true", "Stalls-A-1 Circle-A-1"},
		"headings":           {"Seat\nStalls\nA1\nCircle\nA1\n", Options{}, "number headings=true split=true", "Stalls-A-1 Circle-A-1"},
		"said to be remarks": {"Seat\nA1\nGangway\nB1\n", Options{Headings: no}, "number headings=false split=true", "A-1 B-1"},
		"a stray":            {"Seat\nA1\nA2-B4\n", Options{}, "number split=true", "!line 3"},
		"not split":          {"Seat\nA1\nSofa\n", Options{Split: no}, "number split=false", "A1 Sofa"},
		"guests":             {"Name,Town\nAnna,Ulm\n", Options{}, "number ignore split=true", `!"row" is missing`},
		"one column mapped":  {"Stoel\nA1\n", Options{Columns: map[string]string{"Stoel": "number"}}, "number split=true", "A-1"},
		"no header":          {"k,A,1\n", Options{}, "ignore ignore ignore", "!no header"},
		"numbered headings":  {"Seat,Row\nBlock 1,\n1,A\nBlock 2,\n1,A\n", Options{}, "number row headings=true", "Block_1-A-1 Block_2-A-1"},
		"a bare list":        {"A1\nA2\n", Options{}, "number split=true", "A-1 A-2"},
		"mapped by letters":  {"k,A,1\nl,A,2\n", Options{Columns: map[string]string{"column B": "row", "column C": "number"}}, "ignore row number", "A-1 A-2"},
	} {
		t.Run(name, func(t *testing.T) {
			r, as, err := Inspect(t.Context(), []byte(c.data), c.options)
			var said, ids []string
			for _, column := range as.Columns {
				said = append(said, column.Field)
			}
			for _, choice := range as.Choices {
				said = append(said, fmt.Sprintf("%s=%t", choice.Option, choice.Value))
			}
			if got := strings.Join(said, " "); got != c.as {
				t.Errorf("read as %s, want %s", got, c.as)
			}
			if cause, rejected := strings.CutPrefix(c.want, "!"); rejected && err != nil && strings.Contains(err.Error(), cause) {
				return
			} else if err != nil {
				t.Fatal(err)
			}
			eachID(r.Chart, func(_ chart.Place, id *string) { ids = append(ids, *id) })
			if got := strings.Join(ids, " "); got != c.want {
				t.Errorf("got %s, want %s", got, c.want)
			}
		})
	}
}

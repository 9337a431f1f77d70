package charts

import (
	"slices"
	"strings"
	"testing"

	"github.com/usherhq/usher/engine/chart"
)

const csvHead = "seat_id,section,row,number,category\n"

func TestCSVColumnsInAnyOrder(t *testing.T) {
	in := "\ufeffcategory,y,x,number,row,section,seat_id\r\nvip,2.5,1,1,A,Left,a1\r\n\r\nvip,2.5,11,2,A,Left,a2\r\n\"p,k\",9,4,1,B,Left,b1\r\n"
	c, err := Import([]byte(in), "csv", "")
	if err != nil {
		t.Fatal(err)
	}
	want := []chart.Category{{Name: "vip", Color: palette[0]}, {Name: "p,k", Color: palette[1]}}
	if !slices.Equal(c.Categories, want) {
		t.Errorf("categories %v", c.Categories)
	}
	s := c.Sections[0].Rows[0].Seats[1]
	if s.SeatID != "a2" || s.Number != "2" || *s.X != 11 || *s.Y != 2.5 || s.Category != "vip" {
		t.Errorf("seat %+v", s)
	}
	if c.Seats() != 3 || c.Sections[0].Rows[1].Seats[0].Category != "p,k" {
		t.Errorf("chart %+v", c)
	}
}

func TestBadCSV(t *testing.T) {
	for name, in := range map[string]struct {
		data string
		want []string
	}{
		"nothing":           {"", []string{"chart: is empty"}},
		"header only":       {csvHead, []string{"line 1: has no seat"}},
		"missing columns":   {"seat_id,section,row\n", []string{`line 1: "number" is missing`}},
		"column twice":      {"seat_id,section,row,number,category,row\n", []string{`line 1: "row" appears twice`}},
		"x alone":           {"seat_id,section,row,number,category,x\n", []string{"line 1: x and y must be used together"}},
		"too few fields":    {csvHead + "a,S,1,1,c\nb,S,1\n", []string{"line 3: has 3 fields; the header has 5"}},
		"too many fields":   {csvHead + "a,S,1,1,c\nb,S,1,1,5,c\n", []string{"line 3: has 6 fields; the header has 5: a cell that contains the separator"}},
		"duplicate id":      {csvHead + "a,S,1,1,c\n\nb,S,1,2,c\na,S,1,3,c\n", []string{`line 5: "a" is already the id at line 2`}},
		"bad id":            {csvHead + "a b,S,1,1,c\n,S,1,2,c\n", []string{`line 3: "" is not a valid id`}},
		"no category":       {csvHead + "a,S,1,1,\nb,S,1,2,c\n", []string{"line 2: the category is empty"}},
		"no section":        {csvHead + "a,,1,1,c\nb,S,1,2,c\n", []string{"line 2: section name is empty"}},
		"not a number":      {"seat_id,section,row,number,category,x,y\na,S,1,1,c,left,2\n", []string{`line 2: x "left" is not a number`}},
		"infinite":          {"seat_id,section,row,number,category,x,y\na,S,1,1,c,Inf,NaN\n", []string{`line 2: x "Inf" is not a number`, `line 2: y "NaN" is not a number`}},
		"half a place":      {"seat_id,section,row,number,category,x,y\na,S,1,1,c,1,\n", []string{"line 2: y is missing"}},
		"some places":       {"seat_id,section,row,number,category,x,y\na,S,1,1,c,1,1\nb,S,1,2,c,,\n", []string{"line 3: x and y are missing"}},
		"bare quote":        {csvHead + "a,S,1,1,c\nb,S\"x,1,2,c\nc,S,1,3,c\na,S,1,4,c\n", []string{`line 5: "a" is already`}},
		"open quote":        {csvHead + "a,S,1,1,c\nb,\"S\"x,1,2,c\na,S,1,4,c\n", []string{"line 3: quote (\") opens or closes", `line 4: "a" is already`}},
		"several on a line": {"seat_id,section,row,number,category,x,y\n,S,1,1,,left,2\nb,S,1,2,c,1,2\n", []string{"line 2: category is empty", "line 2: left", "line 2: is not a valid id"}},
		"control character": {csvHead + "a,S,1,\x07,c\n", []string{"line 2: number contains the control character U+0007"}},
		"unknown encoding":  {csvHead + "a,\xcf\xe0\xf0\xf2\xe5\xf0,1,1,c\n", []string{"line 2: not UTF-8"}},
		"long category":     {csvHead + "a,S,1,1,c\nb,S,1,2," + strings.Repeat("é", 129) + "\n", []string{"line 3: name has 129 characters"}},
	} {
		t.Run(name, func(t *testing.T) { checkRefused(t, in.data, "csv", in.want...) })
	}
}

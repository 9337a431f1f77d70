package charts

import (
	"fmt"
	"reflect"
	"strings"
	"testing"

	"github.com/usherhq/usher/engine/chart"
)

// TestUnderstood checks how tables in people's own words are read, and which warnings they cause.
func TestUnderstood(t *testing.T) {
	for name, in := range map[string]struct {
		data, want string
		warnings   []string
	}{
		"English":         {"Section;Row;Seat No.;Price category\nLeft;A;1;x\nLeft;A;2;x\n", "Left/A: 1=Left-A-1 2=Left-A-2", nil},
		"German":          {"Block;Reihe;Platz-Nr.;Preisgruppe\nLinks;1;7;x\n", "Links/1: 7=Links-1-7", nil},
		"French":          {"Catégorie;N° de place;Rangée;Étage\nx;7;C;Balcon\n", "Balcon/C: 7=Balcon-C-7", nil},
		"Spanish":         {"SECCIÓN;FILA;NÚM.;CATEGORÍA\nPlatea;3;9;x\n", "Platea/3: 9=Platea-3-9", nil},
		"two languages":   {"Secteur/Sektor;Rang / Reihe;Place / Platz;Prix / Preis\nA;1;2;x\n", "A/1: 2=A-1-2", nil},
		"words in cells":  {"Saal;Reihe;Platz;Kategorie\nParkett;Reihe 10;Platz 1;x\nParkett;Reihe 11;Platz 1;x\nParkett;Reihe 9;Platz 1;x\n", "Parkett/9: 1=Parkett-9-1; Parkett/10: 1=Parkett-10-1; Parkett/11: 1=Parkett-11-1", nil},
		"two sections":    {"Stand,Block,Row,Seat,Category\nNorth,101,1,1,x\nSouth,101,1,1,x\n", "North 101/1: 1=North_101-1-1; South 101/1: 1=South_101-1-1", []string{`line 1: columns "Stand", "Block" all give a seat's location`}},
		"own name counts": {"number,seat,section,row,category\n1,Nr 1,S,A,x\n", "S/A: 1=S-A-1", []string{`line 1: column "seat" was ignored: it duplicates "number"`}},
		"price":           {"Section,Row,Seat,Price,Category\nS,A,1,20 €,x\n", "S/A: 1=S-A-1", []string{`line 1: unrecognized columns were ignored: "Price"`}},
		"no category":     {"section,row,seat\n101,1,1\n", "101/1: 1=101-1-1", []string{`line 1: there is no category column: all seats are in "Standard"`}},
		"empty columns":   {"seat_id,section,row,number,category,notes\n,,A,1,,\n", "Main/A: 1=A-1", []string{`line 1: there is no section column`, `line 1: there is no category column`}},
		"empty and full":  {"zone,name,row,col,category\nA,,1,1,x\nA,,1,2,x\n", "A/1: 1=A-1-1 2=A-1-2", nil},
		"cinema":          {"Row,Column,Type\nA,1,VIP\nA,2,VIP\n", "Main/A: 1=A-1 2=A-2", []string{`line 1: there is no section column`}},
		"joined words":    {"Section,Row,Seat_Numbers,Pricing_Tier\nS,A,1-2,VIP\n", "S/A: 1=S-A-1 2=S-A-2", nil},
		"from and to":     {"Block;Reihe;von Platz;bis Platz;Anzahl;Preis\nL;1;1;2;2;PK1\n", "L/1: 1=L-1-1 2=L-1-2", nil},
		"for reading":     {"| Section | Row | Seat | Category |\n|---|:--|---|---|\n| L | A | 1 | x |\n", "L/A: 1=L-A-1", nil},
		"no section":      {"Row,Seat,Category\nA,1,x\n", "Main/A: 1=A-1", []string{`line 1: there is no section column`}},
		"headings":        {"Balcony\nRow,Seat,Category\nA,1,x\nSection: Stalls,,\nRow,Seat,Category\nA,1,x\n\n Boxes\nA,1,x\nprinted in May\n", "Balcony/A: 1=Balcony-A-1; Stalls/A: 1=Stalls-A-1; Boxes/A: 1=Boxes-A-1", []string{`line 4: there is no section column: headings such as "Stalls" were used as sections`}},
		"row in seat":     {"Section,Seat,Category\nS,A1,x\nS,A2,x\nS,B 1,x\n", "S/A: 1=S-A-1 2=S-A-2; S/B: 1=S-B-1", nil},
		"range with row":  {"Section,Seats,Category\nS,A1-A3,x\n", "S/A: 1=S-A-1 2=S-A-2 3=S-A-3", nil},

		"range":            {"section,row,number,category\nS,A,1-3,x\nS,B,2–6 even,x\nS,C,1 bis 2,x\nS,D,3-1,x\n", "S/A: 1=S-A-1 2=S-A-2 3=S-A-3; S/B: 2=S-B-2 4=S-B-4 6=S-B-6; S/C: 1=S-C-1 2=S-C-2; S/D: 3=S-D-3 2=S-D-2 1=S-D-1", nil},
		"range with words": {"section;row;seats;category\nS;A;Seats 1-2;x\nS;B;Nr. 3 bis 4;x\n", "S/A: 1=S-A-1 2=S-A-2; S/B: 3=S-B-3 4=S-B-4", nil},
		"odd from even":    {"section;row;number;category\nS;A;2-6 (odd);x\nS;B;01-03;x\nS;C;L1-L2;x\n", "S/A: 3=S-A-3 5=S-A-5; S/B: 01=S-B-01 02=S-B-02 03=S-B-03; S/C: L1=S-C-L1 L2=S-C-L2", nil},
		"list":             {"section;row;number;category\nS;A;1,3,5;x\nS;B;1-2, 4;x\n", "S/A: 1=S-A-1 3=S-A-3 5=S-A-5; S/B: 1=S-B-1 2=S-B-2 4=S-B-4", nil},
		"first and last":   {"section_name,row_name,seat_num,last_seat,num_seats,price\nS,A,1,3,3,x\nS,B,2,6,3,x\nS,C,7,7,1,x\n", "S/A: 1=S-A-1 2=S-A-2 3=S-A-3; S/B: 2=S-B-2 4=S-B-4 6=S-B-6; S/C: 7=S-C-7", nil},
		"hall's capacity":  {"section,row,seat,capacity,category\nS,A,1,800,x\nS,A,2,800,x\n", "S/A: 1=S-A-1 2=S-A-2", nil},
		"range of ids":     {"seat_id,section,row,number,category\nL-A-1-3,S,A,1-3,x\nB1-B2,S,B,1-2,x\n", "S/A: 1=L-A-1 2=L-A-2 3=L-A-3; S/B: 1=B1 2=B2", nil},
		"row-seat":         {"section,row,number,category\nS,1,1-1,x\nS,1,1-2,x\nS,2,2-1,x\nS,2,2-2,x\n", "S/1: 1-1=S-1-1-1 1-2=S-1-1-2; S/2: 2-1=S-2-2-1 2-2=S-2-2-2", []string{`line 2: numbers such as "1-1" were treated as single seats`}},
		"not a range":      {"section,row,number,category\nS,A,1-9 not 5,x\nS,B-D,1-2,x\n", "S/A: 1-9 not 5=S-A-1-9_not_5; S/B-D: 1=S-B-D-1 2=S-B-D-2", []string{`line 2: number "1-9 not 5" was treated as one seat`, `line 3: row "B-D" was treated as one row`}},
		"short end":        {"section,row,number,category\nS,A,101-99,x\n", "S/A: 101=S-A-101 100=S-A-100 99=S-A-99", []string{`line 2: number "101-99" was counted down`}},
		"merged stand":     {"stand,block,row,number,category\nW,1,A,1,x\n,2,A,1,x\n", "W 1/A: 1=W_1-A-1; 2/A: 1=2-A-1", []string{`line 1: columns`, `line 3: column "stand" is empty`}},
		"place of a range": {"section,row,number,category,x,y\nS,A,1-2,x,5,5\n", "S/A: 1=S-A-1 2=S-A-2", []string{`line 2: x and y were ignored: they give one position, but number "1-2" is 2 seats`}},

		"sorted by price":       {"section,row,number,category\nS,B,1,a\nS,A,2,a\nS,B,3,b\nS,A,1,b\nT,A,1,b\nS,B,2,c\n", "S/A: 1=S-A-1 2=S-A-2; S/B: 1=S-B-1 2=S-B-2 3=S-B-3; T/A: 1=T-A-1", nil},
		"sorted as text":        {"section,row,number,category\nS,1,1,x\nS,1,10,x\nS,1,2,x\nS,10,10,x\nS,10,9,x\nS,2,1,x\n", "S/1: 1=S-1-1 2=S-1-2 10=S-1-10; S/2: 1=S-2-1; S/10: 9=S-10-9 10=S-10-10", nil},
		"sections apart":        {"section,row,number,category\n102,1,1,x\n101,1,1,x\n102,1,2,y\n", "101/1: 1=101-1-1; 102/1: 1=102-1-1 2=102-1-2", nil},
		"block by block":        {"section,row,number,category\nS,B,9,x\nS,B,8,x\nS,A,5,x\nS,A,3,x\nS,B,7,x\nS,A,2,x\nS,A,4,x\n", "S/A: 5=S-A-5 3=S-A-3 2=S-A-2 4=S-A-4; S/B: 9=S-B-9 8=S-B-8 7=S-B-7", nil},
		"as they sit":           {"section,row,number,category\nS,2,5,x\nS,2,3,x\nS,2,1,x\nS,2,2,x\nS,2,4,x\nS,1,10,x\nS,1,9,x\n", "S/2: 5=S-2-5 3=S-2-3 1=S-2-1 2=S-2-2 4=S-2-4; S/1: 10=S-1-10 9=S-1-9", nil},
		"rows past Z":           {"section,row,number,category\nS,A,1,x\nS,AA,1,x\nS,B,1,x\n", "S/A: 1=S-A-1; S/B: 1=S-B-1; S/AA: 1=S-AA-1", nil},
		"nothing to sort them":  {"section,row,number,category\nS,A,left,x\nS,B,1,x\nS,A,aisle,x\n", "S/A: left=S-A-left aisle=S-A-aisle; S/B: 1=S-B-1", []string{`line 2: the seats of row "A"`}},
		"letter case":           {"section,row,number,category\nS,A,1,Stalls\nS,A,2,stalls \nS,A,3,STALLS\n", "S/A: 1=S-A-1 2=S-A-2 3=S-A-3", []string{`line 3: category "stalls" was treated as "Stalls": they differ in letter case only; 1 more like it`}},
		"merged cells":          {"section,row,number,category\nS,A,1,x\n,,2,x\n,B,1,x\n,,2,x\nBoxes,,1,x\n,,2,x\n", "S/A: 1=S-A-1 2=S-A-2; S/B: 1=S-B-1 2=S-B-2; Boxes/: 1=Boxes-1 2=Boxes-2", []string{`line 3: the section is empty: "S" was copied from the line above; 5 more like it`}},
		"numbers of a data set": {"section,row,number,category\n1.0,2.0,1.0,x\n1.0,2.0,2.0,x\n", "1/2: 1=1-2-1 2=1-2-2", nil},
		"first, last, count":    {"section,row,first seat,last seat,qty,category\n1.02E+02,1,1.0,5.0,3.0,x\n", "102/1: 1=102-1-1 3=102-1-3 5=102-1-5", nil},
		"full-width digits":     {"section,row,number,category\nS,１,１２,x\nS,1,2E+00,x\n", "S/1: 12=S-1-12 2=S-1-2", nil},
		"numbers with decimals": {"section,row,number,category\n1,2,1.0,x\n1,2,1.5,x\n", "1/2: 1.0=1-2-1.0 1.5=1-2-1.5", nil},
		"forced text":           {"section,row,number,category\nS,=\"007\",=\"01\",x\n", "S/007: 01=S-007-01", nil},
		"header on each page":   {"section,row,number,category\nS,A,1,x\nsection,row,number,category\nS,A,2,x\n", "S/A: 1=S-A-1 2=S-A-2", nil},
		"units":                 {"section,row,number,category,x,y\n,,-,,(m),m\nS,A,1,x,１．５,2\n", "S/A: 1=S-A-1", nil},
		"total with a category": {"section,row,number,category,capacity\nS,A,1-2,x,2\nTotal,,,x,2\n", "S/A: 1=S-A-1 2=S-A-2", []string{`line 3: "Total", "x", "2" is a total`}},
		"subtotals":             {"section,row,number,category,capacity\nS,A,1-2,x,2\nS,,,x Total,2\nSumme S,,,x,2\n", "S/A: 1=S-A-1 2=S-A-2", []string{`line 3: "S", "x Total", "2" is a total and was ignored; 1 more`}},
		"a sponsor's terrace":   {"section,row,number,category,capacity\nS,A,1-2,x,2\nTotal Energies,,,x,2\n", "S/A: 1=S-A-1 2=S-A-2", nil},
		"total on the right":    {"category,number,row,section\nx,1,A,S\n,1,,Summe\n", "S/A: 1=S-A-1", []string{`line 3: "1", "Summe" is a total`}},
		"headings and remarks": {"section,row,number,category\nBalcony,,,\nS,A,1,x\nTotal: 1,,,\nprinted by Eva,,,\n", "S/A: 1=S-A-1",
			[]string{`line 4: "Total: 1" is a total`, `line 2: "Balcony" is not a seat and was ignored; 1 more like it`}},
	} {
		t.Run(name, func(t *testing.T) {
			r := mustRead(t, []byte(in.data))
			if got := shape(r.Chart); got != in.want {
				t.Errorf("got  %s\nwant %s", got, in.want)
			}
			if len(r.Warnings) != len(in.warnings) {
				t.Fatalf("warnings %v", r.Warnings)
			}
			for i, w := range r.Warnings {
				if !strings.HasPrefix(w.String(), in.warnings[i]) {
					t.Errorf("warning %q, want %q", w, in.warnings[i])
				}
			}
		})
	}
}

func TestNotUnderstood(t *testing.T) {
	const head = "section,row,number,category\n"
	for name, in := range map[string]struct {
		data string
		want []string
	}{
		"no header":            {"Left,A,1,Stalls\nLeft,A,2,Stalls\n", []string{`line 1: no header was found: seats must be listed below a line`}},
		"no number":            {"section,row,category\nS,A,x\n", []string{`line 1: column "number" is missing`}},
		"words in a text":      {"no,x\nx,no\n", []string{`line 1: no header was found`}},
		"two numbers":          {"section,row,Seat,Seat no.,category\nS,A,1,1,x\n", []string{`line 1: columns "Seat" and "Seat no." both give the number`}},
		"range with one id":    {csvHead + "A-1,A,1,1-8,Premium\n", []string{`line 2: expands to 8 seats, "1" to "8", but there is only one seat_id, "A-1": remove`}},
		"long range":           {head + "S,A,1-99999,x\n", []string{`line 2: expands to 99999 seats; the maximum per cell is 2000`}},
		"wrong count":          {"section,row,from,to,qty,category\nS,A,1,8,7,x\n", []string{`line 2: number "1-8" expands to 8 seats, but "qty" says 7`}},
		"first and count":      {"section,row,seat,capacity,category\nS,A,1,8,x\nS,B,1,9,x\n", []string{`line 1: column "capacity" seems to give the number of seats per row`}},
		"seats per row":        {"Section,Level,Row,Seats_Per_Row\nA,orchestra,1,8\n", []string{`line 1: column "Seats_Per_Row" seems to give the number of seats per row`}},
		"drawing":              {"Stage;;;\n;1;2;3\nA;x;x;x\nB;x;;x\nC;x;x;x\n", []string{`line 2: this looks like a drawing of the hall`}},
		"count":                {"section,row,seats,category\nS,A,24,x\nS,B,26,x\n", []string{`line 1: column "seats" seems to give the number of seats per row`}},
		"date":                 {head + "S,A,1-Feb,x\nS,01.03.2026,1,x\nS,A,2026-02-01,x\nS,Feb-32,5,x\n", []string{`line 2: number "1-Feb" is a date`, `line 3: row "01.03.2026" is a date`, `line 4: number "2026-02-01" is a date`, `line 5: row "Feb-32" is a date`}},
		"shortened":            {csvHead + "1.23E+12,S,A,1,x\nb,S,A,1.00E+03,x\n", []string{`line 2: seat_id "1.23E+12" is a number that a spreadsheet has truncated`, `line 3: number "1.00E+03" is a number that`}},
		"largest exponent":     {head + "S,A,1E+9223372036854775807,x\n", []string{`line 2: number "1E+9223372036854775807" is a number that`}},
		"error":                {head + "S,#REF!,1,x\n", []string{`line 2: row "#REF!" is a placeholder for an error`}},
		"heading in between":   {"section,row,number,category\nS,A,1,x\nBalcony,,,\n,A,1,x\n", []string{`line 3: "Balcony" is not a seat. If it is the section`, `line 4: duplicates seat "S-A-1"`}},
		"neither yes nor no":   {"section,row,number,category,accessible\nS,A,1,x,perhaps\n", []string{`line 2: accessible "perhaps" is neither yes nor no`}},
		"twice":                {"row,seat,category\nA,1,x\nA,2,x\nA,1,x\n", []string{`line 4: duplicates seat "A-1" at line 2`}},
		"no category":          {head + "S,A,1,\nS,A,2,x\n", []string{`line 2: the category is empty`}},
		"thousands or decimal": {"section;row;number;category;x;y\nS;A;1;x;1,234;5,678\n", []string{`line 2: x "1,234" could mean 1234 or 1.234`, `line 2: y "5,678" could mean 5678 or 5.678`}},
		"line of megabytes":    {head + strings.Repeat("x", 2<<20), []string{"line 2: is longer than 1024 KiB"}},
	} {
		t.Run(name, func(t *testing.T) { checkRefused(t, in.data, "csv", in.want...) })
	}
}

// Earlier versions refused these clear tables, or sold a seat for nothing because its category ended in a space.
func TestOrdinaryTables(t *testing.T) {
	const seats = "L-A-1,Left,A,1,Stalls\nL-A-2,Left,A,2,Stalls\n"
	want := mustRead(t, []byte(csvHead+seats))
	for name, data := range map[string]string{
		"blank rows":     csvHead + seats + ",,,,\n",
		"extra column":   "seat_id,section,row,number,category,notes\nL-A-1,Left,A,1,Stalls,\nL-A-2,Left,A,2,Stalls,\n",
		"semicolons":     "\ufeff" + strings.ReplaceAll(csvHead+seats, ",", ";"),
		"title":          "Town Hall 2026,,,,\n" + csvHead + seats,
		"upper case":     strings.ToUpper(csvHead) + seats,
		"trailing space": csvHead + "L-A-1,Left,A,1,Stalls\nL-A-2,Left,A,2,Stalls \n",
	} {
		if got := mustRead(t, []byte(data)); string(got.Chart.Encode()) != string(want.Chart.Encode()) {
			t.Errorf("%s: %s", name, got.Chart.Encode())
		}
	}
}

func TestCoordinatesAsSpreadsheetsWriteThem(t *testing.T) {
	for cells, want := range map[string]string{
		"1.5;2":                   "1.5 2",
		"1,5;0,25":                "1.5 0.25",
		"1.234,5;-2.000":          "1234.5 -2000", // with decimal commas, points separate thousands
		"1,234.5;2,000":           "1234.5 2000",
		"1 234,5;−2\u00a0000":     "1234.5 -2000",
		"1'234.5;2’000":           "1234.5 2000",
		"1.234;5.678":             "1.234 5.678",
		"0,125;0,250":             "0.125 0.25",
		"1,234,567;1,000":         "1.234567e+06 1000",
		"100,125;99,5":            "100.125 99.5",
		"1\u202f234\u202f567;2,5": "1.234567e+06 2.5",
	} {
		r := mustRead(t, []byte("section;row;number;category;x (m);y (m)\nS;A;1;x;"+cells+"\n"))
		seat := r.Chart.Sections[0].Rows[0].Seats[0]
		if got := fmt.Sprint(*seat.X, *seat.Y); got != want {
			t.Errorf("%s: %s, want %s", cells, got, want)
		}
	}
}

// A column of seat types marks some seats. It is also the category if no other column is.
func TestSeatTypes(t *testing.T) {
	r := mustRead(t, []byte("section,row,seat,type,price\nS,1,1,regular,2500\nS,1,2,wheelchair,1200\n"))
	seats := r.Chart.Sections[0].Rows[0].Seats
	if seats[0].Accessible || !seats[1].Accessible || seats[1].Category != "1200" || len(r.Warnings) != 1 {
		t.Errorf("%+v, %v", seats, r.Warnings)
	}
	r = mustRead(t, []byte("section,row,seat,type\nS,1,1,regular\nS,1,2,companion\n"))
	seats = r.Chart.Sections[0].Rows[0].Seats
	if !seats[1].Companion || seats[1].Category != "companion" || len(r.Warnings) != 0 {
		t.Errorf("%+v, %v", seats, r.Warnings)
	}
}

// A line with a number of places, but without a row and a seat, is standing room.
func TestStandingRoom(t *testing.T) {
	r := mustRead(t, []byte("section,row,seat,capacity,category\nPit,,,500,x\nS,1,1,,y\nLawn,,,90,z\n"))
	if got := shape(r.Chart); got != "S/1: 1=S-1-1" {
		t.Error(got)
	}
	want := []chart.Area{{AreaID: "Pit", Name: "Pit", Capacity: 500, Category: "x"}, {AreaID: "Lawn", Name: "Lawn", Capacity: 90, Category: "z"}}
	for i, a := range r.Chart.Areas {
		a.X = nil
		a.Y = nil
		if !reflect.DeepEqual(a, want[i]) {
			t.Errorf("%+v", a)
		}
	}
	checkRefused(t, "section,row,seat,capacity,category\nPit,,,2000000,x\nPit,,,5,y\n", "csv", `line 3: duplicates seat "Pit" at line 2`, "line 2: capacity 2000000 is not between")
}

func TestListOfAreas(t *testing.T) {
	for data, want := range map[string]string{
		"section,capacity,category\nFloor,300,std\nBalcony,0,vip\n":                 "Floor 300 std, Balcony 0 vip",
		"The Club\n\nAREA;CAPACITY\nFloor;1.200\n\nBalcony;40,0\nTotal;1.240\n":     "Floor 1200 Standard, Balcony 40 Standard",
		"section,row,seat,capacity\nFloor,,,300\n":                                  "Floor 300 Standard",
		"name,capacity,category\nFloor,300,std\n":                                   "Floor 300 std",
		"name,capacity\nFloor,300\n":                                                "Floor 300 Standard",
		"room,capacity,category\nStudio,12,std\n":                                   "Studio 12 std",
		"category,quantity\nVIP,20\nGeneral,\"2,050\"\n":                            "VIP 20 VIP, General 2050 General",
		"section,row,seat,capacity,category\nS,1,1,,x\nPit,,,2.050,x\nLawn,,,0,x\n": "Pit 2050 x, Lawn 0 x",
	} {
		var got []string
		for _, a := range mustRead(t, []byte(data)).Chart.Areas {
			got = append(got, fmt.Sprint(a.Name, " ", a.Capacity, " ", a.Category))
		}
		if strings.Join(got, ", ") != want {
			t.Errorf("%q gives %q, want %s", data, got, want)
		}
	}
	checkRefused(t, "section;capacity;category\nA;2.000;x\nB;;x\nC;2,5;x\n;9;x\nD;-1;x\n", "csv",
		"line 2: may be 2 or 2000", `line 3: "" is not a whole number`, `line 4: "2,5" is not a whole number`, "line 5: has no name", "line 6: capacity -1 is not between")
	checkRefused(t, "section,capacity\n"+numbered("Pitch %d,1\n", chart.MaxAreas+1), "csv", "line 2050: a chart may have 2048 areas")
}

func TestMarksInAnyWords(t *testing.T) {
	r := mustRead(t, []byte("section,row,number,category,Wheelchair,Begleitperson,Vue réduite\n"+
		"S,A,1,x,x,,\nS,A,2,x,nein,ja,0\nS,A,3,x,FALSE,no,Oui\nS,A,4,x,✓,-,1\nS,A,5,x,companion,,sí\nS,A,6,x,Rollstuhl,wahr,\n"))
	var got []string
	for _, s := range r.Chart.Sections[0].Rows[0].Seats {
		mark := ""
		for i, has := range []bool{s.Accessible, s.Companion, s.RestrictedView} {
			if has {
				mark += "acr"[i : i+1]
			}
		}
		got = append(got, mark)
	}
	if want := "a c r ar cr ac"; strings.Join(got, " ") != want {
		t.Errorf("%v, want %v", got, want)
	}
}

// Without a category, such a line may as well be the sum of a section's seats.
func TestStandingRoomWithoutCategoryIsExplained(t *testing.T) {
	for _, lines := range []string{"A,1,1,\nPit,,,2\n", "Pit,,,2\nA,1,1,\n"} {
		_, got, warnings := floorsAndViews(t, "section,row,number,capacity\n"+lines)
		if len(got) != 1 || !strings.Contains(warnings, "If it is standing room, give it a category") {
			t.Errorf("%q gives %q and the warnings\n%s", lines, got, warnings)
		}
	}
}

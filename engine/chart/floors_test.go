package chart

import (
	"slices"
	"strings"
	"testing"
	"unsafe"
)

// house is canonical. Its floors lie over each other.
const house = `{"name":"House","categories":[{"name":"c","color":""}],"sections":[` +
	`{"name":"Stalls","floor":"Ground","view":"https://example.com/stalls.jpg","x":0,"y":0,"rows":[{"name":"A","view":"/a.jpg","seats":[` +
	`{"seat_id":"s1","number":"1","category":"c","x":0,"y":0},{"seat_id":"s2","number":"2","category":"c","x":10,"y":0,"view":"/a.jpg"}]}]},` +
	`{"name":"Circle","floor":"Balcony","x":0,"y":0,"rows":[{"name":"A","seats":[{"seat_id":"c1","number":"1","category":"c","x":0,"y":0,"view":"/c.jpg"}]}]}],` +
	`"areas":[{"area_id":"bar","name":"Bar","capacity":5,"category":"c","floor":"Cellar","x":0,"y":0}]}`

func decoded(t *testing.T, text string) *Chart {
	t.Helper()
	c, err := Decode([]byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func TestFloorsAndViewsAreKept(t *testing.T) {
	c := decoded(t, house)
	if err := c.Validate(); err != nil || string(c.Encode()) != house {
		t.Errorf("%v\n%s", err, c.Encode())
	}
	if got := c.Floors(); !slices.Equal(got, []string{"Ground", "Balcony", "Cellar"}) || len(c.Views) != 3 {
		t.Errorf("floors %q, views %q", got, c.Views)
	}
	grown, err := NewGrown(NewIndex(makeChart(3, numbered))).Grow(NewIndex(c), nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	x := grown.Index()
	n, _ := x.Find("c1")
	if floor, view := x.Shown().Floor(x.Place(n)), x.Chart().Address(x.Seat(n).View); floor != "Balcony" || view != "/c.jpg" {
		t.Errorf("in a chart that has grown: floor %q, view %q", floor, view)
	}
}

func TestViewsNeedNoMemory(t *testing.T) {
	if seat, row := unsafe.Sizeof(Seat{}), unsafe.Sizeof(Row{}); seat > 72 || row > 48 {
		t.Errorf("a seat has %d bytes, a row %d", seat, row)
	}
}

func TestBadFloorsAndViews(t *testing.T) {
	c := decoded(t, strings.NewReplacer(`"floor":"Balcony",`, "", `"Cellar"`, `"Cel\tlar"`, "/a.jpg", "a.jpg").Replace(house))
	c.Sections[1].View = 9
	checkProblems(t, c.Validate(), `sections[0].rows[0].view: "a.jpg" is not an image URL`, "sections[1].view: not one of the chart's 3",
		"sections[1].floor: floor is missing", "areas[0].floor: control character")
}

func TestAddressesOfViews(t *testing.T) {
	longest := "/" + strings.Repeat("a", MaxView-1)
	for _, good := range []string{"https://example.com/a.jpg?w=800", "HTTP://example.com:8080/a", "/Blick vom Balkon ü.jpg", longest} {
		if err := CheckView(good); err != nil {
			t.Errorf("%q: %v", good, err)
		}
	}
	for _, bad := range []string{
		"javascript:alert(1)", "data:image/png;base64,AAAA", "file:///a.jpg", "ftp://example.com/a", "a.jpg", "//example.com/a.jpg", "///example.com",
		`/\example.com/a.jpg`, "/\t/example.com", " https://example.com", "https:example.com", "https://:80/a", "https://ann:secret@example.com/a", longest + "a",
	} {
		if CheckView(bad) == nil {
			t.Errorf("%q is taken", bad)
		}
	}
}

func TestLayoutOfFloors(t *testing.T) {
	c := makeChart(4500, func(i int) string { return []string{"Left", "Centre", "Right"}[i] })
	c.Sections[0].Floor = "Ground"
	c.Sections[1].Floor = "Balcony"
	c.Sections[2].Floor = "Ground"
	c.Areas = []Area{{AreaID: "pit", Capacity: 1, Category: "front", Floor: "Ground"}}
	c.Layout()
	left := c.Sections[0]
	centre := c.Sections[1]
	right := c.Sections[2]
	if *left.Y != *right.Y || *centre.Y <= *left.Y {
		t.Errorf("the balcony is not behind the ground floor: y %v, %v, %v", *left.Y, *centre.Y, *right.Y)
	}
	if y := *c.Areas[0].Y; y <= *left.Y || y >= *centre.Y {
		t.Errorf("the area is not just below its own floor: y %v", y)
	}

	c = decoded(t, strings.Replace(house, `"x":10,"y":0`, `"x":10,"y":5000`, 1))
	c.Sections = append(c.Sections, Section{Name: "Box", Floor: "Balcony", Rows: []Row{{Seats: []Seat{{SeatID: "b"}}}}})
	c.Layout()
	if y := *c.Sections[2].Y; y <= 0 || y > 100 {
		t.Errorf("a section without positions is not just below its own floor: y %v", y)
	}
}

//go:build slow

package season

import (
	"fmt"
	"net/http"
	"strings"
	"time"
)

// nights is how many events the season has.
const nights = 30

// night is the number of an event in the season, from 0.
type night int

// The nights on which something special happens. All nights but the last three are in the house.
const (
	premiere night = iota // the doors open for it
	priceNight
	moveNight

	soldOutNight night = nights - 3 // in the studio
	resaleNight  night = nights - 2 // in the studio
	galaNight    night = nights - 1 // in the arena
)

// firstDay is the day of the premiere. It is always ahead, so that no sale has ended.
var firstDay = time.Now().UTC().AddDate(0, 2, 0)

func (n night) date() string { return firstDay.AddDate(0, 0, int(n)).Format(time.DateOnly) }
func (n night) id() string   { return "theatre:" + n.date() + ":19:30" }
func (n night) path() string { return "/v1/events/" + n.id() }

func (n night) chart() string {
	switch n {
	case soldOutNight, resaleNight:
		return "studio"
	case galaNight:
		return "arena"
	}
	return "house"
}

// pit is the standing area of the house.
const pit = "pit"

// categories has the category of a seat by the first letter of its id.
var categories = map[byte]string{'S': "stalls", 'C': "circle", 'p': "standing"}

// listPrices are the prices at the start of the season, in cents by category.
var listPrices = map[string]int64{"stalls": 4500, "circle": 2900, "standing": 1500}

// listPrice returns what a seat or a place in the pit costs at the start of the season.
func listPrice(id string) int64 { return listPrices[categories[id[0]]] }

// rowLength is how many seats a row has in the house and in the arena.
const rowLength = 20

// seats returns the ids of n seats of a row, such as S1-3 and S1-4.
func seats(row string, first, n int) (ids []string) {
	for i := range n {
		ids = append(ids, fmt.Sprintf("%s-%d", row, first+i))
	}
	return ids
}

// stallsSeat returns the id of the ith seat of the stalls, counted row by row from 0.
func stallsSeat(i int) string { return fmt.Sprintf("S%d-%d", 1+i/rowLength, 1+i%rowLength) }

// row is a row of a chart. Its section is named after its category.
type row struct {
	name string
	ids  []string
}

func rows(letter string, n, length int) (all []row) {
	for i := range n {
		name := fmt.Sprint(letter, i+1)
		all = append(all, row{name: name, ids: seats(name, 1, length)})
	}
	return all
}

// storeChart stores a chart with the rows, and with a pit if that has a capacity.
func (th *theatre) storeChart(id string, rows []row, pitCapacity int) {
	var names, sections, areas []object
	for _, r := range rows {
		category := categories[r.name[0]]
		if len(names) == 0 || names[len(names)-1]["name"] != category {
			names = append(names, object{"name": category})
			sections = append(sections, object{"name": category, "rows": []object{}})
		}
		var seats []object
		for _, id := range r.ids {
			seats = append(seats, object{"seat_id": id, "number": strings.TrimPrefix(id, r.name+"-"), "category": category})
		}
		section := sections[len(sections)-1]
		section["rows"] = append(section["rows"].([]object), object{"name": r.name, "seats": seats})
	}
	chart := object{"sections": sections}
	if pitCapacity > 0 {
		names = append(names, object{"name": "standing"})
		chart["areas"] = append(areas, object{"area_id": pit, "name": "Pit", "category": "standing", "capacity": pitCapacity})
	}
	chart["categories"] = names
	th.call("PUT /v1/charts/"+id, chart).is(http.StatusCreated)
}

// announce stores the charts and creates all events.
func (th *theatre) announce() {
	th.storeChart("house", append(rows("S", 10, rowLength), rows("C", 4, rowLength)...), 50)
	th.storeChart("studio", rows("S", 2, 6), 0)
	th.storeChart("arena", append(rows("S", 1+th.gala/rowLength, rowLength), rows("C", 1, rowLength)...), 0)
	sells := map[string][]string{"house": {"stalls", "circle", "standing"}, "studio": {"stalls"}, "arena": {"stalls", "circle"}}
	th.together(nights, func(i int) {
		n := night(i)
		prices := object{}
		for _, category := range sells[n.chart()] {
			prices[category] = euros(listPrices[category])
		}
		th.call("POST /v1/events", object{
			"venue_id": "theatre", "event_date": n.date(), "show_time": "19:30", "chart_id": n.chart(), "prices": prices, "hold_seconds": 3600,
		}).is(http.StatusCreated)
	})
	listed := readPages[event](th, "/v1/events")
	need(len(listed) == nights, "the programme lists %d events, want %d", len(listed), nights)
}

// sellEveryNight sells rows 6 to 10 of the stalls, and places in the pit, for all nights in the house. Two buyers want each
// pair of seats at the same time, and some buyers change their minds.
func (th *theatre) sellEveryNight() {
	const pairs, house = 5, int(soldOutNight)
	th.together(2*pairs*house, func(i int) {
		n := night(i / 2 % house)
		row := i / 2 / house
		ids := seats(fmt.Sprint("S", 6+row), 1, 2)
		a := th.claim(n, fmt.Sprint("regular-", i), object{"seat_ids": ids, "areas": []object{{"area_id": pit, "quantity": 1}}})
		if a.Code == "seats_unavailable" {
			return
		}
		s := th.pay(a.hold(), atListPrice(append(ids, pit)...))
		switch row {
		case 3:
			th.giveBack(s, ids[0])
		case 4:
			th.cancel(s)
		}
	})
	for n := range soldOutNight {
		sold := len(th.ledger.of(n))
		need(sold == pairs, "%s has %d sales, want one for each of %d pairs", n.id(), sold, pairs)
	}
}

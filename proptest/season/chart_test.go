//go:build slow

package season

import (
	"fmt"
	"net/http"
	"slices"
	"sync/atomic"
)

// sellTables sells two tables of eight only whole, and a third one by seat.
func (th *theatre) sellTables() {
	th.claim(dinnerNight, "five", object{"seat_ids": seats("T1", 1, 5)}).refused("sold_whole")
	th.buy(dinnerNight, "three", seats("T3", 1, 3)...)
	th.claim(dinnerNight, "six", object{"best": object{"quantity": 6, "category": "table"}}).refused("seats_unavailable")
	th.buy(dinnerNight, "eight", seats("T1", 1, 8)...)

	var winners atomic.Int64
	th.together(3, func(i int) {
		a := th.claim(dinnerNight, fmt.Sprint("party-", i), object{"best": object{"quantity": 8, "category": "table"}})
		if a.Code != "seats_unavailable" {
			th.pay(a.hold(), atListPrice(seats("T2", 1, 8)...))
			winners.Add(1)
		}
	})
	need(winners.Load() == 1, "%d parties got the last table", winners.Load())
}

// growChart gives a night a balcony and a larger pit, takes a row out and renames a sold seat, while people buy. The balcony is
// the chart's first row, so that every other seat gets another position.
func (th *theatre) growChart() {
	renamed := th.buy(grownNight, "renamed", "C1-1")
	held := th.claim(grownNight, "slow", object{"seat_ids": []string{"C2-5"}}).hold()
	without := func(name string) []row {
		return slices.DeleteFunc(houseRows(), func(r row) bool { return r.name == name })
	}
	th.storeChart("too-small", without("C1"), 50)
	th.call("POST "+grownNight.path()+"/chart", object{"chart_id": "too-small"}).refused("seats_unavailable")

	grown := append(rows("B", 1, 12), without("C3")...)
	grown[slices.IndexFunc(grown, func(r row) bool { return r.name == "C1" })].ids[0] = "C1-1a"
	th.storeChart("grown", grown, 80)
	before := th.event(grownNight).Seats.Total
	th.together(60, func(i int) {
		if i == 30 {
			th.call("POST "+grownNight.path()+"/chart", object{
				"chart_id": "grown", "renamed": object{"C1-1": "C1-1a"}, "prices": object{"balcony": euros(listPrices["balcony"])},
			}).is(http.StatusOK)
		}
		th.buy(grownNight, fmt.Sprint("meanwhile-", i), stallsSeat(i))
	})
	renamed.places[0].id = "C1-1a"

	after := th.event(grownNight).Seats.Total
	need(after == before+12-rowLength, "the night had %d seats, and has %d", before, after)
	th.pay(held, atListPrice("C2-5"))
	th.buy(grownNight, "above", seats("B1", 1, 4)...)
	th.claim(grownNight, "nowhere", object{"seat_ids": []string{"C3-1"}}).refused("unknown_seat")
	th.claim(grownNight, "second", object{"seat_ids": []string{"C1-1a"}}).refused("seats_unavailable")
	th.pay(th.claim(grownNight, "school", object{"areas": []object{{"area_id": pit, "quantity": 60}}}).hold(), atListPrice(slices.Repeat([]string{pit}, 60)...))
}

//go:build slow

package season

import (
	"fmt"
	"net/http"
	"sync/atomic"
)

// upgradeAndDowngrade moves bookings between the circle and the stalls, after the stalls have become more expensive.
func (th *theatre) upgradeAndDowngrade() {
	const couples = 10
	circle := make([]*sale, couples)
	stalls := make([]*sale, couples)
	th.together(couples, func(i int) {
		circle[i] = th.buy(moveNight, fmt.Sprint("up-", i), seats("C1", 1+2*i, 2)...)
		stalls[i] = th.buy(moveNight, fmt.Sprint("down-", i), seats("S1", 1+2*i, 2)...)
	})
	th.raiseStalls(moveNight, 5500)

	// None of these changes anything.
	route := "POST " + circle[0].path() + "/move"
	var due struct{ Amount money }
	a := th.call(route, object{"seats": object{"C1-1": "S2-1"}})
	a.refused("payment_required")
	a.into(http.StatusPaymentRequired, &due)
	need(due.Amount == euros(5500-listPrice("C1-1")), "an upgrade is to cost %v", due.Amount)
	th.call(route, object{"seats": object{"C1-1": "S2-1"}, "payment": declinedCard}).refused("payment_declined")
	th.call(route, object{"seats": object{"C1-1": "S2-1", "C1-2": "S1-1"}, "payment": goodCard}).refused("seats_unavailable")

	th.together(couples, func(i int) {
		seat := func(row string) string { return fmt.Sprintf("%s-%d", row, 1+2*i) }
		th.move(circle[i], seat("C1"), seat("S2"))
		th.move(stalls[i], seat("S1"), seat("C2"))
		// This refunds money that was paid in two parts.
		switch i % 5 {
		case 0:
			th.cancel(circle[i])
		case 1:
			th.giveBack(circle[i], seat("S2"))
		case 2:
			th.move(circle[i], seat("S2"), seat("C3"))
		case 3:
			th.move(stalls[i], seat("C2"), seat("S1"))
		case 4: // within the stalls, which costs nothing
			th.move(stalls[i], fmt.Sprintf("S1-%d", 2+2*i), seat("S4"))
		}
	})

	// All who are left in the circle want the same seat. One gets it, and only that one pays.
	var winners atomic.Int64
	th.together(couples, func(i int) {
		if circle[i].cancelled {
			return
		}
		from := fmt.Sprintf("C1-%d", 2+2*i)
		if a := th.call("POST "+circle[i].path()+"/move", object{"seats": object{from: "S3-10"}, "payment": goodCard}); a.Code != "seats_unavailable" {
			th.moved(circle[i], from, "S3-10", a)
			winners.Add(1)
		}
	})
	need(winners.Load() == 1, "%d bookings moved to one seat", winners.Load())
}

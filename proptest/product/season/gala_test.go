//go:build slow

package season

import (
	"fmt"
	"net/http"

	"github.com/usherhq/usher/proptest/process"
)

// sellGala makes the gala's bookings. Some of them have a history, so that their refunds are not plain.
func (th *theatre) sellGala() {
	const special = 4
	th.together(th.gala-special, func(i int) { th.buy(galaNight, fmt.Sprint("fan-", i), stallsSeat(i)) })
	th.move(th.buy(galaNight, "upgraded", "C1-1"), "C1-1", stallsSeat(th.gala-1))
	th.move(th.buy(galaNight, "downgraded", stallsSeat(th.gala-2)), stallsSeat(th.gala-2), "C1-2")
	th.giveBack(th.buy(galaNight, "halved", "C1-3", "C1-4"), "C1-4")
	th.call("POST "+th.buy(galaNight, "reseller", "C1-5", "C1-6").path()+"/resale", object{"seat_ids": []string{"C1-6"}}).is(http.StatusOK)
	th.waitForPayments()
}

// cancelGala cancels the gala, and kills the leader of its group when a third of the money has been refunded. The other two nodes
// finish the refunds while people buy for other nights.
func (th *theatre) cancelGala() {
	sales := th.ledger.of(galaNight)
	unpaid := th.claim(galaNight, "too-late", object{"seat_ids": []string{"C1-10"}}).hold()
	stall := th.provider.stallAfter(th.gala / 3)
	th.call("POST "+galaNight.path()+"/cancel", object{"reason": "The roof leaks"}).is(http.StatusAccepted)
	for _, s := range sales {
		s.cancel()
	}
	th.claim(galaNight, "unaware", object{"seat_ids": []string{"C1-11"}}).refused("event_cancelled")

	var e event
	waitFor("a refund that is made but not answered", func() (any, bool) { return stall.made.Load(), stall.made.Load() > stall.answered })
	waitFor("refunds to begin", func() (any, bool) {
		e = th.event(galaNight)
		return e, e.Refunds.Done > 0
	})
	need(e.Status == "cancelled" && e.Refunds.Total == th.gala && e.Refunds.Done < th.gala, "the gala is %+v, want some of %d refunds done", e, th.gala)
	leader := th.cluster.Leader(process.GroupOf(unpaid.HoldID))
	leader.Kill(th.t)
	th.t.Logf("node %s was killed after %d of %d refunds; the provider had made %d", leader.ID, e.Refunds.Done, e.Refunds.Total, stall.made.Load())
	th.provider.resume()

	th.together(int(soldOutNight-moveNight-1), func(i int) { th.buy(moveNight+1+night(i), "consoled", "S1-1", "S1-2") })
	waitFor("all refunds", func() (any, bool) {
		done := e.Refunds.Done
		e = th.event(galaNight)
		need(e.Refunds.Done >= done && e.Refunds.Total == th.gala, "the refunds are %+v after %d were done", e.Refunds, done)
		return e, e.Refunds.Done == th.gala
	})
	need(e.Refunds.Failed == 0, "the refunds ended as %+v", e.Refunds)
	a := th.call("POST /v1/bookings", object{"hold_id": unpaid.HoldID, "payment": goodCard})
	need(a.Code == "hold_expired" || a.Code == "event_cancelled", "a hold of the cancelled gala is paid: %d %s", a.Status, a.Body)

	leader.Start(th.t)
	th.cluster.WaitReady(leader)
}

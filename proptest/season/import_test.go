//go:build slow

package season

import (
	"fmt"
	"net/http"
)

// subscription is what the old system took for two seats, in cents. Each ticket gets an equal share.
const subscription = 4000

// importSubscribers brings ten subscribers of the old system into the last row of the circle, for all nights in the house.
func (th *theatre) importSubscribers() {
	var items []object
	var sales []*sale
	for n := range soldOutNight {
		for i := range 10 {
			ids, holder := seats("C4", 1+2*i, 2), fmt.Sprint("subscriber-", i)
			places := []place{{id: ids[0], price: subscription / 2}, {id: ids[1], price: subscription / 2}}
			sales = append(sales, &sale{eventID: n.id(), holderID: holder, places: places, paid: subscription, imported: true})
			items = append(items, object{
				"event_id": n.id(), "seat_ids": ids, "holder_id": holder, "amount": euros(subscription),
				"order_reference": fmt.Sprintf("old-%d-%d", n, i), "booked_at": "2020-06-01T10:00:00Z",
			})
		}
	}
	// The second call is that of somebody who is not sure about the first.
	for i, id := range th.importAll(items) {
		sales[i].bookingID = id
		th.ledger.add(sales[i])
	}
	for i, id := range th.importAll(items) {
		need(id == sales[i].bookingID, "%v was imported as %s, and again as %s", items[i], sales[i].bookingID, id)
	}

	th.claim(premiere, "late", object{"seat_ids": []string{"C4-1"}}).refused("seats_unavailable")
	found := readPages[booking](th, "/v1/bookings?order_reference=old-0-3")
	need(len(found) == 1 && found[0].BookingID == sales[3].bookingID, "the order old-0-3 is %+v, want %s", found, sales[3].bookingID)
	b := th.cancel(sales[3])
	need(b.ToReturn == euros(subscription), "the old system is to return %v for a cancelled booking of %d cents", b.ToReturn, sales[3].paid)
}

// importAll imports bookings, and returns their ids.
func (th *theatre) importAll(items []object) (ids []string) {
	var result struct {
		Items []struct {
			BookingID string `json:"booking_id"`
			Status    string
			Error     any
		}
	}
	th.call("POST /v1/bookings/import", object{"items": items}).into(http.StatusOK, &result)
	need(len(result.Items) == len(items), "%d results for %d imported bookings", len(result.Items), len(items))
	for i, r := range result.Items {
		need(r.Status == "imported" || r.Status == "exists", "the import of %v: %+v", items[i], r)
		ids = append(ids, r.BookingID)
	}
	return ids
}

//go:build slow

package season

import (
	"fmt"
	"net/http"
	"sync"
	"sync/atomic"
)

// changePrices raises the price of the stalls ten times while a hundred people buy. Each pays a price that counted at some moment
// of their claim, whatever has become of it when they pay.
func (th *theatre) changePrices() {
	const buyers, step = 100, 100 // step is in cents
	list := listPrices["stalls"]
	early := th.claim(priceNight, "early", object{"seat_ids": []string{"S6-10"}}).hold()

	var manager sync.Mutex
	var asked, answered atomic.Int64 // counts of changes; the count that is in force lies between them
	th.together(buyers, func(i int) {
		least := list + step*answered.Load()
		h := th.claim(priceNight, fmt.Sprint("bargain-", i), object{"seat_ids": []string{stallsSeat(i)}}).hold()
		most, price := list+step*asked.Load(), h.Amount.Amount
		need(least <= price && price <= most && (price-list)%step == 0, "a hold costs %d cents while the price went from %d to %d", price, least, most)
		if i%10 == 0 {
			manager.Lock()
			defer manager.Unlock()
			th.change(priceNight, object{"prices": object{"stalls": euros(list + step*asked.Add(1))}})
			answered.Add(1)
		}
		th.pay(h, []place{{id: stallsSeat(i), price: price}})
	})

	// The first buyer pays the first price and gets it back. The last buyer pays the last price.
	th.cancel(th.pay(early, atListPrice("S6-10")))
	th.pay(th.claim(priceNight, "last", object{"seat_ids": []string{"S6-10"}}).hold(), []place{{id: "S6-10", price: list + 10*step}})
	e := th.event(priceNight)
	need(e.SettingsVersion == 11, "the settings have version %d after ten changes", e.SettingsVersion)
	th.call("PATCH "+priceNight.path(), object{"prices": object{"stalls": euros(100)}, "if_version": 10}).refused("settings_changed")
}

// sellToFamilies sells with a price for children, two fees, and a voucher that twelve families want and five get.
func (th *theatre) sellToFamilies() {
	const child, ticketFee, bookingFee, uses = 2000, 150, 200, 5
	adult := listPrices["stalls"]
	th.change(familyNight, object{
		"ticket_types": object{"child": object{"stalls": euros(child)}},
		"ticket_rules": object{"child": object{"per_needed": 2}},
		"fees": object{
			"service": object{"per": "ticket", "amount": euros(ticketFee)},
			"postage": object{"per": "booking", "amount": euros(bookingFee)},
		},
		"vouchers":           object{"FAMILY": object{"percent": 10, "uses": uses}},
		"keep_after_decline": true,
	})
	th.claim(familyNight, "alone", object{"seats": []object{{"seat_id": "S1-1", "ticket_type": "child"}}}).refused("tickets_missing")

	var discounted atomic.Int64
	families := make([]*sale, 12)
	th.together(len(families), func(i int) {
		holder, first, second := fmt.Sprint("family-", i), stallsSeat(2*i), stallsSeat(2*i+1)
		both := []object{{"seat_id": first}, {"seat_id": second, "ticket_type": "child"}}
		a, percent := th.claim(familyNight, holder, object{"seats": both, "voucher": "family"}), int64(90)
		if a.Code == "voucher_used_up" {
			a, percent = th.claim(familyNight, holder, object{"seats": both}), 100
		} else {
			discounted.Add(1)
		}
		h := a.hold()
		if i%3 == 0 { // the seats stay for a second card
			th.call("POST /v1/bookings", object{"hold_id": h.HoldID, "payment": declinedCard}).is(http.StatusPaymentRequired)
		}
		families[i] = th.payWithFee(h, []place{{id: first, price: adult*percent/100 + ticketFee}, {id: second, price: child*percent/100 + ticketFee}}, bookingFee)
	})
	need(discounted.Load() == uses, "%d families got a voucher of %d uses", discounted.Load(), uses)

	// A ticket's fee goes back with the ticket, and that of the booking with the booking.
	th.together(8, func(i int) { th.giveBack(families[i], stallsSeat(2*i+1)) })
	th.cancel(families[0])
	th.cancel(families[11])
}

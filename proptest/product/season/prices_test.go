//go:build slow

package season

import (
	"fmt"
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
		most := list + step*asked.Load()
		price := h.Amount.Amount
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

package transport

import (
	"testing"

	"github.com/usherhq/usher/engine/enginetest"
)

func TestPresaleOfAllSeatsWarnsOfItsChannelsPrices(t *testing.T) {
	t.Parallel()
	h := newServer(t, noEvent)
	enginetest.Hall(t, h.engine)
	const event, warning = "hall:2099-06-01", `"where":"channel_prices.fans"`
	const path, fanPrices = "/v1/events/" + event, `"channel_prices":{"fans":{"prices":{"seated":{"amount":4000,"currency":"EUR"}}}}`
	h.post("/v1/events", `{"venue_id":"hall","chart_id":"hall","event_date":"2099-06-01","onsale_at":"2099-01-01 10:00",`+fanPrices+`,
		"prices":{"seated":{"amount":6000,"currency":"EUR"},"standing":{"amount":3000,"currency":"EUR"}},
		"channels":{"fans":{"key":"open sesame","presale":{"from":"2020-01-01","all_seats":true}}}}`).is(201).has(warning)
	h.claim(event, "ann", `"best":{"quantity":1},"channel_key":"open sesame"`).is(201).field("amount.amount", 6000)
	h.get(path + "/sale-check").fields(fields{"can_buy": true, "warning": "presale_prices_unused", "presale_prices_unused": true})

	// Only a change that causes the problem, or sets the unused prices, repeats the warning.
	h.patch(path, `{"name":"Gala"}`).is(200).lacks(warning)
	h.patch(path, `{"channel_prices":{"fans":{"prices":{"seated":{"amount":4500}}}}}`).is(200).has(warning)
	h.patch(path, `{"channels":{"fans":{"presale":{"all_seats":false}}}}`).is(200).lacks(warning)
	h.get(path + "/sale-check").lacks("presale_prices_unused")
	h.patch(path, `{"channels":{"fans":{"presale":{"all_seats":true}}}}`).is(200).has(warning)
	h.patch(path, `{"onsale_at":"2021-01-01 10:00"}`).is(200)
	h.get(path + "/sale-check").lacks("presale_prices_unused") // the presale is over
	h.patch(path, `{"onsale_at":"2099-01-01 10:00"}`).is(200).has(warning)

	// The warning's advice works.
	h.patch(path, `{"channel_prices":null,"ticket_types":{"fan":{"seated":{"amount":4000,"currency":"EUR"}}},"reserved_types":{"fan":{"channels":["fans"]}}}`).is(200).lacks(warning)
	h.claim(event, "ben", `"best":{"quantity":1,"ticket_types":{"fan":1}},"channel_key":"open sesame"`).is(201).field("amount.amount", 4000)
}

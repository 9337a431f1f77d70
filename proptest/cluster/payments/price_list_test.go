//go:build slow

package payments

import (
	"encoding/json"
	"fmt"
	"net/http"
	"testing"

	"github.com/usherhq/usher/proptest/process"
)

// priceList is what a hall sells: events in currencies with different numbers of decimals, each with two
// categories of seats.
type priceList struct {
	events []string
	prices map[string]map[string]cash // by event and category
	rows   int
	seats  int // a row
}

var hallPrices = []map[string]cash{
	{"stalls": {4550, "EUR"}, "circle": {2999, "EUR"}},
	{"stalls": {5200, "JPY"}, "circle": {1233, "JPY"}},
	{"stalls": {12340, "KWD"}, "circle": {7010, "KWD"}},
}

func newPriceList(events, rows, seats int) *priceList {
	h := &priceList{prices: map[string]map[string]cash{}, rows: rows, seats: seats}
	for i := range events {
		id := fmt.Sprintf("hall:2031-02-%02d:19:30", i+1)
		h.events = append(h.events, id)
		h.prices[id] = hallPrices[i%len(hallPrices)]
	}
	return h
}

// category returns the category of a row: every second row belongs to the circle.
func (h *priceList) category(row int) string {
	if row%2 == 0 {
		return "stalls"
	}
	return "circle"
}

func (h *priceList) price(event, seat string) int64 {
	var row, n int
	if _, err := fmt.Sscanf(seat, "%d-%d", &row, &n); err != nil {
		panic(err) // the seats are the test's own
	}
	return h.prices[event][h.category(row)].Amount
}

func (h *priceList) priceOf(event string, seats ...string) (sum int64) {
	for _, id := range seats {
		sum += h.price(event, id)
	}
	return sum
}

// build creates the chart and the events.
func (h *priceList) build(t *testing.T, c *process.Cluster) {
	t.Helper()
	api := c.Nodes[0].Public()
	api.Must(t, http.StatusCreated, process.PutChart(h.rows, h.seats, h.category), nil)
	for _, id := range h.events {
		prices, err := json.Marshal(h.prices[id])
		if err != nil {
			t.Fatal(err)
		}
		api.Must(t, http.StatusCreated, process.CreateEvent(id, `,"prices":`+string(prices)), nil)
	}
}

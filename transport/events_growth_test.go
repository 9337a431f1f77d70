//go:build !race

// Under the race detector, a sync.Pool drops items at random, which changes what a call allocates.

package transport

import (
	"fmt"
	"math"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/testutil"
)

// TestEventsAndChartsOfOthersCostNothing is not parallel, because it counts all that the process allocates.
func TestEventsAndChartsOfOthersCostNothing(t *testing.T) {
	h := newServer(t).unchecked()
	day := time.Date(2099, 1, 1, 0, 0, 0, 0, time.UTC)
	key := h.headerFor(access.Shop, "a")
	h.storeVersion("a", 3, key)
	create := func(chartID string) {
		day = day.AddDate(0, 0, 1)
		h.post("/v1/events", fmt.Sprintf(`{"venue_id":"a","event_date":%q,"chart_id":%q}`, day.Format(time.DateOnly), chartID), key).is(201)
	}
	for range 20 { // a new event reads the time zones of so many
		create("a")
	}
	calls := map[string]func(){"an event on its own chart": func() { create("a") }, "an event on a shared chart": func() { create("hall") }}
	for _, path := range []string{
		"venues", "venues/a/usage", "charts", "charts/a", "charts/a/versions", "events?venue_id=a&limit=1", "events?q=none", "events?chart_sha256=" + strings.Repeat("0", 64),
	} {
		calls[path] = func() { h.get("/v1/"+path, key).is(200) }
	}
	allocated := func(call func()) int {
		least := math.MaxInt // without what fills a cache, or runs in the background
		for range 20 {
			least = min(least, testutil.AllocatedBytes(call))
		}
		return least
	}
	alone := map[string]int{}
	for name, call := range calls {
		alone[name] = allocated(call)
	}
	const others = 1000
	for i := range others {
		venue := fmt.Sprint("other", i)
		h.putChart(venue, hallChart(2))
		must(h.engine.CreateEvent(t.Context(), engine.EventSpec{VenueID: venue, EventDate: "2099-01-01", ChartID: venue}))
	}
	for name, call := range calls {
		if got := allocated(call); got > alone[name]+6*others { // less than a pointer for each
			t.Errorf("%s: %d bytes beside other organizers, %d alone", name, got, alone[name])
		}
	}
}

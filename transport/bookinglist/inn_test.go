package bookinglist

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/enginetest"
)

// inn is an engine with a hotel and a bus. The hotel is in Vienna, and has the nights from 1 to 20 May 2030, the rooms 101 to 103, and
// the type "double" with the units 201 and 202. The bus calls at Bern, Olten, Liestal and Basel.
type inn struct {
	*engine.Engine
	t *testing.T
}

func may(day int) string { return fmt.Sprintf("inn:2030-05-%02d", day) }

var legs = []string{"bus:2030-05-03:08:00", "bus:2030-05-03:09:10", "bus:2030-05-03:10:30"}

func must[T any](v T, err error) func(*testing.T) T {
	return func(t *testing.T) T {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return v
	}
}

func euros(cents int64) engine.Money { return engine.Money{Amount: cents, Currency: "EUR"} }

func openInn(t *testing.T) *inn {
	clock := enginetest.NewClock(time.Date(2030, 5, 1, 15, 0, 0, 0, time.UTC))
	n := &inn{enginetest.Open(t, enginetest.WithConfig(engine.Config{Clock: clock, Groups: 3})), t}
	row := chart.Row{Name: "1"}
	for _, id := range []string{"101", "102", "103"} {
		row.Seats = append(row.Seats, chart.Seat{SeatID: id, Number: id, Category: "std"})
	}
	if _, _, err := n.PutChart(t.Context(), "inn", &chart.Chart{
		Categories: []chart.Category{{Name: "std"}}, Sections: []chart.Section{{Name: "House", Rows: []chart.Row{row}}},
		Areas: []chart.Area{{AreaID: "double", Name: "Double", Category: "std", Capacity: 2, Units: []string{"201", "202"}}},
	}); err != nil {
		t.Fatal(err)
	}
	for day := 1; day <= 20; day++ {
		n.create(engine.EventSpec{VenueID: "inn", Series: "inn", EventDate: may(day)[4:], Timezone: "Europe/Vienna"})
	}
	for i, name := range []string{"Bern to Olten", "Olten - Liestal", "Liestal → Basel"} {
		n.create(engine.EventSpec{VenueID: "bus", Series: "bus", EventDate: "2030-05-03", ShowTime: legs[i][15:], Name: name})
	}
	return n
}

func (n *inn) create(spec engine.EventSpec) string {
	spec.ChartID = "inn"
	spec.Prices = map[string]engine.Money{"std": euros(100_00)}
	return must(n.CreateEvent(n.t.Context(), spec))(n.t).EventID
}

func (n *inn) read(file string, o Options) (*List, error) {
	o.Event = EventsOf(n.t.Context(), n.Engine)
	o.Series = SeriesOf(n.t.Context(), n.Engine)
	return Read([]byte(file), o)
}

// describe returns the bookings of a file, its problems as "!LINE", or its questions as "?OPTION KEY".
func (n *inn) describe(file string, o Options) string {
	n.t.Helper()
	list, err := n.read(file, o)
	var pieces []string
	if unclear, ok := errors.AsType[*UnclearError](err); ok {
		for _, q := range unclear.Questions {
			pieces = append(pieces, strings.TrimSpace("?"+q.Option+" "+q.Key))
		}
		return strings.Join(slices.Compact(pieces), "; ")
	}
	for _, b := range must(list, err)(n.t).Bookings {
		text := b.OrderReference + " " + short(b.EventID)
		if b.Through != "" {
			text += ".." + short(b.Through)
		}
		text += placesText(b.SeatIDs, b.Areas)
		for _, night := range b.LaterNights {
			text += " +" + short(night.EventID) + placesText(night.SeatIDs, night.Areas)
		}
		if b.Amount != nil {
			text += fmt.Sprint(" =", b.Amount.Amount)
		}
		pieces = append(pieces, text)
	}
	for _, p := range list.Problems {
		pieces = append(pieces, "!"+strings.TrimPrefix(p.Where, "line "))
	}
	return strings.Join(pieces, "; ")
}

// short returns the day of a night, or the time of a leg.
func short(eventID string) string {
	return strings.TrimPrefix(strings.TrimPrefix(eventID, "inn:2030-05-"), "bus:2030-05-03:")
}

func placesText(seats []string, areas []engine.AreaRequest) (text string) {
	for _, id := range seats {
		text += " " + id
	}
	for _, a := range areas {
		text += fmt.Sprintf(" %d×%s", a.Quantity, a.AreaID)
	}
	return text
}

// items returns the bookings of a file that has no problem.
func (n *inn) items(file string) (items []engine.ImportItem) {
	n.t.Helper()
	var o Options
	if strings.HasPrefix(file, reservations) {
		o.EventID = may(1)
	}
	list := must(n.read(file, o))(n.t)
	if len(list.Problems) > 0 {
		n.t.Fatal(list.Problems)
	}
	for _, b := range list.Bookings {
		items = append(items, b.ImportItem)
	}
	return items
}

// expect imports items, and checks their statuses, which a dry run must predict.
func (n *inn) expect(statuses string, items ...engine.ImportItem) (results []engine.ImportResult) {
	n.t.Helper()
	for _, want := range []string{strings.ReplaceAll(statuses, "imported", "valid"), statuses} {
		request := engine.ImportRequest{Items: items, DryRun: results == nil}
		results = must(n.ImportBookings(n.t.Context(), request))(n.t)
		var got []string
		for _, r := range results {
			got = append(got, string(r.Status))
		}
		if strings.Join(got, " ") != want {
			n.t.Fatalf("dry run %v: %+v, want %s", request.DryRun, results, want)
		}
	}
	return results
}

func (n *inn) booking(id string) engine.Booking { return must(n.BookingByID(n.t.Context(), id))(n.t) }

// taken returns how many seats and places of each event are booked or held.
func (n *inn) taken(eventIDs ...string) string {
	var counts []int
	for _, id := range eventIDs {
		e := must(n.Event(n.t.Context(), id))(n.t)
		counts = append(counts, 5-e.Seats.Available-e.Areas[0].Free)
	}
	return fmt.Sprint(counts)
}

// ticketsText lists a booking's valid tickets with their names and prices.
func ticketsText(b engine.Booking) string {
	var texts []string
	for _, t := range b.Tickets {
		text := short(t.EventID) + "/" + t.SeatID + t.AreaID + "/" + t.Name
		if t.Price != nil {
			text += fmt.Sprint("/", t.Price.Amount)
		}
		texts = append(texts, text)
	}
	return strings.Join(texts, " ")
}

package commands

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/engine"
)

// This file prints spans. A span is a hold or booking of the same places on consecutive events of a series, such as a room on each
// night of a hotel stay. An event's id has the form VENUE:DATE[:TIME], so sorting ids sorts the events by date.

// spanText names consecutive events by the first and the last. last is empty for anything but a span.
func spanText(first, last string) string {
	if last == "" || last == first {
		return first
	}
	return first + " through " + last
}

// passSpanText names the events for which a pass, the one code for a whole span, is valid. It adds their number, which reveals
// gaps.
func passSpanText(eventIDs []string) string {
	return cli.Joined(spanText(slices.Min(eventIDs), slices.Max(eventIDs)), cli.Counted(len(eventIDs), "event"))
}

// printSpanOf prints the events of a hold or a quote, if it is a span.
func printSpanOf(t *cli.Term, first, last string, events int) {
	if last != "" {
		t.Line("  %s, %s", spanText(first, last), cli.Counted(events, "event"))
	}
}

// stretch is a run of consecutive events on which a booking has the same places.
type stretch struct {
	first, last string // event ids
	places      string // the seats and standing places, formatted for printing
}

// stretchesOf divides the booking of a span into stretches, by date. There is only one stretch, unless single nights were changed.
func stretchesOf(b *engine.Booking) (all []stretch) {
	// Collect each night's places, and whether the night has ended, for example by a cancellation.
	places := map[string]string{b.EventID: placesText(b.SeatIDs, b.Areas)}
	ended := make(map[string]bool)
	exchanged := false
	// Items lists the nights of the booking. Only a night that has ended has a status.
	for _, night := range b.Items {
		places[night.EventID] = placesText(night.SeatIDs, night.Areas)
		ended[night.EventID] = night.Status != ""
		exchanged = exchanged || night.Status == engine.ItemExchanged
	}

	// Walk through the nights by date. A night extends the current stretch if it directly follows a night with the same places.
	previous := ""
	for _, id := range slices.Sorted(maps.Keys(places)) {
		followsSamePlaces := previous != "" && !ended[previous] && places[id] == places[previous]
		switch {
		case ended[id]: // an ended night belongs to no stretch
		case !followsSamePlaces:
			all = append(all, stretch{first: id, last: id, places: places[id]})
		case exchanged && !isDayAfter(previous, id): // only an exchange, which replaces a night by another event, can leave a gap
			all = append(all, stretch{first: id, last: id, places: places[id]})
		default:
			all[len(all)-1].last = id
		}
		previous = id
	}
	return all
}

// isDayAfter reports whether the event id equals the id earlier, except that its date is one day later. A night can be exchanged
// for any event of the series, so after an exchange this is the only evidence that two nights are consecutive.
func isDayAfter(earlier, id string) bool {
	_, date, _ := strings.Cut(earlier, ":")
	date = date[:min(len(date), len(time.DateOnly))]
	day, err := time.Parse(time.DateOnly, date)
	return err == nil && id == strings.Replace(earlier, ":"+date, ":"+day.AddDate(0, 0, 1).Format(time.DateOnly), 1)
}

// eventsAndPlaces returns the cells for a booking's events and seats in a table of bookings. For a span, which has its last event in
// Through, the cells list the stretches. For any other booking they hold its own event and places.
func eventsAndPlaces(b *engine.Booking) (events, places string) {
	var spans, stretchPlaces []string
	if b.Through != "" {
		for _, s := range stretchesOf(b) {
			spans = append(spans, spanText(s.first, s.last))
			stretchPlaces = append(stretchPlaces, s.places)
		}
	}
	events = cmp.Or(strings.Join(spans, "; "), b.EventID)
	places = cmp.Or(strings.Join(slices.Compact(stretchPlaces), "; "), placesText(b.SeatIDs, b.Areas))
	return events, places
}

// printStay prints a line for each stretch of a span, with its places, their price, the attendees' names and the first check-in.
func printStay(t *cli.Term, b *engine.Booking) {
	for _, s := range stretchesOf(b) {
		var price engine.Money
		var names []string
		checkedIn := ""
		for _, ticket := range b.Tickets {
			if ticket.EventID < s.first || ticket.EventID > s.last {
				continue
			}
			if ticket.Price != nil {
				price = engine.Money{Amount: price.Amount + ticket.Price.Amount, Currency: ticket.Price.Currency}
			}
			if ticket.Name != "" && !slices.Contains(names, ticket.Name) {
				names = append(names, ticket.Name)
			}
			if ticket.CheckedInAt != nil && checkedIn == "" {
				checkedIn = "checked in " + t.Time(ticket.EventID, *ticket.CheckedInAt)
			}
		}
		t.Field("span", cli.Joined(spanText(s.first, s.last), s.places, cli.MoneyText(&price), strings.Join(names, ", "), checkedIn))
	}
}

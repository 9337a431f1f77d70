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

// An event's id has the form VENUE:DATE[:TIME], so sorting a span's ids sorts its events by date.

func spanText(first, last string) string {
	if last == "" || last == first {
		return first
	}
	return first + " through " + last
}

// passSpanText includes the number of events, which reveals gaps.
func passSpanText(eventIDs []string) string {
	return cli.Joined(spanText(slices.Min(eventIDs), slices.Max(eventIDs)), cli.Counted(len(eventIDs), "event"))
}

func printSpanOf(t *cli.Term, first, last string, events int) {
	if last != "" {
		t.Line("  %s, %s", spanText(first, last), cli.Counted(events, "event"))
	}
}

// stretch is a run of consecutive events on which a booking has the same places.
type stretch struct {
	first, last string
	places      string
}

// stretchesOf divides a span into stretches. There is only one, unless single nights were changed.
func stretchesOf(b *engine.Booking) (all []stretch) {
	places := map[string]string{b.EventID: placesText(b.SeatIDs, b.Areas)}
	ended := make(map[string]bool)
	exchanged := false
	// Only a night that has ended has a status.
	for _, night := range b.Items {
		places[night.EventID] = placesText(night.SeatIDs, night.Areas)
		ended[night.EventID] = night.Status != ""
		exchanged = exchanged || night.Status == engine.ItemExchanged
	}

	previous := ""
	for _, id := range slices.Sorted(maps.Keys(places)) {
		followsSamePlaces := previous != "" && !ended[previous] && places[id] == places[previous]
		switch {
		case ended[id]:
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

// isDayAfter reports whether id equals earlier with a date one day later. After an exchange, which may be for any event of the
// series, this is the only evidence that two nights are consecutive.
func isDayAfter(earlier, id string) bool {
	_, date, _ := strings.Cut(earlier, ":")
	date = date[:min(len(date), len(time.DateOnly))]
	day, err := time.Parse(time.DateOnly, date)
	return err == nil && id == strings.Replace(earlier, ":"+date, ":"+day.AddDate(0, 0, 1).Format(time.DateOnly), 1)
}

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

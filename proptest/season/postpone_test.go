//go:build slow

package season

import (
	"slices"
)

// postpone puts a night behind the end of the season. Its id, its tickets and its holds stay.
func (th *theatre) postpone() {
	s := th.buy(postponedNight, "patient", "S1-1", "S1-2")
	h := th.claim(postponedNight, "undecided", object{"seat_ids": []string{"S1-3"}}).hold()
	before := th.tickets(s)

	const later = night(nights + 10)
	th.change(postponedNight, object{"event_date": later.date()})
	e, offsale := th.event(postponedNight), (later+1).date()+"T00:00:00Z"
	need(e.EventID == postponedNight.id() && e.EventDate == later.date() && e.OffsaleAt == offsale && e.Status == "open",
		"the postponed event is %+v, want the date %s and a sale until %s", e, later.date(), offsale)
	programme := readPages[event](th, "/v1/events")
	need(len(programme) == nights && programme[nights-1].EventID == e.EventID, "the programme does not end with the postponed night: %+v", programme)
	after := th.tickets(s)
	need(len(after) == 2 && slices.Equal(before, after), "the tickets were %+v, and are %+v", before, after)

	th.pay(h, atListPrice("S1-3"))
	th.giveBack(s, "S1-2") // one of them has no time then
	th.buy(postponedNight, "lucky", "S1-2")
}

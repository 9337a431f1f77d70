package letter

import (
	"crypto/sha256"
	"fmt"
	"time"

	ics "github.com/arran4/golang-ical"

	"github.com/usherhq/usher/engine/mail"
)

// Calendar returns the iCalendar file (RFC 5545) for a message about an order, or "". organizer is an e-mail address.
//
// An entry has no end, which Usher does not know, and no link to the order, because people share calendars.
func Calendar(m *mail.Message, site Site, organizer string, now time.Time) string {
	if !isAboutOrder(m) {
		return ""
	}
	o, calendar := &m.Orders[0], ics.NewCalendar()
	calendar.SetProductId("-//Usher//Tickets//EN")
	calendar.SetMethod(ics.MethodPublish)
	for i := range o.Events {
		ev := &o.Events[i]
		uid := sha256.Sum256([]byte(o.BookingID + "\x00" + ev.EventID)) // a postponed event keeps its id
		entry := calendar.AddEvent(fmt.Sprintf("%x@usher", uid[:16]))
		entry.SetDtStampTime(now)
		entry.SetSequence(o.Sequence)
		entry.SetOrganizer("mailto:" + organizer)
		// The library does not escape a carriage return, so all texts are single lines.
		entry.SetSummary(eventName(ev))
		entry.SetDescription(localeOf(m).t.Booking + " " + reference(o))
		entry.SetURL(site.eventURL(ev.EventID, "", ""))
		if location := where(ev); location != "" {
			entry.SetLocation(location)
		}
		if ev.AllDay {
			entry.SetAllDayStartAt(ev.StartsAt)
		} else {
			entry.SetStartAt(ev.StartsAt)
		}
		if ev.Cancelled || len(ev.Tickets) == 0 {
			entry.SetStatus(ics.ObjectStatusCancelled)
		} else {
			entry.SetStatus(ics.ObjectStatusConfirmed)
		}
	}
	return calendar.Serialize(ics.WithNewLineWindows)
}

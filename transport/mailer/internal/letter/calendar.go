package letter

import (
	"crypto/sha256"
	"fmt"
	"time"

	ics "github.com/arran4/golang-ical"

	"github.com/usherhq/usher/engine/mail"
)

// Calendar returns the iCalendar file (RFC 5545) for a message about an order's tickets, or "". organizer is an e-mail address.
//
// The entry of a single show has no end, which Usher does not know. No entry has a link to the order, because people share calendars.
func Calendar(m *mail.Message, site Site, organizer string, now time.Time) string {
	if !isAboutOrder(m) || m.Kind == mail.RefundChanged {
		return ""
	}
	o := &m.Orders[0]
	calendar := ics.NewCalendar()
	calendar.SetProductId("-//Usher//Tickets//EN")
	calendar.SetMethod(ics.MethodPublish)
	for _, e := range entriesOf(o) {
		first := &e.nights[0]
		uid := sha256.Sum256([]byte(o.BookingID + "\x00" + e.id))
		entry := calendar.AddEvent(fmt.Sprintf("%x@usher", uid[:16]))
		entry.SetDtStampTime(now)
		entry.SetSequence(o.Sequence)
		entry.SetOrganizer("mailto:" + organizer)
		// The library does not escape a carriage return, so all texts are single lines.
		entry.SetSummary(stayName(e.nights))
		entry.SetDescription(localeOf(m).texts.Booking + " " + reference(o))
		entry.SetURL(site.eventURL(first.EventID, "", ""))
		if location := where(first); location != "" {
			entry.SetLocation(location)
		}
		setDates(entry, e.nights, nightLength(o))
		if e.cancelled {
			entry.SetStatus(ics.ObjectStatusCancelled)
		} else {
			entry.SetStatus(ics.ObjectStatusConfirmed)
		}
	}
	return calendar.Serialize(ics.WithNewLineWindows)
}

// calendarEntry is one event, or consecutive nights of a span.
type calendarEntry struct {
	// id is unique within the order. Calendars replace an entry that has the same one.
	id        string
	nights    []mail.Event
	cancelled bool
}

// entriesOf returns an entry for each event of an order. A span gets one for each run of nights, and not one that recurs: Outlook reads
// RDATE only beside an RRULE (MS-OXCICAL), and the legs of a journey follow no rule.
func entriesOf(o *mail.Order) (all []calendarEntry) {
	if !o.IsSpan {
		for _, ev := range o.Events {
			all = append(all, calendarEntry{ev.EventID, []mail.Event{ev}, !ev.Admits()})
		}
		return all
	}
	runs := o.Runs()
	ids := o.CalendarIDs
	if len(ids) < max(len(runs), 1) { // an application built the message
		ids = []string{mail.SpanEntry}
		for i := 1; i < len(runs); i++ {
			ids = append(ids, runs[i][0].EventID)
		}
	}
	for i, id := range ids {
		if i < len(runs) {
			all = append(all, calendarEntry{id, runs[i], false})
		} else { // calendars find the entry by its id, so any date serves
			all = append(all, calendarEntry{id, []mail.Event{*mainEvent(o)}, true})
		}
	}
	return all
}

// setDates makes an entry span its nights. length is a night's duration, or 0 if that is unknown. The end is exclusive (RFC 5545,
// section 3.6.1).
func setDates(entry *ics.VEvent, nights []mail.Event, length time.Duration) {
	first := &nights[0]
	last := &nights[len(nights)-1]
	if first.AllDay {
		entry.SetAllDayStartAt(first.StartsAt)
		year, month, day := last.StartsAt.Date()
		entry.SetAllDayEndAt(time.Date(year, month, day+1, 0, 0, 0, 0, time.UTC)) // in the event's zone, that day may have no midnight
		return
	}
	entry.SetStartAt(first.StartsAt)
	if length > 0 {
		entry.SetEndAt(last.StartsAt.Add(length))
	}
}

// nightLength estimates how long one event of a span lasts. It returns 0 if there is no estimate.
func nightLength(o *mail.Order) (length time.Duration) {
	if !o.IsSpan || len(o.Events) < 2 {
		return 0
	}
	length = 24 * time.Hour
	nights := o.ByDate()
	for i := 1; i < len(nights); i++ {
		if between := nights[i].StartsAt.Sub(nights[i-1].StartsAt); between > 0 {
			length = min(length, between)
		}
	}
	return length
}

package letter

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"time"

	ics "github.com/arran4/golang-ical"

	"github.com/usherhq/usher/engine/mail"
)

// This file writes the calendar attachment of a message about an order. Each event gets an entry, except in a span, such as a hotel
// stay, whose events (nights) share one entry. A span can have gaps, so the entry lists runs: sequences of consecutive nights.

// Calendar returns the iCalendar file (RFC 5545) for a message about an order, or "". organizer is an e-mail address.
//
// The entry of an event has no end, which Usher does not know. No entry has a link to the order, because people share calendars.
func Calendar(m *mail.Message, site Site, organizer string, now time.Time) string {
	if !isAboutOrder(m) {
		return ""
	}
	o := &m.Orders[0]
	calendar := ics.NewCalendar()
	calendar.SetProductId("-//Usher//Tickets//EN")
	calendar.SetMethod(ics.MethodPublish)
	for _, e := range entriesOf(o) {
		nights := slices.Concat(e.runs...)
		first := &nights[0]
		uid := sha256.Sum256([]byte(o.BookingID + "\x00" + e.id))
		entry := calendar.AddEvent(fmt.Sprintf("%x@usher", uid[:16]))
		entry.SetDtStampTime(now)
		entry.SetSequence(o.Sequence)
		entry.SetOrganizer("mailto:" + organizer)
		// The library does not escape a carriage return, so all texts are single lines.
		entry.SetSummary(stayName(nights))
		entry.SetDescription(localeOf(m).texts.Booking + " " + reference(o))
		entry.SetURL(site.eventURL(first.EventID, "", ""))
		if location := where(first); location != "" {
			entry.SetLocation(location)
		}
		setDates(entry, nights, len(e.runs) > 1)
		if admits(first) {
			entry.SetStatus(ics.ObjectStatusConfirmed)
		} else {
			entry.SetStatus(ics.ObjectStatusCancelled)
		}
	}
	return calendar.Serialize(ics.WithNewLineWindows)
}

// calendarEntry is one event, or the runs of consecutive events of a span.
type calendarEntry struct {
	// id is unique within the order. A postponement or a change of the span keeps it, so that calendars replace the old entry.
	id   string
	runs [][]mail.Event // the entry's events, with a gap between each run and the next
}

// entriesOf returns an entry for each event of an order, or one for a span.
func entriesOf(o *mail.Order) (all []calendarEntry) {
	if !o.IsSpan {
		for _, ev := range o.Events {
			all = append(all, calendarEntry{ev.EventID, [][]mail.Event{{ev}}})
		}
		return all
	}

	// Group the nights of the span into runs. First come the nights that a pass admits to; a pass is one QR code for the same seat on
	// several nights. Each night that has only separate tickets becomes a run of its own. If the order has no valid night left, use its
	// main event: the file still needs an entry, to cancel the one in the buyer's calendar.
	runs := runsOf(o, isOnPass)
	for _, ev := range o.Events {
		if admits(&ev) && !isOnPass(&ev) {
			runs = append(runs, []mail.Event{ev})
		}
	}
	if len(runs) == 0 {
		runs = [][]mail.Event{{*mainEvent(o)}}
	}
	slices.SortFunc(runs, func(a, b []mail.Event) int { return a[0].StartsAt.Compare(b[0].StartsAt) })
	return []calendarEntry{{"span", runs}}
}

// admits reports whether the order has valid tickets for an event that takes place.
func admits(ev *mail.Event) bool { return !ev.Cancelled && len(ev.Tickets) > 0 }

// setDates makes an entry last from its first night through its last. With gaps between them, it recurs on each night instead.
func setDates(entry *ics.VEvent, nights []mail.Event, hasGaps bool) {
	first := &nights[0]
	last := &nights[len(nights)-1]
	if first.AllDay {
		entry.SetAllDayStartAt(first.StartsAt)
	} else {
		entry.SetStartAt(first.StartsAt)
	}
	switch {
	case len(nights) == 1:
	case hasGaps:
		for _, ev := range nights[1:] {
			if first.AllDay {
				entry.AddRdate(ev.StartsAt.Format("20060102"), ics.WithValue(string(ics.ValueDataTypeDate)))
			} else {
				entry.AddRdate(ev.StartsAt.UTC().Format("20060102T150405Z"))
			}
		}
	case first.AllDay:
		entry.SetAllDayEndAt(last.StartsAt.AddDate(0, 0, 1)) // the end is exclusive
	default:
		entry.SetEndAt(last.StartsAt)
	}
}

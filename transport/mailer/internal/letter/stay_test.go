package letter

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/engine/mail"
)

// nightIn returns a night of May 2030 whose room is on the pass. Without a room, the night has ended.
func nightIn(day int, room string) mail.Event {
	ev := mail.Event{EventID: fmt.Sprint("inn:", day), Name: "Inn", StartsAt: time.Date(2030, 5, day, 0, 0, 0, 0, time.UTC), AllDay: true}
	if room != "" {
		ev.Tickets = []mail.Ticket{{Number: room, OnPass: true}}
	}
	return ev
}

func aboutStay(kind mail.Kind, nights ...mail.Event) *mail.Message {
	o := mail.Order{IsSpan: true, Events: nights}
	if valid, _ := countTickets(&o); valid > 0 {
		o.Passes = []mail.Ticket{{Number: "101", QRCode: "pass"}}
	}
	return &mail.Message{Kind: kind, Orders: []mail.Order{o}}
}

func TestAStayIsOneCard(t *testing.T) {
	leg := func(name string, hour int) mail.Event {
		ev := nightIn(3, "101")
		ev.Name = name
		ev.AllDay = false
		ev.StartsAt = ev.StartsAt.Add(time.Duration(hour) * time.Hour)
		return ev
	}
	before := func(ev mail.Event) mail.Event {
		ev.Unchanged = true
		return ev
	}
	off := nightIn(4, "")
	off.Cancelled = true
	const fri, sat, sun = "Friday, 3 May 2030", "Saturday, 4 May 2030", "Sunday, 5 May 2030"

	for name, c := range map[string]struct {
		m    *mail.Message
		want string // a line for each card
	}{
		"as sold":   {aboutStay(mail.Tickets, nightIn(3, "101"), nightIn(4, "101"), nightIn(5, "101")), "Inn|" + fri + " – " + sun + "||[]|1"},
		"a journey": {aboutStay(mail.Tickets, leg("A to B", 8), leg("B to C", 9), leg("C to D", 11)), "A to B … C to D|" + fri + " at 08:00 – 11:00||[]|1"},
		"shifted":   {aboutStay(mail.OrderChanged, before(nightIn(4, "101")), nightIn(5, ""), nightIn(3, "101")), "Inn|" + fri + " – " + sat + "||[]|1"},
		"another room": {
			aboutStay(mail.OrderChanged, nightIn(3, "101"), nightIn(4, "101"), nightIn(5, "102")),
			"Inn|" + fri + " – " + sun + "||[" + fri + " – " + sat + ": Seat\u00a0101 " + sun + ": Seat\u00a0102]|1",
		},
		"a night is off": {
			aboutStay(mail.EventCancelled, before(nightIn(3, "101")), off, before(nightIn(5, "101"))),
			"Inn|" + fri + " · " + sun + "||[]|1\nInn|" + sat + "|Cancelled|[]|0",
		},
		"shortened, and later cancelled": {
			aboutStay(mail.OrderCancelled, nightIn(3, ""), nightIn(4, ""), before(nightIn(5, ""))), "Inn|" + fri + " – " + sat + "|Tickets cancelled|[]|0",
		},
		"in a list of orders": {aboutStay(mail.OrderLinks, nightIn(3, "101"), nightIn(4, "101")), "Inn|" + fri + " – " + sat + "||[]|0"},
	} {
		w := &writer{locale: localeOf(c.m), msg: c.m, ticketsLeft: 10}
		if err := w.write(); err != nil {
			t.Fatal(err)
		}
		var cards []string
		for _, card := range w.Events {
			cards = append(cards, fmt.Sprintf("%s|%s|%s|%v|%d", card.Name, card.When, card.Status, card.Held, len(card.Tickets)))
		}
		if got := strings.Join(cards, "\n"); got != c.want || strings.Contains(strings.ToLower(fmt.Sprint(w.content)), "season") {
			t.Errorf("%s:\n%s\nwant\n%s\nin %+v", name, got, c.want, w.content)
		}
	}
}

func TestARunOfNightsIsOneEntryInACalendar(t *testing.T) {
	for want, m := range map[string]*mail.Message{
		"DTSTART;VALUE=DATE:20300503 DTEND;VALUE=DATE:20300505 STATUS:CONFIRMED": aboutStay(mail.OrderChanged, nightIn(4, "101"), nightIn(5, ""), nightIn(3, "102")),
		"DTSTART;VALUE=DATE:20300505 DTEND;VALUE=DATE:20300506 STATUS:CONFIRMED": aboutStay(mail.OrderChanged, nightIn(3, "101"), nightIn(4, ""), nightIn(5, "101")),
		"DTSTART;VALUE=DATE:20300503 DTEND;VALUE=DATE:20300504 STATUS:CANCELLED": aboutStay(mail.OrderCancelled, nightIn(3, ""), nightIn(4, "")),
	} {
		got := strings.Join(strings.Fields(Calendar(m, Site{}, "inn@example.org", time.Now())), " ")
		if !strings.Contains(got, want) || strings.Count(got, "BEGIN:VEVENT") != max(len(m.Orders[0].Runs()), 1) {
			t.Errorf("%s\nwant an entry with %s", got, want)
		}
	}
}

func TestTheEntryOfAnAppointmentEndsWithItsLastSlot(t *testing.T) {
	slot := func(minutes int) mail.Event {
		ev := nightIn(3, "101")
		ev.AllDay = false
		ev.StartsAt = ev.StartsAt.Add(10*time.Hour + time.Duration(minutes)*time.Minute)
		return ev
	}
	if got := Calendar(aboutStay(mail.Tickets, slot(0), slot(30), slot(60)), Site{}, "inn@example.org", time.Now()); !strings.Contains(got, "DTEND:20300503T113000Z") {
		t.Error(got)
	}
}

package mailer

import (
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/usherhq/usher/engine"
)

// diary is a calendar that imports each attached file. It has the properties of each entry by its UID.
type diary struct {
	*testing.T
	entries map[string]map[string]string
}

func newDiary(t *testing.T) diary { return diary{t, map[string]map[string]string{}} }

// want imports a message's file, and checks the start and end of all entries that are not cancelled.
func (d diary) want(p *parsed, want ...string) {
	d.Helper()
	entry := map[string]string{}
	for _, line := range p.calendarLines() {
		name, value, _ := strings.Cut(line, ":")
		name, _, _ = strings.Cut(name, ";")
		entry[name] = strings.TrimPrefix(value, "2099")
		if name == "RDATE" {
			d.Errorf("Outlook cannot read %s", line)
		}
		if line != "END:VEVENT" {
			continue
		}
		if old := d.entries[entry["UID"]]; old == nil || must(strconv.Atoi(old["SEQUENCE"])) < must(strconv.Atoi(entry["SEQUENCE"])) {
			d.entries[entry["UID"]] = entry
		}
		entry = map[string]string{}
	}
	var got []string
	for _, e := range d.entries {
		if e["STATUS"] != "CANCELLED" {
			got = append(got, e["DTSTART"]+"-"+e["DTEND"])
		}
	}
	slices.Sort(got)
	if !slices.Equal(got, want) {
		d.Errorf("the calendar has %q, want %q, after:\n%s", got, want, p.calendar)
	}
}

// only is a request for exactly these nights of May.
func (n *inn) only(days ...int) (r engine.MoveRequest) {
	for _, day := range days {
		r.Nights = append(r.Nights, engine.StayNight{EventID: n.may(day)})
	}
	return r
}

func TestCalendarFollowsANightThatBecomesAStay(t *testing.T) {
	n := openInn(t, 7)
	d := newDiary(t)
	id, first := n.sell(n.night(1, "A-1"), "cash")
	d.want(first, "0501-0502")
	d.want(n.move(id, engine.MoveRequest{Through: n.may(3)}), "0501-0504")
	d.want(n.move(id, engine.MoveRequest{EventID: n.may(5), Through: n.may(7)}), "0505-0508")
	if len(d.entries) != 1 {
		t.Errorf("the stay has had %d entries", len(d.entries))
	}
	n.cancel(id, engine.CancelRequest{})
	d.want(n.next("Your booking is cancelled"))
}

func TestCalendarFollowsAnExchangedNightThatBecomesAStay(t *testing.T) {
	n := openInn(t, 5)
	d := newDiary(t)
	id, first := n.sell(n.night(1, "A-1"), "cash")
	d.want(first, "0501-0502")
	d.want(n.move(id, engine.MoveRequest{EventID: n.may(3)}), "0503-0504")
	d.want(n.move(id, engine.MoveRequest{Through: n.may(5)}), "0503-0506")
}

func TestCalendarFollowsTheGapsOfAStay(t *testing.T) {
	n := openInn(t, 9)
	d := newDiary(t)
	id, first := n.sell(n.stay(1, 5), "cash")
	d.want(first, "0501-0506")
	must(n.e.CancelEvent(t.Context(), engine.EventCancellation{EventID: n.may(2), Reason: "Closed"}))
	d.want(n.next("Event cancelled"), "0501-0502", "0503-0506")
	n.cancel(id, engine.CancelRequest{EventIDs: []string{n.may(4)}})
	d.want(n.next("Your booking has changed"), "0501-0502", "0503-0504", "0505-0506")
	d.want(n.move(id, n.only(3, 4, 5)), "0503-0506")

	// The stay has never had the nights before 8 May.
	apart := n.move(id, n.only(3, 4, 5, 8))
	d.want(apart, "0503-0506", "0508-0509")
	wantAll(t, apart.text, "3 May 2099 – Tuesday, 5 May 2099 · Friday, 8 May 2099")
	must(n.e.ChangeEvent(t.Context(), engine.EventChange{EventID: n.may(9), Change: func(s *engine.EventSpec) error {
		s.EventDate = "2099-05-12"
		return nil
	}}))
	n.wantNoMail()
	d.want(n.move(id, engine.MoveRequest{EventID: n.may(9), EventIDs: []string{n.may(8)}}), "0503-0506", "0512-0513")
	n.cancel(id, engine.CancelRequest{})
	d.want(n.next("Your booking is cancelled"))
}

func TestCalendarCoversTheLastNightOfATimedStay(t *testing.T) {
	n := openInn(t, 2, func(s *engine.EventSpec) { s.ShowTime = "15:00" })
	d := newDiary(t)
	_, first := n.sell(n.stay(1, 2), "cash")
	d.want(first, "0501T150000Z-0503T150000Z")
	must(n.e.ChangeEvent(t.Context(), engine.EventChange{EventID: n.may(2), Change: func(s *engine.EventSpec) error {
		s.ShowTime = "18:00"
		return nil
	}}))
	d.want(n.next("Event rescheduled"), "0501T150000Z-0503T180000Z")
}

func TestCalendarBeforeADayWithoutAMidnight(t *testing.T) {
	n := openInn(t, 5, func(s *engine.EventSpec) { // clocks go from 24:00 on 5 September to 01:00
		s.EventDate = strings.Replace(s.EventDate, "-05-", "-09-", 1)
		s.Timezone = "America/Santiago"
	})
	_, first := n.sell(n.stay(4, 5), "cash")
	newDiary(t).want(first, "0904-0906")
}

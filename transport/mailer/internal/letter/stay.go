package letter

import (
	"slices"
	"strings"

	"github.com/usherhq/usher/engine/mail"
)

// stay adds one card for a span's passes or, if none is left, its cancelled nights, and one for each night that this card does
// not describe fully.
func (w *writer) stay(whole *mail.Order, codes int) error {
	if len(whole.Passes) > 0 {
		if err := w.addCard(w.passCard(whole), whole.Passes, codes); err != nil {
			return err
		}
	} else if void := voidNights(whole); len(void) > 0 {
		card := eventCard{Name: stayName(slices.Concat(void...)), When: w.whenOfAll(void), Where: where(mainEvent(whole)), Status: w.texts.TicketsAreVoid}
		w.Events = append(w.Events, card)
	}

	for _, ev := range whole.ByDate() {
		if !w.needsOwnCard(&ev) {
			continue
		}
		if err := w.addCard(w.night(whole, &ev), ev.Tickets, codes); err != nil {
			return err
		}
	}
	return nil
}

// passCard returns the card of a span's passes. It lists the places by date unless they are the same throughout.
func (w *writer) passCard(o *mail.Order) eventCard {
	runs := runsOf(o, isOnPass)
	card := eventCard{Name: stayName(slices.Concat(runs...)), When: w.whenOfAll(runs), Where: where(mainEvent(o))}

	placesOf := func(ev *mail.Event) string { return strings.Join(w.places(ev.Tickets, coveredByPass), "; ") }
	ofPasses := strings.Join(w.places(o.Passes, withOwnCode), "; ")
	hasOtherPlaces := func(ev mail.Event) bool { return isOnPass(&ev) && placesOf(&ev) != ofPasses }
	if !slices.ContainsFunc(o.Events, hasOtherPlaces) {
		return card
	}

	for _, same := range stretchesOf(o, placesOf) {
		card.Held = append(card.Held, w.whenOf(same)+w.texts.Colon+placesOf(&same[0]))
	}
	return card
}

func (w *writer) needsOwnCard(ev *mail.Event) bool {
	if hasOwnCodes(ev) {
		return true
	}
	if ev.Unchanged || ev.Exchanged {
		return false
	}
	isMoved := w.msg.Kind == mail.EventPostponed && len(ev.Tickets) > 0
	return isMoved || ev.Cancelled || isGivenBack(ev)
}

// voidNights returns the runs of consecutive nights whose tickets the message reports as cancelled.
func voidNights(whole *mail.Order) [][]mail.Event {
	news := newsOf(whole)
	return runsOf(whole, func(ev *mail.Event) bool {
		isNews := slices.ContainsFunc(news.Events, func(other mail.Event) bool { return other.EventID == ev.EventID })
		hasOtherReason := ev.Exchanged || ev.Cancelled || isGivenBack(ev)
		return isNews && len(ev.Tickets) == 0 && !hasOtherReason
	})
}

func (w *writer) stayTopic(whole *mail.Order) (name, when string) {
	runs := runsOf(whole, isOnPass)
	if len(runs) == 0 {
		runs = whole.Runs()
	}
	if len(runs) == 0 {
		runs = voidNights(whole)
	}
	if len(runs) == 0 {
		return topicOf(whole), w.when(mainEvent(whole))
	}
	return stayName(slices.Concat(runs...)), w.whenOfAll(runs)
}

func isOnPass(ev *mail.Event) bool {
	return slices.ContainsFunc(ev.Tickets, func(t mail.Ticket) bool { return t.OnPass })
}

func hasOwnCodes(ev *mail.Event) bool {
	return slices.ContainsFunc(ev.Tickets, func(t mail.Ticket) bool { return !t.OnPass })
}

func isGivenBack(ev *mail.Event) bool {
	return ev.ForResale > 0 || ev.Resold || len(ev.ListedPlaces)+len(ev.ResoldPlaces) > 0
}

// stretchesOf groups consecutive nights with the same key, and skips those whose key is empty.
func stretchesOf(o *mail.Order, keyOf func(*mail.Event) string) (all [][]mail.Event) {
	previous := ""
	for _, ev := range o.ByDate() {
		key := keyOf(&ev)
		switch {
		case key == "":
		case key == previous && !ev.AfterGap:
			all[len(all)-1] = append(all[len(all)-1], ev)
		default:
			all = append(all, []mail.Event{ev})
		}
		previous = key
	}
	return all
}

func runsOf(o *mail.Order, wanted func(*mail.Event) bool) [][]mail.Event {
	return stretchesOf(o, func(ev *mail.Event) string {
		if wanted(ev) {
			return "wanted"
		}
		return ""
	})
}

// stayName returns the name that nights share. The legs of a journey are named after the first and the last.
func stayName(nights []mail.Event) string {
	first := eventName(&nights[0])
	last := eventName(&nights[len(nights)-1])
	if first == last {
		return first
	}
	return first + " … " + last
}

func (w *writer) whenOfAll(runs [][]mail.Event) string {
	var texts []string
	for _, run := range runs {
		texts = append(texts, w.whenOf(run))
	}
	return w.facts(texts...)
}

// whenOf returns a run's first and last date, without a time of day that both share. In a hotel that is the check-in time, which
// beside the last date would look like the time of departure.
func (w *writer) whenOf(run []mail.Event) string {
	first := &run[0]
	last := &run[len(run)-1]
	switch {
	case len(run) == 1:
		return w.when(first)
	case w.time(first.StartsAt) == w.time(last.StartsAt):
		return w.date(first.StartsAt) + " – " + w.date(last.StartsAt)
	case w.date(first.StartsAt) == w.date(last.StartsAt):
		return w.when(first) + " – " + w.time(last.StartsAt)
	}
	return w.when(first) + " – " + w.when(last)
}

package letter

import (
	"slices"
	"strings"

	"github.com/usherhq/usher/engine/mail"
)

// This file presents an order for a span in a message. A span is consecutive events (nights) that were sold together, such as a
// hotel stay or a journey. It is shown as one card with its first and last date, and with its passes: a pass is one QR code for the
// same place on all nights. A run is a sequence of consecutive nights.
//
// A card is a box in the message that shows a name, dates and tickets. A night is given back if the buyer has offered its places for
// resale. w.texts holds the sentences in the reader's language.

// stay adds the cards of a span. The first card shows the passes or, if none is left, the cancelled nights. A further card follows for
// each night that the first does not describe fully. whole is the order with all its nights, and codes counts its QR codes.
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

// passCard returns the card of a span's passes, without QR codes. It lists the places by date if they are not the same throughout.
func (w *writer) passCard(o *mail.Order) eventCard {
	runs := runsOf(o, isOnPass)
	card := eventCard{Name: stayName(slices.Concat(runs...)), When: w.whenOfAll(runs), Where: where(mainEvent(o))}

	// Usually every night has the places that the passes name, and the card needs no list.
	placesOf := func(ev *mail.Event) string { return strings.Join(w.places(ev.Tickets, coveredByPass), "; ") }
	ofPasses := strings.Join(w.places(o.Passes, withOwnCode), "; ")
	hasOtherPlaces := func(ev mail.Event) bool { return isOnPass(&ev) && placesOf(&ev) != ofPasses }
	if !slices.ContainsFunc(o.Events, hasOtherPlaces) {
		return card
	}

	// Otherwise, list each stretch of nights that have the same places.
	for _, same := range stretchesOf(o, placesOf) {
		card.Held = append(card.Held, w.whenOf(same)+w.texts.Colon+placesOf(&same[0]))
	}
	return card
}

// needsOwnCard reports whether a night has tickets with their own codes, or news that the card of the passes does not tell.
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

// voidNights returns the runs of nights whose tickets a message reports as cancelled.
func voidNights(whole *mail.Order) [][]mail.Event {
	news := newsOf(whole) // the order with only the nights that the message is about
	return runsOf(whole, func(ev *mail.Event) bool {
		isNews := slices.ContainsFunc(news.Events, func(other mail.Event) bool { return other.EventID == ev.EventID })
		hasOtherReason := ev.Exchanged || ev.Cancelled || isGivenBack(ev) // why the night has no tickets
		return isNews && len(ev.Tickets) == 0 && !hasOtherReason
	})
}

// stayTopic returns the name of a span and its dates. The dates are those of the nights that its passes admit to, or else its tickets.
// If neither is left, they are those of the nights that the message reports as cancelled.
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

// isOnPass reports whether a pass admits to a night.
func isOnPass(ev *mail.Event) bool {
	return slices.ContainsFunc(ev.Tickets, func(t mail.Ticket) bool { return t.OnPass })
}

func hasOwnCodes(ev *mail.Event) bool {
	return slices.ContainsFunc(ev.Tickets, func(t mail.Ticket) bool { return !t.OnPass })
}

func isGivenBack(ev *mail.Event) bool {
	return ev.ForResale > 0 || ev.Resold || len(ev.ListedPlaces)+len(ev.ResoldPlaces) > 0
}

// stretchesOf groups the consecutive nights of an order that have the same key. It leaves out the nights whose key is empty.
func stretchesOf(o *mail.Order, keyOf func(*mail.Event) string) (all [][]mail.Event) {
	previous := ""
	for _, ev := range o.ByDate() {
		key := keyOf(&ev)
		switch {
		case key == "": // the night is left out
		case key == previous && !ev.AfterGap:
			all[len(all)-1] = append(all[len(all)-1], ev)
		default:
			all = append(all, []mail.Event{ev})
		}
		previous = key
	}
	return all
}

// runsOf groups the consecutive nights of an order that are wanted.
func runsOf(o *mail.Order, wanted func(*mail.Event) bool) [][]mail.Event {
	return stretchesOf(o, func(ev *mail.Event) string {
		if wanted(ev) {
			return "wanted"
		}
		return ""
	})
}

// stayName returns the name that some nights share. The legs of a journey are named after the first and the last.
func stayName(nights []mail.Event) string {
	first := eventName(&nights[0])
	last := eventName(&nights[len(nights)-1])
	if first == last {
		return first
	}
	return first + " … " + last
}

// whenOfAll returns the dates of several runs as one text.
func (w *writer) whenOfAll(runs [][]mail.Event) string {
	var texts []string
	for _, run := range runs {
		texts = append(texts, w.whenOf(run))
	}
	return w.facts(texts...)
}

// whenOf returns the first and the last date of consecutive nights. If both nights begin at the same time of day, it leaves the time out.
// In a hotel that is the check-in time, and beside the last date it would look like the time of departure.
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

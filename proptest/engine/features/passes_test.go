package features

import (
	"fmt"
	"slices"

	"github.com/usherhq/usher/engine/boxoffice"
)

// pass is the season pass for one place of a package or a span.
type pass struct {
	ids []string // all that it ever had; the last one is the current one
}

func (p *pass) id() string { return p.ids[len(p.ids)-1] }

// notePasses reads the new passes of a booking. At the sale, each must stand for the same place on all nights.
func (w *world) notePasses(o *order) {
	for _, got := range must(boxoffice.Of(w.e).Passes(staff, o.bookingID)) {
		first := w.codes[got.TicketIDs[0]]
		if first.pass == nil {
			first.pass = new(pass)
			same(fmt.Sprint(got.EventIDs), fmt.Sprint(idsOf(o.nightsLeft())), "the nights of", got.PassID)
			for _, id := range got.TicketIDs {
				t := w.codes[id]
				renamed := len(t.night.names)+len(first.night.names) > 0 // perhaps since the claim, which has matched the ids
				need(t.kind == first.kind && (t.place == first.place || renamed), "%s stands for %+v and %+v", got.PassID, first.view(), t.view())
				t.pass = first.pass
			}
		}
		need(!slices.Contains(first.pass.ids, got.PassID), "%s is issued again", got.PassID)
		first.pass.ids = append(first.pass.ids, got.PassID)
	}
}

// verifyPasses checks which tickets the passes of a booking stand for.
func (w *world) verifyPasses(o *order) {
	got := make(map[string]string)
	want := make(map[string]string)
	for _, p := range must(boxoffice.Of(w.e).Passes(staff, o.bookingID)) {
		for _, id := range p.TicketIDs {
			got[id] = p.PassID
		}
	}
	for _, t := range o.with(valid) {
		need(t.pass != nil || t.arrived() || t.terms().share == nil, "%s was sold without a pass", t.id())
		if t.pass != nil && !t.offPass {
			want[t.id()] = t.pass.id()
		}
	}
	same(fmt.Sprint(got), fmt.Sprint(want), "the passes of", o.bookingID)
}

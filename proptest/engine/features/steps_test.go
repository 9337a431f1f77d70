package features

import (
	"fmt"
	"slices"
	"strings"

	"github.com/usherhq/usher/proptest/internal/property"
)

type step struct {
	name   string
	weight int
	take   func(*world)
}

// steps are what can happen in a run. A step that finds nothing to act on does nothing.
var steps = []step{
	{"buy", 8, (*world).buy},
	{"hold", 1, func(w *world) { w.hold() }},
	{"change a hold", 3, (*world).changeHold},
	{"end a hold", 2, (*world).endHold},
	{"pay late", 1, (*world).payLate},
	{"import", 2, (*world).importBooking},

	{"cancel tickets", 3, (*world).cancelTickets},
	{"cancel a booking", 2, (*world).cancelBooking},
	{"move", 6, (*world).move},
	{"exchange", 2, (*world).exchange},
	{"cancel nights", 1, (*world).cancelNights},
	{"give back", 4, (*world).giveBack},
	{"take back", 3, (*world).takeBack},
	{"reissue", 1, changesNoFigure((*world).reissue)},
	{"name", 1, (*world).nameTicket},
	{"dispute", 2, (*world).dispute},
	{"pay out", 1, (*world).payOut},
	{"refund kept money", 1, (*world).refundKept},
	{"correct a payment", 1, (*world).correctTender},

	{"scan", 5, (*world).scan},
	{"undo a check-in", 1, (*world).undoCheckin},

	{"wait", 3, (*world).joinWaitlist},
	{"change an entry", 1, (*world).changeEntry},
	{"stop waiting", 1, (*world).leaveWaitlist},

	{"change the settings", 1, (*world).changeSettings},
	{"limit a type", 1, (*world).changeTypeLimit},
	{"change the chart", 2, (*world).changeChart},
	{"end a night", 1, (*world).endNight},

	{"let time pass", 1, (*world).advanceTime},
	{"retry", 5, (*world).retry},
	{"reopen", 1, (*world).reopen},
}

// moneySteps keep few bookings alive, so that each gets a long ledger.
var moneySteps = []step{
	{"change a hold", 2, (*world).changeHold},
	{"pay late", 1, (*world).payLate},
	{"cancel tickets", 5, (*world).cancelTickets},
	{"cancel a booking", 1, (*world).cancelBooking},
	{"move", 14, (*world).move},
	{"give back", 1, (*world).giveBack},
	{"dispute", 1, (*world).dispute},
	{"refund kept money", 2, (*world).refundKept},
	{"change the settings", 3, (*world).changeSettings},
}

// nightSteps are what a long run has more of.
var nightSteps = []step{
	{"buy", 6, (*world).buy},
	{"exchange", 24, (*world).exchange},
	{"move", 6, (*world).move},
	{"cancel nights", 3, (*world).cancelNights},
	{"reissue", 2, (*world).reissue},
	{"change the package", 1, (*world).putPackage},
}

// spanSteps are what a run with spans has more of.
var spanSteps = []step{
	{"buy", 12, (*world).buy},
	{"change a stay", 24, (*world).changeStay},
	{"shrink a span", 4, (*world).shrinkNewSpan},
	{"change a hold", 2, (*world).changeHold},
	{"cancel a booking", 3, (*world).cancelBooking},
	{"cancel nights", 2, (*world).cancelNights},
	{"scan", 3, (*world).scan},
}

func (w *world) pickStep(from []step) step {
	var weighted []step
	for _, s := range from {
		weighted = append(weighted, slices.Repeat([]step{s}, s.weight)...)
	}
	return property.Pick(w, weighted...)
}

// Actions implements property.Run. All actions are equally likely, so a step is listed as often as its weight says.
func (w *world) Actions() map[string]func() error {
	actions := make(map[string]func() error)
	for _, s := range steps {
		for i := range s.weight {
			actions[fmt.Sprintf("%s (%d)", s.name, i+1)] = func() error { return w.explain(attempt(func() { s.take(w) })) }
		}
	}
	return actions
}

// Verify implements property.Run.
func (w *world) Verify() error { return w.explain(attempt(w.verify)) }

// Thaw implements property.Run. At the end of a run, every request that is still remembered is retried.
func (w *world) Thaw() error {
	return w.explain(attempt(func() {
		for _, r := range w.remembered() {
			r.retry()
		}
		w.verify()
	}))
}

// explain adds the requests of the run to an error.
func (w *world) explain(err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("%w\nafter these requests:\n%s", err, strings.Join(w.history, "\n"))
}

// mismatch is the value of a panic that ends a run.
type mismatch struct{ error }

// need ends the run unless ok is true.
func need(ok bool, format string, args ...any) {
	if !ok {
		panic(mismatch{fmt.Errorf(format, args...)})
	}
}

// same ends the run unless the engine has what the model has.
func same[T comparable](got, want T, what ...any) {
	if got != want {
		need(false, "%s: the engine has %+v, the model %+v", strings.TrimSpace(fmt.Sprintln(what...)), got, want)
	}
}

func check(err error) { need(err == nil, "%w", err) }

func must[T any](v T, err error) T {
	check(err)
	return v
}

// attempt returns the mismatch that ends f, if any.
func attempt(f func()) (err error) {
	defer func() {
		switch v := recover().(type) {
		case nil:
		case mismatch:
			err = v.error
		default:
			panic(v)
		}
	}()
	f()
	return nil
}

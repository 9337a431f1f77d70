package features

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/boxoffice"
)

// reason is why the model expects a request to be rejected.
type reason struct {
	name string
	err  error
}

func (r reason) String() string { return fmt.Sprintf("%s (%v)", r.name, r.err) }

type reasons []reason

func (r *reasons) add(applies bool, name string, err error) {
	if applies {
		*r = append(*r, reason{name, err})
	}
}

// errInvalid stands for any *engine.InvalidError.
var errInvalid = errors.New("invalid request")

// expect compares the result of a request with the prediction: it succeeds if there is no reason against it, and otherwise fails
// for one of the reasons. expect reports whether it succeeded.
func (w *world) expect(what string, err error, why reasons) bool {
	if len(why) == 0 {
		need(err == nil, "%s is rejected: %w", what, err)
		return true
	}
	_, invalid := errors.AsType[*engine.InvalidError](err)
	i := slices.IndexFunc(why, func(r reason) bool {
		if want, ok := r.err.(*engine.TicketTypeError); ok { // its text has all its fields
			return errors.Is(err, want.Unwrap()) && err.Error() == want.Error()
		}
		return errors.Is(err, r.err) || invalid && r.err == errInvalid
	})
	need(i >= 0, "%s returns %v, but must be rejected for one of %v", what, err, why)
	w.seen["no "+what+": "+why[i].name]++
	return false
}

// request is a write whose result the engine must remember.
type request struct {
	what  string
	at    time.Time
	retry func()
}

// inOffice gives a method of the box office the form that send takes.
func inOffice[R, T any](method func(*boxoffice.Office, context.Context, R) (T, error)) func(*engine.Engine, context.Context, R) (T, error) {
	return func(e *engine.Engine, ctx context.Context, r R) (T, error) { return method(boxoffice.Of(e), ctx, r) }
}

// send makes a request that has an idempotency key, and reports whether it has succeeded, as expect does. If so, it may be
// retried at any later step.
func send[R, T any](ctx context.Context, w *world, what string, method func(*engine.Engine, context.Context, R) (T, error), r R, why reasons) (T, bool) {
	w.log(what+" by "+engine.CallerFrom(ctx).Name, r)
	first, err := method(w.e, ctx, r)
	w.refusal = err
	if err != nil {
		w.log("  rejected", err.Error())
	}
	if !w.expect(what, err, why) {
		if move, ok := any(r).(engine.MoveRequest); ok && move.PaymentMethod != "" && move.PaymentMethod != sandbox && errors.Is(err, engine.ErrSeatsUnavailable) {
			// The shop refunds its payment now, so the request must stay rejected when the seats become free.
			w.requests = append(w.requests, &request{"rejection", w.clock.Now(), func() {
				w.log("retry of "+what, r)
				_, again := method(w.e, ctx, r)
				need(errors.Is(again, engine.ErrRemembered) && errors.Is(again, engine.ErrSeatsUnavailable), "the retry of a rejected move returns %v", again)
			}})
		} else if errors.Is(err, engine.ErrRemembered) {
			w.lateAttempts = append(w.lateAttempts, &request{what, w.clock.Now(), func() {
				w.log("late attempt of "+what, r)
				_, again := method(w.e, ctx, r)
				need(engine.Code(again) == engine.Code(err), "%s was rejected with %v, but a late attempt returns %v", what, err, again)
			}})
		}
		return first, false
	}
	w.requests = append(w.requests, &request{what, w.clock.Now(), func() {
		w.log("retry of "+what, r)
		again, err := method(w.e, ctx, r)
		need(err == nil, "the retry of %s is rejected: %w", what, err)
		same(identify(again), identify(first), "the retry of", what)
	}})
	return first, true
}

// identify returns what a retry must repeat. Its response shows the same object, which may have changed since.
func identify(response any) string {
	switch r := response.(type) {
	case engine.Hold:
		return fmt.Sprint(r.HoldID, r.FencingToken, r.Amount, r.HeldAt, r.ExpiresAt)
	case engine.Booking:
		return fmt.Sprint(r.BookingID, r.BookedAt)
	case engine.Resale:
		return r.BookingID
	case engine.Checkin:
		return fmt.Sprint(r.CheckinID, r.BookingID, r.CheckedInAt)
	case engine.WaitlistEntry:
		return fmt.Sprint(r.EntryID, r.JoinedAt)
	case engine.Event:
		return r.EventID
	case engine.ImportResult:
		return r.BookingID
	}
	panic(fmt.Sprintf("a response of type %T", response))
}

func (w *world) remembered() []*request {
	return where(w.requests, func(r *request) bool { return !w.mayForget(r.at) })
}

// retry repeats an earlier request. The model does not change, so the comparison that follows shows that the engine has not either.
func (w *world) retry() {
	for _, late := range w.lateAttempts {
		if !w.mayForget(late.at) {
			late.retry()
		}
	}
	w.lateAttempts = nil

	if r, ok := pick(w, w.remembered()); ok {
		r.retry()
		w.seen["retry: "+r.what]++
	}
}

// log adds a line to what a failed run prints. It leaves out the empty fields of a request.
func (w *world) log(what string, detail any) {
	text, _ := json.Marshal(detail) // a request with a function has no JSON form, and is logged by its name
	var fields map[string]any
	if json.Unmarshal(text, &fields) == nil && fields != nil {
		for name, v := range fields {
			if v == nil || v == "" || v == false || v == 0.0 {
				delete(fields, name)
			}
		}
		text, _ = json.Marshal(fields)
	}
	w.history = append(w.history, fmt.Sprintf("%s %s", what, text))
}

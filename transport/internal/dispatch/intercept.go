package dispatch

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"reflect"
	"strings"
	"sync"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/internal/serving"
	"github.com/usherhq/usher/transport/internal/problem"
)

// Interceptor is transport.Config.Intercept. A nil Interceptor lets every operation run.
type Interceptor func(ctx context.Context, c Call, next func(context.Context) (any, error)) (any, error)

// Call is transport.Call.
type Call struct {
	Name    string
	IDs     map[string]string
	Query   url.Values
	Request any
}

// Exposer is a pointer to a route's own type of request or result, which contains the engine's.
type Exposer interface {
	// Exposed returns a pointer to the part that an interceptor may read and change, or nil.
	Exposed() any
}

// Intercept runs call inside i, and sets c.Request from in.
func Intercept[In, Out any](ctx context.Context, i Interceptor, c Call, in In, call func(context.Context, In) (Out, error)) (out Out, err error) {
	if i == nil {
		return call(ctx, in)
	}
	err = i.run(ctx, c, &in, &out, func(ctx context.Context) (err error) {
		out, err = call(ctx, in)
		return err
	})
	return out, err
}

// Allow asks i about an operation that outlasts it, such as a subscription. next then only records i's consent.
func (i Interceptor) Allow(ctx context.Context, c Call) error {
	if i == nil {
		return nil
	}
	return i.run(ctx, c, new(None), new(Response), func(context.Context) error { return nil })
}

// intercepted is the step of Define that calls the engine, if there is an interceptor. in and out escape to the heap here, and so
// only then.
//
//go:noinline
func intercepted[In, Out any](r *Request, in In, call func(context.Context, In) (Out, error)) (out Out, err error) {
	err = r.intercept(&in, &out, func() (err error) {
		out, err = call(r.Context(), in)
		return err
	})
	return out, err
}

// beginPeek keeps the checks that precede an interceptor from accepting a waiting room's offer, since they read the hold.
func (r *Request) beginPeek() {
	if r.pipeline.Intercept != nil {
		r.ctx, r.peek = serving.WithPeek(r.Context())
	}
}

// intercept runs the request's operation inside the interceptor. If-Match is checked inside too, since it reads from the engine.
func (r *Request) intercept(in, out any, do func() error) error {
	if err := r.takeTurnIfCostlyWrite(); err != nil {
		return err
	}
	var offer string
	if r.peek != nil {
		offer = r.peek.End()
	}
	outer := r.Context()
	_, mayStream := out.(*Response)
	if !mayStream {
		defer func() { r.ctx = outer }()
	}
	called := false
	err := r.pipeline.Intercept.run(outer, r.call(), in, out, func(ctx context.Context) error {
		called = true
		r.ctx = ctx
		if mayStream {
			r.ctx = streamContext{outer, context.WithoutCancel(ctx)}
		}
		if offer != "" { // accept it now, as the checks do without an interceptor
			if _, err := r.Backend.HoldByID(r.ctx, offer); err != nil {
				return err
			}
		}
		if err := r.checkCondition(); err != nil {
			return err
		}
		if err := r.beginAttempt(); err != nil {
			return err
		}
		return r.endAttempt(do())
	})
	if err != nil && !called {
		return r.rejectUncalled(err)
	}
	return err
}

// streamContext has the values of an interceptor's context, but ends with the request. A stream is written after the interceptor
// has returned, and so may have cancelled its context.
type streamContext struct {
	context.Context
	values context.Context
}

func (c streamContext) Value(key any) any { return c.values.Value(key) }

func (r *Request) call() Call {
	c := Call{Name: r.Resource.route(r.Method).Method + " " + r.Resource.Pattern, IDs: map[string]string{}, Query: r.URL.Query()}
	for i, name := range r.Resource.Params {
		c.IDs[name] = r.params[i]
	}
	return c
}

// run calls i, whose next calls do. in and out point to the request that do reads, and to the result that it writes. When run returns,
// do is not running and never will.
func (i Interceptor) run(ctx context.Context, c Call, in, out any, do func(context.Context) error) error {
	if request := exposed(in); request.IsValid() && request.Type().Elem().PkgPath() != "" { // a string is among the IDs already
		c.Request = request.Interface()
	}
	op := &operation{name: c.Name, out: out, do: do}
	var result any
	err := recovered(func() (err error) {
		result, err = i(context.WithValue(ctx, operationKey{}, op), c, op.next)
		return err
	})
	return op.finish(result, err)
}

type operation struct {
	name string
	out  any
	do   func(context.Context) error

	mu       sync.Mutex // is held while do runs, which may be on any goroutine
	ran      bool
	finished bool // the interceptor has returned
	err      error
}

type operationKey struct{}

func (op *operation) next(ctx context.Context) (any, error) {
	op.mu.Lock()
	defer op.mu.Unlock()
	switch {
	case op.finished:
		return nil, op.misuse("called next after it had returned")
	case op.ran:
		return nil, op.misuse("called next twice")
	case ctx == nil || ctx.Value(operationKey{}) != op: // the engine would trust a context that has lost its caller
		return nil, op.misuse("called next with a context that is not derived from its own")
	}
	op.ran = true
	op.err = recovered(func() error { return op.do(ctx) })
	result := exposed(op.out)
	if op.err != nil || !result.IsValid() {
		return nil, op.err
	}
	return result.Interface(), nil
}

// finish waits for a next that is still running, and then applies what the interceptor has returned.
func (op *operation) finish(result any, err error) error {
	op.mu.Lock()
	defer op.mu.Unlock()
	op.finished = true
	if err == nil {
		err = op.store(result)
	}
	if err == nil || !op.ran {
		return err
	}

	// The interceptor's error must not hide what the engine has done.
	outcome := engine.OutcomeApplied
	if op.err != nil {
		const applied = false
		outcome = Outcome(http.MethodPost, applied, problem.Of(op.err).Status, op.err)
	}
	if outcome == engine.OutcomeNotApplied {
		return err
	}
	return &lateError{err, outcome}
}

func (op *operation) store(result any) error {
	want := exposed(op.out)
	got := reflect.ValueOf(result)
	succeeded := op.ran && op.err == nil
	switch {
	case result == nil && !succeeded:
		return op.misuse("returned neither a result nor an error, although next had not succeeded")
	case !want.IsValid() && result == nil:
		return nil
	case !want.IsValid():
		return op.misuse(fmt.Sprintf("returned a %T, but the result cannot be replaced", result))
	case result == nil || got.Type() != want.Type() || got.IsNil():
		return op.misuse(fmt.Sprintf("returned a %T, but must return a %v that is not nil", result, want.Type()))
	case want.CanSet(): // the engine's method returns a pointer, whose target may be shared
		want.Set(got)
	default:
		want.Elem().Set(got.Elem())
	}
	return nil
}

func (op *operation) misuse(what string) error {
	cause := errors.New("usher: for " + op.name + ", Config.Intercept " + what)
	return &problem.Problem{Kind: problem.Internal, Detail: "the error has been logged", Cause: cause}
}

// exposed returns the pointer by which an interceptor gets the value that p points to. It is the zero Value if applications cannot
// name the value's type.
func exposed(p any) reflect.Value {
	if own, ok := p.(Exposer); ok {
		return reflect.ValueOf(own.Exposed())
	}
	v := reflect.ValueOf(p)
	if v.Elem().Kind() == reflect.Pointer {
		v = v.Elem()
	}
	t := v.Type().Elem()
	if t.Kind() == reflect.Slice {
		t = t.Elem()
	}
	if t.Kind() == reflect.Interface || strings.Contains(t.PkgPath(), "/transport/internal/") {
		return reflect.Value{}
	}
	return v
}

// lateError is an interceptor's error for a write that the engine has applied, or may have.
type lateError struct {
	error
	outcome engine.Outcome
}

func (e *lateError) Unwrap() error { return e.error }

// recovered returns a panic of f as an error, so that the audit entry is completed, and no goroutine of an interceptor or of a
// websocket ends the process.
func recovered(f func() error) (err error) {
	defer func() {
		if v := recover(); v != nil {
			err = problem.OfPanic(v)
		}
	}()
	return f()
}

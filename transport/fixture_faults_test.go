package transport

import (
	"cmp"
	"context"
	"reflect"
	"sync"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/internal/serving"
	"github.com/usherhq/usher/transport/internal/backend"
)

// faultyEngine stands before a real engine: as an interceptor, and in place of the backend's interfaces. It records calls, and gives
// the errors and results that the real engine cannot be made to give. Tests name the engine's methods as strings.
type faultyEngine struct {
	backend.Reader
	backend.Sales

	mu    sync.Mutex
	hooks map[string]func(context.Context) error // run before the method; an error is returned in its place
	stubs map[string]any                         // func(request) (result, error), which replaces the method
	calls map[string][]engineCall
}

type engineCall struct {
	request any
	level   engine.Consistency
}

func withFaults(s *setup) {
	f := &faultyEngine{hooks: map[string]func(context.Context) error{}, stubs: map[string]any{}, calls: map[string][]engineCall{}}
	s.faults = f
	s.config.Intercept = f.operation
	s.replace = func(b *backend.Backend) {
		f.Reader, f.Sales = b.Reader, b.Sales
		b.Reader = f
		b.Sales = f
	}
}

// interceptedMethods has the engine's methods that faultyEngine reaches as an interceptor, by operation.
var interceptedMethods = map[string]string{
	"POST /v1/events":                        "CreateEvent",
	"GET /v1/events/{event_id}/blocks":       "Blocks",
	"POST /v1/events/{event_id}/queue":       "Join",
	"POST /v1/admissions":                    "VerifyAdmission",
	"POST /v1/reservations/{hold_id}/extend": "Extend",
	"DELETE /v1/reservations/{hold_id}":      "Release",
	"GET /v1/bookings/{booking_id}":          "BookingByID",
	"POST /v1/bookings/{booking_id}/cancel":  "CancelBooking",
	"POST /v1/bookings/{booking_id}/move":    "MoveBooking",
}

// operation is Config.Intercept. The stub of one of interceptedMethods is a func(any) (any, error).
func (f *faultyEngine) operation(ctx context.Context, c Call, next func(context.Context) (any, error)) (any, error) {
	method := interceptedMethods[c.Name]
	if method == "" {
		return next(ctx)
	}
	var request any
	if c.Request != nil {
		request = reflect.ValueOf(c.Request).Elem().Interface()
	}
	return intercept(ctx, f, method, request, func(ctx context.Context, _ any) (any, error) { return next(ctx) })
}

// before sets the hook of a method. nil removes it.
func (f *faultyEngine) before(method string, hook func(context.Context) error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.hooks[method] = hook
}

// fail makes a method return err. With nil it works again.
func (f *faultyEngine) fail(method string, err error) {
	f.before(method, func(context.Context) error { return err })
}

// stall makes each call of a method wait until release is called or its context ends. entered gets a value for each call.
func (f *faultyEngine) stall(method string) (entered <-chan struct{}, release func()) {
	in := make(chan struct{}, 2000)
	out := make(chan struct{})
	f.before(method, func(ctx context.Context) error {
		in <- struct{}{}
		select {
		case <-out:
			return nil
		case <-ctx.Done():
			return ctx.Err()
		}
	})
	return in, func() { close(out) }
}

// stub replaces a method by fn, which has the method's request and result types.
func (f *faultyEngine) stub(method string, fn any) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.stubs[method] = fn
}

// take returns the recorded calls of a method, and forgets them.
func (f *faultyEngine) take(method string) []engineCall {
	f.mu.Lock()
	defer f.mu.Unlock()
	defer delete(f.calls, method)
	return f.calls[method]
}

// asked checks the request of the last call of an engine's method.
func (h *testServer) asked(method string, want any) {
	h.Helper()
	if calls := h.faults.take(method); len(calls) == 0 || !reflect.DeepEqual(calls[len(calls)-1].request, want) {
		h.Errorf("calls of %s:\ngot  %+v\nwant %+v", method, calls, want)
	}
}

func intercept[Q, R any](ctx context.Context, f *faultyEngine, method string, q Q, call func(context.Context, Q) (R, error)) (none R, _ error) {
	f.mu.Lock()
	f.calls[method] = append(f.calls[method], engineCall{q, engine.ConsistencyFrom(ctx)})
	hook := f.hooks[method]
	stub := f.stubs[method]
	f.mu.Unlock()
	if hook != nil {
		if err := hook(ctx); err != nil {
			return none, err
		}
	}
	if stub != nil {
		return stub.(func(Q) (R, error))(q)
	}
	return call(ctx, q)
}

// enter is intercept for a method that cannot be stubbed. The method goes on if it returns nil.
func (f *faultyEngine) enter(ctx context.Context, method string, q any) error {
	_, err := intercept(ctx, f, method, q, func(context.Context, any) (any, error) { return nil, nil })
	return err
}

func (f *faultyEngine) Hold(ctx context.Context, r engine.HoldRequest) (engine.Hold, error) {
	return intercept(ctx, f, "Hold", r, f.Sales.Hold)
}

func (f *faultyEngine) HoldByID(ctx context.Context, id string) (engine.Hold, error) {
	return intercept(ctx, f, "HoldByID", id, f.Sales.HoldByID)
}

func (f *faultyEngine) Book(ctx context.Context, r engine.BookRequest) (engine.Booking, error) {
	return intercept(ctx, f, "Book", r, f.Sales.Book)
}

func (f *faultyEngine) Bookings(ctx context.Context, r engine.BookingQuery) (engine.BookingPage, error) {
	return intercept(ctx, f, "Bookings", r, f.Sales.Bookings)
}

func (f *faultyEngine) Feed(ctx context.Context, r engine.FeedQuery) (engine.FeedPage, error) {
	return intercept(ctx, f, "Feed", r, f.Sales.Feed)
}

func (f *faultyEngine) Event(ctx context.Context, id string) (engine.Event, error) {
	return intercept(ctx, f, "Event", id, f.Reader.Event)
}

func (f *faultyEngine) Events(ctx context.Context, r engine.EventFilter) (engine.EventPage, error) {
	return intercept(ctx, f, "Events", r, f.Reader.Events)
}

func (f *faultyEngine) SeatVersion(ctx context.Context, id string) (engine.Cursor, error) {
	return intercept(ctx, f, "SeatVersion", id, f.Reader.SeatVersion)
}

func (f *faultyEngine) Stale(ctx context.Context, id string) (time.Duration, error) {
	return intercept(ctx, f, "Stale", id, f.Reader.Stale)
}

func (f *faultyEngine) Changes(ctx context.Context, id string, since ...uint64) (engine.Changes, error) {
	if err := f.enter(ctx, "Changes", id); err != nil {
		return engine.Changes{}, err
	}
	return f.Reader.Changes(ctx, id, since...)
}

// SeatMap runs its hook after the read, so that the hook can make the result out of date.
func (f *faultyEngine) SeatMap(ctx context.Context, id string, minVersion uint64) (*engine.SeatMap, error) {
	m, err := f.Reader.SeatMap(ctx, id, minVersion)
	return m, cmp.Or(err, f.enter(ctx, "SeatMap", id))
}

func (f *faultyEngine) Line(ctx context.Context, ticket string) (serving.Line[engine.Place], uint32, error) {
	line, n, err := f.Reader.Line(ctx, ticket)
	return faultyLine{line, f}, n, cmp.Or(f.enter(ctx, "Line", nil), err)
}

// faultyLine has the methods "View" and "Place". The stub of Place gets the real result as its request.
type faultyLine struct {
	serving.Line[engine.Place]
	f *faultyEngine
}

func (l faultyLine) View(fn func(serving.LineView)) error {
	return cmp.Or(l.f.enter(context.Background(), "View", nil), l.Line.View(fn))
}

func (l faultyLine) Place(ctx context.Context, n uint32) (engine.Place, error) {
	p, err := l.Line.Place(ctx, n)
	return intercept(ctx, l.f, "Place", p, func(context.Context, engine.Place) (engine.Place, error) { return p, err })
}

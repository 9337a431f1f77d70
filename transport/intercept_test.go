package transport

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/live"
)

type nextStep = func(context.Context) (any, error)

// around intercepts one operation.
func around(name string, f func(context.Context, Call, nextStep) (any, error)) option {
	return config(func(c *Config) {
		c.Intercept = func(ctx context.Context, call Call, next nextStep) (any, error) {
			if call.Name != name {
				return next(ctx)
			}
			return f(ctx, call, next)
		}
	})
}

// TestWhatAnInterceptorDoesToAWrite checks the response, the audit log, the server's log, and whether the seat is blocked.
func TestWhatAnInterceptorDoesToAWrite(t *testing.T) {
	afterNext := func(f func() (any, error)) func(context.Context, Call, nextStep) (any, error) {
		return func(ctx context.Context, _ Call, next nextStep) (any, error) {
			must(next(ctx))
			return f()
		}
	}
	instead := func(result any, err error) func(context.Context, Call, nextStep) (any, error) {
		return func(context.Context, Call, nextStep) (any, error) { return result, err }
	}
	for name, c := range map[string]struct {
		intercept func(context.Context, Call, nextStep) (any, error)
		status    int
		outcome   any
		blocked   int
		logged    string
	}{
		"refuses":             {instead(nil, engine.ErrForbidden), 403, "not_applied", 0, ""},
		"fails":               {instead(nil, errors.New("my database")), 500, "unknown", 0, "my database"},
		"fails with nil":      {instead(nil, (*engine.InvalidError)(nil)), 500, "unknown", 0, "nil pointer"},
		"answers":             {instead(&engine.BlockResult{}, nil), 200, nil, 0, ""},
		"returns nothing":     {instead(nil, nil), 500, "unknown", 0, "neither a result nor an error"},
		"returns a value":     {instead(engine.BlockResult{}, nil), 500, "unknown", 0, "must return a *engine.BlockResult"},
		"returns nil pointer": {instead((*engine.BlockResult)(nil), nil), 500, "unknown", 0, "that is not nil"},
		"panics":              {func(context.Context, Call, nextStep) (any, error) { panic("boom") }, 500, "unknown", 0, "boom"},
		"refuses too late":    {afterNext(func() (any, error) { return nil, engine.ErrForbidden }), 403, "applied", 1, ""},
		"panics too late":     {afterNext(func() (any, error) { panic("boom") }), 500, "applied", 1, "boom"},
		"drops the result":    {afterNext(func() (any, error) { return nil, nil }), 500, "applied", 1, "must return a"},
		"calls next twice": {func(ctx context.Context, _ Call, next nextStep) (any, error) {
			must(next(ctx))
			return next(ctx)
		}, 500, "applied", 1, "called next twice"},
		"drops the context": {func(_ context.Context, _ Call, next nextStep) (any, error) {
			return next(context.Background())
		}, 500, "unknown", 0, "not derived"},
		"uses a goroutine": {func(ctx context.Context, _ Call, next nextStep) (any, error) {
			result := make(chan any)
			go func() { result <- must(next(ctx)) }()
			return <-result, nil
		}, 200, nil, 1, ""},
	} {
		t.Run(name, func(t *testing.T) {
			var log lines
			h := newServer(t, onlyNode, logTo(&log), around("POST /v1/events/{event_id}/seats", c.intercept)).unchecked()
			got := h.post(testSeats, `{"action":"block","seat_ids":["s1"]}`).field("outcome", c.outcome).lacks("boom", "database")
			got.require(got.status == c.status, "want %d", c.status)
			h.get(testEvent).field("seats.blocked", c.blocked)
			h.eventually("the audit log has the status", func() bool {
				return h.get("/v1/audit").shown("items.0.status") == fmt.Sprint(c.status)
			})
			h.eventually("the log says "+c.logged, func() bool { return strings.Contains(log.String(), c.logged) })
		})
	}
}

// TestInterceptorCannotHideAnUnknownOutcome has the engine lose its quorum during a claim.
func TestInterceptorCannotHideAnUnknownOutcome(t *testing.T) {
	h := newServer(t, withFaults, around("POST /v1/reservations", func(ctx context.Context, _ Call, next nextStep) (any, error) {
		_, _ = next(ctx)
		return nil, engine.ErrForbidden
	}))
	h.faults.fail("Hold", context.DeadlineExceeded)
	h.reserve("s1").fails(403, "forbidden").field("outcome", "unknown")
	h.faults.fail("Hold", engine.ErrUnknownEvent)
	h.reserve("s1").fails(403, "forbidden").field("outcome", "not_applied")
}

func TestNextThatOutlivesItsInterceptor(t *testing.T) {
	var leftBehind atomic.Pointer[func() (any, error)]
	var h *testServer
	h = newServer(t, onlyNode, withFaults, around("POST /v1/reservations", func(ctx context.Context, c Call, next nextStep) (any, error) {
		if c.Request.(*engine.HoldRequest).SeatIDs[0] == "s1" {
			leftBehind.Store(new(func() (any, error) { return next(context.WithoutCancel(ctx)) }))
			return nil, engine.ErrForbidden
		}
		entered, release := h.faults.stall("Hold")
		go func() { _, _ = next(ctx) }()
		<-entered
		defer release()
		return nil, engine.ErrForbidden
	}))

	// A next that has not begun never runs.
	h.reserve("s1").fails(403, "forbidden").field("outcome", "not_applied")
	if _, err := (*leftBehind.Load())(); err == nil {
		t.Error("next ran after the response")
	}
	h.get(testEvent).field("seats.held", 0)

	// The response waits for one that has.
	h.reserve("s2").fails(403, "forbidden").field("outcome", "applied")
	h.get(testEvent).field("seats.held", 1)
}

func TestInterceptorChangesRequestsAndResults(t *testing.T) {
	h := newServer(t, config(func(c *Config) {
		c.Intercept = func(ctx context.Context, call Call, next nextStep) (any, error) {
			switch r := call.Request.(type) {
			case *engine.HoldRequest:
				r.SeatIDs = append(r.SeatIDs, "s8")
			case *engine.BookRequest:
				r.BuyerName = "Ada"
			case *engine.BookingQuery:
				r.HolderID = "nobody"
			}
			result, err := next(ctx)
			if b, ok := result.(*engine.Booking); ok {
				other := *b
				other.BuyerName += " L."
				return &other, nil
			}
			return result, err
		}
	}))
	hold := h.reserve("s0").is(201).field("seat_ids", "[s0 s8]").str("hold_id")
	booking := h.pay(hold).is(201).field("buyer_name", "Ada L.").str("booking_id")
	if stored := must(h.engine.BookingByID(t.Context(), booking)); stored.BuyerName != "Ada" {
		t.Errorf("the engine has stored the name %q", stored.BuyerName)
	}
	h.get("/v1/bookings?event_id="+testEventID).is(200).count("items", 0)
	h.get("/v1/bookings?event_id="+testEventID, "Accept: text/csv").is(200).lacks(booking)
}

// TestInterceptorSeesTheEnginesErrors: routes add to some errors, which must not hide them.
func TestInterceptorSeesTheEnginesErrors(t *testing.T) {
	h := newServer(t, around("POST /v1/reservations", func(ctx context.Context, _ Call, next nextStep) (any, error) {
		result, err := next(ctx)
		if taken, ok := errors.AsType[*engine.SeatsUnavailableError](err); ok {
			return nil, fmt.Errorf("%w: %s is gone", engine.ErrForbidden, taken.Conflicts[0].SeatID)
		}
		return result, err
	}))
	h.reserve("s1").is(201)
	h.reserve("s1").fails(403, "forbidden").has("s1 is gone")

	taken := &engine.SeatsUnavailableError{EventID: testEventID, Conflicts: []engine.SeatConflict{{SeatID: "s1", Status: engine.SeatHeld}}}
	newServer(t, answering(map[string]answer{"POST /v1/reservations": failsWith(taken)})).reserve("s1").fails(409, "seats_unavailable")
}

func TestPendingPaymentIsNoBookingForAnInterceptor(t *testing.T) {
	h := newServer(t, withFaults, around("POST /v1/bookings", func(ctx context.Context, _ Call, next nextStep) (any, error) {
		result, err := next(ctx)
		if result != nil {
			t.Errorf("next returns %+v", result)
		}
		return result, err
	})).unchecked()
	h.faults.fail("Book", &engine.PaymentPendingError{})
	h.pay(h.hold("s0")).is(202)
}

func TestInterceptorSeesAFileAsOneImport(t *testing.T) {
	var change atomic.Pointer[func(*engine.ImportRequest)]
	w := newRightsWorld(t, around("POST /v1/bookings/import-file", func(ctx context.Context, c Call, next nextStep) (any, error) {
		(*change.Load())(c.Request.(*engine.ImportRequest))
		return next(ctx)
	}))
	w.nextHolder()
	change.Store(new(func(r *engine.ImportRequest) { r.Items = nil }))
	w.overHTTP(w.as("admin"), "POST", aBookingFile(w)).fails(500, "internal")
	change.Store(new(func(r *engine.ImportRequest) { r.Items[0].BuyerName = "Ada" }))
	booking := w.overHTTP(w.as("admin"), "POST", aBookingFile(w)).is(200).str("items.0.booking_id")
	if stored := must(w.e.BookingByID(t.Context(), booking)); stored.BuyerName != "Ada" {
		t.Errorf("the engine has stored the name %q", stored.BuyerName)
	}
}

// TestStreamsOutliveTheInterceptorsContext has the usual interceptor that sets a timeout.
func TestStreamsOutliveTheInterceptorsContext(t *testing.T) {
	h := newServer(t, config(func(c *Config) {
		c.Intercept = func(ctx context.Context, _ Call, next nextStep) (any, error) {
			ctx, cancel := context.WithTimeout(ctx, time.Minute)
			defer cancel()
			return next(ctx)
		}
	}))
	c := h.follower(live.ProtocolJSON)
	booking := strings.TrimPrefix(h.book("s0"), "/v1/bookings/")
	c.catchUp()
	h.get("/v1/bookings?event_id="+testEventID, "Accept: text/csv").is(200).has(booking)
	h.ops().get("/backup").is(200)
	h.get("/v1/admin/backup", h.keyOf(access.Admin)).is(200)
}

// TestInterceptorThatBreaksASubscription: the client gets an error and no seats, and its websocket stays usable.
func TestInterceptorThatBreaksASubscription(t *testing.T) {
	var calls atomic.Int32
	h := newServer(t, onlyNode, around("subscribeEvent", func(ctx context.Context, _ Call, next nextStep) (any, error) {
		switch calls.Add(1) {
		case 1:
			panic("boom")
		case 2:
			return nil, nil
		case 3:
			must(next(ctx))
			return nil, engine.ErrForbidden
		}
		return next(ctx)
	}))
	c := h.dial(live.ProtocolJSON)
	for i, code := range []string{"internal", "internal", "forbidden"} {
		c.subscribe(i)
		c.rejected(i, code)
	}
	c.subscribe(3)
	c.response(3, "snapshot")
}

func TestInterceptorThatBreaksAnOperatorsWrite(t *testing.T) {
	h := newServer(t, around("POST /hooks/retry", func(ctx context.Context, _ Call, next nextStep) (any, error) {
		must(next(ctx))
		panic("boom")
	}))
	h.serve(h.node.OpsHandler()).post("/hooks/retry", `{"all":true}`, asOperator).fails(500, "internal").field("outcome", "applied").lacks("boom")
}

// TestWrappersDoNotCompile: only the very type can be assigned to a struct, so no wrapper is ever ignored.
func TestWrappersDoNotCompile(t *testing.T) {
	type wrapper struct{ Engine }
	field, _ := reflect.TypeFor[Config]().FieldByName("Engine")
	if reflect.TypeFor[wrapper]().ConvertibleTo(field.Type) || reflect.TypeFor[*wrapper]().ConvertibleTo(field.Type) {
		t.Error("Config.Engine takes a wrapper")
	}
}

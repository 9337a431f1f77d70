package transport

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"

	dto "github.com/prometheus/client_model/go"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/raftfsm/outcome"
)

// TestEveryErrorHasItsCode makes the engine fail, and checks the response.
func TestEveryErrorHasItsCode(t *testing.T) {
	h := newServer(t, withFaults)
	booking := h.book("s9")
	requests := map[string]func() reply{
		"Hold":            func() reply { return h.reserve("s1") },
		"Book":            func() reply { return h.pay("hold_1") },
		"CancelBooking":   func() reply { return h.post(booking+"/cancel", `{"seat_ids":["s9"]}`) },
		"MoveBooking":     func() reply { return h.post(booking+"/move", `{"seats":{"s9":"s8"}}`) },
		"Join":            func() reply { return h.post(testQueue, `{"holder_id":"bob"}`) },
		"VerifyAdmission": func() reply { return h.post("/v1/admissions", `{"event_id":"e","admission_token":"t"}`) },
	}
	retryable := fields{"retryable": true}
	unknown := fields{"retryable": true, "outcome": "unknown"}
	euros := func(n int64) engine.Money { return engine.Money{Amount: n, Currency: "EUR"} }
	for _, c := range []struct {
		methods string
		err     error
		status  int
		code    string
		want    fields // unless it says otherwise, the error is not retryable and nothing was applied
	}{
		{"Hold", engine.ErrStarting, 503, "starting", retryable},
		{"Hold", &outcome.Error{Outcome: outcome.Unknown, Err: engine.ErrNoQuorum}, 503, "no_quorum", unknown},
		{"Hold", context.DeadlineExceeded, 503, "no_quorum", unknown},
		{"Join", engine.ErrNoQuorum, 503, "no_quorum", retryable},
		{"Hold", engine.ErrOverloaded, 503, "overloaded", retryable},
		{"Hold", engine.ErrClosed, 503, "closing", retryable},
		{"Hold", &outcome.Fault{Cause: errors.New("an internal secret")}, 503, "halted", retryable},
		{"Hold", &outcome.Fault{Cause: engine.ErrNodeRemoved}, 503, "halted", retryable},
		{"Hold", errors.New("an internal secret"), 500, "internal", fields{"outcome": "unknown"}},
		{"Hold", engine.ErrIdempotencyFull, 503, "idempotency_full", retryable},
		{"Hold", engine.ErrIdempotencyMismatch, 422, "idempotency_mismatch", nil},

		{"Hold", engine.ErrNotOnSale, 409, "not_on_sale", fields{"sale_over": nil}},
		{"Hold", engine.ErrSaleOver, 409, "not_on_sale", nil},
		{"Hold", &engine.SaleOverError{EventID: "e", OffsaleAt: time.Date(2030, 6, 2, 0, 0, 0, 0, time.FixedZone("", 7200))}, 409, "not_on_sale",
			fields{"sale_over": true, "event_id": "e", "offsale_at": "2030-06-01T22:00:00Z"}},
		{"Hold", engine.ErrTooManyHolds, 409, "holds_exhausted", nil},
		{"Hold", engine.ErrUnknownChannel, 403, "channel_key_refused", nil},
		{"Hold", engine.ErrUnknownArea, 404, "unknown_area", nil},
		{"Hold", engine.ErrNoPlan, 409, "no_seating_plan", nil},
		{"Hold", engine.ErrTokenRequired, 400, "bad_request", fields{"field": "fencing_token"}},
		{"Hold", &engine.LimitError{EventID: "e", Limit: 4, Has: 3}, 409, "limit_exceeded", fields{"limit": 4, "has": 3, "event_id": "e"}},
		{"Hold", &engine.OrphanError{EventID: "e", SeatIDs: []string{"a"}}, 409, "orphan_seats", fields{"seat_ids": "[a]", "event_id": "e"}},
		{"Hold", &engine.VersionConflictError{EventID: "e", Version: 9, Seats: []engine.SeatAt{{SeatID: "a", Version: 8, Status: engine.SeatHeld}},
			Areas: []engine.AreaVersion{{AreaID: "pit", Version: 7}}}, 409, "version_conflict",
			fields{"event_id": "e", "version": 9, "conflicts": "[map[seat_id:a status:held version:8]]", "areas": "[map[area_id:pit version:7]]"}},
		{"Hold", &engine.VersionConflictError{EventID: "e"}, 409, "version_conflict", fields{"conflicts": "[]", "areas": nil}},
		{"Hold", &engine.SeatsUnavailableError{EventID: testEventID, Version: 9, Undecided: true, Conflicts: []engine.SeatConflict{{SeatID: "s1", Status: engine.SeatHeld}},
			Areas: []engine.AreaConflict{{AreaID: "pit", Left: 1}}, Suggested: []engine.Substitution{{Wanted: "s1", Got: "s2"}}}, 409, "seats_unavailable",
			fields{"retryable": true, "version": 9, "conflicts": "[map[seat_id:s1 status:held]]", "areas": "[map[area_id:pit left:1]]",
				"suggested": "[map[got:s2 wanted:s1]]", "alternatives": "[[s1] [s11] [s3]]"}},
		{"Hold", &engine.SeatsUnavailableError{EventID: "shop", Undecided: true, Areas: []engine.AreaConflict{{AreaID: "socks", Left: 1}}}, 409, "out_of_stock",
			fields{"retryable": true, "counts_left": "map[socks:1]", "alternatives": nil}},
		{"Hold", &engine.SeatsUnavailableError{EventID: "e"}, 409, "seats_unavailable", fields{"conflicts": "[]", "areas": nil, "suggested": nil, "alternatives": "[]"}},

		{"Book", engine.ErrHoldExpired, 410, "hold_expired", nil},
		{"Book", engine.ErrHoldReleased, 410, "hold_expired", nil},
		{"Book", engine.ErrPaymentOpen, 409, "payment_in_progress", retryable},
		{"Book", &engine.PaymentFailedError{Reason: "no such card"}, 422, "payment_failed", nil},
		{"Book", &engine.PaymentFailedError{Amount: &payment.AmountError{Paid: euros(1), Due: euros(2)}}, 422, "amount_mismatch", nil},
		{"MoveBooking", engine.ErrBookingExhausted, 409, "booking_exhausted", nil},
		{"CancelBooking", engine.ErrRefundTooHigh, 409, "refund_too_high", nil},

		{"Hold VerifyAdmission", engine.ErrAdmissionRequired, 403, "admission_required", nil},
		{"Hold VerifyAdmission", engine.ErrAdmissionInvalid, 403, "admission_invalid", nil},
		{"Hold VerifyAdmission", engine.ErrAdmissionForeign, 403, "admission_foreign", nil},
		{"Hold VerifyAdmission", engine.ErrAdmissionExpired, 403, "admission_expired", nil},
		{"Hold VerifyAdmission", engine.ErrAdmissionReplayed, 403, "admission_replayed", nil},
		{"Join", engine.ErrUnknownEvent, 404, "unknown_event", nil},
		{"Join", engine.ErrRoomFull, 409, "room_full", nil},
	} {
		for method := range strings.FieldsSeq(c.methods) {
			for _, err := range []error{c.err, fmt.Errorf("%w: wrapped", c.err)} {
				h.faults.fail(method, err)
				a := requests[method]()
				a.about = fmt.Sprintf("%s fails with %q", method, err)
				want := fields{"retryable": false, "outcome": "not_applied"}
				maps.Copy(want, c.want)
				a.fails(c.status, c.code).fields(want).lacks("secret")
				a.require((c.status == 503) == (a.header.Get("Retry-After") != ""), "want Retry-After with 503, and only then")
			}
		}
	}
	h.faults.fail("Blocks", context.DeadlineExceeded)
	h.get(testEvent+"/blocks").fails(503, "no_quorum")
}

// TestSaleOver checks that not_on_sale also tells people whether the sale is over, and when it ended.
func TestSaleOver(t *testing.T) {
	h := newServer(t, withClock)
	early := h.event("2030-05-02", `,"onsale_at":"2030-01-01T00:00:00Z"`)
	ends := h.clock.Now().Add(2 * time.Minute).Truncate(time.Minute).UTC() // the detail has seconds only if they are not zero
	late := h.event("2030-05-03", `,"offsale_at":"`+ends.Format(time.RFC3339)+`"`)
	h.clock.Advance(2 * time.Minute)
	before := h.claim(early, "ann", `"seat_ids":["s1"]`).fails(409, "not_on_sale")
	after := h.claim(late, "ann", `"seat_ids":["s1"]`).fails(409, "not_on_sale").field("sale_over", true)
	after.require(after.str("title") != before.str("title"), "want another title than before the sale")
	after.require(strings.Contains(after.str("detail"), ends.Format("2006-01-02 15:04 MST")), "want the time in the detail")
}

// TestRareErrorsOfTheBoxOffice has the errors that take too long to bring about.
func TestRareErrorsOfTheBoxOffice(t *testing.T) {
	h := newServer(t, answering(map[string]answer{
		"PATCH /v1/events/{event_id}":                 failsWith(engine.ErrTooManyChanges),
		"POST /v1/events/{event_id}/waitlist":         failsWith(engine.ErrWaitlistFull),
		"POST /v1/events/{event_id}/room/invitations": failsWith(engine.ErrTooManyInvitations),
		"POST /v1/events/{event_id}/vouchers":         failsWith(engine.ErrTooManyVouchers),
		"POST /v1/bookings/{booking_id}/move":         failsWith(engine.ErrBookingChanged),
	}))
	h.patch(testEvent, `{"name":"x"}`).fails(409, "too_many_changes")
	h.post(testEvent+"/waitlist", `{"holder_id":"ada","quantity":1}`).fails(409, "waitlist_full")
	h.post(testEvent+"/vouchers", `{"count":1,"percent":5}`).fails(409, "too_many_vouchers")
	h.post(testInvitations, "[{}]").fails(409, "too_many_invitations")
	h.post(h.book("s0")+"/move", `{"seats":{"s0":"s2"}}`).fails(409, "booking_changed")
}

func TestPanicInARequest(t *testing.T) {
	h := newServer(t, withFaults)
	h.faults.before("Hold", func(context.Context) error { panic("boom") })
	for _, a := range []reply{h.reserve("s1"), h.dial("").ask("%s", frameOf(1, "POST", "/v1/reservations", reservation("s1")))} {
		a.fails(500, "internal").present("id").field("outcome", "unknown").lacks("boom")
	}
}

// TestListenerPanics checks that Serve returns a listener's panic as an error.
func TestListenerPanics(t *testing.T) {
	if err := newServer(t).server.Serve(t.Context(), badListener{}, nil); err == nil || !strings.Contains(err.Error(), "nobody is in") {
		t.Errorf("got %v", err)
	}
}

// TestPanicsOfPageAndMetrics checks that a panic of the page or of the Gatherer is logged, and becomes a 500.
func TestPanicsOfPageAndMetrics(t *testing.T) {
	var log lines
	h := newServer(t, logTo(&log), config(func(c *Config) {
		c.Page = http.HandlerFunc(func(http.ResponseWriter, *http.Request) { panic("empty page") })
		c.Gatherer = badGatherer{}
	}))
	h.get("/").fails(500, "internal")
	h.serve(h.node.OpsHandler()).get("/metrics").fails(500, "internal")
	if !strings.Contains(log.String(), "empty page") || !strings.Contains(log.String(), "no metrics") {
		t.Errorf("the log has %s", &log)
	}
}

func (badGatherer) Gather() ([]*dto.MetricFamily, error) { panic("no metrics") }

type badGatherer struct{}

// badListener panics in Accept.
type badListener struct{ net.Listener }

func (badListener) Accept() (net.Conn, error) { panic("nobody is in") }

func (badListener) Close() error { return nil }

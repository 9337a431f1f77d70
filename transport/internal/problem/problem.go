// Package problem turns errors into problem documents (RFC 9457): a status, a code, and whether to retry. Start at [Of]. This file
// holds the table of all codes. refusal.go adds the details of typed errors, such as the seats that are taken, and
// document.go writes the response.
package problem

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"runtime/debug"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/draft"
	"github.com/usherhq/usher/engine/guest"
	"github.com/usherhq/usher/engine/integration"
	"github.com/usherhq/usher/engine/mail"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/quota"
	"github.com/usherhq/usher/engine/till"
)

// Problem is an error as clients see it: RFC 9457 with the additional members code, retryable and, for a write,
// outcome. It is itself an error, so a caller that knows more than the table can return one.
type Problem struct {
	Kind
	Detail  string
	Extra   map[string]any // further members, e.g. field, conflicts, problems
	Cause   error          // for the log and errors.Is; clients never see it
	Partial bool           // earlier steps of the write have taken effect
	// RetryAfter is how long the client should wait before it tries again; 0 means the default of one second, for the problems that
	// suggest a wait.
	RetryAfter time.Duration
	// Document is the whole JSON of a problem that is so frequent that it has a writer of its own. If it is nil, Write
	// makes the JSON from the other fields.
	Document []byte
}

// Of returns the problem document for an error.
func Of(err error) *Problem {
	var p *Problem
	if errors.As(err, &p) {
		return p
	}

	// Invalid input names the field or the location that is wrong.
	var invalid *engine.InvalidError
	if errors.As(err, &invalid) {
		p = BadField(invalid.Field, invalid.Problem)
		p.Cause = err
		return p
	}
	var field *access.FieldError
	if errors.As(err, &field) {
		p = BadField(field.Field, field.Problem)
		p.Cause = err
		return p
	}
	var bad *chart.BadChart
	if errors.As(err, &bad) {
		return chartProblem(bad)
	}

	// A fault of this node, such as a failed disk, is shown without its details. It always counts as halted, which is retryable, because
	// another node can respond.
	if fault, ok := errors.AsType[redacted](err); ok {
		return &Problem{Kind: halted, Detail: fault.Redacted(), Cause: err}
	}

	// Look any other error up in the table.
	for i := range kinds {
		if errors.Is(err, kinds[i].err) {
			p = withExtra(&Problem{Kind: kinds[i].Kind, Detail: Trimmed(err), Cause: err})
			// If the engine has stored the error under the request's idempotency key, every retry would get the same error again.
			p.Retryable = p.Retryable && !errors.Is(err, engine.ErrRemembered)
			if errors.Is(err, guest.ErrNetworkLimit) {
				p.RetryAfter = networkRetry
			}
			return p
		}
	}
	return &Problem{Kind: Internal, Detail: "the error has been logged", Cause: err}
}

// Kind is what all problems with one code have in common.
type Kind struct {
	Status    int
	Code      string
	Title     string
	Retryable bool
}

// The kinds of problems that are not errors of the engine. Some codes say no more than their HTTP status. Their title is the standard
// phrase of that status, as RFC 9457, 4.2.1, recommends for the type about:blank. The other codes have titles of their own, but keep that
// type. Released clients rely on the type, and show those titles.
var (
	BadRequest         = Kind{400, "bad_request", "Bad Request", false}
	OnlyHTTP           = Kind{400, "http_only", "This operation needs its own HTTP request", false}
	OriginRefused      = Kind{403, "origin_not_allowed", "The origin is not allowed", false}
	NotFound           = Kind{404, "not_found", "Not Found", false}
	UnknownSection     = Kind{404, "unknown_section", "No such section", false}
	MethodNotAllowed   = Kind{405, "method_not_allowed", "Method Not Allowed", false}
	NotAcceptable      = Kind{406, "not_acceptable", "Not Acceptable", false}
	PreconditionFailed = Kind{412, "precondition_failed", "Precondition Failed", false}
	TooLarge           = Kind{413, "too_large", "Content Too Large", false}
	UnsupportedMedia   = Kind{415, "unsupported_media_type", "Unsupported Media Type", false}
	badChart           = Kind{422, "bad_chart", "The chart is invalid", false}
	UpgradeRequired    = Kind{426, "upgrade_required", "Upgrade Required", false}
	SeatsTaken         = Kind{409, "seats_unavailable", "Seats are not available", false}
	ClusterRefused     = Kind{409, "cluster_refused", "The cluster cannot do this right now", false}
	Internal           = Kind{500, "internal", "Internal Server Error", false}
	Overloaded         = Kind{503, "overloaded", "Too many requests in flight", true}
	NoIdentityProvider = Kind{502, "identity_provider_failed", "The identity provider has failed", false}
	NotReached         = Kind{503, "version_not_reached", "The version has not been reached", true}
	timedOut           = Kind{503, "no_quorum", "The request timed out", true}
	halted             = Kind{503, "halted", "This replica has halted", true}
	Unauthenticated    = Kind{401, "unauthenticated", "Unauthorized", false}
	Forbidden          = Kind{403, "forbidden", "Forbidden", false}
	RateLimited        = Kind{429, "rate_limited", "Too Many Requests", true}
	CheckRequired      = Kind{403, "check_required", "A bot check is required", false}
	BadNotice          = Kind{400, "bad_notice", "The provider webhook is invalid", false}
	BodyTooSlow        = Kind{408, "body_timeout", "Request Timeout", true}
)

// kinds maps the engine's errors to their kinds. The first entry that matches counts. An error that matches none is internal.
var kinds = []struct {
	err error
	Kind
}{
	{engine.ErrUnknownEvent, Kind{404, "unknown_event", "No such event", false}},
	{engine.ErrUnknownSection, UnknownSection},
	{engine.ErrUnknownSeat, Kind{404, "unknown_seat", "No such seat", false}},
	{engine.ErrUnknownArea, Kind{404, "unknown_area", "No such area", false}},
	{engine.ErrUnknownChart, Kind{404, "unknown_chart", "No such chart", false}},
	{engine.ErrUnknownHold, Kind{404, "unknown_hold", "No such hold", false}},
	{engine.ErrUnknownBooking, Kind{404, "unknown_booking", "No such booking", false}},
	{engine.ErrEventExists, Kind{409, "event_exists", "The event already exists", false}},
	{engine.ErrEventDeleted, Kind{409, "event_deleted", "The event has been deleted since", false}},
	{engine.ErrEventInUse, Kind{409, "event_in_use", "The event cannot be deleted", false}},
	{engine.ErrChartInUse, Kind{409, "chart_in_use", "An event is on the chart", false}},
	{engine.ErrChartReplaced, Kind{409, "chart_replaced", "The chart has another version", false}},
	{draft.ErrUnknown, Kind{404, "unknown_draft", "No such draft", false}},
	{draft.ErrChanged, Kind{409, "draft_changed", "The draft has changed", false}},
	{quota.ErrExceeded, Kind{409, "quota_exceeded", "A quota of the venue would be exceeded", false}},
	{engine.ErrSettingsChanged, Kind{409, "settings_changed", "The event's settings have changed", false}},
	{engine.ErrTooManyChanges, Kind{409, "too_many_changes", "The event's prices were changed too often", false}},
	{engine.ErrSeatsUnavailable, SeatsTaken},
	{engine.ErrVersionConflict, Kind{409, "version_conflict", "The seats have changed since they were read", false}},
	{engine.ErrPlacesPromised, Kind{409, "places_promised", "The free places are promised to other buyers", false}},
	{engine.ErrLimitExceeded, Kind{409, "limit_exceeded", "The holder would exceed the limit", false}},
	{engine.ErrNotExtendable, Kind{409, "not_extendable", "The hold cannot be extended any further", false}},
	{engine.ErrNotChangeable, Kind{409, "not_changeable", "The hold cannot be changed in this way", false}},
	{engine.ErrPricesChanged, Kind{409, "prices_changed", "Prices have risen since the hold was made", false}},
	{engine.ErrClaimSize, Kind{409, "claim_size", "Too few or too many seats for one claim", false}},
	{engine.ErrPartOfWhole, Kind{409, "sold_whole", "The table or box is only sold as a whole", false}},
	{engine.ErrOrphanSeats, Kind{409, "orphan_seats", "Single seats would be left isolated", false}},
	{engine.ErrCompanionAlone, Kind{409, "companion_needs_accessible", "A companion seat is only sold with an accessible seat", false}},
	{engine.ErrUnknownErasure, Kind{404, "unknown_erasure", "No such erasure", false}},
	{engine.ErrUnknownPackage, Kind{404, "unknown_package", "No such package", false}},
	{engine.ErrNotInPackage, Kind{409, "not_in_package", "The package does not sell this place", false}},
	{engine.ErrUnknownVoucher, Kind{404, "unknown_voucher", "No such voucher", false}},
	{engine.ErrVoucherUsedUp, Kind{409, "voucher_used_up", "The voucher is used up", false}},
	{engine.ErrVoucherExpired, Kind{409, "voucher_expired", "The voucher has expired", false}},
	{engine.ErrVoucherTooSmall, Kind{409, "voucher_too_small", "The voucher covers fewer tickets", false}},
	{engine.ErrTooManyVouchers, Kind{409, "too_many_vouchers", "The event has reached its voucher limit", false}},
	{engine.ErrTicketsMissing, Kind{409, "tickets_missing", "Some tickets are only sold together with others", false}},
	{engine.ErrTicketTypeSoldOut, Kind{409, "ticket_type_sold_out", "Too few tickets of this type are left", false}},
	{engine.ErrTicketTypeNotOnSale, Kind{409, "ticket_type_not_on_sale", "The ticket type is not on sale", false}},
	{engine.ErrNoPlan, Kind{409, "no_seating_plan", "Best-available search is not supported for this event", false}},
	{engine.ErrAdmissionRequired, Kind{403, "admission_required", "An admission is required", false}},
	{engine.ErrAdmissionInvalid, Kind{403, "admission_invalid", "The admission token is not valid", false}},
	{engine.ErrAdmissionForeign, Kind{403, "admission_foreign", "The admission is for a different event or holder", false}},
	{engine.ErrAdmissionExpired, Kind{403, "admission_expired", "The admission was not used in time", false}},
	{engine.ErrAdmissionInUse, Kind{403, "admission_in_use", "Another session uses the admission", false}},
	{engine.ErrAdmissionReplayed, Kind{403, "admission_replayed", "The admission's session has ended", false}},
	{engine.ErrNoWaitingRoom, Kind{404, "no_waiting_room", "The event has no waiting room", false}},
	{engine.ErrUnknownTicket, Kind{404, "unknown_ticket", "No such ticket", false}},
	{engine.ErrRoomClosed, Kind{409, "room_closed", "The waiting room is closed", false}},
	{engine.ErrRoomFull, Kind{409, "room_full", "The waiting room is full", false}},
	{engine.ErrTooManyLines, Kind{409, "too_many_lines", "The waiting room has too many lines", false}},
	{engine.ErrNotWaiting, Kind{409, "not_waiting", "The buyer is no longer waiting", false}},
	{engine.ErrHoldNotAccepted, Kind{409, "hold_not_accepted", "The hold must be accepted first", false}},
	{engine.ErrInvitationRequired, Kind{403, "invitation_required", "The waiting room requires an invitation", false}},
	{engine.ErrInvitationInvalid, Kind{403, "invitation_invalid", "The invitation code is not valid", false}},
	{engine.ErrInvitationUsed, Kind{403, "invitation_used", "The invitation has already been used", false}},
	{engine.ErrUnknownInvitation, Kind{404, "unknown_invitation", "No such invitation", false}},
	{engine.ErrTooManyInvitations, Kind{409, "too_many_invitations", "The waiting room has reached its invitation limit", false}},
	{engine.ErrUnknownEntry, Kind{404, "unknown_entry", "No such waiting list entry", false}},
	{engine.ErrSeatsLeft, Kind{409, "seats_left", "Seats are still available", false}},
	{engine.ErrAlreadyWaiting, Kind{409, "already_waiting", "The holder is already on the waiting list", false}},
	{engine.ErrWaitlistFull, Kind{409, "waitlist_full", "The waiting list is full", false}},
	{engine.ErrNotForResale, Kind{409, "not_for_resale", "The booking has no such seat for resale", false}},
	{engine.ErrResaleClosed, Kind{409, "resale_closed", "The event allows no resale at the moment", false}},
	{engine.ErrTicketInvalid, Kind{422, "ticket_invalid", "The ticket was not issued by this server", false}},
	{engine.ErrTicketEnded, Kind{409, "ticket_ended", "The ticket is no longer valid", false}},
	{engine.ErrTicketForeign, Kind{409, "ticket_foreign", "The ticket is for a different event", false}},
	{engine.ErrAlreadyCheckedIn, Kind{409, "already_checked_in", "The ticket is already checked in", false}},
	{engine.ErrUnknownCheckin, Kind{404, "unknown_checkin", "No such check-in", false}},
	{engine.ErrDrawNotDone, Kind{409, "draw_not_done", "The draw is not complete", true}},
	{engine.ErrUnknownChannel, Kind{403, "channel_key_refused", "The event has no channel with this key", false}},
	{engine.ErrTokenRequired, BadRequest},
	{engine.ErrBookingChanged, Kind{409, "booking_changed", "The booking has changed", false}},
	{till.ErrClosed, Kind{409, "till_closed", "The till has been closed meanwhile", false}},
	{engine.ErrNotOfBooking, BadRequest},
	{engine.ErrRefundTooHigh, Kind{409, "refund_too_high", "The refund exceeds the remaining payment", false}},
	{engine.ErrMoneyWanted, Kind{409, "money_wanted", "The payment may still result in a booking", false}},
	{engine.ErrPaymentOpen, Kind{409, "payment_in_progress", "Another payment for the hold is in progress", true}},
	{engine.ErrAlreadyBooked, Kind{409, "already_booked", "The hold is booked", false}},
	{engine.ErrStaleFencingToken, Kind{409, "stale_fencing_token", "The fencing token is stale", false}},
	{engine.ErrEventCancelled, Kind{409, "event_cancelled", "The event was cancelled", false}},
	{engine.ErrSaleOver, Kind{409, "not_on_sale", "The event's sale is over", false}},
	{engine.ErrNotOnSale, Kind{409, "not_on_sale", "The event is not on sale yet", false}},
	{engine.ErrTooManyHolds, Kind{409, "holds_exhausted", "The event has reached its hold limit", false}},
	{engine.ErrHoldExpired, Kind{410, "hold_expired", "The hold has expired", false}},
	// A released hold gets the same code as an expired one, because in both cases the buyer has lost the seats.
	{engine.ErrHoldReleased, Kind{410, "hold_expired", "The hold was released", false}},
	{engine.ErrPaymentRequired, Kind{402, "payment_required", "The new seats cost more", false}},
	{engine.ErrPaymentDeclined, Kind{402, "payment_declined", "The payment was declined", false}},
	{payment.ErrWrongAmount, Kind{422, "amount_mismatch", "The payment has the wrong amount", false}},
	{engine.ErrPaymentFailed, Kind{422, "payment_failed", "The payment failed", false}},
	{engine.ErrFeedReset, Kind{410, "feed_reset", "The feed must be read from the beginning", false}},
	{engine.ErrIdempotencyMismatch, Kind{422, "idempotency_mismatch", "The idempotency key was used for a different request", false}},
	{engine.ErrIdempotencyShare, Kind{429, "idempotency_share_used", "The buyer has used too many idempotency keys", false}},
	{engine.ErrIdempotencyFull, Kind{503, "idempotency_full", "The idempotency key store is full", true}},
	{engine.ErrUnknownNode, Kind{404, "unknown_node", "No such node", false}},
	{engine.ErrNodeRemoved, Kind{409, "node_removed", "The node was permanently removed", false}},
	{engine.ErrSkipRefused, Kind{409, "skip_refused", "The command cannot be skipped", false}},
	{engine.ErrOverloaded, Overloaded},
	{engine.ErrStarting, Kind{503, "starting", "This node is still catching up", true}},
	{engine.ErrNoQuorum, Kind{503, "no_quorum", "No quorum or leader before the timeout", true}},
	{engine.ErrClosed, Kind{503, "closing", "This node is shutting down", true}},
	{engine.ErrHalted, halted},
	{engine.ErrDamaged, Kind{500, "damaged", "Stored data is corrupt", false}},
	{payment.ErrBadNotice, BadNotice},
	{access.ErrUnauthenticated, Unauthenticated},
	{engine.ErrForbidden, Forbidden},
	{guest.ErrCheckoutOff, Kind{403, "guest_checkout_off", "The event has no guest checkout", false}},
	{guest.ErrConfirmationRequired, Kind{403, "confirmation_required", "An e-mail address must be confirmed", false}},
	{guest.ErrNetworkLimit, Kind{429, "network_limit", "The caller's network has used its share", false}},
	{guest.ErrCodeInvalid, Kind{403, "code_invalid", "The code is wrong or has expired", false}},
	{guest.ErrLinkInvalid, Kind{403, "link_invalid", "The link is not valid", false}},
	{access.ErrUnknownKey, Kind{404, "unknown_key", "No such key", false}},
	{access.ErrUnknownSession, Kind{404, "unknown_session", "No such session", false}},
	{access.ErrUnknownStaff, Kind{404, "unknown_staff", "No such member of staff", false}},
	{access.ErrStaffExists, Kind{409, "staff_exists", "The address is already on the staff list", false}},
	{access.ErrTooManyStaff, Kind{409, "too_many_staff", "The staff list is full", false}},
	{access.ErrTooManySessions, Kind{409, "too_many_sessions", "There are too many sessions", false}},
	{access.ErrTooManyKeys, Kind{409, "too_many_keys", "There are too many keys", false}},
	{integration.ErrUnknownWebhook, Kind{404, "unknown_webhook", "No such webhook", false}},
	{integration.ErrWebhookExists, Kind{409, "webhook_exists", "The venue has a webhook with this URL", false}},
	{integration.ErrTooManyWebhooks, Kind{409, "too_many_webhooks", "There are too many webhooks", false}},
	{mail.ErrOff, Kind{409, "mail_off", "The server sends no mail", false}},
	{context.DeadlineExceeded, timedOut},
	{context.Canceled, timedOut},
}

func (p *Problem) Error() string { return p.Code + ": " + p.Detail }

func (p *Problem) Unwrap() error { return p.Cause }

// BadField returns a 400 that names the field.
func BadField(field, what string) *Problem {
	return &Problem{Kind: BadRequest, Detail: field + ": " + what, Extra: map[string]any{"field": field}}
}

// redacted is an error whose own text is only for operators, such as that of a failed disk.
type redacted interface {
	error
	Redacted() string
}

// networkRetry is the wait that is suggested to a guest, a buyer without an account. The guests of one IP network share a limit on holds.
// When they have reached it, a short wait is enough, because holds end all the time.
const networkRetry = 10 * time.Second

// Sentinel returns the first of the engine's errors that has this code, or nil if there is none.
func Sentinel(code string) error {
	for i := range kinds {
		if kinds[i].Code == code {
			return kinds[i].err
		}
	}
	return nil
}

// Panic is a panic as an error. If a write panics, its outcome is unknown.
type Panic struct {
	value any
	stack []byte
}

func (p *Panic) Error() string { return fmt.Sprintf("panic: %v\n%s", p.value, p.stack) }

// OfPanic returns the problem document for a panic with the value v. Call it where the panic is recovered.
func OfPanic(v any) *Problem {
	return &Problem{Kind: Internal, Detail: "the error has been logged", Cause: &Panic{v, debug.Stack()}}
}

// maxProblems bounds the response for a chart that is wrong throughout, which would otherwise be three times as long as
// the chart.
const maxProblems = 10_000

func chartProblem(bad *chart.BadChart) *Problem {
	shown := bad.Problems[:min(len(bad.Problems), maxProblems)]
	extra := map[string]any{"problems": shown}
	if len(shown) < len(bad.Problems) {
		extra["problems_total"] = len(bad.Problems)
	}
	return &Problem{Kind: badChart, Detail: bad.Error(), Extra: extra, Cause: bad}
}

// Trimmed returns an error's text without the package's name, which means nothing to clients.
func Trimmed(err error) string {
	text := err.Error()
	for _, prefix := range []string{"usher: ", "payment: "} {
		if len(text) > len(prefix) && text[:len(prefix)] == prefix {
			return text[len(prefix):]
		}
	}
	return text
}

// OutcomeOf says whether a failed write was applied. The outcome is unknown, rather than "not applied", if the write's context has
// ended or if earlier steps of the write have taken effect.
func OutcomeOf(err error) engine.Outcome {
	outcome := engine.OutcomeOf(err)
	if outcome != engine.OutcomeNotApplied {
		return outcome
	}
	ended := errors.Is(err, context.DeadlineExceeded) || errors.Is(err, context.Canceled)
	p, _ := errors.AsType[*Problem](err)
	partial := p != nil && p.Partial
	if ended || partial {
		return engine.OutcomeUnknown
	}
	return outcome
}

// Unavailable returns an error's problem as a 503, for clients that should retry whatever the cause.
func Unavailable(err error) *Problem {
	p := *Of(err)
	if p.Status != http.StatusServiceUnavailable {
		p.Kind = Kind{Status: http.StatusServiceUnavailable, Code: p.Code, Title: p.Title, Retryable: true}
	}
	return &p
}

package engine

import (
	"context"
	"errors"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/draft"
	"github.com/usherhq/usher/engine/guest"
	"github.com/usherhq/usher/engine/integration"
	"github.com/usherhq/usher/engine/internal/boxoffice/checkout"
	"github.com/usherhq/usher/engine/mail"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/quota"
	"github.com/usherhq/usher/internal/errcode"
)

// Code returns the code that the HTTP API sends for an error, such as "seats_unavailable". docs/api/errors.md explains each. err may
// wrap the engine's error. The code is "" for nil, "no_quorum" for the error of a context that has ended, "payment_pending" for
// ErrPaymentPending, and "internal" for an error that the API does not know.
func Code(err error) string { return kindOf(err).Code }

// Retryable reports whether the same request, with the same idempotency key, may succeed later. It is the "retryable" of the HTTP
// API. It is false for nil, for ErrRemembered and for an error that the API does not know. It does not say whether a write took effect:
// see [OutcomeOf].
func Retryable(err error) bool { return kindOf(err).Retryable }

func init() {
	errcode.Table = errorKinds
	errcode.Of = kindOf
}

func kindOf(err error) errcode.Kind {
	if err == nil {
		return errcode.Kind{}
	}
	if own, ok := errors.AsType[errcode.Carrier](err); ok {
		return own.ErrorKind()
	}
	switch {
	case hasType[*InvalidError](err), hasType[*access.FieldError](err):
		return errcode.BadRequest
	case hasType[*chart.BadChart](err):
		return errcode.BadChart
	case hasType[errcode.Redacted](err): // whatever the fault is, another node can respond
		return errcode.Halted
	}

	for i := range errorKinds {
		if !errors.Is(err, errorKinds[i].Err) {
			continue
		}
		kind := errorKinds[i].Kind
		if taken, ok := errors.AsType[*SeatsUnavailableError](err); ok {
			kind.Retryable = taken.Undecided
		}
		// Every retry would get a remembered rejection again.
		kind.Retryable = kind.Retryable && !errors.Is(err, ErrRemembered)
		return kind
	}
	return errcode.Internal
}

func hasType[E error](err error) bool {
	_, ok := errors.AsType[E](err)
	return ok
}

// errorKinds is the one table of codes, for Go and for HTTP. The first entry that matches counts.
var errorKinds = []errcode.Entry{
	permanent(ErrUnknownEvent, 404, "unknown_event", "No such event"),
	permanent(ErrUnknownSection, 404, "unknown_section", "No such section"),
	permanent(ErrUnknownSeat, 404, "unknown_seat", "No such seat"),
	permanent(ErrUnknownItem, 404, "unknown_item", "No such item"),
	permanent(ErrUnknownArea, 404, "unknown_area", "No such area"),
	permanent(ErrUnknownChart, 404, "unknown_chart", "No such chart"),
	permanent(ErrUnknownHold, 404, "unknown_hold", "No such hold"),
	permanent(ErrUnknownBooking, 404, "unknown_booking", "No such booking"),
	permanent(ErrEventExists, 409, "event_exists", "The event already exists"),
	permanent(ErrEventDeleted, 409, "event_deleted", "The event has been deleted since"),
	permanent(ErrEventInUse, 409, "event_in_use", "The event cannot be deleted"),
	permanent(ErrRoomInUse, 409, "room_in_use", "A site depends on the waiting room"),
	permanent(ErrChartInUse, 409, "chart_in_use", "An event is on the chart"),
	permanent(ErrChartReplaced, 409, "chart_replaced", "The chart has another version"),
	permanent(draft.ErrUnknown, 404, "unknown_draft", "No such draft"),
	permanent(draft.ErrChanged, 409, "draft_changed", "The draft has changed"),
	permanent(quota.ErrExceeded, 409, "quota_exceeded", "A quota of the venue would be exceeded"),
	permanent(ErrSettingsChanged, 409, "settings_changed", "The event's settings have changed"),
	permanent(ErrTooManyChanges, 409, "too_many_changes", "The event's prices were changed too often"),
	permanent(ErrOutOfStock, 409, "out_of_stock", "Too few units are left"),
	permanent(ErrCountChanged, 409, "count_changed", "The count has changed since it was read"),
	permanent(ErrSeatsUnavailable, 409, "seats_unavailable", "Seats are not available"),
	permanent(ErrVersionConflict, 409, "version_conflict", "The seats have changed since they were read"),
	permanent(ErrPlacesPromised, 409, "places_promised", "The free places are promised to other buyers"),
	permanent(ErrLimitExceeded, 409, "limit_exceeded", "The holder would exceed the limit"),
	permanent(ErrNotExtendable, 409, "not_extendable", "The hold cannot be extended any further"),
	permanent(ErrNotChangeable, 409, "not_changeable", "The hold cannot be changed in this way"),
	permanent(ErrPricesChanged, 409, "prices_changed", "Prices have risen since the hold was made"),
	permanent(ErrClaimSize, 409, "claim_size", "Too few or too many seats for one claim"),
	permanent(ErrPartOfWhole, 409, "sold_whole", "The table or box is only sold as a whole"),
	permanent(ErrOrphanSeats, 409, "orphan_seats", "Single seats would be left isolated"),
	permanent(ErrCompanionAlone, 409, "companion_needs_accessible", "A companion seat is only sold with an accessible seat"),
	permanent(ErrUnknownErasure, 404, "unknown_erasure", "No such erasure"),
	permanent(ErrUnknownPackage, 404, "unknown_package", "No such package"),
	permanent(ErrNotInPackage, 409, "not_in_package", "The package does not sell this place"),
	permanent(ErrUnknownVoucher, 404, "unknown_voucher", "No such voucher"),
	permanent(ErrVoucherUsedUp, 409, "voucher_used_up", "The voucher is used up"),
	permanent(ErrVoucherExpired, 409, "voucher_expired", "The voucher has expired"),
	permanent(ErrVoucherTooSmall, 409, "voucher_too_small", "The voucher covers fewer tickets"),
	permanent(ErrTooManyVouchers, 409, "too_many_vouchers", "The event has reached its voucher limit"),
	permanent(ErrTicketsMissing, 409, "tickets_missing", "Some tickets are only sold together with others"),
	permanent(ErrTicketTypeSoldOut, 409, "ticket_type_sold_out", "Too few tickets of this type are left"),
	permanent(ErrTicketTypeNotOnSale, 409, "ticket_type_not_on_sale", "The ticket type is not on sale"),
	permanent(ErrNotCurrentNight, 409, "not_current_night", "The stay does not include the current night"),
	permanent(ErrUnitUnavailable, 409, "unit_unavailable", "The unit is not available"),
	permanent(ErrTooFewUnits, 409, "too_few_units", "The area would have more places than units"),
	permanent(ErrNoPlan, 409, "no_seating_plan", "Best-available search is not supported for this event"),
	permanent(ErrAdmissionRequired, 403, "admission_required", "An admission is required"),
	permanent(ErrAdmissionInvalid, 403, "admission_invalid", "The admission token is not valid"),
	permanent(ErrAdmissionForeign, 403, "admission_foreign", "The admission is for a different event or holder"),
	permanent(ErrAdmissionExpired, 403, "admission_expired", "The admission was not used in time"),
	permanent(ErrAdmissionInUse, 403, "admission_in_use", "Another session uses the admission"),
	permanent(ErrAdmissionReplayed, 403, "admission_replayed", "The admission's session has ended"),
	permanent(ErrNoWaitingRoom, 404, "no_waiting_room", "The event has no waiting room"),
	permanent(ErrUnknownTicket, 404, "unknown_ticket", "No such ticket"),
	permanent(ErrRoomClosed, 409, "room_closed", "The waiting room is closed"),
	permanent(ErrRoomFull, 409, "room_full", "The waiting room is full"),
	permanent(ErrTooManyLines, 409, "too_many_lines", "The waiting room has too many lines"),
	permanent(ErrNotWaiting, 409, "not_waiting", "The buyer is no longer waiting"),
	permanent(ErrHoldNotAccepted, 409, "hold_not_accepted", "The hold must be accepted first"),
	permanent(ErrInvitationRequired, 403, "invitation_required", "The waiting room requires an invitation"),
	permanent(ErrInvitationInvalid, 403, "invitation_invalid", "The invitation code is not valid"),
	permanent(ErrInvitationUsed, 403, "invitation_used", "The invitation has already been used"),
	permanent(ErrUnknownInvitation, 404, "unknown_invitation", "No such invitation"),
	permanent(ErrTooManyInvitations, 409, "too_many_invitations", "The waiting room has reached its invitation limit"),
	permanent(ErrUnknownEntry, 404, "unknown_entry", "No such waiting list entry"),
	permanent(ErrSeatsLeft, 409, "seats_left", "Seats are still available"),
	permanent(ErrAlreadyWaiting, 409, "already_waiting", "The holder is already on the waiting list"),
	permanent(ErrWaitlistFull, 409, "waitlist_full", "The waiting list is full"),
	permanent(ErrNotForResale, 409, "not_for_resale", "The booking has no such seat for resale"),
	permanent(ErrResaleClosed, 409, "resale_closed", "The event allows no resale at the moment"),
	permanent(ErrTicketInvalid, 422, "ticket_invalid", "The ticket was not issued by this server"),
	permanent(ErrTicketEnded, 409, "ticket_ended", "The ticket is no longer valid"),
	permanent(ErrTicketForeign, 409, "ticket_foreign", "The ticket is for a different event"),
	permanent(ErrAlreadyCheckedIn, 409, "already_checked_in", "The ticket is already checked in"),
	permanent(ErrUnknownCheckin, 404, "unknown_checkin", "No such check-in"),
	temporary(ErrDrawNotDone, 409, "draw_not_done", "The draw is not complete"),
	permanent(ErrUnknownChannel, 403, "channel_key_refused", "The event has no channel with this key"),
	{Err: ErrTokenRequired, Kind: errcode.BadRequest},
	permanent(ErrOwnListing, 409, "own_listing", "The booking has listed this place for resale"),
	permanent(ErrBookingExhausted, 409, "booking_exhausted", "The booking has been changed too often"),
	permanent(ErrBookingChanged, 409, "booking_changed", "The booking has changed"),
	permanent(checkout.ErrTillClosed, 409, "till_closed", "The till has been closed meanwhile"),
	{Err: ErrNotOfBooking, Kind: errcode.BadRequest},
	permanent(ErrRefundTooHigh, 409, "refund_too_high", "The refund exceeds the remaining payment"),
	permanent(ErrMoneyWanted, 409, "money_wanted", "The payment may still result in a booking"),
	temporary(ErrPaymentOpen, 409, "payment_in_progress", "Another payment for the hold is in progress"),
	// The HTTP API has no error for this: it responds with 202 and the hold, whose payment is pending.
	temporary(ErrPaymentPending, 202, "payment_pending", "The checkout is still in progress"),
	permanent(ErrAlreadyBooked, 409, "already_booked", "The hold is booked"),
	permanent(ErrStaleFencingToken, 409, "stale_fencing_token", "The fencing token is stale"),
	permanent(ErrEventCancelled, 409, "event_cancelled", "The event was cancelled"),
	permanent(ErrSaleOver, 409, "not_on_sale", "The event's sale is over"),
	permanent(ErrNotOnSale, 409, "not_on_sale", "The event is not on sale yet"),
	permanent(ErrTooManyHolds, 409, "holds_exhausted", "The event has reached its hold limit"),
	permanent(ErrHoldExpired, 410, "hold_expired", "The hold has expired"),
	// The code is that of an expired hold, because the buyer has lost the seats either way.
	permanent(ErrHoldReleased, 410, "hold_expired", "The hold was released"),
	permanent(ErrPaymentRequired, 402, "payment_required", "The new seats cost more"),
	permanent(ErrPaymentDeclined, 402, "payment_declined", "The payment was declined"),
	permanent(payment.ErrWrongAmount, 422, "amount_mismatch", "The payment has the wrong amount"),
	permanent(ErrPaymentFailed, 422, "payment_failed", "The payment failed"),
	permanent(ErrFeedReset, 410, "feed_reset", "The feed must be read from the beginning"),
	permanent(ErrIdempotencyMismatch, 422, "idempotency_mismatch", "The idempotency key was used for a different request"),
	permanent(ErrSuperseded, 409, "superseded", "A later request has replaced this one"),
	permanent(ErrIdempotencyShare, 429, "idempotency_share_used", "The buyer has used too many idempotency keys"),
	temporary(ErrIdempotencyFull, 503, "idempotency_full", "The idempotency key store is full"),
	permanent(ErrUnknownNode, 404, "unknown_node", "No such node"),
	permanent(ErrNodeRemoved, 409, "node_removed", "The node was permanently removed"),
	permanent(ErrSkipRefused, 409, "skip_refused", "The command cannot be skipped"),
	temporary(ErrOverloaded, 503, "overloaded", "Too many requests in flight"),
	temporary(ErrStarting, 503, "starting", "This node is still catching up"),
	temporary(ErrNoQuorum, 503, "no_quorum", "No quorum or leader before the timeout"),
	temporary(ErrClosed, 503, "closing", "This node is shutting down"),
	{Err: ErrHalted, Kind: errcode.Halted},
	permanent(ErrDamaged, 500, "damaged", "Stored data is corrupt"),
	permanent(payment.ErrBadNotice, 400, "bad_notice", "The provider webhook is invalid"),
	permanent(access.ErrUnauthenticated, 401, "unauthenticated", "Unauthorized"),
	permanent(ErrForbidden, 403, "forbidden", "Forbidden"),
	permanent(guest.ErrCheckoutOff, 403, "guest_checkout_off", "The event has no guest checkout"),
	permanent(guest.ErrConfirmationRequired, 403, "confirmation_required", "An e-mail address must be confirmed"),
	permanent(guest.ErrNetworkLimit, 429, "network_limit", "The caller's network has used its share"),
	permanent(guest.ErrCodeInvalid, 403, "code_invalid", "The code is wrong or has expired"),
	permanent(guest.ErrLinkInvalid, 403, "link_invalid", "The link is not valid"),
	permanent(access.ErrUnknownKey, 404, "unknown_key", "No such key"),
	permanent(access.ErrUnknownSession, 404, "unknown_session", "No such session"),
	permanent(access.ErrUnknownStaff, 404, "unknown_staff", "No such member of staff"),
	permanent(access.ErrStaffExists, 409, "staff_exists", "The address is already on the staff list"),
	permanent(access.ErrTooManyStaff, 409, "too_many_staff", "The staff list is full"),
	permanent(access.ErrTooManySessions, 409, "too_many_sessions", "There are too many sessions"),
	permanent(access.ErrAlreadyCreated, 409, "already_created", "An earlier attempt has created it"),
	permanent(access.ErrHasDependents, 409, "has_dependents", "It has created access that would outlast it"),
	permanent(access.ErrTooManyKeys, 409, "too_many_keys", "There are too many keys"),
	permanent(integration.ErrUnknownWebhook, 404, "unknown_webhook", "No such webhook"),
	permanent(integration.ErrWebhookExists, 409, "webhook_exists", "The venue has a webhook with this URL"),
	permanent(integration.ErrTooManyWebhooks, 409, "too_many_webhooks", "There are too many webhooks"),
	permanent(mail.ErrOff, 409, "mail_off", "The server sends no mail"),
	temporary(context.DeadlineExceeded, 503, "no_quorum", "The request timed out"),
	temporary(context.Canceled, 503, "no_quorum", "The request timed out"),
}

func permanent(err error, status int, code, title string) errcode.Entry {
	return errcode.Entry{Err: err, Kind: errcode.Kind{Status: status, Code: code, Title: title}}
}

func temporary(err error, status int, code, title string) errcode.Entry {
	entry := permanent(err, status, code, title)
	entry.Kind.Retryable = true
	return entry
}

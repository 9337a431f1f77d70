package api

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/internal/serving"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/response"
	"github.com/usherhq/usher/transport/internal/scope"
)

// This file defines the routes that turn a hold into a booking, and that read, cancel and refund bookings. Each route names, in
// order: the permission it needs, the check that its subject is in the caller's scope, the function that decodes the request, the
// call to make, and the function that builds the response.
//
// ForOrderLinks and ForRenewalLinks also open a route to the limited tokens in the links that buyers get to their order, or to the
// renewal of their season ticket.

// BookingPath is where holds are booked.
const BookingPath = "/v1/bookings"

func (a *API) bookingRoutes() []Route {
	return []Route{
		dispatch.Define("POST", BookingPath, access.Buy, mayBook, readBook, a.book, bookReply).CarriesAudit().ForRenewalLinks(),
		dispatch.Define("POST", "/v1/reservations/{hold_id}/confirm", access.Run, mayConfirm, readConfirm, a.confirm, confirmReply).CarriesAudit(),
		dispatch.Define("GET", "/v1/bookings", access.ReadOwn, bookingsInScope, readBookingQuery, a.listBookings, dispatch.AsIs).Costly().ForRenewalLinks(),
		dispatch.Define("GET", "/v1/bookings/{booking_id}", access.ReadOwn, scope.Booking, readBookingID, a.Engine.BookingByID, revisionReply).ForOrderLinks(),
		dispatch.Define("DELETE", "/v1/bookings/{booking_id}", access.Run, scope.Booking, readCancelAll, a.Engine.CancelBooking, bookingReply).CarriesAudit(),
		dispatch.Define("POST", "/v1/bookings/{booking_id}/cancel", access.Run, scope.Booking, readCancel, a.Engine.CancelBooking, bookingReply).CarriesAudit(),
		dispatch.Define("POST", "/v1/bookings/{booking_id}/payout", access.Run, scope.Booking, readPayout, a.Backend.Office.PayOut, bookingReply),
		dispatch.Define("POST", "/v1/bookings/{booking_id}/tender", access.Run, scope.Booking, readTender, a.Backend.Office.CorrectTender, bookingReply),
		dispatch.Define("POST", "/v1/bookings/{booking_id}/refund", access.Run, scope.Booking, readKeptRefund, a.Backend.Office.RefundKept, bookingReply),
	}
}

func bookingReply(b engine.Booking) Response {
	return renderBooking(http.StatusOK, "", response.Booking(b))
}

func renderBooking(status int, location string, b engine.Booking) Response {
	return dispatch.Rendered(status, location, func(to []byte) []byte { return response.AppendBooking(to, &b) })
}

// revisionReply responds with the booking and its revision, which a client can send back as if_revision to make a change
// conditional.
func revisionReply(b engine.Booking) Response {
	return dispatch.OK(struct {
		engine.Booking
		Revision string `json:"revision"`
	}{response.Booking(b), b.Revision()})
}

// bookRequest is the decoded form of POST /v1/bookings.
type bookRequest struct {
	engine.BookRequest
	holderID string                                                                      // if not empty, the hold must belong to this holder
	prepaid  bool                                                                        // the payment method believes the caller that the buyer has paid
	with     serving.Bookings[engine.BookRequest, engine.ConfirmRequest, engine.Booking] // nil for a booking that is decided alone
}

// mayBook is the scope check of POST /v1/bookings. The route is open to buyers, and the engine does not check who uses the options that
// are for staff. Every other route that takes a payment or a seller needs access.Run itself.
func mayBook(c *Request, r bookRequest) error {
	if err := holdToBook(c, r); err != nil || c.Caller.Identity.May(access.Run) {
		return err
	}
	switch {
	case r.prepaid:
		return fmt.Errorf("%w: the payment method %q records money that was collected elsewhere, which needs the permission to run sales", engine.ErrForbidden, r.PaymentMethod)
	case strings.TrimSpace(r.Seller) != "":
		return fmt.Errorf("%w: stating a seller needs the permission to run sales", engine.ErrForbidden)
	}
	return nil
}

// holdToBook returns an error unless the hold is in the caller's scope.
func holdToBook(c *Request, r bookRequest) error {
	if r.holderID != "" {
		if err := scope.CheckHolder(c.Caller.Identity, r.holderID); err != nil {
			return err
		}
	}
	return holdOrItsBooking(c, r.HoldID)
}

// holdOrItsBooking returns an error unless a hold is in the caller's scope, even if it has been forgotten.
func holdOrItsBooking(c *Request, holdID string) error {
	err := scope.HoldByID(c, holdID)
	if !errors.Is(err, engine.ErrUnknownHold) {
		return err
	}

	// Holds are forgotten after a day, but a shop may retry its booking later. The booking then tells whose hold it was.
	b, err := c.Backend.Engine.BookingOfHold(c.Context(), holdID)
	if err == nil && !engine.InScope(c.Caller.Identity, b.HolderID, b.EventID, b.Items) {
		return engine.ErrUnknownHold
	}
	return err
}

// readBook decodes the hold to book, the details of the order, and the payment.
func readBook(c *Request) bookRequest {
	body := c.Body()
	r := engine.BookRequest{HoldID: body.Text("hold_id"), IdempotencyKey: c.IdempotencyKey()}
	const tokenRequired = false
	r.FencingToken, r.FencingTokens = body.FencingTokens(tokenRequired)
	r.OrderDetails = readOrder(body)
	r.Seller = body.OptionalText("seller")
	r.Language = guestLanguage(c, r.Language)
	r.PaymentOptions = body.Raw("payment")
	// The payment's method is Usher's field. The payment provider reads all other fields, and refuses unknown ones too.
	r.PaymentMethod = body.Inner("payment", r.PaymentOptions).Text("method")

	// With some methods, Usher collects no money itself, and believes the caller that the buyer has paid. The audit log records that.
	prepaid := c.Backend.Node.TrustsCaller(r.PaymentMethod)
	if prepaid {
		c.Uses(dispatch.ExternalPayment)
	}
	return bookRequest{BookRequest: r, holderID: body.OptionalText("holder_id"), prepaid: prepaid, with: c.Bookings}
}

// booked is the result of POST /v1/bookings: the booking, or the hold while its payment is pending. The payment then
// continues, and the hold shows how it ends.
type booked struct {
	booking engine.Booking
	holdID  string // set only while the payment is pending
	hold    any    // the hold; only its id if the hold could not be read
}

// book pays for a hold and books it. A payment that is still pending is not an error: the result then contains the hold.
func (a *API) book(ctx context.Context, r bookRequest) (booked, error) {
	if r.holderID != "" {
		if err := a.acceptFor(ctx, r.holderID, r.HoldID); err != nil {
			return booked{}, err
		}
	}
	if r.with == nil {
		b, err := a.Backend.Book(ctx, r.BookRequest)
		return a.afterBook(ctx, &r, b, err)
	}
	decided, finish := r.with.Begin(ctx, r.BookRequest)
	return dispatch.Suspend(decided, func() (booked, error) {
		b, err := finish()
		return a.afterBook(ctx, &r, b, err)
	})
}

// afterBook converts the results of Engine.Book.
func (a *API) afterBook(ctx context.Context, r *bookRequest, b engine.Booking, err error) (booked, error) {
	if errors.Is(err, engine.ErrPaymentPending) {
		return booked{holdID: r.HoldID, hold: a.payingHold(ctx, r.HoldID, err)}, nil
	}
	if err != nil {
		return booked{}, err
	}
	a.Limiter.Booked(r.HoldID) // the hold no longer counts against the caller's limit

	// A caller that sends a fencing token for each event expects an item for each event. The engine returns no items for a booking
	// of one event, so make that item here.
	if r.FencingTokens != nil && len(b.Items) == 0 {
		b.Items = []engine.HoldItem{{EventID: b.EventID, SeatIDs: b.SeatIDs, Areas: b.Areas, FencingToken: r.FencingTokens[b.EventID], Version: b.Version}}
	}
	return booked{booking: response.Booking(b)}, nil
}

// acceptFor makes sure that a hold belongs to holderID before it is booked. If it already does, nothing is written. If it is an offer from
// a waiting room, acceptFor accepts the offer for holderID. If it belongs to another holder, the error is ErrUnknownHold.
func (a *API) acceptFor(ctx context.Context, holderID, holdID string) error {
	holderID, err := engine.CanonicalHolderID(holderID)
	if err != nil {
		return err
	}

	// If the hold has been forgotten, the request may be a late retry. The booking then says who the holder was.
	h, err := a.Backend.HoldByID(ctx, holdID)
	if errors.Is(err, engine.ErrUnknownHold) {
		b, err := a.Engine.BookingOfHold(ctx, holdID)
		if err == nil && b.HolderID != holderID {
			return engine.ErrUnknownHold
		}
		return err
	}
	if err != nil || h.HolderID == holderID {
		return err
	}
	_, err = a.Engine.AcceptHold(ctx, engine.AcceptRequest{HoldID: holdID, HolderID: holderID})
	return err
}

// payingHold returns the response body for a hold whose payment is pending. It adds the next step that the payment provider wants
// from the buyer's page, which it takes from cause, the error of Book. No other response contains that step.
func (a *API) payingHold(ctx context.Context, holdID string, cause error) any {
	h, err := a.holdByID(ctx, holdID)
	if err != nil { // the hold's id is enough for the client to ask again
		return map[string]any{"hold_id": holdID}
	}
	shown := response.Hold(h)
	var pending *engine.PaymentPendingError
	if errors.As(cause, &pending) {
		shown.Payment = response.Payment(h.Payment, pending.Next)
	}
	return shown
}

// bookReply responds 201 with the booking, or 202 with the hold that is being paid.
func bookReply(b booked) Response {
	if b.holdID == "" {
		return renderBooking(http.StatusCreated, BookingPath+"/"+b.booking.BookingID, b.booking)
	}
	return Response{
		Status:   http.StatusAccepted,
		Location: "/v1/reservations/" + b.holdID,
		Header:   http.Header{"Retry-After": {"1"}},
		Value:    b.hold,
	}
}

// readBookingID decodes a read of one booking. If the request names a holder, the buyer who owns a hold or a booking, ActFor restricts
// the read to that holder's bookings. Consistency applies the query's ?consistency= to the read.
func readBookingID(c *Request) string {
	c.ActFor(c.Query().Text("holder_id"))
	c.Consistency()
	return c.Path("booking_id")
}

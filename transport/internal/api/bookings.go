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

// revisionReply adds the revision that a client can send back as if_revision.
func revisionReply(b engine.Booking) Response {
	return dispatch.OK(struct {
		engine.Booking
		Revision string `json:"revision"`
	}{response.Booking(b), b.Revision()})
}

type bookRequest struct {
	engine.BookRequest
	holderID string                                                                      // if not empty, the hold must belong to this holder
	prepaid  bool                                                                        // the payment method believes the caller that the buyer has paid
	with     serving.Bookings[engine.BookRequest, engine.ConfirmRequest, engine.Booking] // nil for a booking that is decided alone
}

// mayBook guards the options for staff: the route is open to buyers, and the engine does not check who uses them. Every other
// route that takes a payment or a seller needs access.Run itself.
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

func holdToBook(c *Request, r bookRequest) error {
	if r.holderID != "" {
		if err := scope.CheckHolder(c.Caller.Identity, r.holderID); err != nil {
			return err
		}
	}
	return holdOrItsBooking(c, r.HoldID)
}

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

func readBook(c *Request) bookRequest {
	body := c.Body()
	r := engine.BookRequest{HoldID: body.Text("hold_id"), IdempotencyKey: c.IdempotencyKey()}
	const tokenRequired = false
	r.FencingToken, r.FencingTokens = body.FencingTokens(tokenRequired)
	r.OrderDetails = readOrder(body)
	r.Seller = body.OptionalText("seller")
	r.Language = guestLanguage(c, r.Language)
	r.PaymentOptions = body.Raw("payment")
	// The payment provider reads all fields but the method, and refuses unknown ones.
	r.PaymentMethod = body.Inner("payment", r.PaymentOptions).Text("method")

	prepaid := c.Backend.Node.TrustsCaller(r.PaymentMethod)
	if prepaid {
		c.Uses(dispatch.ExternalPayment)
	}
	return bookRequest{BookRequest: r, holderID: body.OptionalText("holder_id"), prepaid: prepaid, with: c.Bookings}
}

// booked is the booking, or the hold while its payment is pending.
type booked struct {
	booking engine.Booking
	holdID  string
	hold    any // the hold; only its id if the hold could not be read
}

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

func (a *API) afterBook(ctx context.Context, r *bookRequest, b engine.Booking, err error) (booked, error) {
	if errors.Is(err, engine.ErrPaymentPending) {
		return booked{holdID: r.HoldID, hold: a.payingHold(ctx, r.HoldID, err)}, nil
	}
	if err != nil {
		return booked{}, err
	}
	a.Limiter.Booked(r.HoldID) // the hold no longer counts against the caller's limit

	// A caller that sends a fencing token for each event expects items, but the engine returns none for one event.
	if r.FencingTokens != nil && len(b.Items) == 0 {
		b.Items = []engine.HoldItem{{EventID: b.EventID, SeatIDs: b.SeatIDs, Areas: b.Areas, Counts: b.Counts, FencingToken: r.FencingTokens[b.EventID], Version: b.Version}}
	}
	return booked{booking: response.Booking(b)}, nil
}

// acceptFor checks that a hold belongs to holderID, or accepts it for them if it is a waiting room's offer. Another holder's hold
// gives ErrUnknownHold.
func (a *API) acceptFor(ctx context.Context, holderID, holdID string) error {
	holderID, err := engine.CanonicalHolderID(holderID)
	if err != nil {
		return err
	}

	// A late retry may come after the hold has been forgotten.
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

// payingHold returns a hold whose payment is pending, with the provider's next step from cause, the error of Book. No other
// response contains that step.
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

func readBookingID(c *Request) string {
	c.ActFor(c.Query().Text("holder_id"))
	c.Consistency()
	return c.Path("booking_id")
}

package api

import (
	"encoding/json"
	"net/http"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/request"
	"github.com/usherhq/usher/transport/internal/scope"
)

func (a *API) orderRoutes() []Route {
	return []Route{
		dispatch.Define("PATCH", "/v1/bookings/{booking_id}", access.Run, scope.Booking, readOrderChange, a.Engine.ChangeBooking, bookingReply),
		dispatch.Define("POST", "/v1/erasures", access.Make, scope.None, readErasure, a.Engine.Admin().Erase, erasureReply), // the engine checks the scope of both erasure routes
		dispatch.Define("GET", "/v1/erasures/{erasure_id}", access.Read, scope.None, dispatch.ReadID("erasure_id"), a.Engine.Admin().Erasure, dispatch.OK),
	}
}

// readErasure does not call ActFor, because the audit log would then name the person who is to be erased.
func readErasure(c *Request) engine.EraseRequest {
	body := c.Body()
	return engine.EraseRequest{
		HolderID: body.OptionalText("holder_id"), Email: body.OptionalText("email"), EventID: body.OptionalText("event_id"), IdempotencyKey: c.IdempotencyKey(),
	}
}

func erasureReply(r engine.Erasure) Response {
	return Response{Status: http.StatusAccepted, Location: "/v1/erasures/" + r.ErasureID, Value: r}
}

func readOrder(body *request.Fields) engine.OrderDetails {
	d := engine.OrderDetails{OrderReference: body.TextOrEmpty("order_reference"), Email: body.TextOrEmpty("email"), BuyerName: body.TextOrEmpty("buyer_name")}
	d.Language = body.TextOrEmpty("language")
	if body.Has("accepted_terms") {
		d.AcceptedTerms = body.Texts("accepted_terms")
	}
	d.Names, _ = readNames(body)
	d.Metadata, _ = readMetadata(body)
	return d
}

// readNames turns a null name into "". isNull is for the whole field, which in a patch removes all names.
func readNames(body *request.Fields) (names map[string]string, isNull bool) {
	inner, isNull := innerOrNull(body, "names")
	for _, id := range inner.Names() {
		if names == nil {
			names = make(map[string]string)
		}
		names[id] = textOrNull(inner, id)
	}
	return names, isNull
}

// readMetadata keeps the digits of numbers. isNull is as for readNames.
func readMetadata(body *request.Fields) (fields map[string]any, isNull bool) {
	inner, isNull := innerOrNull(body, "metadata")
	for _, key := range inner.Names() {
		if fields == nil {
			fields = make(map[string]any)
		}
		fields[key] = inner.Scalar(key)
	}
	return fields, isNull
}

// innerOrNull returns an empty object for a field that is null or absent.
func innerOrNull(body *request.Fields, name string) (inner *request.Fields, null bool) {
	raw := body.Any(name)
	null = string(raw) == "null"
	if null {
		raw = nil
	}
	return body.Inner(name, raw), null
}

func textOrNull(f *request.Fields, name string) (text string) {
	if raw := f.Any(name); raw != nil && json.Unmarshal(raw, &text) != nil { // null leaves the text as it is
		f.Refuse(name, "must be a string or null")
	}
	return text
}

// readOrderChange reads a JSON merge patch (RFC 7396).
func readOrderChange(c *Request) engine.BookingChange {
	body := c.Body()
	r := engine.BookingChange{BookingID: c.Path("booking_id"), IdempotencyKey: c.IdempotencyKey()}
	r.OrderReference = textChange(body, "order_reference")
	r.Email = textChange(body, "email")
	r.BuyerName = textChange(body, "buyer_name")
	r.Names, r.NoNames = readNames(body)
	r.Metadata, r.NoMetadata = readMetadata(body)
	r.IfRevision = body.OptionalText("if_revision")
	return r
}

// textChange returns nil if the field is not given, and "" if it is null.
func textChange(body *request.Fields, name string) *string {
	if !body.Has(name) {
		return nil
	}
	text := textOrNull(body, name)
	return &text
}

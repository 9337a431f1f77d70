package api

import (
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/request"
)

func readCancelAll(c *Request) engine.CancelRequest {
	c.ActFor(c.Query().Text("holder_id"))
	return engine.CancelRequest{BookingID: c.Path("booking_id"), IdempotencyKey: c.IdempotencyKey()}
}

func readCancel(c *Request) engine.CancelRequest {
	selection, body := readSelection(c)
	r := engine.CancelRequest{BookingID: selection.BookingID, SeatIDs: selection.SeatIDs, Areas: selection.Areas, TicketIDs: selection.TicketIDs, Tickets: selection.Tickets, Override: selection.Override, IdempotencyKey: selection.IdempotencyKey}
	r.EventIDs = selection.EventIDs
	r.Counts = request.Counts(body, "counts", 1)
	r.WriteOff = !body.Flag("restock", true)
	r.IfRevision = body.OptionalText("if_revision")
	r.Keep = optionalMoney(body, "keep")
	r.KeepAll = !body.Flag("refund", true)
	if r.Keep != nil && r.KeepAll {
		body.Refuse("keep", "cannot be used if refund is false")
	}
	return r
}

// readSelection decodes the tickets of a cancellation or a resale. A request that names none is about the whole booking.
func readSelection(c *Request) (engine.ResaleRequest, *request.Fields) {
	holder := c.Query().Text("holder_id")
	body := c.Body()
	r := engine.ResaleRequest{BookingID: c.Path("booking_id"), IdempotencyKey: c.IdempotencyKey()}
	r.SeatIDs = nonEmptyTexts(body, "seat_ids")
	r.TicketIDs = nonEmptyTexts(body, "ticket_ids")
	r.Override = readOverride(c, body.Flag("override", false))
	r.EventIDs = readNights(body)

	// The callback sorts each area into one of two lists, so the result is not needed.
	request.OptionalObjects(body, "areas", func(o *request.Fields) engine.AreaRequest {
		a := request.Area(o)
		if o.Has("ticket_types") {
			r.Tickets = append(r.Tickets, request.AreaByType(o, a)...)
		} else {
			r.Areas = append(r.Areas, a)
		}
		return a
	})

	inBody := body.OptionalText("holder_id")
	if holder == "" {
		holder = inBody
	}
	if inBody != "" && inBody != holder {
		body.Refuse("holder_id", "is not the holder_id of the query")
	}
	c.ActFor(holder)
	return r, body
}

// readNights returns the events to which a change is limited, or nil for all events of the booking.
func readNights(body *request.Fields) []string {
	body.AtMost("event_ids", engine.MaxItems)
	return nonEmptyTexts(body, "event_ids")
}

// nonEmptyTexts rejects an empty list, which would select the whole booking.
func nonEmptyTexts(body *request.Fields, name string) (ids []string) {
	if body.Has(name) {
		ids = body.Texts(name)
		if len(ids) == 0 {
			body.Refuse(name, "must not be empty; omit it to name all tickets")
		}
	}
	return ids
}

// readOverride marks an override for the audit log.
func readOverride(c *Request, override bool) bool {
	if override {
		c.Uses(dispatch.Override)
	}
	return override
}

func readPayout(c *Request) boxoffice.PayoutRequest {
	body := c.Body()
	return boxoffice.PayoutRequest{
		BookingID: c.Path("booking_id"), Method: body.OptionalText("method"), Amount: optionalMoney(body, "amount"), By: body.OptionalText("by"),
		With: body.OptionalText("with"), IdempotencyKey: c.IdempotencyKey(),
	}
}

func readTender(c *Request) ledger.TenderCorrection {
	body := c.Body()
	return ledger.TenderCorrection{BookingID: c.Path("booking_id"), Method: body.Text("method"), PaymentID: body.OptionalText("payment_id"), IdempotencyKey: c.IdempotencyKey()}
}

func readKeptRefund(c *Request) ledger.KeptRefund {
	body := c.Body()
	return ledger.KeptRefund{BookingID: c.Path("booking_id"), Amount: optionalMoney(body, "amount"), IfRevision: body.OptionalText("if_revision"), IdempotencyKey: c.IdempotencyKey()}
}

func optionalMoney(body *request.Fields, name string) *engine.Money {
	if !body.Has(name) {
		return nil
	}
	return new(request.Money(body.Object(name)))
}

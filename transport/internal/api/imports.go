package api

import (
	"cmp"
	"context"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/problem"
	"github.com/usherhq/usher/transport/internal/request"
	"github.com/usherhq/usher/transport/internal/scope"
)

func (a *API) importRoutes() []Route {
	return []Route{
		dispatch.Define("POST", "/v1/bookings/import", access.Run, importInScope, readImport, a.importAll, dispatch.Items),
		dispatch.Define("POST", "/v1/bookings/import-file", access.Run, fileInScope, a.readBookingFile, a.importFile, dispatch.OK).Long(),
	}
}

// maxImportBody is the most bytes of an import: 1,000 bookings with long orders.
const maxImportBody = 8 << 20

func readImport(c *Request) engine.ImportRequest {
	body := c.BodyOf(maxImportBody)
	body.AtMost("items", engine.MaxImport)
	r := engine.ImportRequest{DryRun: body.Flag("dry_run", false), Items: request.Objects(body, "items", readImportItem)}
	r.Override = readOverride(c, body.Flag("override", false))
	_ = c.IdempotencyKey() // the order references make an import safe to retry
	return r
}

func readImportItem(body *request.Fields) engine.ImportItem {
	item := engine.ImportItem{EventID: body.Text("event_id"), HolderID: body.OptionalText("holder_id"), PaymentID: body.TextOrEmpty("payment_id")}
	if body.Has("seat_ids") || !body.Has("areas") {
		item.SeatIDs = body.Texts("seat_ids")
	}
	item.Areas = request.OptionalObjects(body, "areas", request.Area)
	item.Through = body.OptionalText("through")
	item.LaterNights = request.OptionalObjects(body, "later_nights", readImportNight)
	if at := body.OptionalText("booked_at"); at != "" {
		t, err := time.Parse(time.RFC3339, at)
		if err != nil {
			body.Refuse("booked_at", "must be a time such as 2029-11-30T18:05:00Z")
		}
		item.BookedAt = t
	}
	item.Amount = optionalAmount(body)
	body.AtMost("tickets", engine.MaxSeatsPerHold)
	item.Tickets = request.OptionalObjects(body, "tickets", readImportTicket)
	item.OrderDetails = readOrder(body)
	return item
}

func readImportNight(body *request.Fields) engine.ImportNight {
	night := engine.ImportNight{EventID: body.Text("event_id"), Areas: request.OptionalObjects(body, "areas", request.Area)}
	if body.Has("seat_ids") || !body.Has("areas") {
		night.SeatIDs = body.Texts("seat_ids")
	}
	return night
}

func readImportTicket(body *request.Fields) engine.ImportTicket {
	return engine.ImportTicket{
		EventID: body.OptionalText("event_id"), SeatID: body.OptionalText("seat_id"), AreaID: body.OptionalText("area_id"),
		TicketType: body.TextOrEmpty("ticket_type"), Name: body.TextOrEmpty("name"), Amount: optionalAmount(body),
	}
}

func optionalAmount(body *request.Fields) *engine.Money {
	if !body.Has("amount") {
		return nil
	}
	amount := body.Object("amount")
	m := request.Money(amount)
	_ = amount.Done()
	return &m
}

type importedItem struct {
	OrderReference string              `json:"order_reference"`
	Status         engine.ImportStatus `json:"status"`
	BookingID      string              `json:"booking_id,omitempty"`
	Error          *importError        `json:"error,omitempty"`
	Warning        string              `json:"warning,omitempty"`
}

type importError struct {
	Code   string `json:"code"` // as in a problem document, like detail
	Detail string `json:"detail"`
}

func importInScope(c *Request, r engine.ImportRequest) error {
	for i := range r.Items {
		if err := itemInScope(c, &r.Items[i]); err != nil {
			return err
		}
	}
	return nil
}

// itemInScope checks the events that an item names. The engine checks those between the ends of a span.
func itemInScope(c *Request, item *engine.ImportItem) error {
	events := []string{item.EventID, cmp.Or(item.Through, item.EventID)}
	for _, night := range item.LaterNights {
		events = append(events, night.EventID)
	}
	return scope.CheckEvents(c.Caller.Identity, events...)
}

func (a *API) importAll(ctx context.Context, r engine.ImportRequest) ([]importedItem, error) {
	results, err := a.Engine.ImportBookings(ctx, r)
	if err != nil {
		return nil, err
	}
	list := make([]importedItem, len(results))
	for i, it := range results {
		list[i] = importedItem{OrderReference: r.Items[i].OrderReference, Status: it.Status, BookingID: it.BookingID, Warning: it.Warning}
		if it.Err != nil {
			p := problem.Of(it.Err)
			list[i].Error = &importError{p.Code, p.Detail}
		}
	}
	return list, nil
}

package api

import (
	"bytes"
	"context"
	"encoding/json"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/answer"
	"github.com/usherhq/usher/transport/internal/backend"
	"github.com/usherhq/usher/transport/internal/problem"
	"github.com/usherhq/usher/transport/internal/request"
)

// orderKeeper is an engine that stores what shops say of their orders, and takes bookings of other systems.
type orderKeeper interface {
	ChangeBooking(ctx context.Context, r engine.BookingChange) (engine.Booking, error)
	ImportBookings(ctx context.Context, r engine.ImportRequest) ([]engine.ImportResult, error)
	Holds(ctx context.Context, q engine.HoldQuery) (engine.HoldPage, error)
}

// reachableKeeper refuses what is out of the caller's reach.
type reachableKeeper struct {
	orderKeeper
	reach withinReach
}

func (e reachableKeeper) ChangeBooking(ctx context.Context, r engine.BookingChange) (engine.Booking, error) {
	if !seesAll(ctx) {
		if _, err := e.reach.BookingByID(engine.WithConsistency(ctx, engine.Stale), r.BookingID); err != nil {
			return engine.Booking{}, err
		}
	}
	return e.orderKeeper.ChangeBooking(ctx, r)
}

func (e reachableKeeper) ImportBookings(ctx context.Context, r engine.ImportRequest) ([]engine.ImportResult, error) {
	for _, it := range r.Items {
		if err := e.reach.event(ctx, it.EventID); err != nil {
			return nil, err
		}
	}
	return e.orderKeeper.ImportBookings(ctx, r)
}

// Holds leaves out what is out of reach, as Bookings does.
func (e reachableKeeper) Holds(ctx context.Context, q engine.HoldQuery) (engine.HoldPage, error) {
	if err := e.reach.holder(ctx, q.HolderID); err != nil {
		return engine.HoldPage{}, err
	}
	if q.EventID != "" {
		if err := e.reach.event(ctx, q.EventID); err != nil {
			return engine.HoldPage{}, err
		}
	}
	page, err := e.orderKeeper.Holds(ctx, q)
	items := make([]engine.Hold, 0, len(page.Items)) // never null in JSON
	for _, h := range page.Items {
		if seesAll(ctx) || e.reach.sees(ctx, h.HolderID, h.EventID, h.Items) {
			items = append(items, answer.Hold(h))
		}
	}
	page.Items = items
	return page, err
}

// maxTTLSeconds is how long a hold may last at most. The engine grants more than an hour only to who runs sales.
const maxTTLSeconds = int64(engine.MaxLongHold / time.Second)

func (a *API) orderRoutes() []Route {
	own, has := backend.As[orderKeeper](a.engine.Engine, a.limits.Core)
	if !has {
		return nil
	}
	e := reachableKeeper{own, a.engine}
	return []Route{
		define("GET", "/v1/reservations", readHoldQuery, e.Holds, ok).needs(access.ReadOwn),
		define("PATCH", "/v1/bookings/{booking_id}", readOrderChange, e.ChangeBooking, func(b engine.Booking) Reply { return ok(answer.Booking(b)) }).needs(access.Run),
		long(define("POST", "/v1/bookings/import", readImport, e.importAll, ok)).needs(access.Run),
	}
}

func readHoldQuery(c *Call) engine.HoldQuery {
	q := c.Query()
	named := q.Text("holder_id")
	r := engine.HoldQuery{EventID: q.Text("event_id"), After: q.TextOrEmpty("after"), Limit: int(q.Integer("limit", 1, 1000))}
	c.Consistency()
	c.ActFor(named)
	if r.HolderID = engine.CallerFrom(c.ctx).Holder; r.HolderID == "" {
		q.Refuse("holder_id", "is missing")
	}
	return r
}

// readOrder reads what a shop stores with a booking.
func readOrder(body *request.Fields) engine.OrderDetails {
	d := engine.OrderDetails{OrderReference: body.TextOrEmpty("order_reference"), Email: body.TextOrEmpty("email")}
	d.Names, _ = readNames(body)
	d.Metadata, _ = readMetadata(body)
	return d
}

// readNames reads names by seat_id. A name that is null is "". none is true if names itself is null.
func readNames(body *request.Fields) (names map[string]string, none bool) {
	inner, none := innerOrNull(body, "names")
	for _, id := range inner.Names() {
		if names == nil {
			names = make(map[string]string)
		}
		names[id] = textOrNull(inner, id)
	}
	return names, none
}

// readMetadata reads fields whose names the sender chooses. Numbers keep their digits.
func readMetadata(body *request.Fields) (fields map[string]any, none bool) {
	inner, none := innerOrNull(body, "metadata")
	for _, key := range inner.Names() {
		if fields == nil {
			fields = make(map[string]any)
		}
		d := json.NewDecoder(bytes.NewReader(inner.Any(key)))
		d.UseNumber()
		var v any
		if err := d.Decode(&v); err == nil { // the body was checked, unless there is a mistake already
			fields[key] = v
		}
	}
	return fields, none
}

// innerOrNull returns the object in a field. If the field is null, or not given, the object is empty.
func innerOrNull(body *request.Fields, name string) (inner *request.Fields, null bool) {
	raw := body.Any(name)
	if null = string(raw) == "null"; null {
		raw = nil
	}
	return body.Inner(name, raw), null
}

// textOrNull returns a string field, "" if it is null.
func textOrNull(f *request.Fields, name string) (text string) {
	if raw := f.Any(name); raw != nil && json.Unmarshal(raw, &text) != nil { // null leaves the text as it is
		f.Refuse(name, "must be a string or null")
	}
	return text
}

// readOrderChange reads a JSON merge patch (RFC 7396).
func readOrderChange(c *Call) engine.BookingChange {
	body := c.Body()
	r := engine.BookingChange{BookingID: c.Path("booking_id"), IdempotencyKey: c.IdempotencyKey()}
	r.OrderReference, r.Email = textChange(body, "order_reference"), textChange(body, "email")
	r.Names, r.NoNames = readNames(body)
	r.Metadata, r.NoMetadata = readMetadata(body)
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

// maxImportBody is the most bytes of an import: 1,000 bookings with long orders.
const maxImportBody = 8 << 20

func readImport(c *Call) engine.ImportRequest {
	body := c.BodyOf(maxImportBody)
	r := engine.ImportRequest{DryRun: body.Flag("dry_run", false), Items: request.Objects(body, "items", readImportItem)}
	_ = c.IdempotencyKey() // the order references make an import repeatable
	return r
}

func readImportItem(body *request.Fields) engine.ImportItem {
	it := engine.ImportItem{EventID: body.Text("event_id"), HolderID: body.OptionalText("holder_id"), PaymentID: body.TextOrEmpty("payment_id")}
	if body.Has("seat_ids") || !body.Has("areas") {
		it.SeatIDs = body.Texts("seat_ids")
	}
	it.Areas = request.OptionalObjects(body, "areas", readArea)
	if at := body.OptionalText("booked_at"); at != "" {
		t, err := time.Parse(time.RFC3339, at)
		if err != nil {
			body.Refuse("booked_at", "must be a time such as 2029-11-30T18:05:00Z")
		}
		it.BookedAt = t
	}
	if body.Has("amount") {
		amount := body.Object("amount")
		it.Amount = &engine.Money{Amount: amount.Integer("amount", 0, request.MaxExact), Currency: amount.Text("currency")}
		_ = amount.Done()
	}
	it.OrderDetails = readOrder(body)
	return it
}

// imported is the answer to an import: a result for each item, in their order.
type imported struct {
	Items []importedItem `json:"items"`
}

type importedItem struct {
	OrderReference string              `json:"order_reference"`
	Status         engine.ImportStatus `json:"status"`
	BookingID      string              `json:"booking_id,omitempty"`
	Error          *importError        `json:"error,omitempty"`
}

// importError says why an item was not imported.
type importError struct {
	Code   string `json:"code"` // as in a problem document, like detail
	Detail string `json:"detail"`
}

func (e reachableKeeper) importAll(ctx context.Context, r engine.ImportRequest) (imported, error) {
	results, err := e.ImportBookings(ctx, r)
	if err != nil {
		return imported{}, err
	}
	list := imported{Items: make([]importedItem, len(results))}
	for i, it := range results {
		list.Items[i] = importedItem{OrderReference: r.Items[i].OrderReference, Status: it.Status, BookingID: it.BookingID}
		if it.Err != nil {
			p := problem.Of(it.Err)
			list.Items[i].Error = &importError{p.Code, p.Detail}
		}
	}
	return list, nil
}

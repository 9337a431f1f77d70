package api

import (
	"bufio"
	"context"
	"errors"
	"net/http"
	"strings"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/accept"
	"github.com/usherhq/usher/transport/internal/answer"
	"github.com/usherhq/usher/transport/internal/backend"
	"github.com/usherhq/usher/transport/internal/guests"
	"github.com/usherhq/usher/transport/internal/problem"
	"github.com/usherhq/usher/transport/internal/qrcode"
	"github.com/usherhq/usher/transport/internal/request"
)

// doorkeeper is an engine that signs tickets and checks them in.
type doorkeeper interface {
	SignedTickets(ctx context.Context, bookingID string) ([]engine.SignedTicket, error)
	TicketByText(ctx context.Context, text string) (engine.SignedTicket, error)
	TicketKeys(ctx context.Context, eventID string) ([]engine.TicketKey, error)
	CheckIn(ctx context.Context, r engine.CheckinRequest) (engine.Checkin, error)
	UndoCheckin(ctx context.Context, checkinID string) (engine.Checkin, error)
	CheckinByID(ctx context.Context, checkinID string) (engine.Checkin, error)
	Checkins(ctx context.Context, eventID string) (engine.CheckinCounts, error)
	Guests(ctx context.Context, q engine.GuestQuery) (engine.GuestPage, error)
}

// reachableDoor refuses what is out of the caller's reach.
type reachableDoor struct {
	doorkeeper
	reach withinReach
}

func (e reachableDoor) SignedTickets(ctx context.Context, bookingID string) ([]engine.SignedTicket, error) {
	if _, err := e.reach.BookingByID(ctx, bookingID); err != nil {
		return nil, err
	}
	return e.doorkeeper.SignedTickets(ctx, bookingID)
}

func (e reachableDoor) CheckIn(ctx context.Context, r engine.CheckinRequest) (engine.Checkin, error) {
	if identityIn(ctx).Limited() {
		t, err := e.TicketByText(engine.WithConsistency(ctx, engine.Stale), r.Ticket)
		if err == nil && e.reach.event(ctx, t.EventID) != nil {
			err = engine.ErrTicketForeign
		}
		if err != nil && !errors.Is(err, engine.ErrTicketEnded) { // this node may not know the booking yet
			return engine.Checkin{}, err
		}
	}
	return e.doorkeeper.CheckIn(ctx, r)
}

func (e reachableDoor) CheckinByID(ctx context.Context, checkinID string) (engine.Checkin, error) {
	c, err := e.doorkeeper.CheckinByID(ctx, checkinID)
	if err == nil && e.reach.event(ctx, c.EventID) != nil {
		return engine.Checkin{}, engine.ErrUnknownCheckin
	}
	return c, err
}

func (e reachableDoor) UndoCheckin(ctx context.Context, checkinID string) (engine.Checkin, error) {
	if _, err := e.CheckinByID(engine.WithConsistency(ctx, engine.Stale), checkinID); err != nil {
		return engine.Checkin{}, err
	}
	return e.doorkeeper.UndoCheckin(ctx, checkinID)
}

func (e reachableDoor) Checkins(ctx context.Context, eventID string) (engine.CheckinCounts, error) {
	if err := e.reach.event(ctx, eventID); err != nil {
		return engine.CheckinCounts{}, err
	}
	return e.doorkeeper.Checkins(ctx, eventID)
}

func (e reachableDoor) Guests(ctx context.Context, q engine.GuestQuery) (engine.GuestPage, error) {
	if err := e.reach.event(ctx, q.EventID); err != nil {
		return engine.GuestPage{}, err
	}
	return e.doorkeeper.Guests(ctx, q)
}

// doorRoutes returns the routes for signed tickets and check-ins, if the engine has them.
func (a *API) doorRoutes() []Route {
	own, has := backend.As[doorkeeper](a.engine.Engine, a.limits.Core)
	if !has {
		return nil
	}
	e := reachableDoor{own, a.engine}
	return []Route{
		define("GET", "/v1/bookings/{booking_id}/tickets", readBookingID, func(ctx context.Context, bookingID string) ([]engine.SignedTicket, error) {
			if _, err := a.ownBooking(ctx, bookingID); err != nil {
				return nil, err
			}
			return e.SignedTickets(ctx, bookingID)
		}, signedTickets).needs(access.ReadOwn),
		define("GET", "/v1/events/{event_id}/ticket-keys", readEventID, e.TicketKeys, ticketKeys).needs(access.See),
		// Who has a ticket may see its code, as with one of paper.
		long(handle("GET", "/v1/tickets/{ticket}/code", func(w http.ResponseWriter, r *http.Request) error { return ticketCode(e, w, r) })).needs(access.See),
		long(handle("GET", "/v1/events/{event_id}/tickets", func(w http.ResponseWriter, r *http.Request) error { return a.listGuests(e, w, r) })).needs(access.ReadDoor),
		define("GET", "/v1/events/{event_id}/checkins", readEventID, e.Checkins, ok[engine.CheckinCounts]).needs(access.ReadDoor),
		define("POST", "/v1/checkins", readCheckin, e.CheckIn, func(c engine.Checkin) Reply { return created("/v1/checkins/"+c.CheckinID, utcCheckin(c)) }).needs(access.CheckIn),
		define("GET", "/v1/checkins/{checkin_id}", readCheckinID, e.CheckinByID, checkinReply).needs(access.CheckIn),
		define("DELETE", "/v1/checkins/{checkin_id}", readCheckinID, e.UndoCheckin, checkinReply).needs(access.CheckIn),
	}
}

func signedTickets(list []engine.SignedTicket) Reply { return ok(map[string]any{"items": list}) }

// ticketKeys answers with a JWK set. The keys of an event never change.
func ticketKeys(keys []engine.TicketKey) Reply {
	return Reply{Status: http.StatusOK, Header: http.Header{"Cache-Control": {"public, max-age=3600"}}, Body: map[string]any{"keys": keys}}
}

func readCheckin(c *Call) engine.CheckinRequest {
	body := c.Body()
	r := engine.CheckinRequest{Ticket: body.Text("ticket"), Door: body.TextOrEmpty("door"), EventID: body.OptionalText("event_id")}
	if at := body.TimeIn("scanned_at", ""); at != nil {
		r.ScannedAt = *at
	}
	r.IdempotencyKey = c.IdempotencyKey()
	return r
}

func readCheckinID(c *Call) string {
	c.Consistency()
	return c.Path("checkin_id")
}

func checkinReply(c engine.Checkin) Reply { return ok(utcCheckin(c)) }

func utcCheckin(c engine.Checkin) engine.Checkin {
	c.CheckedInAt, c.UndoneAt = c.CheckedInAt.UTC(), answer.UTC(c.UndoneAt)
	return c
}

const (
	usualCode   = 600 // pixels a side
	largestCode = 4096
)

// ticketCode draws the QR code of a ticket.
func ticketCode(e reachableDoor, w http.ResponseWriter, r *http.Request) error {
	q := request.ReadQuery(r)
	size := int(q.Integer("size", 1, largestCode))
	format := q.Text("format")
	if format != "" && format != "svg" && format != "png" {
		q.Refuse("format", "must be one of svg, png")
	}
	if err := q.Done(); err != nil {
		return err
	}
	const svg, png = "image/svg+xml", "image/png"
	media := "image/" + strings.Replace(format, "svg", "svg+xml", 1)
	if format == "" {
		w.Header().Add("Vary", "Accept")
		var ok bool
		if media, ok = accept.Type(r.Header.Values("Accept"), svg, png); !ok {
			return &problem.Problem{Kind: problem.NotAcceptable, Detail: "the available formats are " + svg + " and " + png}
		}
	}
	t, err := e.TicketByText(r.Context(), r.PathValue("ticket"))
	if err != nil {
		return err
	}
	code, err := qrcode.New(t.Signed)
	if err != nil {
		return err
	}
	image := code.SVG()
	if media == png {
		if size == 0 {
			size = usualCode
		}
		if image, err = code.PNG(size); err != nil {
			return err
		}
	}
	w.Header().Set("Content-Type", media)
	w.Header().Set("Cache-Control", "private, max-age=300")
	_, _ = w.Write(image) // an error means that the client has gone
	return nil
}

var guestFormats = map[string]string{"json": answer.TypeJSON, "ndjson": answer.TypeNDJSON, "csv": answer.TypeCSV, "html": guests.TypeHTML}

// listGuests answers with a page of an event's valid tickets as JSON, or with all of them in another format.
func (a *API) listGuests(e reachableDoor, w http.ResponseWriter, r *http.Request) error {
	q := request.ReadQuery(r)
	query := engine.GuestQuery{EventID: r.PathValue("event_id"), After: q.TextOrEmpty("after"), Limit: int(q.Integer("limit", 1, 1000))}
	for _, name := range strings.Split(q.Text("sections"), ",") {
		if name = strings.TrimSpace(name); name != "" {
			query.Sections = append(query.Sections, name)
		}
	}
	format := q.Text("format")
	media, known := guestFormats[format]
	if !known && format != "" {
		q.Refuse("format", "must be one of json, ndjson, csv, html")
	}
	if format == "" {
		w.Header().Add("Vary", "Accept")
		if media, known = accept.Type(r.Header.Values("Accept"), answer.TypeJSON, answer.TypeNDJSON, answer.TypeCSV, guests.TypeHTML); !known {
			return &problem.Problem{Kind: problem.NotAcceptable, Detail: "the available formats are " + strings.Join([]string{answer.TypeJSON, answer.TypeNDJSON, answer.TypeCSV, guests.TypeHTML}, ", ")}
		}
	}
	if media != answer.TypeJSON && (query.Limit != 0 || query.After != "") {
		q.Refuse("limit", "cannot be used with "+media+", and neither can after")
	}
	ctx, err := request.ReadLevel(r.Context(), q) // and refuses what is wrong in the query
	if err != nil {
		return err
	}
	if media != answer.TypeJSON {
		return a.exportGuests(e, w, r.WithContext(ctx), media, query)
	}
	page, err := e.Guests(ctx, query)
	if err != nil {
		return err
	}
	return answer.JSON(w, http.StatusOK, page)
}

// exportGuests streams the whole list. If it fails after the first byte, it drops the connection, so that the client sees that
// the list is incomplete.
func (a *API) exportGuests(e reachableDoor, w http.ResponseWriter, r *http.Request, media string, query engine.GuestQuery) error {
	select {
	case a.exports <- struct{}{}:
		defer func() { <-a.exports }()
	default:
		return &problem.Problem{Kind: problem.Overloaded, Detail: "too many lists are being sent; try again later"}
	}
	query.Limit = 1000
	page, err := e.Guests(r.Context(), query)
	if err != nil {
		return err
	}
	kind := media + "; charset=utf-8"
	if media == answer.TypeNDJSON {
		kind = media
	}
	body := answer.NewStream(w, kind)
	body.Header = func(h http.Header) {
		if media == guests.TypeHTML {
			h.Set("Content-Security-Policy", guests.Policy)
			return
		}
		h.Set("Content-Disposition", `attachment; filename="tickets-`+strings.ReplaceAll(query.EventID, ":", "-")+`.`+map[string]string{answer.TypeCSV: "csv", answer.TypeNDJSON: "ndjson"}[media]+`"`)
	}
	buffer := bufio.NewWriterSize(body, exportBuffer)
	out, err := guests.New(media, buffer, query.EventID)
	for err == nil {
		if err = out.Write(page.Items); err != nil || page.Next == "" {
			break
		}
		query.After = page.Next
		page, err = e.Guests(r.Context(), query)
	}
	if err == nil {
		err = out.Close()
	}
	if err == nil {
		err = buffer.Flush()
	}
	if err == nil && body.Bytes == 0 {
		_, err = body.Write(nil) // an empty list: send only the headers
	}
	if err != nil && body.Bytes > 0 {
		body.BreakOff(a.log, r, "usher: a list of tickets was not completed", err)
	}
	return err
}

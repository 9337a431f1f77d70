package api

import (
	"cmp"
	"context"
	"io"
	"net/http"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/transport/internal/boxoffice/exports"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/qrcode"
	"github.com/usherhq/usher/transport/internal/response"
	"github.com/usherhq/usher/transport/internal/scope"
)

func (a *API) doorRoutes() []Route {
	return []Route{
		dispatch.Define("GET", "/v1/bookings/{booking_id}/tickets", access.ReadOwn, scope.Booking, readBookingID, a.listTickets, dispatch.OK).Costly().ForOrderLinks(),
		dispatch.Define("GET", "/v1/events/{event_id}/ticket-keys", access.See, scope.None, dispatch.ReadID("event_id"), a.Engine.TicketKeys, ticketKeys),
		// Whoever has a ticket may see its code, as with a paper ticket.
		dispatch.Define("GET", "/v1/tickets/{ticket}/code", access.See, scope.None, readCodeRequest, a.drawCode, dispatch.AsIs).Long().Costly(),
		dispatch.Define("GET", "/v1/events/{event_id}/tickets", access.ReadDoor, scope.Event, readAttendeeQuery, a.listAttendees, dispatch.AsIs).Long().Costly(),
		dispatch.Define("GET", "/v1/events/{event_id}/door-list", access.ReadDoor, scope.Event, readDoorListQuery, a.Backend.Office.DoorList, dispatch.OK).Costly(),
		dispatch.Define("GET", "/v1/events/{event_id}/checkins", access.ReadDoor, scope.Event, dispatch.ReadID("event_id"), a.Engine.Checkins, dispatch.OK),
		// The engine checks the scope, since only it knows the night that a season pass is scanned for.
		dispatch.Define("POST", "/v1/checkins", access.CheckIn, scope.None, readCheckin, a.Engine.CheckIn, checkinCreated).CarriesAudit(),
		dispatch.Define("GET", "/v1/checkins/{checkin_id}", access.CheckIn, a.checkinInScope, dispatch.ReadID("checkin_id"), a.Engine.CheckinByID, checkinReply),
		dispatch.Define("DELETE", "/v1/checkins/{checkin_id}", access.CheckIn, a.checkinInScope, dispatch.ReadID("checkin_id"), a.Engine.UndoCheckin, checkinReply),
	}
}

type bookingTickets struct {
	Items  []engine.SignedTicket `json:"items"`
	Passes []boxoffice.Pass      `json:"passes,omitempty"`
}

func (a *API) listTickets(ctx context.Context, bookingID string) (all bookingTickets, err error) {
	all.Items, err = a.Engine.SignedTickets(ctx, bookingID)
	if err == nil {
		all.Passes, err = a.Backend.Office.Passes(ctx, bookingID)
	}
	all.Items = response.NeverNull(all.Items)
	return all, err
}

func (a *API) checkinInScope(c *Request, checkinID string) error {
	if !c.Caller.Identity.Limited() {
		return nil
	}
	found, err := a.Engine.CheckinByID(c.Context(), checkinID)
	if err == nil && !c.Caller.Identity.Reaches(found.EventID) {
		return engine.ErrUnknownCheckin
	}
	return err
}

// ticketKeys responds with a JWK set. The keys of an event never change.
func ticketKeys(keys []engine.TicketKey) Response {
	return Response{Status: http.StatusOK, Header: http.Header{"Cache-Control": {"public, max-age=3600"}}, Value: map[string]any{"keys": keys}}
}

func readCheckin(c *Request) engine.CheckinRequest {
	body := c.Body()
	r := engine.CheckinRequest{Ticket: body.Text("ticket"), Door: body.TextOrEmpty("door"), EventID: body.OptionalText("event_id")}
	if at := body.TimeIn("scanned_at", ""); at != nil {
		r.ScannedAt = *at
	}
	r.Exit = body.Flag("exit", false)
	c.Uses(dispatch.CheckIn)
	r.IdempotencyKey = c.IdempotencyKey()
	return r
}

func checkinCreated(c engine.Checkin) Response {
	return dispatch.Created("/v1/checkins/"+c.CheckinID, utcCheckin(c))
}

func checkinReply(c engine.Checkin) Response { return dispatch.OK(utcCheckin(c)) }

func utcCheckin(c engine.Checkin) engine.Checkin {
	c.CheckedInAt = c.CheckedInAt.UTC()
	c.UndoneAt = response.UTC(c.UndoneAt)
	return c
}

const (
	defaultCodeSize = 600 // pixels a side
	maxCodeSize     = 4096
)

// codeRequest asks for a QR code. size is in pixels, and applies only to PNG.
type codeRequest struct {
	ticket, media string
	size          int
}

func readCodeRequest(c *Request) codeRequest {
	size := cmp.Or(int(c.Query().Integer("size", 1, maxCodeSize)), defaultCodeSize)
	return codeRequest{c.Path("ticket"), c.Format(response.TypeSVG, response.TypePNG), size}
}

func (a *API) signedText(ctx context.Context, text string) (string, error) {
	if _, ok := boxoffice.PassID(text); ok {
		p, err := a.Backend.Office.PassByText(ctx, text)
		return p.Signed, err
	}
	t, err := a.Engine.TicketByText(ctx, text)
	return t.Signed, err
}

func (a *API) drawCode(ctx context.Context, r codeRequest) (Response, error) {
	text, err := a.signedText(ctx, r.ticket)
	if err != nil {
		return Response{}, err
	}
	code, err := qrcode.New(text)
	if err != nil {
		return Response{}, err
	}
	var image []byte
	if r.media == response.TypePNG {
		image = code.PNG(r.size)
	} else {
		image = code.SVG()
	}
	return Response{Status: http.StatusOK, Type: r.media, Header: http.Header{"Cache-Control": {"private, max-age=300"}}, Body: image}, nil
}

func readDoorListQuery(c *Request) boxoffice.DoorListQuery {
	q := c.Query()
	query := boxoffice.DoorListQuery{EventID: c.Path("event_id"), Name: q.Text("name")}
	query.After, query.Limit = q.Page()
	c.Consistency()
	return query
}

func readAttendeeQuery(c *Request) exportRequest[boxoffice.GuestQuery] {
	q := c.Query()
	query := boxoffice.GuestQuery{EventID: c.Path("event_id")}
	query.After, query.Limit = q.Page()
	if list := q.Text("sections"); list != "" {
		query.Sections = []string{list} // not split here: only the chart tells which commas are within a name
	}
	format := readFormat(c, response.TypeJSON, response.TypeNDJSON, response.TypeCSV, response.TypeHTML, response.TypeXLSX)
	media := format.Media
	c.Consistency()
	wantsPage := query.Limit != 0 || query.After != ""
	if wantsPage && media != response.TypeJSON {
		q.Refuse("limit", "cannot be used with "+media+", and neither can after")
	}
	return exportRequest[boxoffice.GuestQuery]{query: query, Format: format}
}

const attendeesPerPage = 1000

func (a *API) listAttendees(ctx context.Context, r exportRequest[boxoffice.GuestQuery]) (Response, error) {
	contentType := r.Media + "; charset=utf-8"
	header := attachment("tickets-"+r.query.EventID, r.Media)
	switch r.Media {
	case response.TypeJSON:
		page, err := a.Backend.Office.Guests(ctx, r.query)
		return dispatch.OK(page), err
	case response.TypeNDJSON, response.TypeXLSX:
		contentType = r.Media
	case response.TypeHTML:
		header = http.Header{"Content-Security-Policy": {exports.AttendeesPolicy}}
	}

	event, err := a.Backend.Event(ctx, r.query.EventID)
	if err != nil {
		return Response{}, err
	}
	open := func(w io.Writer) (exports.Writer[boxoffice.Guest], error) {
		names := exports.NewNames(ctx, a.Backend)
		if r.Readable {
			return names.Attendees(r.Format, w)
		}
		event.Name = names.Title(&event)
		return exports.Attendees(r.Format, w, &event)
	}
	return a.download("tickets", contentType, header, func(w io.Writer) error {
		return exports.Pages(w, open, func(after string) ([]boxoffice.Guest, string, error) {
			r.query.After = after
			r.query.Limit = attendeesPerPage
			page, err := a.Backend.Office.Guests(ctx, r.query)
			return page.Items, page.Next, err
		})
	}), nil
}

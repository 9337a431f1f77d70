package api

import (
	"context"
	"math"
	"strings"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/onsale"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/problem"
	"github.com/usherhq/usher/transport/internal/request"
	"github.com/usherhq/usher/transport/internal/response"
	"github.com/usherhq/usher/transport/internal/scope"
)

// This file defines the routes of an event's waiting room as a whole. Staff read and change its settings, and follow the sale. Everybody
// may read its progress and its draw, the verifiable lottery that orders the buyers who came before the opening (the entrants).

// roomRoutes returns the routes of an event's waiting room and of its sale's figures, for operators, and of its draw and progress, for everybody.
func (a *API) roomRoutes() []Route {
	const path = "/v1/events/{event_id}/room"
	return []Route{
		dispatch.Define("GET", path, access.Read, scope.Event, readLine, a.Engine.Rooms().Room, roomReply),
		dispatch.Define("PATCH", path, access.Run, scope.Event, readRoomChange, a.changeRoom, roomReply),
		dispatch.Define("GET", path+"/demand", access.Read, scope.Event, readLine, a.Engine.Rooms().RoomDemand, dispatch.OK),
		dispatch.Define("GET", path+"/draw", access.See, scope.None, readLine, a.Engine.Rooms().DrawOf, drawReply),
		dispatch.Define("GET", path+"/entrants", access.See, scope.None, readLineOnly, a.entrants, dispatch.AsIs).Long(),
		dispatch.Define("GET", "/v1/events/{event_id}/onsale", access.Read, scope.Event, dispatch.ReadID("event_id"), a.onSale, dispatch.OK),
		dispatch.Define("GET", "/v1/events/{event_id}/onsale/summary", access.Read, scope.Event, readSummaryQuery, a.Backend.Office.SaleSummary, dispatch.OK).Costly(),
		a.cached(path+"/progress", a.wantProgress),
		dispatch.Public(DrawChunkPath, access.See, a.drawChunk),
		dispatch.Define("POST", path+"/health", access.Run, scope.Event, readHealthReport, dispatch.WithoutResult(a.Engine.Rooms().ReportHealth), dispatch.NoContent).Unaudited(),
	}
}

// readHealthReport decodes a shop's report of how many requests it has served, and how many of them were slow. The waiting room
// paces its admissions by these reports.
func readHealthReport(c *Request) engine.HealthReport {
	body := c.Body()
	return engine.HealthReport{
		EventID:  c.Path("event_id"),
		Requests: int(body.Integer("requests", 0, engine.MaxReportedRequests)),
		Slow:     int(body.Integer("slow", 0, engine.MaxReportedRequests)),
	}
}

// readLine decodes a request about one line (queue) of a waiting room, and returns the event's ID. A room has a general line, and may
// have another for each channel, such as a presale.
func readLine(c *Request) string {
	c.Consistency()
	return readLineOnly(c)
}

// readLineOnly is like readLine, for a request that takes no ?consistency=. c.Line puts the line that ?line= names into the request's
// context, where the engine finds it.
func readLineOnly(c *Request) string {
	c.Line()
	return c.Path("event_id")
}

func readSummaryQuery(c *Request) onsale.SummaryQuery {
	c.Consistency()
	return onsale.SummaryQuery{EventID: c.Path("event_id"), Minutes: int(c.Query().Integer("minutes", 1, onsale.MaxMinutes))}
}

// onSale is the body of the response with a sale's figures.
type onSale struct {
	boxoffice.OnSale
	StaleSeconds int `json:"stale_seconds,omitempty"` // rounded up
}

// onSale adds to a sale's figures whether they may be old.
func (a *API) onSale(ctx context.Context, eventID string) (onSale, error) {
	sale, err := a.Backend.Office.OnSale(ctx, eventID)
	if err != nil {
		return onSale{}, err
	}
	if sale.Room != nil {
		sale.Room = new(response.Room(*sale.Room))
	}
	stale, err := a.Backend.Stale(ctx, eventID)
	return onSale{sale, int(math.Ceil(stale.Seconds()))}, err
}

func roomReply(room engine.Room) Response { return dispatch.OK(response.Room(room)) }

type roomChange struct {
	eventID string
	engine.RoomChange
}

// readRoomChange reads which settings to change. Retrying a request changes nothing, except that rotate_key makes
// another key.
func readRoomChange(c *Request) roomChange {
	c.Line()
	body := c.Body()
	change := engine.RoomChange{
		MaxActive:    body.OptionalCount("max_active", request.MaxRoom),
		NewPerMinute: body.OptionalCount("new_per_minute", request.MaxRoom),
		Pace:         body.OptionalCount("pace", request.MaxRoom),
		Reason:       body.TextOrEmpty("reason"),
		RotateKey:    body.Flag("rotate_key", false),
	}
	if state := request.Choice(body, "state", "open", "paused", "closed", "draining"); state != "" {
		change.State = &state
	}
	if body.Has("message") {
		change.Message = new(body.TextOrEmpty("message"))
	}
	c.Because(auditReason(change)) // sets the reason in the audit log
	return roomChange{c.Path("event_id"), change}
}

// auditReason returns all that a change says to buyers, for the audit log.
func auditReason(change engine.RoomChange) string {
	if change.Message == nil {
		return change.Reason
	}
	message := "Message: " + *change.Message
	if strings.TrimSpace(*change.Message) == "" {
		message = "Message withdrawn"
	}
	if change.Reason != "" {
		return change.Reason + " · " + message
	}
	return message
}

func (a *API) changeRoom(ctx context.Context, r roomChange) (engine.Room, error) {
	if r.RoomChange == (engine.RoomChange{}) {
		return engine.Room{}, problem.BadField("body", "changes nothing")
	}
	return a.Engine.Rooms().SetRoom(ctx, r.eventID, r.RoomChange)
}

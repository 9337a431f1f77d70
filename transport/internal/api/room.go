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

func (a *API) roomRoutes() []Route {
	const path = "/v1/events/{event_id}/room"
	return []Route{
		dispatch.Define("GET", path, access.Read, scope.Event, readLine, a.Engine.Rooms().Room, roomReply),
		dispatch.Define("PATCH", path, access.Run, scope.Event, readRoomChange, a.changeRoom, roomReply).Replaces(),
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

func readHealthReport(c *Request) engine.HealthReport {
	body := c.Body()
	return engine.HealthReport{
		EventID:  c.Path("event_id"),
		Requests: int(body.Integer("requests", 0, engine.MaxReportedRequests)),
		Slow:     int(body.Integer("slow", 0, engine.MaxReportedRequests)),
	}
}

// readLine returns the event's ID, and puts the line that ?line= names into the request's context.
func readLine(c *Request) string {
	c.Consistency()
	return readLineOnly(c)
}

func readLineOnly(c *Request) string {
	c.Line()
	return c.Path("event_id")
}

func readSummaryQuery(c *Request) onsale.SummaryQuery {
	c.Consistency()
	return onsale.SummaryQuery{EventID: c.Path("event_id"), Minutes: int(c.Query().Integer("minutes", 1, onsale.MaxMinutes))}
}

type onSale struct {
	boxoffice.OnSale
	StaleSeconds int `json:"stale_seconds,omitempty"` // rounded up
}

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

// readRoomChange reads a change that is safe to retry, except that rotate_key makes another key.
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
	c.Because(auditReason(change))
	return roomChange{c.Path("event_id"), change}
}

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

package api

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"strconv"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/progress"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/problem"
	"github.com/usherhq/usher/transport/internal/response"
)

// drawFresh is for a finished draw, which only restoring a backup can change.
const drawFresh = "public, max-age=3600"

func drawReply(draw engine.Draw) Response {
	draw.At = response.UTC(draw.At)
	r := dispatch.OK(draw)
	if draw.Done {
		r.Header = http.Header{"Cache-Control": {drawFresh}}
	}
	return r
}

const DrawChunkPath = "/v1/events/{event_id}/room/draw/{draw_id}/{chunk}"

var drawChunkHeader = http.Header{"Cache-Control": {response.Immutable}}

// drawChunk does not use the cache: a chunk takes microseconds to build, and thousands would evict seat maps and charts.
func (a *API) drawChunk(c *Request) (Response, error) {
	if err := c.Decoded(); err != nil {
		return Response{}, err
	}
	chunk, _ := strconv.Atoi(c.Path("chunk"))
	if strconv.Itoa(chunk) != c.Path("chunk") { // caches would keep every spelling
		return Response{}, problem.BadField("chunk", "must be a whole number without leading zeros")
	}
	data, err := a.Backend.Node.DrawChunk(c.Context(), c.Path("event_id"), c.Path("draw_id"), chunk)
	switch {
	case err != nil:
		return Response{}, err
	case len(data) == 0:
		return Response{}, &problem.Problem{Kind: problem.NotFound, Detail: "the waiting room has no such draw, or the draw has no such chunk"}
	}
	return Response{Status: http.StatusOK, Type: "application/octet-stream", Header: drawChunkHeader, Body: data}, nil
}

func (a *API) entrants(ctx context.Context, eventID string) (Response, error) {
	header := attachment("entrants", response.TypeCSV)
	header.Set("Cache-Control", drawFresh)
	return a.download("entrants", "text/csv; charset=utf-8", header, func(w io.Writer) error { return a.Backend.WriteEntrants(ctx, eventID, w) }), nil
}

// wantProgress describes a line's progress document to the cache. The engine gives all callers the same document for a second.
func (a *API) wantProgress(c *Request) *response.Wanted {
	eventID := c.Path("event_id")
	lineID := c.Line()
	latest := func(ctx context.Context) (*progress.Document, response.State, error) {
		document, err := a.Engine.Rooms().Progress(engine.WithLine(ctx, lineID), eventID)
		if err != nil {
			return nil, response.State{}, err
		}
		// document.Version does not cover how many seats are left, so add the document's time. Neither number ever decreases, so
		// the sum grows when either does.
		state, err := a.withStale(ctx, eventID, response.State{Name: document.Epoch, Version: document.Version + uint64(document.ServerTime.UnixMilli())})
		return document, state, err
	}
	return &response.Wanted{
		Name:    fmt.Sprintf("progress %q %q", eventID, lineID),
		Type:    response.TypeJSON,
		Vary:    []string{"Accept-Encoding"},
		Caching: "public, max-age=1",
		Codings: jsonCodings,
		Now: func(ctx context.Context) (response.State, error) {
			_, state, err := latest(ctx)
			return state, err
		},
		Read: func(ctx context.Context) ([]byte, response.State, error) {
			document, state, err := latest(ctx)
			if err != nil {
				return nil, state, err
			}
			body, err := response.Marshal(document)
			return body, state, err
		},
		Head: func(h http.Header, state response.State) {
			stale := ""
			if state.Stale > 0 { // the ETag must differ, or a 304 would keep a cached copy's outdated header Usher-Stale
				stale = ".stale"
			}
			h.Set("ETag", fmt.Sprintf(`"%.8s.%x%s"`, state.Name, state.Version, stale))
		},
	}
}

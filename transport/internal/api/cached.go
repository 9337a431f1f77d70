package api

import (
	"context"
	"net/http"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/content"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/response"
)

// cached returns a public GET route whose response is rendered once for each state of its resource. read is not called for a
// request that equals an earlier one.
func (a *API) cached(pattern string, read func(*Request) *response.Wanted) Route {
	return dispatch.Public(pattern, access.See, func(c *Request) (Response, error) {
		return a.serveCached(c, pattern, read)
	}).Tagged(func(c *Request) (string, error) {
		want := read(c)
		head := http.Header{}
		at, err := want.Now(c.Context())
		want.Head(head, at)
		return head.Get("ETag"), err
	})
}

func (a *API) serveCached(c *Request, pattern string, read func(*Request) *response.Wanted) (Response, error) {
	key, hasKey := response.KeyOf(pattern, &c.URL, c.Header)
	var asked *response.Asked
	if hasKey {
		asked = a.asked.Find(key)
	}
	// Take the context before read adds the request's consistency level to it. Only Wanted.Now is to use that level.
	ctx := c.Context()
	known := asked != nil
	if !known {
		want := read(c)
		if err := c.Decoded(); err != nil {
			return Response{}, err
		}
		asked = &response.Asked{Want: want, Coding: content.AcceptedEncoding(c.Header.Values("Accept-Encoding"), want.Codings...)}
	}

	// A Long request waits for a turn only if its body has to be rendered.
	if asked.Want.Costly || asked.Want.Long {
		ctx = c.WithTurn(ctx)
	}
	if asked.Want.Costly {
		if err := c.TakeTurn(); err != nil {
			return Response{}, err
		}
	}

	rendered, stale, err := a.bodies.Answer(ctx, asked.Want, asked.Coding, c.Header.Values("If-None-Match"), c.TakeTurnOnce)
	if err != nil {
		return Response{}, err
	}

	if hasKey && !known && !asked.Want.Once {
		a.asked.Keep(key, asked)
	}

	if stale > 0 {
		c.ResponseHeader().Set(response.StaleHeader, response.Itoa(response.WholeSeconds(stale)))
	}
	return Response{Status: rendered.Status, Header: rendered.Header, Body: rendered.Body}, nil
}

var jsonCodings = []string{response.Zstd, response.Gzip}

func (a *API) eventState(ctx context.Context, eventID string, level engine.Consistency) (response.State, error) {
	if level != engine.Stale {
		ctx = engine.WithConsistency(ctx, level)
	}
	cursor, err := a.Backend.SeatVersion(ctx, eventID)
	if err != nil {
		return response.State{}, err
	}
	return a.withStale(ctx, eventID, response.State{Name: cursor.Epoch, Version: cursor.Version})
}

func (a *API) withStale(ctx context.Context, eventID string, state response.State) (response.State, error) {
	var err error
	state.Stale, err = a.Backend.Stale(ctx, eventID)
	return state, err
}

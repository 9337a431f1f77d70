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

// This file serves the public reads that many callers repeat, such as seat maps. It uses two caches: a.asked holds decoded
// requests, and a.bodies holds rendered responses. A resource's state (response.State) identifies its current content, for example
// by a version, and is cheap to find.

// cached returns a public GET route whose response is rendered only once for each state of its resource, and then served from the
// cache.
//
// read decodes a request into a response.Wanted, which says how to find the resource's current state (Now), how to render it (Read),
// and which headers it gets (Head). Decoded requests are remembered too, so read is not called for a request that equals an earlier
// one.
func (a *API) cached(pattern string, read func(*Request) *response.Wanted) Route {
	return dispatch.Public(pattern, access.See, func(c *Request) (Response, error) {
		return a.serveCached(c, pattern, read)
	}).Tagged(func(c *Request) (string, error) {
		// Compute the resource's current ETag without rendering it.
		want := read(c)
		head := http.Header{}
		at, err := want.Now(c.Context())
		want.Head(head, at)
		return head.Get("ETag"), err
	})
}

// serveCached serves one request of a cached route.
func (a *API) serveCached(c *Request, pattern string, read func(*Request) *response.Wanted) (Response, error) {
	// Find the decoded form of an equal request, or else decode this request.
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

	// Expensive requests take turns at the CPUs, so that no caller can occupy them all. A Costly request always waits for a turn. A
	// Long request, whose body is large or slow to make, waits only if the body has to be rendered.
	if asked.Want.Costly || asked.Want.Long {
		ctx = c.WithTurn(ctx)
	}
	if asked.Want.Costly {
		if err := c.TakeTurn(); err != nil {
			return Response{}, err
		}
	}

	// Get the response from the cache, which renders it if the state has changed.
	rendered, stale, err := a.bodies.Answer(ctx, asked.Want, asked.Coding, c.Header.Values("If-None-Match"), c.TakeTurnOnce)
	if err != nil {
		return Response{}, err
	}

	// Remember a newly decoded request, unless it is unlikely to be repeated (Once).
	if hasKey && !known && !asked.Want.Once {
		a.asked.Keep(key, asked)
	}

	// If this node has lost contact with the leader, tell the client for how long.
	if stale > 0 {
		c.ResponseHeader().Set(response.StaleHeader, response.Itoa(response.WholeSeconds(stale)))
	}
	return Response{Status: rendered.Status, Header: rendered.Header, Body: rendered.Body}, nil
}

// jsonCodings are the content encodings that are offered for JSON bodies.
var jsonCodings = []string{response.Zstd, response.Gzip}

// eventState returns the state of an event's seats at a consistency level: the number of seat changes, and the epoch in which they
// are counted. A restore begins a new epoch. engine.Stale is the default level.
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

// withStale returns the state with Stale set to how far this node may be behind the event's leader.
func (a *API) withStale(ctx context.Context, eventID string, state response.State) (response.State, error) {
	var err error
	state.Stale, err = a.Backend.Stale(ctx, eventID)
	return state, err
}

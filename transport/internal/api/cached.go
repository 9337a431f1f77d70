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

// cached returns a public GET route whose response is rendered only once for each state of its resource, and then served from the
// cache.
//
// read decodes a request into a response.Wanted, which says how to find the resource's current state (Now), how to render it (Read),
// and which headers it gets (Head). Decoded requests are remembered too, so read is not called for a request that equals an earlier
// one.
func (a *API) cached(pattern string, read func(*Request) *response.Wanted) Route {
	return dispatch.Public(pattern, access.See, func(c *Request) (Response, error) {
		// Find the decoded form of an equal request, or else decode this request.
		key, hasKey := response.KeyOf(pattern, &c.URL, c.Header)
		var asked *response.Asked
		if hasKey {
			asked = a.asked.Find(key)
		}
		ctx := c.Context() // read's consistency level is for Wanted.Now alone
		known := asked != nil
		if !known {
			want := read(c)
			if err := c.Decoded(); err != nil {
				return Response{}, err
			}
			asked = &response.Asked{Want: want, Coding: content.AcceptedEncoding(c.Header.Values("Accept-Encoding"), want.Codings...)}
		}

		// Expensive work must wait for a turn. A Costly request always takes one; a Long request only if it has to be rendered.
		if asked.Want.Costly || asked.Want.Long {
			ctx = c.WithTurn(ctx)
		}
		if asked.Want.Costly {
			if err := c.TakeTurn(); err != nil {
				return Response{}, err
			}
		}

		// Get the response from the cache, which renders it if the state has changed.
		form, stale, err := a.bodies.Answer(ctx, asked.Want, asked.Coding, c.Header.Values("If-None-Match"), c.TakeTurnOnce)
		if err != nil {
			return Response{}, err
		}
		if hasKey && !known && !asked.Want.Once {
			a.asked.Keep(key, asked)
		}
		if stale > 0 {
			c.ResponseHeader().Set(response.StaleHeader, response.Itoa(response.WholeSeconds(stale)))
		}
		return Response{Status: form.Status, Header: form.Header, Body: form.Body}, nil
	}).Tagged(func(c *Request) (string, error) {
		// Compute the resource's current ETag without rendering it.
		want := read(c)
		head := http.Header{}
		at, err := want.Now(c.Context())
		want.Head(head, at)
		return head.Get("ETag"), err
	})
}

// jsonCodings are the content encodings that are offered for JSON bodies.
var jsonCodings = []string{response.Zstd, response.Gzip}

// eventState returns the state of an event's seats at a consistency level.
func (a *API) eventState(ctx context.Context, eventID string, level engine.Consistency) (response.State, error) {
	if level != engine.Stale {
		ctx = engine.WithConsistency(ctx, level)
	}
	at, err := a.Backend.SeatVersion(ctx, eventID)
	if err != nil {
		return response.State{}, err
	}
	return a.withStale(ctx, eventID, response.State{Name: at.Epoch, Version: at.Version})
}

// withStale returns the state with Stale set to how far this node may be behind the event's leader.
func (a *API) withStale(ctx context.Context, eventID string, at response.State) (response.State, error) {
	var err error
	at.Stale, err = a.Backend.Stale(ctx, eventID)
	return at, err
}

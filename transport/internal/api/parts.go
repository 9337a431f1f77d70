package api

import (
	"context"
	"net/http"

	"github.com/usherhq/usher/transport/internal/answer"
	"github.com/usherhq/usher/transport/internal/dispatch"
)

// The types in which routes are written.
type (
	Route    = dispatch.Route
	Request  = dispatch.Request
	Response = dispatch.Response
)

// readNothing is for a request without parameters.
func readNothing(*Request) none { return none{} }

// readID returns a read function for a request that has only this part of its path, and a consistency level.
func readID(name string) func(*Request) string {
	return func(c *Request) string {
		c.Consistency()
		return c.Path(name)
	}
}

// readEventOnly is for a request that has only {event_id}, and no consistency level.
func readEventOnly(c *Request) string { return c.Path("event_id") }

// withoutResult makes a call of an engine method that returns only an error.
func withoutResult[In any](method func(context.Context, In) error) func(context.Context, In) (none, error) {
	if method == nil {
		return nil
	}
	return func(ctx context.Context, in In) (none, error) { return none{}, method(ctx, in) }
}

// ok responds with 200 and body.
func ok[T any](body T) Response { return Response{Status: http.StatusOK, Value: body} }

// created responds with 201 and the new resource and its URL.
func created(location string, body any) Response {
	return Response{Status: http.StatusCreated, Location: location, Value: body}
}

// none is the result of a call whose response has no body.
type none struct{}

// noContent responds with 204.
func noContent(none) Response { return Response{Status: http.StatusNoContent} }

// items responds with 200 and a list in the field "items".
func items[T any](list []T) Response { return ok(map[string][]T{"items": answer.NeverNull(list)}) }

// asIs is for a call that chooses among several formats, and so makes its own response.
func asIs(res Response) Response { return res }

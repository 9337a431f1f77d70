package dispatch

import (
	"context"
	"net/http"

	"github.com/usherhq/usher/transport/internal/response"
)

// Define builds a route from a read function, which decodes the request, an engine method, and a reply function, which makes the
// response. This file has the read and reply functions that many routes share.

// ReadNothing is the read function for a request without parameters.
func ReadNothing(*Request) None { return None{} }

// ReadID returns a read function for a request whose only inputs are the path's wildcard {name} and ?consistency=.
func ReadID(name string) func(*Request) string {
	return func(r *Request) string {
		r.Consistency()
		return r.Path(name)
	}
}

// ReadEventOnly is the read function for a request whose only input is the path's {event_id}.
func ReadEventOnly(r *Request) string { return r.Path("event_id") }

// WithoutResult adapts an engine method that returns only an error to the signature that Define needs.
func WithoutResult[In any](method func(context.Context, In) error) func(context.Context, In) (None, error) {
	return func(ctx context.Context, in In) (None, error) { return None{}, method(ctx, in) }
}

// OK responds with 200 and body.
func OK[T any](body T) Response {
	return Response{Status: http.StatusOK, Value: body}
}

// Created responds with 201 and the new resource and its URL.
func Created(location string, body any) Response {
	return Response{Status: http.StatusCreated, Location: location, Value: body}
}

// None is the result of a call whose response has no body.
type None = struct{}

// NoContent responds with 204.
func NoContent(None) Response { return Response{Status: http.StatusNoContent} }

// Items responds with 200 and a list in the field "items".
func Items[T any](list []T) Response {
	return OK(map[string][]T{"items": response.NeverNull(list)})
}

// AsIs is the reply function for a call that chooses among several formats, and so makes its own response.
func AsIs(res Response) Response { return res }

package dispatch

import (
	"context"
	"net/http"

	"github.com/usherhq/usher/transport/internal/response"
)

// This file has the read and reply functions that many routes give to [dispatch.Define].

// ReadNothing is for a request without parameters.
func ReadNothing(*Request) None { return None{} }

// ReadID returns a read function for a request that has only this part of its path, and a consistency level.
func ReadID(name string) func(*Request) string {
	return func(c *Request) string {
		c.Consistency()
		return c.Path(name)
	}
}

// ReadEventOnly is for a request that has only {event_id}, and no consistency level.
func ReadEventOnly(c *Request) string { return c.Path("event_id") }

// WithoutResult adapts an engine method that returns only an error to the signature that Define needs. It returns nil for nil.
func WithoutResult[In any](method func(context.Context, In) error) func(context.Context, In) (None, error) {
	if method == nil {
		return nil
	}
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
type None struct{}

// NoContent responds with 204.
func NoContent(None) Response { return Response{Status: http.StatusNoContent} }

// Items responds with 200 and a list in the field "items".
func Items[T any](list []T) Response {
	return OK(map[string][]T{"items": response.NeverNull(list)})
}

// AsIs is for a call that chooses among several formats, and so makes its own response.
func AsIs(res Response) Response { return res }

package dispatch

import (
	"context"
	"net/http"

	"github.com/usherhq/usher/transport/internal/response"
)

func ReadNothing(*Request) None { return None{} }

func ReadID(name string) func(*Request) string {
	return func(r *Request) string {
		r.Consistency()
		return r.Path(name)
	}
}

func ReadEventOnly(r *Request) string { return r.Path("event_id") }

func WithoutResult[In any](method func(context.Context, In) error) func(context.Context, In) (None, error) {
	return func(ctx context.Context, in In) (None, error) { return None{}, method(ctx, in) }
}

func OK[T any](body T) Response {
	return Response{Status: http.StatusOK, Value: body}
}

func Created(location string, body any) Response {
	return Response{Status: http.StatusCreated, Location: location, Value: body}
}

// None is the result of a call whose response has no body.
type None = struct{}

func NoContent(None) Response { return Response{Status: http.StatusNoContent} }

func Items[T any](list []T) Response {
	return OK(map[string][]T{"items": response.NeverNull(list)})
}

// AsIs is the reply function for a call that chooses among several formats, and so makes its own response.
func AsIs(res Response) Response { return res }

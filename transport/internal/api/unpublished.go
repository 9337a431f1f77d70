package api

import (
	"net/http"
	"strings"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/response"
)

// guardUnpublished keeps a public route's responses about an unpublished event, which only its staff get, out of shared caches.
func (a *API) guardUnpublished(route Route) Route {
	wildcard := "event_id"
	if route.Pattern == StockPath {
		wildcard = "stock_id"
	}
	if route.Needs != access.See || !strings.Contains(route.Pattern, "{"+wildcard+"}") {
		return route
	}
	return route.Then(func(c *Request, res Response) (Response, error) {
		published, err := a.Backend.Published(c.Context(), c.Path(wildcard))
		if published || err != nil {
			return res, err
		}
		return private(res), nil
	})
}

func private(res Response) Response {
	res.Header = res.Header.Clone()
	if res.Header == nil {
		res.Header = http.Header{}
	}
	res.Header.Set("Cache-Control", response.Private)
	res.Header.Del(cdnCaching)
	if stream := res.Stream; stream != nil {
		res.Stream = func(w http.ResponseWriter, r *http.Request) error { return stream(privateWriter{w}, r) }
	}
	return res
}

// privateWriter overrides the Cache-Control of a stream, which sets its own headers.
type privateWriter struct{ http.ResponseWriter }

func (w privateWriter) Write(data []byte) (int, error) {
	w.Header().Set("Cache-Control", response.Private) // no effect after the first write
	return w.ResponseWriter.Write(data)
}

func (w privateWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }

package listener

import (
	"cmp"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/usherhq/usher/transport/internal/request"
)

// Handling returns a function for NewFront that passes each GET for one of the paths to h, and leaves all else to net/http. The paths
// must need no escapes.
func Handling(h http.Handler, paths []string) func(*Exchange) {
	return func(x *Exchange) {
		path, query, _ := strings.Cut(x.Target, "?")
		if x.Method != http.MethodGet || x.IsUpgrade() || !slices.Contains(paths, path) {
			return
		}
		var header request.HeaderList
		host, ok := x.ReadHeader(&header)
		if !ok {
			return
		}

		response := buffered{header: http.Header{}}
		h.ServeHTTP(&response, x.Request(x.Context(), url.URL{Path: path, RawQuery: query}, host, &header))
		for name, values := range response.header {
			for _, value := range values {
				x.Add(name, value)
			}
		}
		x.Send(cmp.Or(response.status, http.StatusOK), response.body, func() {})
	}
}

type buffered struct {
	header http.Header
	status int
	body   []byte
}

func (b *buffered) Header() http.Header { return b.header }

func (b *buffered) WriteHeader(status int) { b.status = cmp.Or(b.status, status) }

func (b *buffered) Write(data []byte) (int, error) {
	b.WriteHeader(http.StatusOK)
	b.body = append(b.body, data...)
	return len(data), nil
}

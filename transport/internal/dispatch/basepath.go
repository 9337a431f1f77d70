package dispatch

import (
	"strings"

	"github.com/usherhq/usher/transport/internal/problem"
)

// BasePath returns the path below which an HTTP request has reached the server; see proxy.BasePath.
func (r *Request) BasePath() string {
	if conn, ok := r.Conn.(interface{ Base() string }); ok {
		return conn.Base()
	}
	return ""
}

// MoveBelow puts a base path before the response's URLs. Adapters call it, so routes and the audit log know only the API's own paths.
func (res *Response) MoveBelow(base string) {
	if base == "" {
		return
	}
	if res.Location != "" {
		res.Location = base + res.Location
	}
	if rest, ok := strings.CutPrefix(res.Header.Get("Link"), "</"); ok {
		res.Header = res.Header.Clone()
		res.Header.Set("Link", "<"+base+"/"+rest)
	}
	if res.Type == problem.Type {
		res.Body = problem.HelpBelow(base, res.Body)
	}
}

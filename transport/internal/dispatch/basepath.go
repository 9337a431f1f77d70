package dispatch

import (
	"strings"

	"github.com/usherhq/usher/transport/internal/problem"
)

// A server can be mounted below a base path, such as /tickets, by an application or a proxy. The routes and the audit log know only
// the API's own paths, so the base path is added to a response's URLs just before it is sent.

// BasePath returns the path below which an HTTP request has reached the server. It returns "" if there is none.
func (r *Request) BasePath() string {
	if conn, ok := r.Conn.(interface{ Base() string }); ok {
		return conn.Base()
	}
	return ""
}

// MoveBelow puts a base path before the response's URLs: its location, its Link header, and an error's link to the documentation.
func (res *Response) MoveBelow(base string) {
	if base == "" {
		return
	}
	if res.Location != "" {
		res.Location = base + res.Location
	}
	if rest, ok := strings.CutPrefix(res.Header.Get("Link"), "</"); ok {
		res.Header = res.Header.Clone() // the map may be shared
		res.Header.Set("Link", "<"+base+"/"+rest)
	}
	if res.Type == problem.Type {
		res.Body = problem.HelpBelow(base, res.Body)
	}
}

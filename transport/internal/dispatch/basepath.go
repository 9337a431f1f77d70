package dispatch

import (
	"strings"

	"github.com/usherhq/usher/transport/internal/problem"
)

// Routes and the audit log know only the API's own paths. A base path, such as /tickets, is added to a response's URLs just
// before it is sent.

// BasePath returns the path below which the server is mounted, or "".
func (r *Request) BasePath() string {
	if conn, ok := r.Conn.(interface{ Base() string }); ok {
		return conn.Base()
	}
	return ""
}

// MoveBelow puts a base path before the response's URLs.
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

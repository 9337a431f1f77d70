package apicheck

import (
	"bytes"
	"io"
	"net/http"
)

// Handler serves h, and calls report for each exchange that is not as described.
func (c *Checker) Handler(h http.Handler, report func(error)) http.Handler {
	return http.HandlerFunc(func(rw http.ResponseWriter, r *http.Request) {
		var sent bytes.Buffer
		w := &recorder{ResponseWriter: rw}
		if r.Body != nil && r.Body != http.NoBody {
			// Copy the request, because net/http inspects the body of its own to decide whether to wait for unread bytes.
			r = r.WithContext(r.Context())
			r.Body = tee{io.TeeReader(r.Body, &sent), r.Body}
		}
		request := r.Clone(r.Context()) // h may change r
		h.ServeHTTP(w, r)               // after a panic the response is incomplete, and nothing is checked
		if w.status == 0 {
			w.status = http.StatusSwitchingProtocols // which a websocket writes to the connection itself
		}
		x := &Exchange{Request: request, Sent: sent.Bytes(), Status: w.status, Header: w.Header().Clone(), Body: w.body.Bytes()}
		if err := c.Check(x); err != nil {
			report(err)
		}
	})
}

type tee struct {
	io.Reader
	io.Closer
}

type recorder struct {
	http.ResponseWriter
	status int
	body   bytes.Buffer
}

func (w *recorder) WriteHeader(status int) {
	if w.status == 0 {
		w.status = status
	}
	w.ResponseWriter.WriteHeader(status)
}

func (w *recorder) Write(b []byte) (int, error) {
	if w.status == 0 {
		w.status = http.StatusOK
	}
	w.body.Write(b)
	return w.ResponseWriter.Write(b)
}

func (w *recorder) Unwrap() http.ResponseWriter { return w.ResponseWriter }

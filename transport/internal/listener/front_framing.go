package listener

import (
	"bytes"
	"context"
	"io"
	"net"
	"net/http"
	"strings"
	"sync/atomic"
)

// A request's framing is ambiguous if it has Transfer-Encoding together with Content-Length, or in HTTP/1.0. A proxy may then disagree
// about where the request ends, so the connection must end with the response (RFC 9112, 6.1). net/http keeps it open, and removes
// one of the headers before a handler can see it. So the front watches the bytes of a connection that belongs to net/http alone.

// framingWatch notes the framing headers in a stream. It does not know where heads are, so a body can cause a false alarm, which
// costs only the connection.
type framingWatch struct {
	lineStart            [len(codingName)]byte
	lineSize             uint8 // of lineStart
	hasCoding, hasLength bool  // since the last empty line

	// net/http reads in the background while its handler loads these.
	sawCoding, sawBoth atomic.Bool
}

const (
	codingName = "Transfer-Encoding"
	lengthName = "Content-Length"
)

func (f *framingWatch) note(data []byte) {
	for line := range bytes.Lines(data) {
		f.lineSize += uint8(copy(f.lineStart[f.lineSize:], line))
		if line[len(line)-1] == '\n' {
			f.noteLine(f.lineStart[:f.lineSize])
			f.lineSize = 0
		}
	}
}

func (f *framingWatch) noteLine(start []byte) {
	switch {
	case string(start) == "\r\n" || string(start) == "\n":
		f.hasCoding = false
		f.hasLength = false
	case equalFold(start, codingName):
		f.hasCoding = true
		f.sawCoding.Store(true)
	case equalFold(start[:min(len(start), len(lengthName))], lengthName):
		f.hasLength = true
	}
	if f.hasCoding && f.hasLength {
		f.sawBoth.Store(true)
	}
}

type framingKey struct{}

// closeAfterAmbiguousFraming makes the server end a connection after a request whose framing may be ambiguous.
func closeAfterAmbiguousFraming(server *http.Server) {
	withOwnValues := server.ConnContext
	server.ConnContext = func(ctx context.Context, conn net.Conn) context.Context {
		if withOwnValues != nil {
			ctx = withOwnValues(ctx, conn)
		}
		if wrapped, ok := conn.(fronted); ok {
			ctx = context.WithValue(ctx, framingKey{}, &wrapped.front().framing)
		}
		return ctx
	}

	// net/http would respond to "OPTIONS *" without calling the handler.
	server.DisableGeneralOptionsHandler = true
	next := server.Handler
	server.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if mayBeAmbiguous(r) {
			closeAfterResponse(w)
		}
		if r.Method == http.MethodOptions && r.RequestURI == "*" {
			respondToGeneralOptions(w, r)
			return
		}
		next.ServeHTTP(w, r)
	})
}

func mayBeAmbiguous(r *http.Request) bool {
	isOld := !r.ProtoAtLeast(1, 1)
	if !isOld && len(r.TransferEncoding) == 0 {
		return false
	}
	watch, isWatched := r.Context().Value(framingKey{}).(*framingWatch)
	switch {
	case !isWatched: // a connection with an application's own TLS
		return true
	case isOld:
		return watch.sawCoding.Load()
	default:
		return watch.sawBoth.Load()
	}
}

// closeAfterResponse exceeds the limit of a MaxBytesReader, which tells net/http to close. A Connection header would not do: a
// reverse proxy clears the header after an interim response.
func closeAfterResponse(w http.ResponseWriter) {
	_, _ = io.Copy(io.Discard, http.MaxBytesReader(w, io.NopCloser(strings.NewReader(" ")), 0))
}

// respondToGeneralOptions does what net/http does.
func respondToGeneralOptions(w http.ResponseWriter, r *http.Request) {
	const maxBody = 4 << 10
	w.Header().Set("Content-Length", "0")
	_, _ = io.Copy(io.Discard, http.MaxBytesReader(w, r.Body, maxBody)) // an error ends the connection
}

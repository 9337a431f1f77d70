package response

import (
	"errors"
	"log/slog"
	"maps"
	"net/http"
	"time"
)

// streamStall is how long the client may take for each write of a long response.
const streamStall = 30 * time.Second

// Stream is the body of a long response. Its headers are sent with the first byte.
type Stream struct {
	w       http.ResponseWriter
	control *http.ResponseController
	kind    string      // Content-Type
	header  http.Header // further ones; may be nil
	Bytes   int64
	// Allowed is called before each write, which fails with its error, so that a stream ends with its caller's key. It may be nil.
	Allowed func() error
}

// NewStream returns a stream of this content type. It may not be cached, unless header says otherwise.
func NewStream(w http.ResponseWriter, kind string, header http.Header) *Stream {
	return &Stream{w: w, control: http.NewResponseController(w), kind: kind, header: header}
}

func (b *Stream) Write(data []byte) (int, error) {
	if b.Allowed != nil {
		if err := b.Allowed(); err != nil {
			return 0, err
		}
	}
	// The whole answer may take any time, as long as each write succeeds in time.
	if err := b.control.SetWriteDeadline(time.Now().Add(streamStall)); err != nil && !errors.Is(err, http.ErrNotSupported) {
		return 0, err
	}
	if b.Bytes == 0 {
		b.w.Header().Set("Content-Type", b.kind)
		b.w.Header().Set("Cache-Control", "no-store")
		maps.Copy(b.w.Header(), b.header)
	}
	n, err := b.w.Write(data)
	b.Bytes += int64(n)
	return n, err
}

// BreakOff drops the connection after a part of the response, so that the client sees that the response is incomplete.
// It logs err with the message what, at debug level if the client has hung up. It does not return: it panics with
// [http.ErrAbortHandler].
func (b *Stream) BreakOff(log *slog.Logger, r *http.Request, what string, err error) {
	level := slog.LevelWarn
	if r.Context().Err() != nil {
		level = slog.LevelDebug
	}
	log.Log(r.Context(), level, what, "bytes", b.Bytes, "err", err)
	panic(http.ErrAbortHandler)
}

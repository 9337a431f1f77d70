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
	kind    string
	header  http.Header
	Bytes   int64

	// Allowed, if not nil, can fail each write. It ends a stream whose caller's key is no longer valid.
	Allowed func() error
}

// NewStream forbids caching unless header, which may be nil, says otherwise.
func NewStream(w http.ResponseWriter, kind string, header http.Header) *Stream {
	return &Stream{w: w, control: http.NewResponseController(w), kind: kind, header: header}
}

func (s *Stream) Write(data []byte) (int, error) {
	if s.Allowed != nil {
		if err := s.Allowed(); err != nil {
			return 0, err
		}
	}
	// The whole response may take any time, as long as each write succeeds in time.
	if err := s.control.SetWriteDeadline(time.Now().Add(streamStall)); err != nil && !errors.Is(err, http.ErrNotSupported) {
		return 0, err
	}
	if s.Bytes == 0 {
		s.w.Header().Set("Content-Type", s.kind)
		s.w.Header().Set("Cache-Control", "no-store")
		maps.Copy(s.w.Header(), s.header)
	}
	n, err := s.w.Write(data)
	s.Bytes += int64(n)
	return n, err
}

// BreakOff logs err and panics with [http.ErrAbortHandler], so that the client sees that the response is incomplete.
func (s *Stream) BreakOff(log *slog.Logger, r *http.Request, what string, err error) {
	level := slog.LevelWarn
	if r.Context().Err() != nil {
		level = slog.LevelDebug
	}
	log.Log(r.Context(), level, what, "bytes", s.Bytes, "err", err)
	panic(http.ErrAbortHandler)
}

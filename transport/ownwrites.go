package transport

import (
	"encoding/base64"
	"encoding/json"
	"net/http"
	"strings"

	"github.com/usherhq/usher/transport/internal/api"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/request"
)

// noteWrite is called after each response. Under load, websockets get seat changes with a delay. If a holder's HTTP request has
// changed seats (2xx) or lost them to somebody else (409), noteWrite lets that holder's websockets skip the delay.
func (s *Server) noteWrite(r *dispatch.Request) {
	if !s.live.Crowded() || r.Nested || !mayChangeSeats(r) || r.Sent >= http.StatusMultipleChoices && r.Sent != http.StatusConflict {
		return
	}
	holder := r.Caller.Holder
	if holder == "" && s.mirrors != nil { // a gateway cannot verify the token, but the node has accepted it
		named := subjectOf(request.BearerToken(request.First(r.Header.Values("Authorization"))))
		holder, _ = dispatch.SocketHolder("", r.Header.Values(dispatch.HolderHeader), named) // "" after an error
	}
	s.live.Wrote(holder)
}

func mayChangeSeats(r *dispatch.Request) bool {
	path := r.Resource.Pattern
	return (r.Method == http.MethodPost || r.Method == http.MethodPatch || r.Method == http.MethodDelete) &&
		(strings.HasPrefix(path, api.ClaimPath) || strings.HasPrefix(path, "/v1/bookings") || path == "/v1/batch")
}

// subjectOf returns the holder that a JWT names, or "". It verifies nothing.
func subjectOf(token string) (holder string) {
	_, rest, _ := strings.Cut(token, ".")
	encoded, _, _ := strings.Cut(rest, ".")
	var claims struct{ Sub json.RawMessage }
	if text, err := base64.RawURLEncoding.DecodeString(encoded); err != nil || json.Unmarshal(text, &claims) != nil {
		return ""
	}
	if json.Unmarshal(claims.Sub, &holder) != nil {
		return string(claims.Sub) // a number
	}
	return holder
}

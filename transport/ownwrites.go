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

// noteWrite runs after each response. Under load, websockets get seat changes with a delay. If the request has changed or lost
// seats, its holder's websockets skip the delay, so that buyers see the effect of their own requests at once.
func (s *Server) noteWrite(r *dispatch.Request) {
	if !s.live.Crowded() || r.Nested || !mayChangeSeats(r) {
		return
	}

	succeeded := r.Sent < http.StatusMultipleChoices
	lostSeats := r.Sent == http.StatusConflict
	if !succeeded && !lostSeats {
		return
	}

	// A gateway cannot verify a token, but the response shows that the node has accepted it, so its subject can be trusted.
	// SocketHolder gives the holder that the buyer's websockets have.
	holder := r.Caller.Holder
	if isGateway := s.mirrors != nil; holder == "" && isGateway {
		named := subjectOf(request.BearerToken(request.First(r.Header.Values("Authorization"))))
		holder, _ = dispatch.SocketHolder("", r.Header.Values(dispatch.HolderHeader), named) // "" after an error
	}
	s.live.Wrote(holder)
}

func mayChangeSeats(r *dispatch.Request) bool {
	if r.Method != http.MethodPost && r.Method != http.MethodPatch && r.Method != http.MethodDelete {
		return false
	}
	pattern := r.Resource.Pattern
	return strings.HasPrefix(pattern, api.ClaimPath) || strings.HasPrefix(pattern, "/v1/bookings") || pattern == "/v1/batch"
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
		return string(claims.Sub) // the subject is a number
	}
	return holder
}

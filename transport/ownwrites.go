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

// Under load, websockets get seat changes with a delay. But buyers should see the effect of their own requests at once. This file
// tells the websockets which holder (buyer) has just made a write over HTTP.

// noteWrite is called after each response. If the request has changed seats, or has lost them to somebody else, noteWrite lets its
// holder's websockets skip the delay.
func (s *Server) noteWrite(r *dispatch.Request) {
	// Crowded reports whether the websockets are under enough load to have a delay. Only whole HTTP requests count, and not the calls
	// that are nested inside a batch or a websocket frame.
	if !s.live.Crowded() || r.Nested || !mayChangeSeats(r) {
		return
	}

	// r.Sent is the response's status.
	succeeded := r.Sent < http.StatusMultipleChoices
	lostSeats := r.Sent == http.StatusConflict
	if !succeeded && !lostSeats {
		return
	}

	// A gateway only relays calls to a node and cannot verify a token, so r.Caller has no holder there. But the response shows that
	// the node has accepted the token. It is therefore safe to read the buyer from the token without verifying it. SocketHolder
	// combines that buyer with the request's holder header, so that the result matches the holder of the buyer's websockets.
	holder := r.Caller.Holder
	if isGateway := s.mirrors != nil; holder == "" && isGateway {
		named := subjectOf(request.BearerToken(request.First(r.Header.Values("Authorization"))))
		holder, _ = dispatch.SocketHolder("", r.Header.Values(dispatch.HolderHeader), named) // "" after an error
	}
	s.live.Wrote(holder)
}

// mayChangeSeats reports whether a request is a write to holds or bookings, or a batch, which may contain such writes.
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
		return string(claims.Sub) // the subject is not a string, but a number
	}
	return holder
}

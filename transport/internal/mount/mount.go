// Package mount finds the base path, such as "/tickets", below which an application serves Usher. It is "" at the root.
//
// The base path is part of the request's URL, and so of every cache's key. It is still the client's text, so only a Valid one counts.
package mount

import (
	"net/http"
	"net/url"
	"path"
	"strings"
)

// RelayHeader has a gateway's base path, in a call whose response the gateway passes through unread.
const RelayHeader = "Usher-Relay-Base"

// Of returns what [http.StripPrefix] or the like has removed from a request's path; "" if that is not Valid.
func Of(r *http.Request) string {
	sent, _, _ := strings.Cut(r.RequestURI, "?")
	if sent == r.URL.Path || sent == r.URL.RawPath {
		return ""
	}
	if !strings.HasPrefix(sent, "/") || strings.Contains(sent, "%") { // claims need no parsing
		u, err := url.ParseRequestURI(sent)
		if err != nil {
			return ""
		}
		sent = u.Path
	}
	if base, ok := strings.CutSuffix(sent, r.URL.Path); ok && Valid(base) {
		return base
	}
	return ""
}

const (
	maxLength = 128
	allowed   = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-._~/"
)

// Valid reports whether a base path stays on its host, and needs no escaping in a URL, a header, a cookie, HTML or JSON.
func Valid(base string) bool {
	return base == "" || base != "/" && len(base) <= maxLength && path.IsAbs(base) && path.Clean(base) == base && strings.TrimLeft(base, allowed) == ""
}

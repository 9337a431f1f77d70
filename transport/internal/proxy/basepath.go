package proxy

import (
	"net/http"
	"net/url"
	"path"
	"strings"
)

// The base path is part of the request's URL, and so of every cache's key. It is still the client's text, so it is used only if
// ValidBasePath accepts it.

// BasePathHeader carries a gateway's base path, in a call whose response the gateway passes through unread.
const BasePathHeader = "Usher-Relay-Base"

// BasePath returns the prefix, such as "/tickets", that [http.StripPrefix] or the like has removed from a request's path. It
// returns "" if there is no valid prefix.
func BasePath(r *http.Request) string {
	sent, _, _ := strings.Cut(r.RequestURI, "?")
	if sent == r.URL.Path || sent == r.URL.RawPath {
		return ""
	}
	if !strings.HasPrefix(sent, "/") || strings.Contains(sent, "%") { // plain paths skip the cost of parsing
		u, err := url.ParseRequestURI(sent)
		if err != nil {
			return ""
		}
		sent = u.Path
	}
	if base, ok := strings.CutSuffix(sent, r.URL.Path); ok && ValidBasePath(base) {
		return base
	}
	return ""
}

const (
	maxBasePath   = 128
	basePathChars = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-._~/"
)

// ValidBasePath reports whether a base path stays on its host, and needs no escaping in a URL, a header, a cookie, HTML or JSON.
func ValidBasePath(base string) bool {
	if base == "" {
		return true
	}
	if base == "/" || len(base) > maxBasePath {
		return false
	}
	onlySafeChars := strings.TrimLeft(base, basePathChars) == ""
	return path.IsAbs(base) && path.Clean(base) == base && onlySafeChars
}

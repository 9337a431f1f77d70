package input

import (
	"errors"
	"fmt"
	"net"
	"net/url"
	"path"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

const maxReturnURLLen = 500 // bytes

// ParseReturnURL parses an address to which an admitted holder may be sent. A standalone room guards a web site and its
// admissions cannot claim seats, so less is at stake: it also accepts plain HTTP, and a bare path on the queue page's own origin.
func ParseReturnURL(raw string, standalone bool) (*url.URL, error) {
	if len(raw) > maxReturnURLLen {
		return nil, fmt.Errorf("has %d bytes; at most %d are allowed", len(raw), maxReturnURLLen)
	}
	// Browsers treat backslashes as slashes, and drop control characters.
	if strings.Contains(raw, "\\") || !utf8.ValidString(raw) || strings.ContainsFunc(raw, unicode.IsControl) {
		return nil, errors.New("contains characters that are not allowed in a URL")
	}

	u, err := url.Parse(raw)
	if err != nil {
		return nil, errors.New("is not a URL")
	}
	isAllowedBarePath := standalone && strings.HasPrefix(raw, "/") && !strings.HasPrefix(raw, "//")
	lacksHost := u.Hostname() == "" && !isAllowedBarePath
	hasExtras := u.Opaque != "" || u.User != nil || strings.Contains(raw, "#")
	switch {
	case lacksHost || hasExtras:
		return nil, errors.New("must be an absolute URL with a host, and without user or fragment")
	case !isAllowedBarePath && !hasAllowedScheme(u, standalone):
		return nil, errors.New("is not https; http is allowed only for localhost, and in a standalone room")
	case !hasPlainPath(u):
		return nil, errors.New("has a path with escapes, empty segments or dot segments")
	}
	return u, nil
}

func hasAllowedScheme(u *url.URL, standalone bool) bool {
	if u.Scheme == "http" {
		return standalone || isLoopback(u.Hostname())
	}
	return u.Scheme == "https"
}

func hasPlainPath(u *url.URL) bool {
	if u.RawPath != "" { // it is set only if the path is not in its default encoding
		return false
	}
	return u.Path == "" || strings.TrimSuffix(path.Clean(u.Path), "/") == strings.TrimSuffix(u.Path, "/")
}

// AllowsReturn reports whether raw is at or below an allowed address. That keeps a waiting room from being used to send buyers
// elsewhere.
func AllowsReturn(allowed []string, raw string, standalone bool) bool {
	u, err := ParseReturnURL(raw, standalone)
	if err != nil {
		return false
	}
	return slices.ContainsFunc(allowed, func(text string) bool {
		a, err := ParseReturnURL(text, standalone)
		return err == nil && origin(a) == origin(u) && isBelow(u.Path, a.Path)
	})
}

func isLoopback(host string) bool {
	return strings.EqualFold(host, "localhost") || net.ParseIP(host).IsLoopback()
}

func origin(u *url.URL) string {
	port := u.Port()
	if port == "" {
		port = map[string]string{"https": "443", "http": "80"}[u.Scheme]
	}
	return u.Scheme + "://" + net.JoinHostPort(strings.ToLower(u.Hostname()), port)
}

func isBelow(p, prefix string) bool {
	prefix = strings.TrimSuffix(prefix, "/")
	return p == prefix || strings.HasPrefix(p, prefix+"/")
}

package protect

import (
	"net/http"
	"slices"
	"strings"

	"github.com/usherhq/usher/cmd/usher/internal/protect/gate"
)

// These lists have names in lower case.
var (
	// proxyHeaders tell a site how a request has arrived, as do all that begin with x-forwarded. Only a trusted proxy may send them.
	proxyHeaders = []string{
		"cf-connecting-ip", "cf-connecting-ipv6", "cf-visitor", "client-ip", "cloudfront-forwarded-proto", "cloudfront-viewer-address",
		"fastly-client-ip", "fastly-ssl", "fly-client-ip", "forwarded-for", "front-end-https", "true-client-ip", "x-client-ip",
		"x-cluster-client-ip", "x-envoy-external-address", "x-host", "x-original-forwarded-for", "x-original-host", "x-scheme",
		"x-script-name", "x-url-scheme",
	}

	// forbiddenHeaders never reach the site. CGI turns Proxy into the variable HTTP_PROXY.
	forbiddenHeaders = append([]string{"forwarded", "proxy"}, gate.PathHeaders...)
)

// describeVisitor sets the headers from which the site learns who calls, in place of any that the visitor has sent.
func describeVisitor(out http.Header, in *http.Request, g *gate.Gate, httpsByProxy bool) {
	trusted := g.TrustsPeer(in)
	for name := range out {
		if isForged(name, trusted) {
			delete(out, name)
		}
	}

	scheme := "http"
	if in.TLS != nil || httpsByProxy || trusted && strings.HasPrefix(in.Header.Get("X-Forwarded-Proto"), "https") {
		scheme = "https"
	}
	address := g.VisitorAddress(in).String()
	out["X-Forwarded-For"] = []string{address}
	out["X-Real-Ip"] = []string{address}
	out["X-Forwarded-Host"] = []string{in.Host}
	out["X-Forwarded-Proto"] = []string{scheme}
}

// isForged reports whether a header of a request must not reach the site. CGI and WSGI read X_Real_IP and X.Real.IP as X-Real-IP
// (RFC 3875, 4.1.18). No proxy writes such a spelling, but proxies pass it on.
func isForged(name string, fromTrustedProxy bool) bool {
	plain := strings.Map(plainLetter, name)
	switch {
	case slices.Contains(forbiddenHeaders, plain):
		return true
	case strings.HasPrefix(plain, "x-forwarded") || plain == "x-real-ip" || slices.Contains(proxyHeaders, plain):
		return !fromTrustedProxy || !strings.EqualFold(name, plain)
	default:
		return false
	}
}

func plainLetter(c rune) rune {
	switch {
	case 'A' <= c && c <= 'Z':
		return c + 'a' - 'A'
	case 'a' <= c && c <= 'z' || '0' <= c && c <= '9':
		return c
	default:
		return '-'
	}
}

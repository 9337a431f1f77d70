// Code generated from transport/client/gate by go generate. DO NOT EDIT.

package gate

import (
	"cmp"
	"net/http"
	"regexp"
	"slices"
	"strings"
)

// These functions tell from a request's headers who has made it, and why. Browsers send the Sec-Fetch headers only over HTTPS and to
// localhost. Any other client can send what it likes, so no result opens a room that is full. For preflights, see preflight.go.

func isRead(r *http.Request) bool { return r.Method == http.MethodGet || r.Method == http.MethodHead }

// isNavigation reports whether a request is for a page, as opposed to one of a script, an image or a prefetch.
func isNavigation(r *http.Request) bool {
	h := r.Header
	accept := h.Get("Accept")
	mode := h.Get("Sec-Fetch-Mode")
	switch {
	case isPrefetch(r) || isWebsocket(r) || h.Get("X-Requested-With") == "XMLHttpRequest":
		return false
	case mode == "same-origin": // a service worker that passes a navigation on can change its mode to this
		return strings.Contains(accept, "text/html")
	case mode != "":
		return mode == "navigate"
	case accept == "": // no browser omits it, but Go's client does, and adds a Referer to each redirect
		return isRead(r)
	case accept == "*/*": // a script has a Referer, and curl has none
		return isRead(r) && h.Get("Referer") == ""
	default:
		return strings.Contains(accept, "text/html")
	}
}

// isPrefetch knows the standard header, and those of older browsers, of Turbo and of Next.js.
func isPrefetch(r *http.Request) bool {
	for _, name := range [...]string{"Sec-Purpose", "Purpose", "X-Purpose", "X-Moz", "X-Sec-Purpose", "Next-Router-Prefetch"} {
		if r.Header[name] != nil {
			return true
		}
	}
	return false
}

// isWebsocket does not read Upgrade, which a proxy removes before it asks the gate.
func isWebsocket(r *http.Request) bool { return r.Header.Get("Sec-Websocket-Key") != "" }

func isFramed(r *http.Request) bool {
	switch r.Header.Get("Sec-Fetch-Dest") {
	case "iframe", "frame", "fencedframe", "embed", "object":
		return true
	default:
		return false
	}
}

func isTopPage(r *http.Request) bool { return isNavigation(r) && !isFramed(r) }

func isCrossSite(r *http.Request) bool { return r.Header.Get("Sec-Fetch-Site") == "cross-site" }

func isStaticFile(r *http.Request) bool {
	switch r.Header.Get("Sec-Fetch-Dest") {
	case "image", "style", "script", "font", "audio", "video", "track", "manifest":
		return isRead(r)
	case "":
		accept := r.Header.Get("Accept")
		wantsFile := strings.HasPrefix(accept, "image/") || strings.HasPrefix(accept, "text/css")
		return wantsFile && isRead(r) && !strings.Contains(accept, "text/html")
	default:
		return false
	}
}

// isOwnScript reports whether a script of the request's own origin has made it, and would follow a redirect with the gate's cookies.
func isOwnScript(r *http.Request) bool {
	if isNavigation(r) || isPrefetch(r) || isWebsocket(r) || isStaticFile(r) {
		return false
	}
	return r.Header.Get("Sec-Fetch-Site") == "same-origin" || isBelow(cmp.Or(r.Header.Get("Origin"), r.Referer()), originOf(r))
}

// isUpload reports whether a request may have a large body. Forward auth is not told its length.
func isUpload(r *http.Request) bool {
	kind, _, _ := strings.Cut(r.Header.Get("Content-Type"), ";")
	return !isRead(r) && kind != "" && kind != "application/json" && kind != "application/x-www-form-urlencoded"
}

// isBrowser tells a phone whose name ends in "bot" from a crawler.
func isBrowser(r *http.Request) bool {
	return r.Header["Sec-Fetch-Mode"] != nil || r.Header["Upgrade-Insecure-Requests"] != nil
}

// isPreflight reports whether a request asks for a CORS permission. Browsers send those without credentials or a body, so a site that
// treats OPTIONS like GET sees a visitor without a session.
func isPreflight(r *http.Request) bool {
	h := r.Header
	asks := r.Method == http.MethodOptions && h.Get("Origin") != "" && h.Get("Access-Control-Request-Method") != ""
	if !asks || r.ContentLength != 0 || r.URL.Query().Has("_method") {
		return false
	}
	neverSent := []string{"Cookie", "Authorization", "Content-Type", "X-Http-Method-Override", "X-Http-Method", "X-Method-Override"}
	return !slices.ContainsFunc(neverSent, func(name string) bool { return h[name] != nil })
}

// crawlerName matches the User-Agent of search engines, link previews, feed readers and monitors. Most of them name a URL.
var crawlerName = regexp.MustCompile(`(?i)bot\b|crawl|spider|slurp|preview|feed|monitor|externalhit|imageproxy|inspectiontool|whatsapp/|https?://`)

func isCrawler(r *http.Request) bool {
	const longestName = 512 // bounds the time of the search
	name := r.UserAgent()
	accept := r.Header.Get("Accept")
	wantsFeed := strings.Contains(accept, "application/rss+xml") || strings.Contains(accept, "application/atom+xml")
	return isRead(r) && (wantsFeed || len(name) <= longestName && crawlerName.MatchString(name))
}

// isUnintended reports whether a request was made without the visitor: by a prefetch, or by a part of another site's page.
func isUnintended(r *http.Request) bool {
	return isPrefetch(r) || isCrossSite(r) && !isTopPage(r)
}

func isVisit(r *http.Request) bool {
	opensPage := r.Method == http.MethodGet && isNavigation(r)
	submits := !isRead(r) && r.Method != http.MethodOptions
	return (opensPage || submits) && !isUnintended(r)
}

// Code generated from transport/client/gate by go generate. DO NOT EDIT.

package gate

import (
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"
)

// The gate stores no targets, and keeps their bytes unchanged. A short one travels in the entrance's query. A long one would
// exceed the 500 bytes of a return_url, and travels in cookies. Their path is that of their own entrance, so tabs do not
// overwrite each other, and no other request carries them.

const (
	enterPath = Prefix + "enter"

	maxShortTarget = 200
	cookieBytes    = 3800 // browsers keep 4,096, with the name and the attributes
	targetLifetime = 24 * time.Hour
)

var targetCookies = [...]string{"usher_target1", "usher_target2"}

func targetOf(r *http.Request) string {
	if strings.HasPrefix(r.RequestURI, "/") {
		return r.RequestURI
	}
	return r.URL.RequestURI()
}

// pageOf returns the site's page that has made a request. If there is none, it returns "/", or target for a page in another
// site's frame.
func pageOf(r *http.Request, target string) string {
	rest, isOwn := strings.CutPrefix(r.Referer(), originOf(r)+"/")
	switch {
	case isOwn:
		target = "/" + rest
	case !isFramed(r) || !isRead(r):
		return "/"
	}
	if len(escapeTarget(target)) > len(targetCookies)*cookieBytes {
		return "/"
	}
	return target
}

// entranceTo returns the address of a target's entrance, and sets the cookies that it needs. It returns "" if the target is too long.
func entranceTo(w http.ResponseWriter, r *http.Request, target string) string {
	if len(target) <= maxShortTarget {
		return enterPath + "?to=" + encoding.EncodeToString([]byte(target))
	}
	chunks := slices.Collect(slices.Chunk(escapeTarget(target), cookieBytes))
	if len(chunks) > len(targetCookies) {
		return ""
	}
	path := longEntrance(target)
	for i, chunk := range chunks {
		setCookie(w, r, http.Cookie{Name: targetCookies[i], Value: string(chunk), Path: path}, targetLifetime)
	}
	return path + "?to="
}

// longEntrance ends in a hash of the target, which shows whether the cookies are complete.
func longEntrance(target string) string {
	return enterPath + "/" + encoding.EncodeToString(sign(nil, target)[:9])
}

// enteredTarget returns an entrance's target, or "/" if it has no valid one. The target begins with a slash, so that it cannot
// lead away from the origin that is put before it.
func enteredTarget(r *http.Request) string {
	target, complete := carriedTarget(r)
	hasSpaceOrControl := strings.ContainsFunc(target, func(c rune) bool { return c <= ' ' || c == 0x7f })
	if !complete || !strings.HasPrefix(target, "/") || hasSpaceOrControl {
		return "/"
	}
	return target
}

func carriedTarget(r *http.Request) (target string, complete bool) {
	if r.URL.Path == enterPath {
		short, err := encoding.DecodeString(r.URL.Query().Get("to"))
		return string(short), err == nil && len(short) <= maxShortTarget
	}
	target = unescapeTarget(cookieValue(r, targetCookies[0]) + cookieValue(r, targetCookies[1]))
	return target, r.URL.Path == longEntrance(target)
}

// escapeTarget writes the bytes that a cookie cannot hold as # and two hex digits. Base64 would add a third to a header that proxies
// limit to 8 KB.
func escapeTarget(target string) (escaped []byte) {
	for _, c := range []byte(target) {
		if c <= ' ' || c > '~' || strings.IndexByte(`",;\#`, c) >= 0 {
			escaped = fmt.Appendf(escaped, "#%02x", c)
		} else {
			escaped = append(escaped, c)
		}
	}
	return escaped
}

var toPercentEncoding = strings.NewReplacer("%", "%25", "#", "%")

// unescapeTarget returns "" for malformed text.
func unescapeTarget(escaped string) string {
	target, _ := url.PathUnescape(toPercentEncoding.Replace(escaped))
	return target
}

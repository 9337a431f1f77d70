// Code generated from transport/client/gate by go generate. DO NOT EDIT.

package gate

import (
	"net/url"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// paths holds Config's routes. The gate cannot know how the site interprets a URL, so in doubt it guards it. The guard /buy also
// matches /BUY and /buy.json, but an exception matches only its exact spelling and the paths below it.
type paths struct {
	guard                  []route // their paths after foldCase
	except, done, longPoll []route
}

// route is a path without a trailing slash, and the parameters that a query must have.
type route struct {
	path  string
	query []parameter
}

// pathKind says whether requests for a URL need a permit, are timed for the room's pace, and end the visitor's turn.
type pathKind struct{ guarded, measured, done bool }

func newPaths(c Config) paths {
	p := paths{guard: routesOf(c.Guard), except: routesOf(c.Except), done: routesOf(c.Done), longPoll: routesOf(c.LongPoll)}
	for i := range p.guard {
		p.guard[i].path = foldCase(p.guard[i].path)
	}
	return p
}

func routesOf(list []string) (routes []route) {
	for _, text := range list {
		path, parameters, _ := strings.Cut(text, "?")
		routes = append(routes, route{strings.TrimSuffix(path, "/"), parametersOf(parameters, "&")})
	}
	return routes
}

// wellKnownFiles are requested by crawlers, browsers and certificate authorities on their own, without cookies.
var wellKnownFiles = []string{
	"/robots.txt", "/favicon.ico", "/apple-touch-icon.png", "/apple-touch-icon-precomposed.png",
	"/manifest.json", "/manifest.webmanifest", "/site.webmanifest",
}

func isWellKnown(u *url.URL) bool {
	return u.RawQuery == "" && (slices.Contains(wellKnownFiles, u.Path) || strings.HasPrefix(u.Path, "/.well-known/"))
}

func (p *paths) classify(u *url.URL) pathKind {
	if isAmbiguous(u.Path) || strings.Contains(strings.ToLower(u.RawPath), "%2f") {
		return pathKind{guarded: true, measured: true}
	}
	q := &query{raw: u.RawQuery}
	guarded := p.guards(u, q)
	return pathKind{guarded: guarded, measured: guarded && !anyMatches(p.longPoll, u.Path, q), done: anyMatches(p.done, u.Path, q)}
}

func (p *paths) guards(u *url.URL, q *query) bool {
	folded := foldCase(u.Path)
	for _, guard := range p.guard {
		if guard.mayMatch(folded, q) && !p.excepts(guard, u, q) {
			return true
		}
	}
	return false
}

// guardsForm reports whether a form may lead a URL that is open to a guarded route.
func (p *paths) guardsForm(u *url.URL, f *form) bool {
	folded := foldCase(u.Path)
	inURL := &query{raw: u.RawQuery}
	withForm := &query{raw: u.RawQuery, form: f}
	for _, guard := range p.guard {
		// A webhook's field may have the name of a guard's parameter by chance, so an exception of its path must be enough.
		opensPath := func(exception route) bool {
			return len(exception.query) == 0 && len(exception.path) >= len(guard.path) && isBelow(u.Path, exception.path)
		}
		applies := guard.mayMatch(folded, inURL) || !slices.ContainsFunc(p.except, opensPath) && guard.mayMatch(folded, withForm)
		if applies && !p.excepts(guard, u, withForm) {
			return true
		}
	}
	return false
}

func (p *paths) excepts(guard route, u *url.URL, q *query) bool {
	isExcepted := slices.ContainsFunc(p.except, func(exception route) bool { return exception.narrows(guard) && exception.matches(u.Path, q) })
	isGuardOfAll := guard.path == ""
	return isExcepted || isGuardOfAll && isWellKnown(u)
}

func anyMatches(routes []route, path string, q *query) bool {
	return slices.ContainsFunc(routes, func(r route) bool { return r.matches(path, q) })
}

func (r route) mayMatch(foldedPath string, q *query) bool {
	lacks := func(wanted parameter) bool { return !q.mayHave(wanted) }
	return mayBeBelow(foldedPath, r.path) && !slices.ContainsFunc(r.query, lacks)
}

// matches is the strict match. A route with a query does not stand for the paths below it, where the site may ignore the query.
func (r route) matches(path string, q *query) bool {
	if len(r.query) == 0 {
		return isBelow(path, r.path)
	}
	lacks := func(wanted parameter) bool { return !q.surelyHas(wanted) }
	return strings.TrimSuffix(path, "/") == r.path && !slices.ContainsFunc(r.query, lacks)
}

// narrows reports whether r says all that wider says, and more. Both must match one URL, so it is enough to compare lengths.
func (r route) narrows(wider route) bool {
	saysMore := len(r.path) > len(wider.path) || len(r.query) > len(wider.query)
	for _, wanted := range wider.query {
		i := slices.IndexFunc(r.query, func(p parameter) bool { return p.name == wanted.name })
		if i < 0 || len(r.query[i].value) < len(wanted.value) {
			return false
		}
		saysMore = saysMore || len(r.query[i].value) > len(wanted.value)
	}
	return saysMore && len(r.path) >= len(wider.path)
}

func isBelow(path, prefix string) bool {
	rest, found := strings.CutPrefix(path, prefix)
	endsSegment := rest == "" || rest[0] == '/'
	return found && endsSegment
}

// mayBeBelow is like isBelow, but also matches /buy.json with /buy, as Rails does, and the NTFS stream /buy::$DATA.
func mayBeBelow(path, prefix string) bool {
	rest, found := strings.CutPrefix(path, prefix)
	endsName := rest == "" || strings.Contains("/.:", rest[:1])
	return found && endsName
}

// foldCase goes through upper case, so that letters such as the long s become their ASCII twins.
func foldCase(path string) string {
	return strings.Map(func(r rune) rune { return unicode.ToLower(unicode.ToUpper(r)) }, path)
}

// isAmbiguous reports whether some server could take a decoded path for another one. Servers merge slashes, resolve dot segments, decode
// twice, cut ;parameters, read backslashes as slashes, and trim dots and spaces from segments.
func isAmbiguous(path string) bool {
	if !strings.HasPrefix(path, "/") || strings.Contains(path, "//") || strings.ContainsAny(path, `\;%?#`) {
		return true
	}
	if !utf8.ValidString(path) || strings.ContainsFunc(path, unicode.IsControl) {
		return true
	}
	for segment := range strings.SplitSeq(path, "/") {
		if strings.HasSuffix(segment, ".") || strings.TrimSpace(segment) != segment {
			return true
		}
	}
	return false
}

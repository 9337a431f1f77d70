// Code generated from transport/client/gate by go generate. DO NOT EDIT.

package gate

import (
	"net/url"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// paths holds Config's lists of paths (Guard, Except, Done and LongPoll), without trailing slashes.
//
// The gate cannot know how the site interprets a path, so in doubt it guards the path. The guard /buy also matches /BUY and /buy.json, but
// an exception matches only its exact spelling and the paths below it. A path that servers interpret differently is always guarded.
type paths struct {
	guard                  []string // after foldCase
	except, done, longPoll []string
}

// pathKind says what the gate does with the requests for a path. A guarded path is only for visitors whom the waiting room has admitted.
// The response times of a measured path are reported to the room. A done path ends the visitor's turn.
type pathKind struct{ guarded, measured, done bool }

func newPaths(c Config) paths {
	p := paths{except: trimSlashes(c.Except), done: trimSlashes(c.Done), longPoll: trimSlashes(c.LongPoll)}
	for _, path := range trimSlashes(c.Guard) {
		p.guard = append(p.guard, foldCase(path))
	}
	return p
}

func trimSlashes(list []string) (trimmed []string) {
	for _, path := range list {
		trimmed = append(trimmed, strings.TrimSuffix(path, "/"))
	}
	return trimmed
}

// wellKnownFiles are requested by crawlers and browsers on their own, and are never guarded.
var wellKnownFiles = []string{"/robots.txt", "/favicon.ico"}

func (p *paths) classify(u *url.URL) pathKind {
	if isAmbiguous(u.Path) || strings.Contains(strings.ToLower(u.RawPath), "%2f") {
		return pathKind{guarded: true, measured: true}
	}
	if u.RawQuery == "" && slices.Contains(wellKnownFiles, u.Path) {
		return pathKind{}
	}

	// The longer of the matching guard and the matching exception decides, and the guard wins a tie.
	guard := longestMatch(p.guard, foldCase(u.Path), mayBeBelow)
	guarded := guard >= 0 && guard >= longestMatch(p.except, u.Path, isBelow)
	return pathKind{
		guarded:  guarded,
		measured: guarded && longestMatch(p.longPoll, u.Path, isBelow) < 0,
		done:     longestMatch(p.done, u.Path, isBelow) >= 0,
	}
}

// longestMatch returns the length of the longest prefix that matches path, or -1.
func longestMatch(prefixes []string, path string, matches func(path, prefix string) bool) int {
	longest := -1
	for _, prefix := range prefixes {
		if matches(path, prefix) {
			longest = max(longest, len(prefix))
		}
	}
	return longest
}

// isBelow reports whether path is prefix itself, or continues it after a slash.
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

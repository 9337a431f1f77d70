// Package content negotiates the representation of a response, and serves static files, which are hashed and compressed once. It
// must not import the engine, because packages web, console and apidocs use it.
package content

import (
	"net/http"
	"strconv"
	"strings"
)

type weighted struct {
	name string // lower case, parameters other than q dropped
	q    float64
}

// AcceptedType picks one of the offers, which are media types without parameters, by an Accept header (RFC 9110, 12.5.1). It
// returns false if the client accepts none.
func AcceptedType(header []string, offers ...string) (string, bool) {
	ranges := parseWeighted(header)
	if len(ranges) == 0 {
		return offers[0], true
	}
	best := ""
	bestRank := rank{}
	for _, offer := range offers {
		r := rankOf(offer, ranges)
		isBestSoFar := best == "" || r.before(bestRank)
		if r.q > 0 && isBestSoFar {
			best = offer
			bestRank = r
		}
	}
	return best, best != ""
}

type rank struct {
	q        float64
	specific int // 3 type/subtype, 2 type/*, 1 */*
	index    int
}

func (r rank) before(other rank) bool {
	if r.q != other.q {
		return r.q > other.q
	}
	if r.specific != other.specific {
		return r.specific > other.specific
	}
	return r.index < other.index
}

func rankOf(offer string, ranges []weighted) rank {
	family, _, _ := strings.Cut(offer, "/")
	var found rank
	for i, w := range ranges {
		specific := 0
		switch w.name {
		case offer:
			specific = 3
		case family + "/*":
			specific = 2
		case "*/*":
			specific = 1
		}
		if specific > found.specific {
			found = rank{w.q, specific, i}
		}
	}
	return found
}

// AcceptedEncoding picks one of the offers by an Accept-Encoding header. It returns "" if the client accepts none.
func AcceptedEncoding(header []string, offers ...string) string {
	best := ""
	bestQ := 0.0
	given := parseWeighted(header)
	for _, offer := range offers {
		q := 0.0
		named := false
		for _, w := range given {
			switch strings.TrimPrefix(w.name, "x-") { // x-gzip is an old name of gzip
			case offer:
				q = w.q
				named = true
			case "*":
				if !named {
					q = w.q
				}
			}
		}
		if q > bestQ {
			best = offer
			bestQ = q
		}
	}
	return best
}

func acceptsGzip(header []string) bool { return AcceptedEncoding(header, "gzip") != "" }

// maxRanges bounds how many elements of a header are read; a header may have 16 KiB.
const maxRanges = 64

func parseWeighted(header []string) []weighted {
	var list []weighted
	for _, line := range header {
		for element := range strings.SplitSeq(line, ",") {
			if w, ok := parseElement(element); ok && len(list) < maxRanges {
				list = append(list, w)
			}
		}
	}
	return list
}

func parseElement(element string) (weighted, bool) {
	name, params, _ := strings.Cut(element, ";")
	w := weighted{strings.ToLower(strings.TrimSpace(name)), 1}
	for param := range strings.SplitSeq(params, ";") {
		key, value, _ := strings.Cut(param, "=")
		if !strings.EqualFold(strings.TrimSpace(key), "q") {
			continue
		}
		q, err := strconv.ParseFloat(strings.TrimSpace(value), 64)
		inRange := 0 <= q && q <= 1 // false for NaN too
		if err != nil || !inRange {
			return weighted{}, false
		}
		w.q = q
	}
	return w, w.name != ""
}

func notModified(w http.ResponseWriter, r *http.Request, etag string) bool {
	w.Header().Set("ETag", etag)
	if !HasETag(r.Header.Values("If-None-Match"), etag) {
		return false
	}
	w.WriteHeader(http.StatusNotModified)
	return true
}

// HasETag reports whether an If-None-Match header has this ETag. Nothing has the ETag "".
func HasETag(header []string, etag string) bool {
	for _, line := range header {
		if etag != "" && hasTag(line, etag) {
			return true
		}
	}
	return false
}

// hasTag compares weakly (RFC 9110, 8.8.3.2), because proxies that compress a response mark its tag as weak.
func hasTag(header, etag string) bool {
	for i := 0; i < len(header); {
		switch c := header[i]; {
		case c == '*':
			return true
		case c == '"':
			end := i + 1
			for end < len(header) && header[end] != '"' {
				end++
			}
			if end < len(header) && header[i:end+1] == etag {
				return true
			}
			i = end + 1
		default: // commas, spaces, W/
			i++
		}
	}
	return false
}

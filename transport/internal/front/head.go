package front

import (
	"bytes"
	"strconv"

	"golang.org/x/net/http/httpguts"
)

// head describes the request line and the header lines of a request.
type head struct {
	size   int    // in bytes, with the empty line; or incomplete, or unusual
	body   int64  // bytes
	target []byte // nil unless the request is a GET without Content-Length
	lines  []byte // the header lines, each with its CRLF
}

// What scan returns in place of a size.
const (
	incomplete = 0
	unusual    = -1
)

// scan reads the head at the start of text. A head is unusual unless it is plain HTTP/1.1 for a path, with CRLF after each line,
// at most one Content-Length, and no header that changes how the connection goes on.
func scan(text []byte) head {
	line, rest, size := cutLine(text)
	if size <= 0 {
		return head{size: size}
	}
	method, line, _ := bytes.Cut(line, []byte(" "))
	target, version, _ := bytes.Cut(line, []byte(" "))
	if !isToken(method) || len(target) == 0 || target[0] != '/' || !isText(target) || string(version) != "HTTP/1.1" {
		return head{size: unusual}
	}
	h, first, hasLength := head{}, size, false
	for {
		if line, rest, size = cutLine(rest); size <= 0 {
			return head{size: size}
		}
		if len(line) == 0 {
			break
		}
		name, value, found := bytes.Cut(line, []byte(":"))
		switch {
		case !found, !isToken(name), !isText(value), is(name, "Transfer-Encoding"), is(name, "Upgrade"), is(name, "Expect"),
			is(name, "Connection") && !is(bytes.Trim(value, " "), "keep-alive"):
			return head{size: unusual}
		case is(name, "Content-Length"):
			n, err := strconv.ParseUint(string(bytes.Trim(value, " ")), 10, 62)
			if err != nil || hasLength {
				return head{size: unusual}
			}
			h.body, hasLength = int64(n), true
		}
	}
	h.size = len(text) - len(rest)
	if string(method) == "GET" && !hasLength {
		h.target, h.lines = target, text[first:h.size-len("\r\n")]
	}
	return h
}

// cutLine returns the first line without its CRLF, and its size with it.
func cutLine(text []byte) (line, rest []byte, size int) {
	switch end := bytes.IndexByte(text, '\n'); {
	case end < 0:
		return nil, nil, incomplete
	case end == 0 || text[end-1] != '\r':
		return nil, nil, unusual
	default:
		return text[:end-1], text[end+1:], end + 1
	}
}

// is compares without case. With equal lengths, only ASCII can match.
func is(text []byte, word string) bool {
	return len(text) == len(word) && bytes.EqualFold(text, []byte(word))
}

func isToken(text []byte) bool {
	for _, b := range text {
		if !httpguts.IsTokenRune(rune(b)) {
			return false
		}
	}
	return len(text) > 0
}

// isText reports whether there is no control character, not even a tab.
func isText(text []byte) bool {
	for _, b := range text {
		if b < ' ' || b == 0x7f {
			return false
		}
	}
	return true
}

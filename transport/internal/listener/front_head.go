package listener

import (
	"bytes"
	"encoding/binary"
	"strconv"

	"golang.org/x/net/http/httpguts"
)

// head describes the request line and the header lines of a request.
type head struct {
	size           int   // in bytes, with the empty line; or incomplete, or unusual
	body           int64 // bytes
	method, target []byte
	lines          []byte // the header lines, each with its CRLF
	last           bool   // the client wants the connection closed after the response
	upgrade        bool   // the request is a websocket's handshake
}

// What scan returns in place of a size. An unusual request is left to net/http.
const (
	incomplete = 0
	unusual    = -1
)

// scan reads the head at the start of text. A head is unusual unless it is plain HTTP/1.1 for a path, with CRLF after each line,
// at most one Content-Length, and no header that changes how the connection goes on, other than by its end or as a websocket.
func scan(text []byte) head {
	line, rest, size := cutLine(text)
	if size <= 0 {
		return head{size: size}
	}
	method, line, _ := bytes.Cut(line, []byte(" "))
	target, version, _ := bytes.Cut(line, []byte(" "))
	if len(method) == 0 || tokenLength(method) < len(method) || len(target) == 0 || target[0] != '/' || !isText(target) || string(version) != "HTTP/1.1" {
		return head{size: unusual}
	}
	h := head{method: method, target: target}
	first := size
	var f framing
	for {
		line, rest, size = cutLine(rest)
		if size <= 0 {
			return head{size: size}
		}
		if len(line) == 0 {
			break
		}
		if n := tokenLength(line); n == 0 || n == len(line) || line[n] != ':' || !isText(line) || !f.note(line[:n], line[n+1:]) {
			return head{size: unusual}
		}
	}
	h.size = len(text) - len(rest)
	h.lines = text[first : h.size-len("\r\n")]
	if !f.apply(&h) {
		return head{size: unusual}
	}
	return h
}

// framing has the values of the headers that decide where a request ends and what follows it. Each is nil if it is absent.
type framing struct{ length, connection, upgrade []byte }

// note returns false if a header line is unusual.
func (f *framing) note(name, value []byte) bool {
	var field *[]byte
	switch {
	case equalFold(name, "Content-Length"):
		field = &f.length
	case equalFold(name, "Connection"):
		field = &f.connection
	case equalFold(name, "Upgrade"):
		field = &f.upgrade
	default:
		return !equalFold(name, "Transfer-Encoding") && !equalFold(name, "Expect")
	}
	repeated := *field != nil
	*field = bytes.Trim(value, " ")
	return !repeated && len(*field) > 0
}

// apply completes h. It returns false if the values are unusual.
func (f *framing) apply(h *head) bool {
	h.upgrade = f.upgrade != nil
	if h.upgrade {
		return string(h.method) == "GET" && f.length == nil && equalFold(f.upgrade, "websocket") &&
			(equalFold(f.connection, "Upgrade") || equalFold(f.connection, "keep-alive, Upgrade"))
	}
	if f.length != nil {
		n, err := strconv.ParseUint(string(f.length), 10, 62)
		h.body = int64(n)
		if err != nil {
			return false
		}
	}
	h.last = equalFold(f.connection, "close")
	return f.connection == nil || h.last || equalFold(f.connection, "keep-alive")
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

// equalFold compares without case. With equal lengths, only ASCII can match.
func equalFold(text []byte, word string) bool {
	return len(text) == len(word) && bytes.EqualFold(text, []byte(word))
}

// tokenLength returns the length of the token at the start of text.
func tokenLength(text []byte) int {
	for i, b := range text {
		if !httpguts.IsTokenRune(rune(b)) {
			return i
		}
	}
	return len(text)
}

// isText reports whether there is no control character, not even a tab.
func isText(text []byte) bool {
	const each = 0x0101010101010101
	for ; len(text) >= 8; text = text[8:] { // a subtraction sets the top bit of an ASCII byte that is smaller
		if w := binary.LittleEndian.Uint64(text); ((w-' '*each)|((w^0x7f*each)-each))&^w&(0x80*each) != 0 {
			return false
		}
	}
	for _, b := range text {
		if b < ' ' || b == 0x7f {
			return false
		}
	}
	return true
}

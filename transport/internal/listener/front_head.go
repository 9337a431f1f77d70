package listener

import (
	"bytes"
	"encoding/binary"
	"strconv"

	"golang.org/x/net/http/httpguts"
)

// scan parses the head (request line and headers) at the start of text. The result points into text. If the head is not valid,
// only its size is set, to incomplete or unusual.
//
// A valid head is plain HTTP/1.1 for a path, with CRLF after each line and at most one Content-Length. It has no header that
// changes how the connection goes on, except to close it or to open a websocket.
func scan(text []byte) head {
	line, rest, lineSize := cutLine(text)
	if lineSize == incomplete || lineSize == unusual {
		return head{size: lineSize}
	}
	method, target, usual := parseRequestLine(line)
	if !usual {
		return head{size: unusual}
	}
	headersStart := lineSize

	var framing framingHeaders
	for {
		line, rest, lineSize = cutLine(rest)
		if lineSize == incomplete || lineSize == unusual {
			return head{size: lineSize}
		}
		if len(line) == 0 {
			break
		}
		if usual := framing.noteLine(line); !usual {
			return head{size: unusual}
		}
	}

	h := head{size: len(text) - len(rest), method: method, target: target}
	h.headerLines = text[headersStart : h.size-len("\r\n")]
	if usual := framing.applyTo(&h); !usual {
		return head{size: unusual}
	}
	return h
}

func parseRequestLine(line []byte) (method, target []byte, usual bool) {
	method, afterMethod, _ := bytes.Cut(line, []byte(" "))
	target, version, _ := bytes.Cut(afterMethod, []byte(" "))
	methodIsToken := len(method) > 0 && tokenLength(method) == len(method)
	targetIsPath := len(target) > 0 && target[0] == '/' && isText(target)
	return method, target, methodIsToken && targetIsPath && string(version) == "HTTP/1.1"
}

type head struct {
	size           int // in bytes, including the empty line at the end; or incomplete, or unusual
	bodySize       int64
	method, target []byte
	headerLines    []byte // each line with its CRLF
	closes         bool   // the connection ends after the response
	upgrade        bool   // the request is a websocket's handshake
}

const (
	incomplete = 0  // the end has not arrived yet
	unusual    = -1 // the text is outside the subset, and is left to net/http
)

func (h *head) isValid() bool { return h.size > 0 }

func (h *head) requestSize() int { return h.size + int(h.bodySize) }

// framingHeaders holds the headers that decide where a request ends and what follows it. An absent header is nil.
type framingHeaders struct{ contentLength, connection, upgrade []byte }

func (f *framingHeaders) noteLine(line []byte) (usual bool) {
	colon := tokenLength(line)
	hasName := colon > 0 && colon < len(line) && line[colon] == ':'
	if !hasName || !isText(line) {
		return false
	}
	return f.note(line[:colon], line[colon+1:])
}

func (f *framingHeaders) note(name, value []byte) (usual bool) {
	var field *[]byte
	switch {
	case equalFold(name, "Content-Length"):
		field = &f.contentLength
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

func (f *framingHeaders) applyTo(h *head) (usual bool) {
	// The only usual upgrade is a websocket's handshake, as browsers send it.
	if f.upgrade != nil {
		h.upgrade = true
		isGetWithoutBody := string(h.method) == "GET" && f.contentLength == nil
		connectionUpgrades := equalFold(f.connection, "Upgrade") || equalFold(f.connection, "keep-alive, Upgrade")
		return isGetWithoutBody && connectionUpgrades && equalFold(f.upgrade, "websocket")
	}

	if f.contentLength != nil {
		const maxBits = 62 // so that adding the head's size cannot overflow an int64
		length, err := strconv.ParseUint(string(f.contentLength), 10, maxBits)
		if err != nil {
			return false
		}
		h.bodySize = int64(length)
	}
	h.closes = equalFold(f.connection, "close")
	return f.connection == nil || h.closes || equalFold(f.connection, "keep-alive")
}

// cutLine returns the first line without its CRLF. size includes the CRLF, or is incomplete or unusual.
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

// equalFold compares the lengths to exclude characters that only Unicode folds to ASCII, such as the Kelvin sign.
func equalFold(text []byte, word string) bool {
	return len(text) == len(word) && bytes.EqualFold(text, []byte(word))
}

func tokenLength(text []byte) int {
	for i, b := range text {
		if !httpguts.IsTokenRune(rune(b)) {
			return i
		}
	}
	return len(text)
}

// isText reports whether text is free of control characters: the bytes below a space, including the tab, and DEL.
func isText(text []byte) bool {
	const (
		del      = 0x7f
		eachByte = 0x0101010101010101
		topBits  = 0x80 * eachByte
	)

	// Test eight bytes at a time. Subtracting n from an ASCII byte sets the byte's top bit if it was below n. The XOR turns DEL into 0,
	// which is below 1. Bytes outside ASCII had their top bit set before, and are masked out.
	for ; len(text) >= 8; text = text[8:] {
		word := binary.LittleEndian.Uint64(text)
		belowSpace := word - ' '*eachByte
		isDel := (word ^ del*eachByte) - eachByte
		if (belowSpace|isDel)&^word&topBits != 0 {
			return false
		}
	}

	for _, b := range text {
		if b < ' ' || b == del {
			return false
		}
	}
	return true
}

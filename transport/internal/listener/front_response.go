package listener

import (
	"bytes"
	"net/http"
	"strconv"
	"strings"
	"time"
)

// Send writes the response. It calls beforeWaiting before any write that can wait for the client. If writing fails, the
// connection is closed.
func (x *Exchange) Send(status int, body []byte, beforeWaiting func()) {
	// Consume the request's body even if nobody wanted it, because the next request begins after it.
	_, _ = x.ReadBody()

	conn := x.conn
	now := time.Now()
	if !allowsBody(status) {
		body = nil
	}
	x.output = x.appendHead(x.output[:0], status, len(body), now)
	x.sentAt = now

	// Avoid separate writes for the head and a short body.
	var first, rest []byte
	if conn.direct != nil {
		first, rest = conn.direct.tryWrite(x.output, body)
		if len(first) == 0 && len(rest) == 0 {
			return
		}
	} else {
		copied := min(len(body), max(0, tlsRecordSize-len(x.output)))
		x.output = append(x.output, body[:copied]...)
		first = x.output
		rest = body[copied:]
	}

	beforeWaiting()
	_ = conn.SetWriteDeadline(now.Add(conn.server.http.WriteTimeout))
	x.write(first)
	x.write(rest)
	_ = conn.SetWriteDeadline(time.Time{})
	x.sentAt = time.Now()
}

// tlsRecordSize is the most data that one TLS record holds, in bytes.
const tlsRecordSize = 16 << 10

func (x *Exchange) write(data []byte) {
	if len(data) > 0 && x.connErr == nil {
		_, x.connErr = x.conn.Conn.Write(data)
	}
}

func allowsBody(status int) bool {
	return status != http.StatusNoContent && status != http.StatusNotModified
}

// appendHead begins each header with the CRLF that ends the line before it.
func (x *Exchange) appendHead(text []byte, status, bodyLength int, now time.Time) []byte {
	text = append(text, "HTTP/1.1 "...)
	text = strconv.AppendInt(text, int64(status), 10)
	text = append(text, ' ')
	text = append(text, http.StatusText(status)...)

	text = append(text, x.responseHeader...)
	if allowsBody(status) {
		text = append(text, "\r\nContent-Length: "...)
		text = strconv.AppendInt(text, int64(bodyLength), 10)
	}
	if x.head.closes || x.conn.server.stopping.Load() {
		text = append(text, "\r\nConnection: close"...)
	}

	if x.dateSecond != now.Unix() {
		x.dateSecond = now.Unix()
		x.dateHeader = append(x.dateHeader[:0], "\r\nDate: "...)
		x.dateHeader = now.UTC().AppendFormat(x.dateHeader, http.TimeFormat)
	}
	text = append(text, x.dateHeader...)
	return append(text, "\r\n\r\n"...)
}

// Add adds a header to the response. name must be in canonical form. The headers that Send writes itself are ignored, except that
// "Connection: close" ends the connection after the response.
func (x *Exchange) Add(name, value string) {
	switch name {
	case "Connection":
		if value == "close" {
			x.head.closes = true
		}
		return
	case "Content-Length", "Transfer-Encoding", "Date":
		return
	}

	text := append(x.responseHeader, "\r\n"...)
	start := len(text)
	text = append(text, name...)
	text = append(text, ": "...)
	text = append(text, value...)
	x.responseHeader = text

	// A line break would inject another header. net/http also replaces it with a space.
	added := text[start:]
	if bytes.IndexByte(added, '\r') >= 0 || bytes.IndexByte(added, '\n') >= 0 {
		copy(added, lineBreaksToSpaces.Replace(string(added)))
	}
}

var lineBreaksToSpaces = strings.NewReplacer("\r", " ", "\n", " ")

func (x *Exchange) Set(name, value string) {
	x.remove(name)
	x.Add(name, value)
}

func (x *Exchange) remove(name string) {
	lineStart := []byte("\r\n" + name + ":")
	for {
		earlierLines, after, found := bytes.Cut(x.responseHeader, lineStart)
		if !found {
			return
		}
		var laterLines []byte
		if valueEnd := bytes.IndexByte(after, '\r'); valueEnd >= 0 {
			laterLines = after[valueEnd:]
		}
		x.responseHeader = append(earlierLines, laterLines...)
	}
}

package listener

import (
	"bytes"
	"net/http"
	"strconv"
	"strings"
	"time"
)

// Add adds a header to the response, unless it is one that Send decides. Line breaks become spaces, as with net/http.
func (x *Exchange) Add(name, value string) {
	switch name {
	case "Connection":
		x.head.last = x.head.last || value == "close"
		return
	case "Content-Length", "Transfer-Encoding", "Date":
		return
	}
	b := append(x.header, "\r\n"...)
	x.header = append(append(append(b, name...), ": "...), value...)
	if line := x.header[len(b):]; bytes.IndexByte(line, '\r') >= 0 || bytes.IndexByte(line, '\n') >= 0 {
		copy(line, lineBreaks.Replace(string(line)))
	}
}

// Set is Add, after it has removed the header's earlier lines.
func (x *Exchange) Set(name, value string) {
	for start := []byte("\r\n" + name + ":"); ; {
		before, line, found := bytes.Cut(x.header, start)
		if !found {
			break
		}
		x.header = before
		if end := bytes.IndexByte(line, '\r'); end >= 0 {
			x.header = append(before, line[end:]...)
		}
	}
	x.Add(name, value)
}

var lineBreaks = strings.NewReplacer("\r", " ", "\n", " ")

// tlsRecord is how many bytes are copied into one write where there is no writev.
const tlsRecord = 16 << 10

// Send writes the response, on a TCP socket usually with one system call. It calls mayWait before a write that can wait for
// the client. If writing fails, the connection is closed.
func (x *Exchange) Send(status int, body []byte, mayWait func()) {
	_, _ = x.ReadBody() // the next request begins after it
	c := x.conn
	now := time.Now()
	if !hasBody(status) {
		body = nil
	}
	x.text = x.appendHead(x.text[:0], status, len(body), now)
	x.sent = now
	var first []byte
	if c.direct == nil {
		n := min(len(body), max(0, tlsRecord-len(x.text)))
		x.text = append(x.text, body[:n]...)
		first = x.text
		body = body[n:]
	} else if first, body = c.direct.tryWrite(x.text, body); len(first)+len(body) == 0 {
		return
	}
	mayWait()
	_ = c.SetWriteDeadline(now.Add(c.server.http.WriteTimeout))
	for _, part := range [...][]byte{first, body} {
		if len(part) > 0 && x.err == nil {
			_, x.err = c.Conn.Write(part)
		}
	}
	_ = c.SetWriteDeadline(time.Time{})
	x.sent = time.Now()
}

func hasBody(status int) bool {
	return status != http.StatusNoContent && status != http.StatusNotModified
}

func (x *Exchange) appendHead(b []byte, status, length int, now time.Time) []byte {
	b = strconv.AppendInt(append(b, "HTTP/1.1 "...), int64(status), 10)
	b = append(append(b, ' '), http.StatusText(status)...)
	b = append(b, x.header...)
	if hasBody(status) {
		b = strconv.AppendInt(append(b, "\r\nContent-Length: "...), int64(length), 10)
	}
	if x.head.last || x.conn.server.stopping.Load() {
		b = append(b, "\r\nConnection: close"...)
	}
	if x.dated != now.Unix() {
		x.dated, x.date = now.Unix(), now.UTC().AppendFormat(append(x.date[:0], "\r\nDate: "...), http.TimeFormat)
	}
	return append(append(b, x.date...), "\r\n\r\n"...)
}

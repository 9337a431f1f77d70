package link

import (
	"context"
	"encoding/binary"
	"iter"
	"net/http"
	"net/netip"

	"github.com/usherhq/usher/transport/internal/observe"
	"github.com/usherhq/usher/transport/internal/proxy"
	"github.com/usherhq/usher/transport/internal/request"
)

// Client is what a gateway reports about a caller. It holds credentials but no identity, because nodes verify the credentials for
// every call.
type Client struct {
	Authorization, Origin string
	Address               netip.Addr // invalid if it is not known
	// Foreign says that Origin is neither the gateway's own nor one that it allows.
	Foreign bool
	// Socket says that the credentials are those of a websocket, which can outlive them.
	Socket bool
	// Local says that the caller has reached the gateway directly from the gateway's machine. It counts only if the gateway is local too.
	Local bool
	// Visitor says that the caller must get nothing on trust: without a key or a token, it sees only what is public.
	Visitor bool
	// Host and Header are those of the caller's request. They are sent only if an application authenticates callers itself, and so
	// may need any header ([Policy.OwnAuth]). Otherwise Header has at most Usher-Holder, which makes a keyless caller that buyer.
	Host   string
	Header http.Header
}

// Encode returns the form in which a client is sent: its flags, its length-prefixed fields, and then its headers.
func (c *Client) Encode() string {
	var buffer [512]byte
	to := append(buffer[:0], flags(c.Foreign, c.Socket, c.Local, c.Visitor))
	to = appendText(to, c.Authorization)
	to = appendText(to, c.Origin)
	to = appendText(to, c.Address.AsSlice())
	to = appendText(to, c.Host)
	to = appendHeader(to, c.Header)
	return string(append(to, endOfHeader))
}

func DecodeClient(encoded string) (c Client, _ error) {
	r := reader[string]{rest: encoded}
	r.flags(&c.Foreign, &c.Socket, &c.Local, &c.Visitor)
	c.Authorization, c.Origin = r.text(), r.text()
	c.Address, _ = netip.AddrFromSlice([]byte(r.text()))
	c.Host = r.text()
	c.Header = r.header()
	return c, r.err
}

// Complete reconstructs the client's request: the method, URL and body from r, and the rest from c.
func (c *Client) Complete(ctx context.Context, r *http.Request) *http.Request {
	r = r.WithContext(ctx)
	r.RequestURI = r.URL.RequestURI()
	r.Proto = "HTTP/1.1"
	r.ProtoMajor = 1
	r.ProtoMinor = 1
	r.TLS = nil // the gateway's certificate is not the client's
	r.Host = c.Host
	r.Header = c.Header
	r.RemoteAddr = ""
	if r.Header == nil {
		r.Header = http.Header{}
	}
	if c.Authorization != "" {
		r.Header.Set("Authorization", c.Authorization)
	}
	if c.Address.IsValid() {
		r.RemoteAddr = netip.AddrPortFrom(c.Address, 0).String()
	}
	return r
}

// The headers of a call that is too long for the link, and so has an HTTP request of its own.
const (
	ClientHeader  = "Usher-Relay"         // the encoded Client, in base64
	KeyHeader     = "Usher-Relay-Key"     // the gateway's key
	CountedHeader = "Usher-Relay-Counted" // exempts a read from the rate limit, like Call.Counted
)

type Call struct {
	Client         string // the result of Client.Encode
	Method, Target string
	Header         request.Header
	Body           string
	Nested         bool // it came in a websocket frame
	// Counted exempts a read from the rate limit. Either the gateway repeats a read that was already counted, or it reads for its cache,
	// which serves many callers.
	Counted bool
	// RequestID and Traceparent replace the client's headers, unless they are "". They are sent as headers.
	RequestID, Traceparent string
	// Base is the path prefix under which the client has reached the gateway. It is sent only with a call over HTTP, whose
	// response the gateway passes on unread.
	Base string
}

func (c *Call) Lines() iter.Seq2[string, string] {
	return func(yield func(name, value string) bool) {
		if c.RequestID != "" && !yield(observe.IDHeader, c.RequestID) {
			return
		}
		if c.Traceparent != "" && !yield(observe.ParentHeader, c.Traceparent) {
			return
		}
		for name, value := range request.Lines(c.Header) {
			if c.forwards(name) && !yield(name, value) {
				return
			}
		}
	}
}

func (c *Call) forwards(name string) bool {
	switch {
	case name == observe.IDHeader && c.RequestID != "":
		return false
	case name == observe.ParentHeader && c.Traceparent != "":
		return false
	}
	return Travels(name)
}

// IsRead reports whether the call can be retried, because it changes nothing.
func (c *Call) IsRead() bool { return c.Method == http.MethodGet || c.Method == http.MethodHead }

func (c *Call) Append(to []byte) []byte {
	to = append(to, flags(c.Nested, c.Counted))
	to = appendText(to, c.Client)
	to = appendText(to, c.Method)
	to = appendText(to, c.Target)
	for name, value := range c.Lines() {
		to = appendLine(to, name, value)
	}
	return appendText(append(to, endOfHeader), c.Body)
}

// Travels reports whether a request header is forwarded. Unknown headers are, because each payment provider has its own for
// signatures. Headers that stay behind are in the [Client], or concern only the connection or the browser.
func Travels(name string) bool {
	switch name {
	case "Authorization", "Host", "Cookie", ClientHeader, KeyHeader, CountedHeader, proxy.BasePathHeader,
		"Connection", "Keep-Alive", "Content-Length", "Transfer-Encoding", "Te", "Trailer", "Upgrade", "Expect", "Proxy-Authorization",
		"X-Forwarded-For", "X-Forwarded-Host", "X-Forwarded-Proto", "X-Real-Ip", "Forwarded", "Via",
		"User-Agent", "Referer", "Priority", "Sec-Fetch-Mode", "Sec-Fetch-Dest", "Sec-Ch-Ua", "Sec-Ch-Ua-Mobile", "Sec-Ch-Ua-Platform":
		return false
	}
	return true
}

// DecodeCall copies a call out of a payload. Its header is added to h.
func DecodeCall(payload []byte, h *request.HeaderList) (c Call, _ error) {
	r := reader[string]{rest: string(payload)}
	r.flags(&c.Nested, &c.Counted)
	c.Client = r.text()
	c.Method = r.text()
	c.Target = r.text()
	c.Header = h
	r.lines(h.Add)
	c.Body = r.text()
	return c, r.err
}

// UseHTTP is a status that tells the gateway to repeat a read as an HTTP request of its own. The response is a stream, or so long
// that it would delay the other calls on the link.
const UseHTTP = 0

type Response struct {
	Status         int
	Type, Location string
	Header         http.Header // may be nil
	Body           []byte
}

// Append appends the response's payload. The headers in more are sent in addition to the response's own.
func (res *Response) Append(to []byte, more http.Header) []byte {
	to = binary.AppendUvarint(to, uint64(res.Status))
	to = appendText(to, res.Type)
	to = appendText(to, res.Location)
	to = appendHeader(to, more)
	to = appendHeader(to, res.Header)
	to = append(to, endOfHeader)
	return appendText(to, res.Body)
}

// DecodeResponse reads a response, whose body shares the payload's memory.
func DecodeResponse(payload []byte) (Response, error) {
	r := reader[[]byte]{rest: payload}
	var res Response
	res.Status = int(r.number())
	res.Type = string(r.text())
	res.Location = string(r.text())
	res.Header = r.header()
	res.Body = r.text()
	isFinalStatus := http.StatusOK <= res.Status && res.Status <= 599
	if !isFinalStatus && res.Status != UseHTTP {
		return res, errMalformed
	}
	return res, r.err
}

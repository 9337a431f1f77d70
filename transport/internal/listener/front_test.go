package listener

import (
	"bufio"
	"context"
	"crypto/rand"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/usherhq/usher/transport/internal/request"
)

func newHTTP(h http.HandlerFunc) *http.Server {
	return &http.Server{
		Handler: h, ReadHeaderTimeout: 3 * time.Second, WriteTimeout: 20 * time.Second, IdleTimeout: time.Minute, MaxHeaderBytes: 8 << 10,
		ErrorLog: log.New(io.Discard, "", 0), ConnState: func(net.Conn, http.ConnState) {},
	}
}

// echo responds with the request. It does not read the body if the target ends in /unread, as for a request that is rejected.
func echo(w http.ResponseWriter, r *http.Request) {
	if r.ContentLength != 0 {
		http.NewResponseController(w).SetReadDeadline(time.Now().Add(request.BodyTimeout))
	}
	var body []byte
	if !strings.HasSuffix(r.RequestURI, "/unread") {
		body = bodyOrError(io.ReadAll(r.Body))
	}
	text := describe(r.Method, r.RequestURI, r.Host, r.Header, body)
	w.Header().Set("Content-Type", "text/plain")
	w.Header().Set("Content-Length", fmt.Sprint(len(text)))
	w.Header().Set("Lines", "a\r\nb: c")
	w.Write(text)
}

// echoHot is echo in the front, for paths that begin with /hot.
func echoHot(x *Exchange) {
	var header request.HeaderList
	host, ok := x.ReadHeader(&header)
	target, err := url.ParseRequestURI(x.Target)
	var body []byte
	switch {
	case !ok || err != nil || !strings.HasPrefix(x.Target, "/hot"):
		return
	case x.IsUpgrade():
		x.Upgrade(x.Request(x.Context(), *target, host, &header))
		return
	case !strings.HasSuffix(x.Target, "/unread"):
		body = bodyOrError(x.ReadBody())
	}
	x.Add("Lines", "first")
	x.Add("Content-Type", "text/plain")
	x.Add("Lines", "second")
	x.Set("Lines", "a\r\nb: c")
	x.Send(200, describe(x.Method, x.Target, host, request.HTTPHeader(&header), body), func() {})
}

func bodyOrError[T string | []byte](body T, err error) []byte {
	if err != nil {
		return fmt.Append(nil, "incomplete; timeout: ", errors.Is(err, os.ErrDeadlineExceeded))
	}
	return []byte(body)
}

func describe(method, target, host string, h http.Header, body []byte) []byte {
	h.Del("Cache-Control") // net/http derives it from Pragma
	return fmt.Appendf(nil, "%s %q %q %q %q", method, target, host, h, body)
}

type server interface {
	Serve(net.Listener) error
	Close() error
}

// pipes is a listener for one pipe.
type pipes chan net.Conn

func (pipes) Addr() net.Addr { return &net.TCPAddr{} }
func (p pipes) Close() error { close(p); return nil }

func (p pipes) Accept() (net.Conn, error) {
	if c, ok := <-p; ok {
		return c, nil
	}
	return nil, net.ErrClosed
}

// connect runs a server inside synctest.Test, and returns a connection to it.
func connect(t *testing.T, s server) net.Conn {
	ours, theirs := net.Pipe()
	l := make(pipes)
	go s.Serve(l)
	l <- theirs
	t.Cleanup(func() {
		ours.Close()
		s.Close()
		time.Sleep(time.Second) // net/http lingers after an error
	})
	return ours
}

// converse sends text in pieces of at most step bytes, with a pause of two seconds at each "~". It returns all responses, and when
// the server closed the connection.
func converse(t *testing.T, s server, text string, step int) (transcript []string) {
	c := connect(t, s)
	start := time.Now()
	sent := make(chan struct{})
	go func() {
		defer close(sent)
		for part := range strings.SplitSeq(text, "~") {
			for piece := range slices.Chunk([]byte(part), step) {
				c.Write(piece)
			}
			time.Sleep(2*time.Second + time.Millisecond) // never at the moment of a timeout
		}
	}()
	all, _ := io.ReadAll(c)
	transcript = append(transcript, fmt.Sprint("closed after ", time.Since(start)))
	for _, block := range strings.Split(string(all), "\r\n\r\n") {
		lines := strings.Split(block, "\r\n")
		for i, line := range lines {
			if date, err := http.ParseTime(strings.TrimPrefix(line, "Date: ")); err == nil {
				lines[i] = fmt.Sprint("Date: ", date.Sub(start))
			}
		}
		slices.Sort(lines[1:])
		transcript = append(transcript, lines...)
	}
	<-sent
	return transcript
}

// compare has the same conversation with and without a front, and returns how many requests the front has served.
func compare(t *testing.T, text string, step int) int {
	var served atomic.Int32
	var want, got []string
	synctest.Test(t, func(t *testing.T) { want = converse(t, newHTTP(echo), text, step) })
	synctest.Test(t, func(t *testing.T) {
		got = converse(t, NewFront(newHTTP(echo), new(Tracker), func(x *Exchange) {
			echoHot(x)
			if !x.sentAt.IsZero() {
				served.Add(1)
			}
		}), text, step)
	})
	if !slices.Equal(got, want) && !mayEndEarly(text) {
		t.Errorf("%.400q in steps of %d:\n got %.200q\nwant %.200q", text, step, got, want)
	}
	return int(served.Load())
}

// mayEndEarly reports whether the front may find ambiguous framing, after which only net/http keeps the connection.
func mayEndEarly(text string) bool {
	text = strings.ReplaceAll(text, "~", "")
	var watch framingWatch
	watch.note([]byte(text))
	return watch.sawBoth.Load() || watch.sawCoding.Load() && strings.Contains(text, "HTTP/1.0")
}

func message(line, body string, headers ...string) string {
	return strings.Join(append([]string{line + " HTTP/1.1", "Host: x"}, headers...), "\r\n") + "\r\n\r\n" + body
}

var (
	hot       = message("GET /hot", "")
	hotLength = fmt.Sprint("Content-Length: ", len(hot))
	hotChunks = fmt.Sprintf("%x\r\n%s\r\n0\r\n\r\n", len(hot), hot)
	post      = message("POST /hot", hot, hotLength)
	coldPost  = message("POST /", hot, hotLength)
)

func postOf(n int) string {
	return message("POST /hot", strings.Repeat(hot, n)[:n], fmt.Sprint("Content-Length: ", n))
}

func handshakeFor(path string) string {
	return message("GET "+path, "", "Connection: keep-alive, Upgrade", "Upgrade: websocket")
}

// between has what may come between two hot requests, and how many requests the front then serves.
var between = map[string]int{
	"":   2,
	"~~": 2,
	message("GET /hot?a=%20", "", "accept:  a ", "ACCEPT:b", "Empty:", "Connection: Keep-Alive"): 3,
	message("GET /hot", "", "Cookie: "+strings.Repeat("x", 6<<10)):                               3,
	message("GET /h~ot", ""): 3,

	// Bodies.
	post:                   3,
	post + coldPost + post: 4,
	postOf(0) + postOf(1) + postOf(MaxFrontBody):                                5,
	message("POST /hot", ""):                                                    3,
	message("DELETE /hot", hot, fmt.Sprintf("content-LENGTH:00%d  ", len(hot))): 3,
	message("POST /hot", "~~"+hot, hotLength):                                   3,
	message("POST /hot", "a~b~c~~~~~~~~", "Content-Length: 3"):                  3,
	message("POST /hot/unread", hot, hotLength):                                 3,
	message("POST /hot/unread", "~"+hot, hotLength):                             3,
	message("POST /hot", "", hotLength):                                         2,
	message("POST /hot", hot, "Content-Length: 4"):                              2,
	message("POST /hot", hot, hotLength, "Connection: Close"):                   2,
	handshakeFor("/hot") + "~":                                                  3,

	// The body takes too long.
	message("POST /hot", strings.Repeat("a~", 30), "Content-Length: 30"): 2,
	message("POST /hot/unread", strings.Repeat("~", 30)+hot, hotLength):  2,

	// Up to four bytes of line breaks may follow a POST, whoever has served it.
	post + "\r\n":                              3,
	post + "\r\n~~~":                           3,
	post + "\n\n\r\r":                          3,
	post + "\r\n\r\n~~":                        2,
	post + "\r\n\r\n\r\n":                      2,
	coldPost + "\r\n":                          2,
	coldPost + "\r\n\r\n\r\n":                  1,
	coldPost + hot + "\r\n":                    2,
	message("PUT /hot", hot+"\r\n", hotLength): 2,

	// net/http gets one request.
	message("GET /cold", ""):                2,
	message("HEAD /hot", ""):                2,
	message("GET /hot", hot, hotLength):     2,
	message("post /hot", hot, hotLength):    2,
	postOf(MaxFrontBody + 1):                2,
	message("POST /", "~~"+hot, hotLength):  2,
	message("POST /unread", hot, hotLength): 2,
	message("POST /", strings.Repeat(hot, 500), fmt.Sprint("content-length:0", 500*len(hot))): 2,

	// net/http gets the connection.
	message("POST /", hotChunks, "Transfer-Encoding: chunked"):                       1,
	message("GET /hot", hotChunks, "transfer-encoding: chunked"):                     1,
	message("POST /", hotChunks, "Content-Length: 4", "Transfer-Encoding: chunked"):  1,
	message("GET /hot", hotChunks, "Transfer-Encoding : chunked"):                    1,
	message("GET /hot", hot, hotLength, hotLength):                                   1,
	message("GET /hot", hot, hotLength, "Content-Length: 0"):                         1,
	message("GET /hot", hot, "Content-Length: +0"):                                   1,
	message("GET /hot", hot, "Content-Length: 18446744073709551616"):                 1,
	message("GET /hot", hot, "A: b\n"+hotLength):                                     1,
	message("GET /hot", hot, "A: b\r"+hotLength):                                     1,
	message("GET /hot", hot, "A: b", " "+hotLength):                                  1,
	message("POST /", hot, hotLength, "Expect: 100-continue"):                        1,
	message("GET /cold", "", "Connection: close"):                                    1,
	message("GET /hot", "", "Connection: keep-alive", "Connection: close"):           1,
	message("GET /hot", "", "Connection: a, close"):                                  1,
	message("GET /hot", hot, "Connection: Upgrade", "Upgrade: websocket", hotLength): 1,
	handshakeFor("/hot"): 1,
	message("POST /hot/unread", "~"+hot, hotLength, "Connection: close"): 1,
	handshakeFor("/cold") + "~":                                     1,
	message("GET /hot", "", "Upgrade: h2c"):                         1,
	message("GET /hot", "", "Host: y"):                              1,
	message("GET /hot", "", "A: \x00"):                              1,
	message("GET /hot", "", "Cookie: "+strings.Repeat("x", 9<<10)):  1,
	message("GET /hot", "", "Cookie: "+strings.Repeat("x", 20<<10)): 1,
	message("GET http://y/hot", ""):                                 1,
	message("GET /hot%", ""):                                        1,
	message("GET /hot a", ""):                                       1,
	"GET /hot HTTP/1.0\r\nHost: x\r\n\r\n":                          1,
	"GET /hot HTTP/1.1\r\n\r\n":                                     1,
	"GET /hot HTTP/1.1\r\nHost: a b\r\n\r\n":                        1,
	"nonsense\r\n":                                                  1,

	// The head takes too long.
	message("GET /h~~ot", ""):                       1,
	message("GET /h~ot", "", "Upgrade: x", "A: ~b"): 1,
}

// No body is the front's if its length is in any doubt.
func init() {
	for _, lines := range []string{
		"Content-Length:", "Content-Length: -1", "Content-Length: +4", "Content-Length: 0x4", "Content-Length: 4_0", "Content-Length: 4, 4",
		"Content-Length: 4 4", "Content-Length:\t4", "Content-Length: 4\v", "Content-Length: 4\u00a0", "Content-Length : 4", " Content-Length: 4",
		"Content-Length:\r\n 4", "Content-Length: 4\r\nContent-Length: 4", "Content-Length:\r\nContent-Length: 4", "Content-Length: 4\n",
		"Transfer-Encoding: chunked", "Transfer-Encoding: identity\r\nContent-Length: 4", "Content-Length: 4\r\nTRANSFER-ENCODING: chunked",
		"Content-Length: 4\r\nTransfer-Encoding:", "Content-Length: 4\r\nExpect: 100-continue", "Content-Length: 4\r\nExpect: other",
		"Content-Length: 4\r\nConnection: Content-Length", "Connection: Upgrade\r\nUpgrade: websocket",
	} {
		between[message("POST /hot", hotChunks, lines)] = 1
	}
}

func TestFrontRespondsLikeNetHTTP(t *testing.T) {
	for text, want := range between {
		if got := compare(t, hot+text+hot, 1<<20); got != want {
			t.Errorf("%.200q: the front served %d requests, want %d", text, got, want)
		}
		for _, step := range []int{1, 7, len(hot), 1000} {
			if len(text)/step < 1000 {
				compare(t, text, step)
				compare(t, hot+text+hot+text+hot, step)
			}
		}
	}
}

// FuzzConversation compares whole connections, with their pauses and timeouts.
func FuzzConversation(f *testing.F) {
	const most = 1000 // bytes
	for text := range between {
		if len(text) < most {
			f.Add(post+text+post, uint8(200))
		}
	}
	f.Fuzz(func(t *testing.T, text string, step uint8) {
		if len(text) < 2*most {
			compare(t, text, int(step)+1)
		}
	})
}

func TestIsTextSeesEveryByte(t *testing.T) {
	for _, other := range []byte(" ~\x80\xff") {
		for i := range 256 * 17 {
			text := slices.Repeat([]byte{other}, 17)
			b := byte(i)
			text[i/256] = b
			if isText(text) != (b >= ' ' && b != 0x7f) {
				t.Fatalf("%q: %v", text, isText(text))
			}
		}
	}
}

// FuzzScan checks that net/http either rejects a request or finds its end where scan does.
func FuzzScan(f *testing.F) {
	for text := range between {
		if len(text) < 1000 {
			f.Add(text + hot)
		}
	}
	f.Fuzz(func(t *testing.T, text string) {
		h := scan([]byte(text))
		in := bufio.NewReader(strings.NewReader(text))
		if !h.isValid() {
			return
		}
		var header request.HeaderList
		host, ok := (&Exchange{head: h}).ReadHeader(&header)
		_, err := url.ParseRequestURI(string(h.target))
		servable := h.servableMethod() != "" && ok && err == nil
		r, err := http.ReadRequest(in)
		if err != nil {
			if servable {
				t.Fatalf("the front would serve what net/http rejects: %v", err)
			}
			return
		}
		if rest, _ := io.ReadAll(in); h.size != len(text)-len(rest) || h.bodySize != r.ContentLength || h.closes != r.Close {
			t.Fatalf("scan found %+v, and net/http %+v before %q", h, r, rest)
		}
		got, want := describe(h.servableMethod(), string(h.target), host, request.HTTPHeader(&header), nil), describe(r.Method, r.RequestURI, r.Host, r.Header, nil)
		if servable && !slices.Equal(got, want) {
			t.Fatalf("got %s, want %s", got, want)
		}
	})
}

func TestUnreadResponseTimesOut(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := NewFront(newHTTP(echo), new(Tracker), echoHot)
		c := connect(t, s)
		io.WriteString(c, hot)
		time.Sleep(s.http.WriteTimeout + time.Second)
		if got, err := io.ReadAll(c); len(got) > 0 || err != nil {
			t.Errorf("got %q, %v, want a closed connection", got, err)
		}
	})
}

// TestLongResponsesOverTCP has a response that the socket takes at once, and one that it does not.
// hidingListener's connections are no *net.TCPConn, so they are read and written as on macOS and Windows.
type hidingListener struct{ net.Listener }

func (l hidingListener) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	return struct{ net.Conn }{c}, err
}

func TestLongResponsesOverTCP(t *testing.T) {
	t.Run("native", func(t *testing.T) { testLongResponses(t, false) })
	t.Run("portable", func(t *testing.T) { testLongResponses(t, true) })
}

func testLongResponses(t *testing.T, hidden bool) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	if hidden {
		l = hidingListener{l}
	}
	body := make([]byte, 1<<20)
	rand.Read(body)
	var waited atomic.Bool
	s := NewFront(newHTTP(echo), new(Tracker), func(x *Exchange) {
		n, _ := strconv.Atoi(x.Target[1:])
		x.Send(200, body[:n], func() { waited.Store(true) })
	})
	go s.Serve(l)
	defer s.Close()
	for _, n := range []int{0, 1000, len(body), 1000} {
		res, err := http.Get(fmt.Sprintf("http://%s/%d", l.Addr(), n))
		if err != nil {
			t.Fatal(err)
		}
		got, err := io.ReadAll(res.Body)
		res.Body.Close()
		if long := waited.Swap(false); err != nil || !slices.Equal(got, body[:n]) || long != (n == len(body) || hidden || runtime.GOOS != "linux") {
			t.Errorf("%d bytes: got %d, %v; waited: %v", n, len(got), err, long)
		}
	}
}

func TestShutdown(t *testing.T) {
	const takes = 10 * time.Second
	slow := message("GET /hot/slow", "")
	for _, c := range []struct {
		text        string
		drain, took time.Duration
		responses   int
		err         error
	}{
		{hot, time.Minute, 0, 1, nil},
		{message("POST /hot/slow", hot, hotLength) + hot, time.Minute, takes, 1, nil},
		{slow + hot, time.Minute, takes, 1, nil},
		{message("GET /cold", "") + slow, time.Minute, takes, 2, nil},
		{message("GET /cold", "") + slow, time.Second, time.Second, 1, context.DeadlineExceeded},
	} {
		synctest.Test(t, func(t *testing.T) {
			h := newHTTP(echo)
			tracker := new(Tracker)
			h.ConnState = func(c net.Conn, state http.ConnState) {
				if state == http.StateNew {
					tracker.Opened(c)
				}
			}
			s := NewFront(h, tracker, func(x *Exchange) {
				if x.Target == "/hot/slow" {
					select {
					case <-time.After(takes):
					case <-x.Context().Done():
					}
				}
				echoHot(x)
			})
			client := connect(t, s)
			read := make(chan string)
			go func() {
				io.WriteString(client, c.text)
				all, _ := io.ReadAll(client)
				read <- string(all)
			}()
			synctest.Wait()
			ctx, cancel := context.WithTimeout(t.Context(), c.drain)
			defer cancel()
			start := time.Now()
			err := s.Shutdown(ctx)
			s.Close()
			<-s.drained
			got := <-read
			took := time.Since(start).Truncate(time.Second)
			if !errors.Is(err, c.err) || took != c.took || strings.Count(got, "200 OK") != c.responses || strings.Contains(got, "Connection: close") != (took == takes) {
				t.Errorf("%+v: %v after %v, with %q", c, err, took, got)
			}
		})
	}
}

func TestClientThatLeavesCancelsItsRequest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ended := make(chan error)
		c := connect(t, NewFront(newHTTP(func(_ http.ResponseWriter, r *http.Request) {
			<-r.Context().Done()
			ended <- r.Context().Err()
		}), new(Tracker), echoHot))
		io.WriteString(c, message("GET /cold", ""))
		c.Close()
		if err := <-ended; !errors.Is(err, context.Canceled) {
			t.Error(err)
		}
	})
}

func TestUpgradeGetsTheBareConnection(t *testing.T) {
	pair := httptest.NewTLSServer(nil) // for its certificate
	pair.Close()
	for secure, want := range map[bool]string{false: "*net.TCPConn false", true: "*tls.Conn true"} {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		dial := net.Dial
		if secure {
			l = tls.NewListener(l, pair.TLS)
			dial = (&tls.Dialer{Config: pair.Client().Transport.(*http.Transport).TLSClientConfig}).Dial
		}
		s := NewFront(newHTTP(func(w http.ResponseWriter, r *http.Request) {
			c, _, _ := http.NewResponseController(w).Hijack()
			fmt.Fprintf(c, "%T %v", c, r.TLS != nil)
			c.Close()
		}), new(Tracker), echoHot)
		go s.Serve(l)
		for _, path := range []string{"/cold", "/hot"} {
			c, err := dial("tcp", l.Addr().String())
			if err != nil {
				t.Fatal(err)
			}
			io.WriteString(c, hot+handshakeFor(path))
			if got, _ := io.ReadAll(c); !strings.HasPrefix(string(got), "HTTP/1.1 200") || !strings.HasSuffix(string(got), want) {
				t.Errorf("%s: got %q, want a response and %q", path, got, want)
			}
			Below(c).Close()
		}
		if err := s.Shutdown(t.Context()); err != nil {
			t.Error(err)
		}
	}
}

func TestUpgradedConnectionOutlivesTheServer(t *testing.T) {
	for _, before := range []string{"", post, coldPost} {
		synctest.Test(t, func(t *testing.T) {
			s := NewFront(newHTTP(func(w http.ResponseWriter, r *http.Request) {
				if r.Method == "GET" && r.Context().Value(http.ServerContextKey) == nil { // not net/http's
					c, _, _ := http.NewResponseController(w).Hijack()
					go func() {
						io.CopyN(c, c, 4)
						c.Close()
					}()
				}
			}), new(Tracker), echoHot)
			c := connect(t, s)
			go func() {
				io.WriteString(c, before+handshakeFor("/hot"))
				time.Sleep(time.Hour)
				s.Close()
				io.WriteString(c, "ping")
			}()
			if got, _ := io.ReadAll(c); !strings.HasSuffix(string(got), "ping") {
				t.Errorf("after %q: got %q", before, got)
			}
		})
	}
}

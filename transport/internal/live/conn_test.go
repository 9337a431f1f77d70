package live

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"net"
	"net/http"
	"net/http/httptest"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/gorilla/websocket"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
)

// listening is a Server on loopback. Only real sockets are parked, so these tests cannot run in a bubble.
type listening struct {
	*testing.T
	server *Server
	web    *httptest.Server
	link   link
}

// link is a kind of connection.
type link struct {
	name        string
	tls, hidden bool
}

// parks reports whether idle sockets are parked. The others take the path that all sockets have on macOS and Windows.
func (k link) parks() bool { return runtime.GOOS == "linux" && !k.hidden }

var links = []link{{"plain", false, false}, {"TLS", true, false}, {"portable", false, true}}

// hidingListener's connections have a type that a socket does not know, so that it uses only their methods.
type hidingListener struct{ *net.TCPListener }

func (l hidingListener) Accept() (net.Conn, error) {
	c, err := l.AcceptTCP()
	return struct{ *net.TCPConn }{c}, err
}

func overEachLink(t *testing.T, test func(l listening)) {
	for _, k := range links {
		t.Run(k.name, func(t *testing.T) {
			l := serve(t, enginetest.Open(t), 1<<30)
			web := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				if err := l.Open(w, r, func(*http.Request) bool { return true }, Reach{}); err != nil {
					t.Error(err)
				}
			}))
			if k.hidden {
				web.Listener = hidingListener{web.Listener.(*net.TCPListener)}
			}
			if k.tls {
				web.StartTLS()
			} else {
				web.Start()
			}
			t.Cleanup(web.Close)
			test(listening{t, l, web, k})
		})
	}
}

func (l listening) await(what string, ok func() bool) {
	l.Helper()
	for end := time.Now().Add(time.Minute); !ok(); time.Sleep(time.Millisecond) {
		if time.Now().After(end) {
			l.Fatal("still waiting until", what)
		}
	}
}

// awaitParked waits until n sockets are open, and parked if they can be.
func (l listening) awaitParked(n int) {
	l.Helper()
	if !l.link.parks() {
		l.await(fmt.Sprint(n, " sockets are open, and none is parked"), func() bool { return len(l.server.Queues()) == n && l.server.poller.Len() == 0 })
		return
	}
	l.await(fmt.Sprint(n, " sockets are parked"), func() bool { return l.server.poller.Len() == n })
}

func (l listening) dial() *websocket.Conn {
	d := websocket.Dialer{TLSClientConfig: l.web.Client().Transport.(*http.Transport).TLSClientConfig}
	ws, _, err := d.Dial("ws"+strings.TrimPrefix(l.web.URL, "http"), nil)
	if err != nil {
		l.Fatal(err)
	}
	l.Cleanup(func() { ws.Close() })
	_ = ws.SetReadDeadline(time.Now().Add(time.Minute)) // only ends a test that hangs
	return ws
}

// connOf returns the server's end of a websocket.
func (l listening) connOf(ws *websocket.Conn) (found *conn) {
	l.await("the websocket runs", func() bool {
		l.server.mu.Lock()
		defer l.server.mu.Unlock()
		for c := range l.server.conns {
			if c.ws.RemoteAddr().String() == ws.LocalAddr().String() {
				found = c
			}
		}
		return found != nil
	})
	return found
}

func (l listening) expect(ws *websocket.Conn, want []byte) {
	l.Helper()
	if _, got, err := ws.ReadMessage(); err != nil || !bytes.Equal(got, want) {
		l.Fatalf("got %.40q (%d bytes), %v; want %.40q (%d bytes)", got, len(got), err, want, len(want))
	}
}

// masked returns a short frame of a client, whose mask is zero.
func masked(kind byte, payload string) []byte {
	return append([]byte{0x80 | kind, 0x80 | byte(len(payload)), 0, 0, 0, 0}, payload...)
}

var (
	aPong     = masked(websocket.PongMessage, "")
	aRequest  = masked(websocket.TextMessage, `{"id":1,"unsubscribe":{"event_id":"e"}}`)
	aResponse = []byte(`{"id":1,"ok":true}`)
)

func TestIdleWebsocketsHaveNoGoroutines(t *testing.T) {
	overEachLink(t, func(l listening) {
		before := runtime.NumGoroutine()
		all := make([]*websocket.Conn, 30)
		for i := range all {
			all[i] = l.dial()
		}
		for _, requests := range []int{1, 20} { // more than the library reads at once
			l.awaitParked(len(all))
			for _, ws := range all {
				must(ws.NetConn().Write(bytes.Repeat(slices.Concat(aRequest, aPong), requests)))
				for range requests {
					l.expect(ws, aResponse)
				}
			}
		}
		most := before + len(all)/2
		if !l.link.parks() {
			most += len(all) // each keeps its reader
		}
		l.await("the goroutines have ended", func() bool { return runtime.NumGoroutine() < most })
	})
}

func TestFramesMayPauseAnywhere(t *testing.T) {
	overEachLink(t, func(l listening) {
		ws := l.dial()
		stream := slices.Concat(aPong, aRequest)
		for _, at := range []int{1, 3, len(aPong), len(aPong) + 1, len(stream) - 1} {
			must(ws.NetConn().Write(stream[:at]))
			time.Sleep(2 * linger)
			must(ws.NetConn().Write(stream[at:]))
			l.expect(ws, aResponse)
		}
		l.awaitParked(1)
	})
}

func TestParkedWebsocketsEnd(t *testing.T) {
	overEachLink(t, func(l listening) {
		l.server.Timing.Ping = time.Hour
		l.server.Timing.Pong = time.Hour
		l.server.Timing.Farewell = time.Millisecond
		for name, end := range map[string]func(*websocket.Conn){
			"hung up": func(ws *websocket.Conn) { ws.Close() },
			"cut off": func(ws *websocket.Conn) { l.connOf(ws).cutOff() },
			"closed":  func(ws *websocket.Conn) { l.connOf(ws).close(CloseRestart, "") },
		} {
			ws := l.dial()
			l.awaitParked(1)
			end(ws)
			l.await("the websocket is "+name, func() bool { return len(l.server.Queues())+l.server.poller.Len() == 0 })
		}
	})
}

func TestSilentParkedWebsocketIsClosed(t *testing.T) {
	overEachLink(t, func(l listening) {
		l.server.Timing.Pong = 10 * linger
		if _, _, err := l.dial().ReadMessage(); !websocket.IsCloseError(err, websocket.CloseAbnormalClosure) {
			l.Errorf("ended with %v", err)
		}
	})
}

// TestBlockedWritesDelayNobodyElse fills the kernel's buffers of more clients than there are CPUs. They then read frames
// of every length that is encoded or sent differently, with pongs in between.
func TestBlockedWritesDelayNobodyElse(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(2))
	noise := make([]byte, 8<<20)
	must(rand.NewChaCha8([32]byte{}).Read(noise))
	var frames []frame
	for _, size := range []int{0, 125, 126, SocketBufferSize - 4, SocketBufferSize - 3, 1<<16 - 1, 1 << 16, len(noise), 1} {
		frames = append(frames, binaryFrame("ok", noise[:size]))
	}
	overEachLink(t, func(l listening) {
		l.server.Timing.Write = time.Hour
		slow := []*websocket.Conn{l.dial(), l.dial(), l.dial()}
		for _, ws := range slow {
			for _, f := range frames {
				l.connOf(ws).send(f)
			}
		}
		quick := l.dial()
		must(quick.NetConn().Write(aRequest))
		l.expect(quick, aResponse)
		for _, ws := range slow {
			for _, f := range frames {
				must(ws.NetConn().Write(masked(websocket.PingMessage, "")))
				l.expect(ws, f.message.data)
			}
		}
	})
}

// TestAdmissionsDoNotWaitForBroadcasts keeps the shared writers from running, as a broadcast to many others would.
func TestAdmissionsDoNotWaitForBroadcasts(t *testing.T) {
	overEachLink(t, func(l listening) {
		ws := l.dial()
		w := &l.server.writers
		l.await("the writers have ended", func() bool {
			w.mu.Lock()
			defer w.mu.Unlock()
			wasSpare := w.spare
			w.spare = true
			return !wasSpare
		})
		defer func() {
			w.mu.Lock()
			defer w.mu.Unlock()
			w.spare = false
			w.keepSpare(l.server)
		}()
		delta := binaryFrame("ok", []byte{1})
		admission := queueFrame(nil, engine.Place{State: engine.QueueAdmitted}, "")
		l.connOf(ws).send(delta)
		l.connOf(ws).send(admission)
		l.expect(ws, delta.message.data)
		l.expect(ws, admission.message.data)
	})
}

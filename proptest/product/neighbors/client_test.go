//go:build slow && !race

package neighbors

import (
	"bufio"
	"context"
	"fmt"
	"net"
	"strings"
	"sync"
	"time"

	"github.com/gorilla/websocket"

	"github.com/usherhq/usher/proptest/process"
)

// abuser is a hostile caller. It sends prepared bytes and reads as little as it can, so that the test's process takes little of
// the CPUs that it shares with the node.
type abuser struct {
	host    string // of the node's listener
	address string // that the proxy reports
	secret  string // empty: it has no key
}

func (w *world) visitor() abuser { return abuser{process.HostOf(w.node.API), "203.0.113.1", ""} }

func (w *world) buyer() abuser {
	return abuser{process.HostOf(w.node.API), "203.0.113.2", w.loud.token("loud", "eve")}
}

func (w *world) organizer() abuser {
	return abuser{process.HostOf(w.node.API), "203.0.113.3", w.loud.Secret}
}

// round is one repetition of an abuse. It returns the status of each request, or what else became of it.
type round func(context.Context) []string

// stay is how long a connection is kept whose response is not read.
const stay = 3 * time.Second

// request returns the bytes of a request. call is its method and path.
func (a abuser) request(call, mediaType, body string) []byte {
	head := fmt.Sprintf("%s HTTP/1.1\r\nHost: %s\r\nX-Forwarded-For: %s\r\nContent-Type: %s\r\nContent-Length: %d\r\n", call, a.host, a.address, mediaType, len(body))
	if a.secret != "" {
		head += "Authorization: Bearer " + a.secret + "\r\n"
	}
	return []byte(head + "\r\n" + body)
}

func (a abuser) json(call, body string) []byte { return a.request(call, "application/json", body) }

// batch returns a batch of n calls, which are JSON objects.
func (a abuser) batch(n int, call func(i int) string) []byte {
	calls := make([]string, n)
	for i := range calls {
		calls[i] = call(i)
	}
	return a.json("POST /v1/batch", `{"calls":[`+strings.Join(calls, ",")+`]}`)
}

// send sends a request on each of n connections, and waits for the status.
func (a abuser) send(n int, request []byte) round { return a.connect(n, request, false) }

// leave sends bytes on each of n connections, and leaves these open without reading.
func (a abuser) leave(n int, request []byte) round { return a.connect(n, request, true) }

// dialing makes the abusers open connections one after another, as fast as one CPU can. A thousand goroutines that dial at once
// would delay the sale's clients in this process's own run queue, which says nothing about the node.
var dialing sync.Mutex

func (a abuser) connect(n int, request []byte, leave bool) round {
	return together(n, func(ctx context.Context) string {
		dialing.Lock()
		c, err := new(net.Dialer).DialContext(ctx, "tcp", a.host)
		dialing.Unlock()
		if err != nil {
			return "no connection"
		}
		defer c.Close()
		defer context.AfterFunc(ctx, func() { c.Close() })()
		_ = c.(*net.TCPConn).SetReadBuffer(4096) // so that an unread response stays in the node
		if leave {
			_ = c.SetWriteDeadline(time.Now().Add(stay))
		}
		_, _ = c.Write(request) // the node may respond without reading all
		if leave {
			wait(ctx, stay)
			return "left open"
		}
		line, _ := bufio.NewReaderSize(c, 64).ReadString('\n')
		if fields := strings.Fields(line); len(fields) > 1 {
			return fields[1]
		}
		return "closed"
	})
}

// floodSockets sends a frame 1,000 times on each of n websockets, and reads nothing.
func (a abuser) floodSockets(n int, frame string) round {
	return together(n, func(ctx context.Context) string {
		c, res, err := websocket.DefaultDialer.DialContext(ctx, "ws://"+a.host+"/v1/live", map[string][]string{"X-Forwarded-For": {a.address}})
		if err != nil {
			return "no websocket"
		}
		defer res.Body.Close()
		defer c.Close()
		_ = c.SetWriteDeadline(time.Now().Add(stay))
		for i := 0; i < 1000 && err == nil; i++ {
			err = c.WriteMessage(websocket.TextMessage, fmt.Appendf(nil, frame, i))
		}
		wait(ctx, stay)
		return "left open"
	})
}

func together(n int, do func(context.Context) string) round {
	return func(ctx context.Context) []string {
		results := make([]string, n)
		var all sync.WaitGroup
		for i := range results {
			all.Go(func() { results[i] = do(ctx) })
		}
		all.Wait()
		return results
	}
}

// inTurn returns a round of several steps.
func inTurn(steps ...round) round {
	return func(ctx context.Context) (results []string) {
		for _, step := range steps {
			results = append(results, step(ctx)...)
		}
		return results
	}
}

// fresh returns a round whose request differs each time.
func fresh(next func() round) round {
	return func(ctx context.Context) []string { return next()(ctx) }
}

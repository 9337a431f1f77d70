//go:build linux

package load

import (
	"bufio"
	"io"
	"net"
	"slices"
	"strings"
	"testing"
	"time"
)

func TestOnlyAHoldCountsAsAWin(t *testing.T) {
	const hold, script = "Content-Length: 22\r\n\r\n" + `{"seat_ids":["4","5"]}`, "$7\r\n1 2 4 5\r\n"
	for _, c := range []struct {
		read func(*bufio.Reader) (response, error)
		text string
		wins bool
	}{
		{readHold, "HTTP/1.1 201 Created\r\n" + hold, true},
		{readHold, "HTTP/1.1 409 Conflict\r\n" + hold, false},
		{readHold, "HTTP/1.1 201 Created\r\n\r\n", false},
		{readScriptReply, script, true},
		{readScriptReply, "$11\r\nunavailable\r\n", false},
		{readScriptReply, "-NOSCRIPT\r\n", false},
		{readReplicatedReply, script + ":1\r\n", true},
		{readReplicatedReply, script + ":0\r\n", false},
		{readReplicatedReply, script, false},
	} {
		in := bufio.NewReader(strings.NewReader(c.text))
		got, err := c.read(in)
		won := err == nil && got.refused == "" && slices.Equal(got.seats, []int{4, 5})
		if won != c.wins || in.Buffered() > 0 {
			t.Errorf("%q: got %+v, %v, with %d bytes left", c.text, got, err, in.Buffered())
		}
	}
}

// Ten claims are due almost at once, and one connection leads to a distant server. The last claim waits for all the others.
func TestLatencyIncludesTheWaitForAConnection(t *testing.T) {
	const claims, delay = 10, 5 * time.Millisecond
	echo, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer echo.Close()
	go func() {
		if conn, err := echo.Accept(); err == nil {
			_, _ = io.Copy(conn, conn)
			conn.Close()
		}
	}()
	addr, err := startRelay(t.Context(), echo.Addr().String(), delay)
	if err != nil {
		t.Fatal(err)
	}
	clients, err := seller{addrs: []string{addr}, read: readScriptReply}.connect(t.Context(), 1)
	if err != nil {
		t.Fatal(err)
	}
	_, latencies, err := clients.run(t.Context(), slices.Repeat([][]byte{[]byte("$7\r\n1 2 4 5\r\n")}, claims), 1_000_000, 0)
	if err != nil || len(latencies) != claims || latencies[claims-1] < (claims-1)*2*delay {
		t.Errorf("got %v, %v", latencies, err)
	}
}

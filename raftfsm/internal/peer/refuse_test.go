package peer

import (
	"bytes"
	"log/slog"
	"net"
	"strings"
	"testing"

	"go.uber.org/goleak"

	"github.com/usherhq/usher/raftfsm/testkit"
)

// Repeated refusals of a stranger are logged once, with its id, and those of every start or health check
// never.
func TestRefusedConnectionsInTheLog(t *testing.T) {
	defer goleak.VerifyNone(t)
	var out bytes.Buffer
	m := newTestMux(t, WithLogger(slog.New(slog.NewTextHandler(&out, nil))))
	self := m.identity()
	stranger := headerOf(&hello{route{kindRaft, 1}, Identity{Cluster: [16]byte{2}, Node: "n9"}, self.Node})
	early := headerOf(&hello{route{kindRaft, 1}, self, self.Node}) // the group is not open yet
	for range 20 {
		for _, head := range [][]byte{stranger, early, nil} {
			c, err := net.Dial("tcp", m.addr().String())
			if err != nil {
				t.Fatal(err)
			}
			if _, err := c.Write(head); err != nil {
				t.Fatal(err)
			}
			if head != nil {
				wantHangup(t, "a refused connection", c)
			}
			c.Close()
		}
	}
	testkit.Close(t, m) // waits for all connections
	if text := out.String(); strings.Count(text, "\n") != 1 || !strings.Contains(text, "level=WARN") || !strings.Contains(text, "peer=n9") {
		t.Errorf("want one line about n9, got:\n%s", text)
	}
}

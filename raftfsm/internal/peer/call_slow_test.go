//go:build slow

package peer

import (
	"context"
	"errors"
	"net"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/usherhq/usher/raftfsm/testkit"
)

// TestPeerSilent: if a peer accepts calls and sends nothing, its connection is closed long before the calls'
// deadlines. A peer that is only slow keeps its connection.
func TestPeerSilent(t *testing.T) {
	defer goleak.VerifyNone(t)
	soon := func(p *Calls) {
		p.quiet = 100 * time.Millisecond
		p.silence = 400 * time.Millisecond
	}
	a := testCalls(t, soon)
	b := testCalls(t)
	proxy := testkit.NewProxy(t)
	defer b.end(t)
	defer a.end(t)
	defer proxy.Close()
	proxy.Lead(b.id())
	a.mux.dial = func(ctx context.Context, _ string) (net.Conn, error) { return DialTCP(ctx, proxy.Addr()) }
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	slow, leave := context.WithTimeout(ctx, time.Second)
	defer leave()
	if _, err := a.Call(slow, b.id(), callWait, nil); !errors.Is(err, ErrBroken) || !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("a slow peer: %v", err)
	}
	proxy.Mute()
	if _, err := a.Call(ctx, b.id(), callEcho, nil); !errors.Is(err, errSilent) || !errors.Is(err, ErrBroken) {
		t.Errorf("a silent peer: %v", err)
	}
}

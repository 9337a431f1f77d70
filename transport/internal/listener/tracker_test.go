package listener

import (
	"net"
	"net/netip"
	"testing"
	"testing/synctest"
	"time"
)

// fakeConn is a connection that only has a peer.
type fakeConn struct {
	net.Conn
	peer   string
	closed bool
}

func (c *fakeConn) RemoteAddr() net.Addr {
	return net.TCPAddrFromAddrPort(netip.MustParseAddrPort(c.peer + ":1"))
}

func (c *fakeConn) Close() error {
	c.closed = true
	return nil
}

func open(t *Tracker, peer string, n int, busy bool) (all []*fakeConn) {
	for range n {
		c := &fakeConn{peer: peer}
		t.Opened(c)
		t.SetBusy(c, busy)
		all = append(all, c)
	}
	return all
}

func isClosed(all []*fakeConn) (n int) {
	for _, c := range all {
		if c.closed {
			n++
		}
	}
	return n
}

func TestShedBeginsWithTheAddressThatHasMost(t *testing.T) {
	for _, x := range []struct {
		name, peer   string
		busy         bool
		many, others int // that are closed
	}{
		{"idle", "203.0.113.1", false, 3, 0},
		{"sending slowly", "203.0.113.1", true, 3, 0},
		{"an idle proxy", "10.0.0.1", false, 3, 0},
		{"a busy proxy", "10.0.0.1", true, 0, 2},
		{"a busy trusted proxy", "198.51.100.1", true, 0, 2},
	} {
		synctest.Test(t, func(t *testing.T) {
			tracker := &Tracker{Proxies: []netip.Prefix{netip.MustParsePrefix("198.51.100.0/24")}}
			others, many := open(tracker, "203.0.113.2", 2, false), open(tracker, x.peer, 30, x.busy)
			working := open(tracker, "203.0.113.3", 2, true)
			tracker.sweep()
			time.Sleep(minIdle)
			working = append(working, open(tracker, "203.0.113.3", 1, false)...) // has just connected
			tracker.Shed()
			if isClosed(many) != x.many || isClosed(others) != x.others || isClosed(working) > 0 {
				t.Errorf("%s: closed %d of its connections, %d idle ones of others, and %d in use", x.name, isClosed(many), isClosed(others), isClosed(working))
			}
		})
	}
}

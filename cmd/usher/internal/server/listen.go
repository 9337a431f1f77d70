package server

import (
	"context"
	"fmt"
	"net"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/system"
	"github.com/usherhq/usher/raftfsm/syserr"
)

// IsLoopback reports whether only this machine can reach an address. A name other than
// localhost counts as reachable from elsewhere.
func IsLoopback(addr string) (bool, error) {
	host, _, err := net.SplitHostPort(addr)
	if err != nil {
		return false, fmt.Errorf("address %q: want HOST:PORT", addr)
	}
	if host == "localhost" {
		return true, nil
	}
	ip := net.ParseIP(host)
	return ip != nil && ip.IsLoopback(), nil
}

// portTimeout is how long a port may take to become free. After kill -9 the kernel releases the process's memory before
// its ports, so a node that is started right away finds them taken.
const portTimeout = 2 * time.Second

func listen(what, addr string, timeout time.Duration) (net.Listener, error) {
	if _, _, err := net.SplitHostPort(addr); err != nil {
		return nil, fmt.Errorf("%s: address %q: want HOST:PORT", what, addr)
	}
	ln, err := listenTCP(addr)
	for end := time.Now().Add(timeout); syserr.AddrInUse(err) && time.Now().Before(end); {
		time.Sleep(10 * time.Millisecond)
		ln, err = listenTCP(addr)
	}
	if syserr.AddrInUse(err) {
		return nil, fmt.Errorf("%s: %s is in use by another process", what, addr)
	}
	if syserr.AccessDenied(err) {
		return nil, fmt.Errorf("%s: this user may not open the port of %s: %s", what, addr, system.PortDenied)
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", what, err)
	}
	return ln, nil
}

// ListenAdmin opens the operations listener, or returns nil for "" and "off".
func ListenAdmin(addr string, say func(string)) (net.Listener, error) {
	if addr == "" || addr == "off" {
		return nil, nil
	}
	return ListenNear("--admin-listen", addr, defaultAdmin, say)
}

const defaultAdmin = "127.0.0.1:9090"

// ListenNear opens addr. If that fails and addr is only the default, it takes any free port, so that a demo can run beside a server.
func ListenNear(what, addr, defaultAddr string, say func(string)) (net.Listener, error) {
	ln, err := listen(what, addr, 0)
	if err == nil || addr != defaultAddr {
		return ln, err
	}
	say(addr + " is taken, so another port was chosen")
	return listen(what, "127.0.0.1:0", 0)
}

// URLOf returns the URL of a listener for callers on this machine.
func URLOf(ln net.Listener) string {
	addr := ln.Addr().(*net.TCPAddr)
	host := addr.IP.String()
	if addr.IP.IsUnspecified() {
		host = "127.0.0.1"
	}
	return "http://" + net.JoinHostPort(host, fmt.Sprint(addr.Port)) + "/"
}

func CloseListeners(all ...net.Listener) {
	for _, ln := range all {
		if ln != nil {
			_ = ln.Close() // no connection was accepted
		}
	}
}

// listenTCP opens a listener that sends keep-alive probes only after a minute of silence, so healthy websockets, which are pinged
// more often, get none. Go's default would probe every idle client every 15 s.
func listenTCP(addr string) (net.Listener, error) {
	c := net.ListenConfig{KeepAliveConfig: net.KeepAliveConfig{Enable: true, Idle: time.Minute}}
	return c.Listen(context.Background(), "tcp", addr)
}

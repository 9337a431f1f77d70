package peer

import (
	"context"
	"errors"
	"fmt"
	"net"
	"time"
)

var errNotLoopback = errors.New("without TLS, other nodes can connect only over loopback")

// Listen listens for peers. plain means without TLS, which is allowed on loopback only.
func Listen(addr string, plain bool) (net.Listener, error) {
	if plain {
		return listenPlain(addr, false)
	}
	return net.Listen("tcp", addr)
}

// listenPlain refuses every address but loopback, because anyone who can connect can commit a claim. Only tests set anywhere.
func listenPlain(addr string, anywhere bool) (net.Listener, error) {
	tcp, err := net.ResolveTCPAddr("tcp", addr)
	if err != nil {
		return nil, err
	}
	if !anywhere && !tcp.IP.IsLoopback() {
		return nil, fmt.Errorf("%w: %s is not a loopback address", errNotLoopback, addr)
	}
	return net.ListenTCP("tcp", tcp)
}

type DialFunc func(ctx context.Context, addr string) (net.Conn, error)

// DialTCP is the DialFunc for host:port. Its keep-alives detect a peer that lost its power within half a
// minute.
func DialTCP(ctx context.Context, addr string) (net.Conn, error) {
	d := net.Dialer{KeepAliveConfig: net.KeepAliveConfig{Enable: true, Idle: 10 * time.Second, Interval: 5 * time.Second, Count: 4}}
	return d.DialContext(ctx, "tcp", addr)
}

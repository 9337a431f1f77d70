package proxy

import (
	"net"
	"testing"
)

func noHeader(string) []string { return nil }

// nginx with nothing but proxy_pass adds no header, and sends the upstream's address as Host.
func TestHTTP10IsNotLocal(t *testing.T) {
	r := request("127.0.0.1:5000")
	r.Proto = "HTTP/1.0"
	if IsLocal(r) {
		t.Error("it is local")
	}
}

func TestUnixSocketIsLocalWithoutAProxy(t *testing.T) {
	socket := &net.UnixAddr{Name: "usher.sock", Net: "unix"}
	if !ArrivalOn(socket, socket, "localhost").IsLocal(noHeader) || ArrivalOn(socket, socket, "shop.example").IsLocal(noHeader) {
		t.Error("only the request for localhost should be local")
	}
}

func TestLocalityOfAClaimDoesNotAllocate(t *testing.T) {
	own := peerOf("127.0.0.1:8080")
	for _, peer := range []net.Addr{peerOf("127.0.0.1:5000"), peerOf("192.0.2.8:5000")} {
		for _, host := range []string{"127.0.0.1:8080", "localhost", "[::1]:8080"} {
			if n := testing.AllocsPerRun(10, func() { ArrivalOn(peer, own, host).IsLocal(noHeader) }); n > 0 {
				t.Errorf("%v at %s: %v allocations", peer, host, n)
			}
		}
	}
}

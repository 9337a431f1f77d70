//go:build !windows

package sockuser

import (
	"errors"
	"net"
	"net/netip"
	"os"
	"strings"
	"testing"
)

func TestOwnConnectionPassesUntilItIsClosed(t *testing.T) {
	for _, address := range []string{"127.0.0.1:0", ":0"} { // the second is a dual-stack socket, whose peers are IPv4-mapped
		l, err := net.Listen("tcp", address)
		if err != nil {
			t.Fatal(err)
		}
		defer l.Close()
		client, err := net.DialTCP("tcp", nil, &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1), Port: l.Addr().(*net.TCPAddr).Port})
		if err != nil {
			t.Fatal(err)
		}
		accepted, err := l.Accept()
		if err != nil {
			t.Fatal(err)
		}
		defer accepted.Close()
		from := accepted.RemoteAddr().(*net.TCPAddr).AddrPort()
		to := accepted.LocalAddr().(*net.TCPAddr).AddrPort()
		if err := Check(from, to); err != nil {
			t.Errorf("%s: %v", address, err)
		}

		// Linux lists the closed socket as root's, and the server's own end is still open.
		client.Close()
		if err := Check(from, to); !errors.Is(err, ErrUnknown) {
			t.Errorf("%s, closed: %v", address, err)
		}
	}
}

func TestOnlyOwnUserAndRootPass(t *testing.T) {
	own := os.Geteuid()
	for uid, want := range map[int]error{0: nil, own: nil, own + 1: ErrOtherUser} {
		if got := checkUID(uid); got != want {
			t.Errorf("uid %d: %v, want %v", uid, got, want)
		}
	}
}

func between(client, server string) connection {
	return connection{netip.MustParseAddrPort(client), netip.MustParseAddrPort(server)}
}

// In both tables, user 1000 serves port 9090, and user 1001 calls it from port 40000.
func TestTablesGiveTheClientsUser(t *testing.T) {
	const proc = `  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode
   0: 0100007F:2382 0100007F:9C40 01 00000000:00000000 00:00000000 00000000  1000        0 71 1
   1: 0200007F:9C40 0100007F:2382 01 00000000:00000000 00:00000000 00000000     0        0 72 1
   2: 0100007F:9C40 0100007F:0016 01 00000000:00000000 00:00000000 00000000     0        0 73 1
   3: 0000000000000000FFFF00000100007F:9C40 0000000000000000FFFF00000100007F:2382 01 00000000:00000000 00:00000000 00000000  1001 0 74 1
   4: 00000000000000000000000001000000:9C40 00000000000000000000000001000000:2382 01 00000000:00000000 00:00000000 00000000  1001 0 75 1
   5: 0100007F:9C41 0100007F:2382 05 00000000:00000000 00:00000000 00000000     0        0 0 1
`
	const lsof = "p10\nu1000\nf7\nn127.0.0.1:9090->127.0.0.1:40000\nf8\nn127.0.0.1:9090->127.0.0.1:40001\n" +
		"p11\nu1001\nf3\nn127.0.0.1:40000->127.0.0.1:9090\nf4\nn[::1]:40000->[::1]:9090\n"
	for name, userOf := range map[string]func(connection) (int, error){
		"proc": func(c connection) (int, error) { return c.userInProc(strings.NewReader(proc)) },
		"lsof": func(c connection) (int, error) { return c.userInLsof(lsof) },
	} {
		for _, c := range []connection{between("127.0.0.1:40000", "127.0.0.1:9090"), between("[::1]:40000", "[::1]:9090")} {
			if uid, err := userOf(c); uid != 1001 || err != nil {
				t.Errorf("%s, %v: uid %d, %v", name, c, uid, err)
			}
		}
		if uid, err := userOf(between("127.0.0.1:40001", "127.0.0.1:9090")); !errors.Is(err, ErrUnknown) {
			t.Errorf("%s, a closed socket: uid %d, %v", name, uid, err)
		}
	}
}

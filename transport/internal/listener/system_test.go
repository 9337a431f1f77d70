package listener

import (
	"net"
	"runtime"
	"testing"
	"time"
)

// connectedPair returns both ends of a connection on loopback.
func connectedPair(t *testing.T) (client, server *net.TCPConn) {
	l, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	client, err = net.DialTCP("tcp", nil, l.Addr().(*net.TCPAddr))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { client.Close() })
	server, err = l.AcceptTCP()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { server.Close() })
	return client, server
}

func awaitHangUp(t *testing.T, gone func(net.Conn) bool, c net.Conn) {
	t.Helper()
	for end := time.Now().Add(20 * time.Second); !gone(c); time.Sleep(time.Millisecond) {
		if time.Now().After(end) {
			t.Fatal("the hang-up was not noticed")
		}
	}
}

// testHangUps checks that gone notices each way to hang up, and that it neither takes input for one nor consumes it.
func testHangUps(t *testing.T, gone func(net.Conn) bool) {
	for name, hangUp := range map[string]func(*net.TCPConn){
		"close":      func(c *net.TCPConn) { c.Close() },
		"half close": func(c *net.TCPConn) { c.CloseWrite() },
		"reset":      func(c *net.TCPConn) { c.SetLinger(0); c.Close() },
	} {
		t.Run(name, func(t *testing.T) {
			client, server := connectedPair(t)
			client.Write([]byte("ab"))
			for _, want := range "ab" { // the second byte is there once the first has been read
				if gone(server) {
					t.Fatal("a client that sends counts as gone")
				}
				var got [1]byte
				if _, err := server.Read(got[:]); err != nil || rune(got[0]) != want {
					t.Fatalf("read %q, %v; want %q", got, err, want)
				}
			}
			if gone(server) {
				t.Fatal("a silent client counts as gone")
			}
			hangUp(client)
			awaitHangUp(t, gone, server)
		})
	}
}

func TestHangUps(t *testing.T) { testHangUps(t, hungUp) }

// A client of TLS sends an alert before it hangs up.
func TestHangUpAfterUnreadBytes(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("the documentation of WSAPoll does not say whether it reports a hang-up before the input is read")
	}
	client, server := connectedPair(t)
	client.Write([]byte("bye"))
	client.Close()
	awaitHangUp(t, hungUp, server)
}

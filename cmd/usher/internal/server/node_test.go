package server

import (
	"net"
	"testing"
)

// TestAddresses checks the line that scripts read.
func TestAddresses(t *testing.T) {
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer ln.Close()
	url := "http://" + ln.Addr().String() + "/"
	n := Site{Listener: ln}
	if got := n.Addresses(); got != url {
		t.Errorf("one listener: %s", got)
	}
	n.Operators = ln
	if got := n.Addresses(); got != url+" (operations "+url+")" {
		t.Errorf("two listeners: %s", got)
	}
}

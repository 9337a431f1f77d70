package testkit

import (
	"net"
	"testing"
)

// TestReserved: a program that names the reserved port can listen on it repeatedly. Otherwise nothing listens
// there.
func TestReserved(t *testing.T) {
	checkReserved(t, ReservePort(t))
	addr, free, err := reserveLow()
	if err != nil {
		t.Fatal(err)
	}
	defer free()
	checkReserved(t, addr)
}

func checkReserved(t *testing.T, addr string) {
	for range 2 {
		ln, err := net.Listen("tcp", addr)
		if err != nil {
			t.Fatal(err)
		}
		c, err := net.Dial("tcp", addr)
		if err != nil {
			t.Fatal(err)
		}
		if err := c.Close(); err != nil {
			t.Error(err)
		}
		if err := ln.Close(); err != nil {
			t.Error(err)
		}
	}
	if c, err := net.Dial("tcp", addr); err == nil {
		t.Errorf("somebody listens: %v", c.RemoteAddr())
	}
}

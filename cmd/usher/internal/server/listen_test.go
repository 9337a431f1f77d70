package server

import (
	"errors"
	"net"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/usherhq/usher/raftfsm/testkit"
)

// The port of a killed node stays in use for a moment. The next node waits for it, but not forever.
func TestListenWaitsForThePortOfTheDead(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		addr := testkit.ReservePort(t) // so that no other process takes the port when it is free
		before, err := net.Listen("tcp", addr)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := listen("--listen", addr, portTimeout); err == nil || !strings.Contains(err.Error(), "--listen: "+addr+" is in use") {
			t.Errorf("a port that stays in use: %v", err)
		}
		got := make(chan error)
		go func() {
			ln, err := listen("--listen", addr, portTimeout)
			if err == nil {
				err = ln.Close()
			}
			got <- err
		}()
		synctest.Wait() // listen has tried once, and sleeps
		if err := errors.Join(before.Close(), <-got); err != nil {
			t.Errorf("a port that came free: %v", err)
		}
	})
}

//go:build linux

package main

import (
	"fmt"
	"net"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/usherhq/usher/transport/client"
)

// TestRestore lets a restore lose one sale and one cancellation. Money and goods must agree again, also after a later cancellation.
func TestRestore(t *testing.T) {
	usher := usherCommand(t)
	backup := filepath.Join(t.TempDir(), "backup")
	admin := freeAddress()
	run := func(args ...string) {
		t.Helper()
		if out, err := exec.Command(usher, args...).CombinedOutput(); err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
	}
	s := new(services)
	s.bankURL, _ = serve(t, build(t, "bank"))
	serveFrom := func(data string) (kill func()) {
		s.usherURL, kill = serve(t, usher, "serve", "--data", data, "--groups", "1", "--admin-listen", admin, "--log-level", "error")
		s.usher = must(client.New(client.Config{Server: s.usherURL}))
		return kill
	}
	killUsher := serveFrom(t.TempDir())
	w := s.newWorld(t, build(t, "."), sqlite(t))
	w.createStock(longHold, 4)
	shop := w.startShop(trap{})
	wantOrders := func(confirmed, refunded int) {
		t.Helper()
		want := map[string]int{"confirmed": confirmed}
		if refunded > 0 {
			want["refunded"] = refunded
		}
		if err := w.settle(shop, want); err != nil {
			t.Fatal(err)
		}
	}

	for i := range 3 {
		shop.order(fmt.Sprint(i), "visa")
		wantOrders(i+1, 0)
	}
	run("backup", "--out", backup, "--admin", admin)
	w.cancel()
	shop.order("lost", "visa")
	wantOrders(3, 1)

	shop.kill()
	killUsher()
	restored := filepath.Join(t.TempDir(), "restored")
	run("restore", "--replace", "--file", backup, "--data", restored)
	serveFrom(restored)
	shop = w.startShop(trap{})
	wantOrders(2, 2)
	w.cancel()
	wantOrders(1, 3)
}

func freeAddress() string {
	listener := must(net.Listen("tcp", "127.0.0.1:0"))
	defer listener.Close()
	return listener.Addr().String()
}

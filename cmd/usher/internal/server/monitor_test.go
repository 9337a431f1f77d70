package server

import (
	"log/slog"
	"net/http"
	"testing"
)

// TestMonitorHasProbesOnly: while the engine starts too, probes are answered, and nothing else is.
func TestMonitorHasProbesOnly(t *testing.T) {
	m, err := openMonitor("127.0.0.1:0", slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := m.close(); err != nil {
			t.Error(err)
		}
	})
	for path, want := range map[string]int{"/livez": 200, "/readyz": 503, "/metrics": 503, "/docs": 404, "/backup": 404} {
		res, err := http.Get("http://" + m.ln.Addr().String() + path)
		if err != nil {
			t.Fatal(err)
		}
		res.Body.Close()
		if res.StatusCode != want {
			t.Errorf("%s: %s, want %d", path, res.Status, want)
		}
	}
}

// Connections are limited, so none may stay idle.
func TestMonitorKeepsNoConnection(t *testing.T) {
	m, err := openMonitor("127.0.0.1:0", slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	defer m.close()
	res, err := http.Get(URLOf(m.ln) + "/livez")
	if err != nil {
		t.Fatal(err)
	}
	res.Body.Close()
	if !res.Close {
		t.Error("the connection stays open")
	}
}

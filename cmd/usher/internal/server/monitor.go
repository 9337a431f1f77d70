package server

import (
	"errors"
	"log/slog"
	"net"
	"net/http"
	"sync/atomic"
	"time"

	"golang.org/x/net/netutil"

	"github.com/usherhq/usher/transport"
)

// maxMonitorConns bounds the connections of the monitoring listener. They count against the open files that the node reserves for
// itself.
const maxMonitorConns = 256

// monitor serves probes and metrics on --monitor-listen, from before the engine starts until after it has
// stopped. A nil monitor does nothing.
type monitor struct {
	ln      net.Listener
	server  *http.Server
	handler atomic.Pointer[http.Handler]
	why     atomic.Pointer[string] // the response to probes while there is no engine
	ended   chan struct{}
}

// openMonitor returns nil if addr is "" or "off". Until serveFrom is called, probes are told that the server is not ready.
func openMonitor(addr string, log *slog.Logger) (*monitor, error) {
	if addr == "" || addr == "off" {
		return nil, nil
	}
	ln, err := listen("--monitor-listen", addr, portTimeout)
	if err != nil {
		return nil, err
	}
	m := &monitor{ln: ln, ended: make(chan struct{})}

	m.note("starting")
	_, starting := transport.Starting(func() string { return *m.why.Load() })
	probes := http.NewServeMux()
	for _, path := range []string{"/livez", "/readyz", "/metrics"} {
		probes.Handle(path, starting)
	}
	var untilStarted http.Handler = probes
	m.handler.Store(&untilStarted)
	m.server = &http.Server{
		Handler:           http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { (*m.handler.Load()).ServeHTTP(w, r) }),
		ReadHeaderTimeout: 3 * time.Second, ReadTimeout: 10 * time.Second, WriteTimeout: 30 * time.Second, MaxHeaderBytes: 16 << 10,
		ErrorLog: slog.NewLogLogger(log.Handler(), slog.LevelDebug),
	}
	m.server.SetKeepAlivesEnabled(false) // idle connections would keep probes out
	go m.serve(log)
	return m, nil
}

func (m *monitor) serve(log *slog.Logger) {
	defer close(m.ended)
	if err := m.server.Serve(netutil.LimitListener(retrying(m.ln, log), maxMonitorConns)); !errors.Is(err, http.ErrServerClosed) {
		log.Error("usher: the monitoring listener has failed: restart the node", "monitor_listen", m.ln.Addr().String(), "err", err)
	}
}

func (m *monitor) note(why string) {
	if m != nil {
		m.why.Store(&why)
	}
}

func (m *monitor) serveFrom(s servable) {
	if m != nil {
		h := s.MonitorHandler()
		m.handler.Store(&h)
	}
}

func (m *monitor) close() error {
	if m == nil {
		return nil
	}
	err := m.server.Close()
	<-m.ended
	return err
}

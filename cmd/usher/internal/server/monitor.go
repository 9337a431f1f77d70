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
	handler atomic.Pointer[http.Handler] // replaced by serveFrom once the real server exists
	why     atomic.Pointer[string]       // the response to probes while there is no engine
	ended   chan struct{}                // closed when serve has returned
}

// openMonitor starts to serve on addr, with responses that say that the server is starting. It returns nil if addr is "" or "off".
func openMonitor(addr string, log *slog.Logger) (*monitor, error) {
	if addr == "" || addr == "off" {
		return nil, nil
	}
	ln, err := listen("--monitor-listen", addr, portTimeout)
	if err != nil {
		return nil, err
	}
	m := &monitor{ln: ln, ended: make(chan struct{})}

	// Until serveFrom is called, a placeholder handler from transport.Starting answers the probes. It reports that the server is not
	// ready, with the reason in m.why.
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

// note sets the reason that probes are given while the engine is starting.
func (m *monitor) note(why string) {
	if m != nil {
		m.why.Store(&why)
	}
}

// serveFrom replaces the placeholder handler. From now on, s answers the probes and serves the metrics.
func (m *monitor) serveFrom(s *transport.Server) {
	if m != nil {
		h := s.MonitorHandler()
		m.handler.Store(&h)
	}
}

// close ends all connections at once.
func (m *monitor) close() error {
	if m == nil {
		return nil
	}
	err := m.server.Close()
	<-m.ended
	return err
}

package server

import (
	"context"
	"crypto/tls"
	"errors"
	"log/slog"
	"net"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/usherhq/usher/transport"
)

// A node of a new cluster may wait a long time for its peers before its engine runs. This file answers requests in the meantime,
// with a 503 that says why. Temporary HTTP servers borrow the node's listeners, and give them back still open.

// starting is the set of temporary servers.
type starting struct {
	why     atomic.Pointer[string] // the reason that the responses give
	servers []*http.Server
	lent    []*lentListener // lent[i] is the listener of servers[i]
	done    chan error      // receives the result of each server's Serve
}

// serveStarting starts a temporary server on each listener that is not nil. If secure is not nil, main and api use HTTPS.
func serveStarting(log *slog.Logger, secure *tls.Config, main, api, ops net.Listener) *starting {
	l := &starting{done: make(chan error, 3)}
	l.note("starting")
	apiHandler, opsHandler := transport.Starting(func() string { return *l.why.Load() })
	for _, port := range []struct {
		ln      net.Listener
		handler http.Handler
		secure  *tls.Config
	}{{main, apiHandler, secure}, {api, apiHandler, secure}, {ops, opsHandler, nil}} {
		if port.ln == nil {
			continue
		}
		lent := &lentListener{Listener: port.ln}
		server := &http.Server{Handler: port.handler, ReadHeaderTimeout: 3 * time.Second, IdleTimeout: 5 * time.Second, WriteTimeout: 5 * time.Second, MaxHeaderBytes: 16 << 10}
		server.SetKeepAlivesEnabled(false) // the next server cannot take over connections
		l.lent = append(l.lent, lent)
		l.servers = append(l.servers, server)
		ln := retrying(lent, log)
		if port.secure != nil {
			ln = tls.NewListener(ln, port.secure)
		}
		go func() { l.done <- server.Serve(ln) }()
	}
	return l
}

// note sets the reason that the responses give.
func (l *starting) note(why string) { l.why.Store(&why) }

// close stops serving and leaves the listeners open for the next server.
func (l *starting) close() error {
	var errs []error
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()

	// Stop the servers one at a time. Giving a listener back makes its Serve return, and Shutdown then waits for the requests in
	// flight.
	for i, s := range l.servers {
		l.lent[i].giveBack()
		err := <-l.done
		stoppedAsAsked := errors.Is(err, errGivenBack) || errors.Is(err, http.ErrServerClosed)
		if err != nil && !stoppedAsAsked {
			errs = append(errs, err)
		}
		errs = append(errs, s.Shutdown(ctx))
	}
	for _, lent := range l.lent {
		errs = append(errs, lent.rearm())
	}
	return errors.Join(errs...)
}

var errGivenBack = errors.New("the listener was given back")

// lentListener can be closed without closing the listener below it.
type lentListener struct {
	net.Listener
	given atomic.Bool
}

// Accept fails once the listener was given back.
func (l *lentListener) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	if l.given.Load() {
		if err == nil {
			_ = c.Close() // the caller has to try again
		}
		return nil, errGivenBack
	}
	return c, err
}

// Close leaves the listener open.
func (l *lentListener) Close() error { return nil }

func (l *lentListener) deadline(t time.Time) error {
	if d, ok := l.Listener.(interface{ SetDeadline(time.Time) error }); ok {
		return d.SetDeadline(t)
	}
	return nil
}

// giveBack makes the current and all later calls of Accept fail, without closing the listener.
func (l *lentListener) giveBack() {
	l.given.Store(true)
	_ = l.deadline(time.Unix(1, 0)) // a past deadline unblocks Accept; it cannot fail for a TCP listener
}

// rearm removes the deadline that giveBack has set, so that the next server can accept connections.
func (l *lentListener) rearm() error { return l.deadline(time.Time{}) }

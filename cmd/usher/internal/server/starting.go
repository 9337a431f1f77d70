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

// starting is a set of temporary servers that respond with a 503 while a node of a new cluster waits for its peers. They borrow
// the node's listeners, and give them back still open.
type starting struct {
	why     atomic.Pointer[string]
	servers []*http.Server
	lent    []*lentListener // lent[i] is the listener of servers[i]
	done    chan error
}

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

func (l *starting) note(why string) { l.why.Store(&why) }

func (l *starting) close() error {
	var errs []error
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()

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

func (l *lentListener) Close() error { return nil }

func (l *lentListener) deadline(t time.Time) error {
	if d, ok := l.Listener.(interface{ SetDeadline(time.Time) error }); ok {
		return d.SetDeadline(t)
	}
	return nil
}

func (l *lentListener) giveBack() {
	l.given.Store(true)
	_ = l.deadline(time.Unix(1, 0)) // a past deadline unblocks Accept; it cannot fail for a TCP listener
}

func (l *lentListener) rearm() error { return l.deadline(time.Time{}) }

package transport

import (
	"context"
	"net/http"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/calls"
	"github.com/usherhq/usher/transport/internal/dispatch"
)

// Handler serves the API and the page. Without a page it serves the documentation at /docs.
//
// Each call in a websocket or a batch passes the handler of your [http.Server] as a request of its own, so it reaches only the paths
// that your router and middleware allow: see Config.DirectCalls. For seat maps alone, mount [Server.MapHandler] instead.
func (s *Server) Handler() http.Handler { return mounted{s} }

// mounted is comparable, unlike a function, so a router can be asked whether a path leads to it.
type mounted struct{ server *Server }

func (m mounted) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if calls.ServePassing(w, r, m) {
		return
	}
	s := m.server
	c := newHTTPConn(w, r, s.authenticate)
	carriesCalls := r.URL.Path == livePath || r.URL.Path == calls.BatchPath
	if carriesCalls && !s.directCalls {
		c.mount = calls.MountOf(r, m) // now, while r has the router's pattern
	}
	s.serveConn(c)
}

func mountOf(r *dispatch.Request) *calls.Mount {
	if c, ok := r.Conn.(*httpConn); ok {
		return c.mount
	}
	return nil
}

// gatewayBatchRoute forwards a batch unread, unless its calls must pass an application's server first. Those are forwarded one by one.
func (s *Server) gatewayBatchRoute() dispatch.Route {
	forwarder := s.forwarder()
	s.calls.BatchCaller = func(r *dispatch.Request) context.Context {
		caller := r.Caller
		if caller.Name == "" { // otherwise another gateway has described the client already
			client := forwarder.Client(r)
			caller.Name = client.Encode()
		}
		return engine.WithCaller(r.Context(), caller)
	}
	unpacked := s.calls.BatchRoute()
	unread := forwarder.Routes([]dispatch.Route{unpacked})[0]
	return unpacked.Relayed(func(r *dispatch.Request) (dispatch.Response, error) {
		if mountOf(r) != nil {
			return unpacked.Handle(r)
		}
		return unread.Handle(r)
	})
}

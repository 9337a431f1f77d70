package cluster

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"net/http"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/engine"
)

// This file plays the load balancer in front of usher demo's three nodes. It sends all clients to one node and not to all three,
// because each node's heat map counts only the claims that it serves, and the visitor's map should show those of the whole crowd.

// Serving returns the node that clients use now.
func (c *Cluster) Serving() *Endpoint { return c.serving.Load() }

// Engine returns the engine of the node that clients use now.
func (c *Cluster) Engine() *engine.Engine { return c.Serving().Engine }

// PreferFollower sends new clients to a node that is up and does not lead the given Raft group, if there is one. Those clients then
// stay connected when the leader is stopped.
func (c *Cluster) PreferFollower(group int) {
	c.faults.Lock()
	defer c.faults.Unlock()
	for _, n := range c.Status(group) {
		if n.State == Up && !n.Leads {
			c.serving.Store(n.Endpoint)
			return
		}
	}
}

// retryEvery is the pause between the attempts of Retry. The engine itself waits out elections.
const retryEvery = 20 * time.Millisecond

// Retry makes an idempotent call on the serving node. As a shop would, it repeats the call after each outage, until ctx ends.
//
// The end of ctx does not interrupt an attempt, so that the caller always learns its result. The call therefore gets node.Reachable
// instead of ctx. That context ends when the node is stopped or cut off.
func Retry[T any](ctx context.Context, c *Cluster, call func(context.Context, *engine.Engine) (T, error)) (T, error) {
	for {
		node := c.Serving()
		result, err := call(node.Reachable, node.Engine)
		if !IsOutage(err) || c.ctx.Err() != nil {
			return result, err
		}
		if !cli.Sleep(ctx, retryEvery) {
			return result, err
		}
	}
}

// Handler serves the API and the pages.
func (c *Cluster) Handler() http.Handler {
	return c.balance(func(node *Endpoint) http.Handler { return node.Handler() })
}

// OpsHandler serves the operations listener.
func (c *Cluster) OpsHandler() http.Handler {
	return c.balance(func(node *Endpoint) http.Handler { return node.OpsHandler() })
}

// balance passes each request to the serving node. If that node goes down, its requests and websockets lose their connections.
func (c *Cluster) balance(handlerOf func(*Endpoint) http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		node := c.Serving()
		if conn, ok := r.Context().Value(connKey{}).(net.Conn); ok {
			// Close the client's connection when the node becomes unreachable. For a plain request, this arrangement is cancelled when
			// the handler returns. For a websocket it stays, because the websocket remains open after its handler has returned.
			cancelClosing := context.AfterFunc(node.Reachable, func() { _ = conn.Close() }) // the client may have closed it
			if r.Header.Get("Upgrade") == "" {
				defer cancelClosing()
			}
		}
		handlerOf(node).ServeHTTP(w, r)
	})
}

// connKey is the context key under which Serve stores a request's connection, for balance.
type connKey struct{}

// Serve serves h, which includes Handler or OpsHandler, until ctx ends. It closes ln.
func (c *Cluster) Serve(ctx context.Context, ln net.Listener, h http.Handler) error {
	server := &http.Server{
		Handler:           h,
		ReadHeaderTimeout: 10 * time.Second,
		IdleTimeout:       75 * time.Second,
		MaxHeaderBytes:    64 << 10,
		ErrorLog:          slog.NewLogLogger(c.cfg.Log.Handler(), slog.LevelDebug),
		ConnContext: func(ctx context.Context, conn net.Conn) context.Context {
			return context.WithValue(ctx, connKey{}, conn)
		},
	}
	defer context.AfterFunc(ctx, func() { _ = server.Close() })() // Serve returns the listener's errors
	if err := server.Serve(ln); !errors.Is(err, http.ErrServerClosed) {
		return err
	}
	return nil
}

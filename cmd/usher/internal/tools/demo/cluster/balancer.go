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
	"github.com/usherhq/usher/internal/fastpath"
)

// The load balancer sends all clients to one node, because a node's heat map counts only the claims that it serves, and the
// visitor's map should show those of the whole crowd.

func (c *Cluster) Serving() *Endpoint { return c.serving.Load() }

func (c *Cluster) Engine() *engine.Engine { return c.Serving().Engine }

// PreferFollower sends new clients to a follower of the group, if one is up, so that they stay connected when the leader is stopped.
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

// retryEvery can be short, because the engine itself waits out elections.
const retryEvery = 20 * time.Millisecond

// Retry makes an idempotent call on the serving node, and retries it after each outage until ctx ends. The call gets
// node.Reachable instead of ctx, so that the caller always learns an attempt's result.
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

func (c *Cluster) Handler() http.Handler {
	return c.balance(func(node *Endpoint) http.Handler { return node.Handler() })
}

func (c *Cluster) OpsHandler() http.Handler {
	return c.balance(func(node *Endpoint) http.Handler { return node.OpsHandler() })
}

// balance passes each request to the serving node. If that node goes down, its requests and websockets lose their connections.
func (c *Cluster) balance(handlerOf func(*Endpoint) http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		node := c.Serving()
		if conn, ok := r.Context().Value(connKey{}).(net.Conn); ok {
			// A websocket outlives its handler, so only a plain request cancels the closing.
			cancelClosing := context.AfterFunc(node.Reachable, func() { _ = conn.Close() })
			if r.Header.Get("Upgrade") == "" {
				defer cancelClosing()
			}
		}
		handlerOf(node).ServeHTTP(w, r)
	})
}

type connKey struct{}

// Serve closes ln. h must include Handler or OpsHandler.
func (c *Cluster) Serve(ctx context.Context, ln net.Listener, h http.Handler) error {
	server := fastpath.Wrap(&http.Server{
		Handler:           h,
		ReadHeaderTimeout: 10 * time.Second,
		IdleTimeout:       75 * time.Second,
		MaxHeaderBytes:    64 << 10,
		ErrorLog:          slog.NewLogLogger(c.cfg.Log.Handler(), slog.LevelDebug),
		ConnContext: func(ctx context.Context, conn net.Conn) context.Context {
			return context.WithValue(ctx, connKey{}, conn)
		},
	}, nil)
	defer context.AfterFunc(ctx, func() { _ = server.Close() })() // Serve returns the listener's errors
	if err := server.Serve(ln); !errors.Is(err, http.ErrServerClosed) {
		return err
	}
	return nil
}

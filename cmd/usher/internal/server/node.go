package server

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/internal/serving"
	"github.com/usherhq/usher/transport"
	"github.com/usherhq/usher/transport/console"
)

// Node is the server behind usher serve. Call Open, Serve and Close in this order.
type Node struct {
	*Site
	Engine    *engine.Engine
	NoConsole bool
}

// Open starts the engine, which need not be ready when Open returns.
func (n *Node) Open(ctx context.Context, cfg engine.Config) error {
	n.openRegistry()
	cfg.Registerer = n.Registry
	var err error
	n.Engine, err = n.start(ctx, cfg)
	if err != nil {
		n.closeListeners()
		return errors.Join(err, n.monitor.close())
	}
	serverConfig := n.serverConfig()
	if !n.NoConsole {
		serverConfig.Console = console.Handler()
	}
	serverConfig.Engine = transport.View(n.Engine)
	n.server, err = transport.New(serverConfig)
	if err != nil {
		n.closeListeners()
		return errors.Join(err, n.Engine.Close(), n.monitor.close())
	}
	n.monitor.serveFrom(n.server)
	return nil
}

func (n *Node) start(ctx context.Context, cfg engine.Config) (*engine.Engine, error) {
	if cfg.Cluster == nil {
		return engine.Start(ctx, cfg)
	}

	temporary := serveStarting(n.Log, n.tls(), n.Listener, n.API, n.Operators)
	cfg.Assembling = func(why string) {
		temporary.note(why)
		n.monitor.note(why)
		n.Log.Info("usher: no cluster yet", "why", why)
	}
	e, err := engine.Start(ctx, cfg)
	if stopErr := temporary.close(); stopErr != nil {
		if err == nil {
			err = e.Close()
		}
		return nil, errors.Join(stopErr, err)
	}
	return e, err
}

// Serve serves requests until ctx ends or the engine has to stop, then closes the listeners. The caller still has to close the node.
func (n *Node) Serve(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go func() {
		select {
		case <-n.Engine.Done():
			cancel()
		case <-ctx.Done():
		}
	}()
	err := n.serve(ctx, func(text string) { serving.Of(n.Engine).SetWarning("HTTPS", text) })
	return errors.Join(n.Engine.Err(), err)
}

// closeTimeout is how long the engine may take to stop. With a disk that hangs it would never stop, and the process
// could not be restarted.
const closeTimeout = 20 * time.Second

// Close stops the engine. If that takes too long, it returns an error, and the process should exit anyway.
func (n *Node) Close() error {
	closed := make(chan error, 1)
	go func() { closed <- n.Engine.Close() }()
	select {
	case err := <-closed:
		return errors.Join(err, n.monitor.close())
	case <-time.After(closeTimeout):
		return errors.Join(fmt.Errorf("the engine has not stopped in %v: is its disk hanging?", closeTimeout), n.monitor.close())
	}
}

// Package gateway makes servers that take the crowd off a cluster's nodes. To a browser or a client, a gateway is a node: it has
// the same page, routes and websockets. But it has no engine and stores nothing, so it starts at once and can be killed at any time.
//
// A gateway serves seat maps, queue positions and other public reads from its own memory, and passes all other calls to a node in
// batches, with their callers' credentials and addresses. It holds no signing key, room key or event secret. Whoever controls it can
// replay the credentials that pass through it, so staff should connect to nodes.
//
// docs/operations/gateways.md is the guide, and package transport has an example.
package gateway

import (
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"reflect"

	"github.com/usherhq/usher/transport"
)

// Config configures a gateway. Only Upstreams is required.
type Config struct {
	// Upstreams are the base URLs of nodes or other gateways, such as "https://node1:8080". The gateway uses one at a time, and
	// moves to another when that fails. Each URL must lead to one process, or callers may not read their own writes.
	Upstreams []string
	// Key is the secret of a key with the role gateway. It may be empty while the upstreams trust the gateway without one.
	Key string
	// UpstreamTLS is for upstreams with HTTPS. If it is nil, the system's roots are trusted.
	UpstreamTLS *tls.Config
	// Dial connects to upstreams. If it is nil, they are reached by TCP.
	Dial func(ctx context.Context, network, addr string) (net.Conn, error)
	// Server configures the side that clients see. Engine, Intercept, Callers, TrustCallers, ClosedWithoutKeys, People and Checkup
	// belong to nodes, and must not be set.
	Server transport.Config
}

// New returns a gateway, which connects in the background: its /readyz responds with 200 once it has reached an upstream. Call
// Serve, or mount its Handler and Close it afterwards. The errors are those of Config.Validate and of the Registerer.
func New(c Config) (*transport.Server, error) {
	if err := c.Validate(); err != nil {
		return nil, err
	}
	return transport.New(c.server())
}

// Validate returns an error that names an invalid field, or nil if all are valid.
func (c Config) Validate() error {
	if name := nodeOnlyField(&c.Server); name != "" {
		return fmt.Errorf("gateway: Config.Server.%s is set, but a gateway leaves that to the nodes", name)
	}
	return c.server().Validate()
}

func nodeOnlyField(c *transport.Config) string {
	switch {
	case c.Engine != transport.Engine{}:
		return "Engine"
	case c.Intercept != nil:
		return "Intercept"
	case c.Callers != nil:
		return "Callers"
	case c.TrustCallers:
		return "TrustCallers"
	case c.ClosedWithoutKeys:
		return "ClosedWithoutKeys"
	case !reflect.ValueOf(c.People).IsZero():
		return "People"
	case c.Checkup != nil:
		return "Checkup"
	}
	return ""
}

func (c Config) server() transport.Config {
	c.Server.Upstream = &transport.Upstream{URLs: c.Upstreams, Key: c.Key, TLS: c.UpstreamTLS, Dial: c.Dial}
	return c.Server
}

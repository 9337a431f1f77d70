package protect

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/protect/gate"
	"github.com/usherhq/usher/cmd/usher/internal/server"
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/transport"
)

// The embedded node's one event has no seats. Its date is arbitrary, but an event's id must contain one.
const (
	venueID   = "site"
	eventDate = "2099-01-01"
	eventID   = venueID + ":" + eventDate
)

const (
	defaultNodeListen = "127.0.0.1:8001"
	adminKeyFile      = "admin.key"
	gateKeyFile       = "gate.key"
)

// nodeFlags have no default values, because each restart would then overwrite what an operator has changed in the running node.
type nodeFlags struct {
	MaxActive     *int          `placeholder:"N" help:"Let at most N visitors be inside at once (1000)."`
	PerMinute     *int          `placeholder:"N" help:"Admit at most N visitors a minute (600)."`
	Pace          string        `enum:",auto,fixed" default:"" placeholder:"auto|fixed" help:"With auto, fewer visitors are admitted while the site is slow (auto)."`
	Session       time.Duration `placeholder:"D" help:"The longest turn of a visitor, up to 24h (1h)."`
	Name          string        `placeholder:"NAME" help:"The site's name on the queue page."`
	Logo          string        `placeholder:"FILE" help:"Its logo: a PNG or JPEG file of at most 60 KiB."`
	BotCheck      bool          `help:"Require a proof of work from each new visitor's browser. It needs HTTPS, and must be given at each start."`
	NodeListen    string        `placeholder:"ADDR" help:"Loopback address of the node's API and console, for operators (127.0.0.1:8001)."`
	MonitorListen string        `placeholder:"ADDR" help:"Address for the node's /livez, /readyz and /metrics. Default: none."`
}

// node is the embedded node. It demands an API key even before the first key exists, and has no operations listener, because the
// protected website may run as the same user.
type node struct {
	*server.Node
	flags  *nodeFlags
	dir    string
	stop   context.CancelFunc
	served chan error
	log    *slog.Logger

	gateKeyID atomic.Pointer[string] // nil until prepare has the key
}

// startNode starts the embedded node. It calls stopped when the node has stopped, whether by close or by itself.
func (f *nodeFlags) startNode(ctx context.Context, dir string, log *slog.Logger, stopped func()) (*node, error) {
	address := cmp.Or(f.NodeListen, defaultNodeListen)
	local, err := server.IsLoopback(address)
	if err != nil || !local {
		return nil, fmt.Errorf("--node-listen %s: want a loopback address such as %s, because it has no HTTPS", address, defaultNodeListen)
	}
	listener, err := server.ListenNear("--node-listen", address, defaultNodeListen, func(what string) { log.Warn("usher: " + what) })
	if err != nil {
		return nil, err
	}
	// This site is the node's own HTTP server, not the protected website.
	site, err := server.NewSite(log, listener, f.MonitorListen)
	if err != nil {
		return nil, err
	}

	// API calls over the websocket would get around publicRoutes, hence NoCalls.
	site.Config = transport.Config{ClosedWithoutKeys: true, NoCalls: true, People: transport.PeopleCheck{Join: f.BotCheck}}
	n := &node{Node: &server.Node{Site: site}, flags: f, dir: dir, served: make(chan error, 1), log: log}
	site.Config.Intercept = n.guardRoom

	// Waiting visitors' websockets leave half of the gate's connections to admitted visitors. Further waiting visitors poll.
	site.Config.Limits.Connections = server.HandlerConnections(log) / 2

	config := engine.Config{Dir: filepath.Join(dir, "node"), Groups: 1, Logger: log}
	if err := n.Open(ctx, config); err != nil {
		return nil, server.InFlags(err)
	}

	// The node outlives ctx, so that the gate can still reach it while shutting down.
	ctx, n.stop = context.WithCancel(context.WithoutCancel(ctx))
	go func() {
		n.served <- n.Serve(ctx)
		stopped()
	}()
	return n, nil
}

func (n *node) close() error {
	n.stop()
	err := <-n.served
	return errors.Join(err, n.Close())
}

// prepare creates what the node lacks, applies the flags, and points the gate at the node. Each step can run again after a crash.
func (n *node) prepare(ctx context.Context, config *gate.Config) (err error) {
	if err := n.Engine.WaitReady(ctx); err != nil {
		return err
	}
	if err := n.keepRoom(ctx); err != nil {
		return err
	}
	if _, err := n.KeepKey(ctx, filepath.Join(n.dir, adminKeyFile), access.NewKey{Name: "admin", Role: access.Admin}); err != nil {
		return err
	}
	config.Key, err = n.KeepKey(ctx, filepath.Join(n.dir, gateKeyFile), access.NewKey{Name: "gate", Role: access.BoxOffice})
	if err != nil {
		return err
	}
	identity, err := n.Engine.Access().Recognise(ctx, config.Key)
	if err != nil {
		return err
	}
	n.gateKeyID.Store(&identity.KeyID)
	config.Server = n.URL()
	config.EventID = eventID
	config.QueueURL = queuePath

	if err := n.changeRoom(ctx); err != nil {
		return err
	}
	return n.changeProfile(ctx)
}

func (n *node) changeProfile(ctx context.Context) error {
	if n.flags.Name != "" {
		profile, err := boxoffice.Of(n.Engine).VenueProfile(ctx, venueID)
		if err != nil {
			return err
		}
		profile.Name = n.flags.Name
		if _, err := boxoffice.Of(n.Engine).SetVenueProfile(ctx, profile); err != nil {
			return fmt.Errorf("--name: %w", err)
		}
	}
	if n.flags.Logo != "" {
		logo, err := os.ReadFile(n.flags.Logo)
		if err == nil {
			_, err = boxoffice.Of(n.Engine).SetVenueLogo(ctx, venueID, logo)
		}
		if err != nil {
			return fmt.Errorf("--logo: %w", err)
		}
	}
	return nil
}

func (n *node) announce(t *cli.Term) {
	address := strings.TrimSuffix(n.URL(), "/")
	keyFile := cli.ShellQuoted(filepath.Join(n.dir, adminKeyFile))
	t.Printf("usher: console at %s/console/, with the key in %s\n", address, keyFile)
	t.Printf("usher: to see the room: usher event onsale %s --server %s --key-file %s\n", eventID, address, keyFile)
}

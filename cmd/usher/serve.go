package main

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/https"
	"github.com/usherhq/usher/cmd/usher/internal/server"
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/raftfsm/inspect"
	"github.com/usherhq/usher/transport"
)

type serveCmd struct {
	cli.ConfigFlag
	Data             string `group:"Data" required:"" placeholder:"DIR" help:"Data directory; created if it does not exist."`
	Groups           int    `group:"Data" placeholder:"N" help:"Number of groups that the events are spread over, 1 to 64 (8). Each has its own Raft log. Fixed when the directory is first used."`
	LogStore         string `group:"Data" enum:",wal,bolt" default:"" placeholder:"wal|bolt" help:"How the Raft logs are stored (wal). Fixed when the directory is first used."`
	server.DiskFlags `group:"Data"`
	Listen           string `group:"Listeners" default:"127.0.0.1:8080" placeholder:"ADDR" help:"Address of the API and the page; port 0 chooses one."`
	APIListen        string `group:"Listeners" name:"api-listen" placeholder:"ADDR" help:"Address of an API-only listener. It does not serve the page, websockets, batches, streams or chart uploads."`
	ReadURL          string `group:"Listeners" name:"read-url" placeholder:"URL" help:"Where browsers reach --api-listen, e.g. https://reads.example.com, if not directly or at the page's own address. Pages read from there."`
	AdminListen      string `group:"Listeners" default:"127.0.0.1:9090" placeholder:"ADDR" help:"Address of the operations listener, for operators only: backups, the cluster, payments, probes, metrics, profiles. \"off\" for none. If the default port is taken, another one is chosen."`
	TrustCallers     bool   `group:"Callers" help:"Give callers without a key full access, even through a proxy, or on a --listen or --api-listen address that other machines can reach. Anyone who reaches it can act for any holder. Without this flag, such an address needs HTTPS and refuses all requests until a key exists."`
	GatewayKeyOut    string `group:"Callers" placeholder:"FILE" help:"At each start, create a key with the role gateway and write it to this file, unless the file has a valid key. Give it to one node, and the file to the gateways' --key-file."`
	TokenAudience    string `group:"Callers" placeholder:"NAME" help:"Accept only buyer tokens whose aud claim includes this name. Default: aud is ignored."`
	server.SiteFlags
	server.LogFlags     `group:"Logs and traces"`
	server.ClusterFlags `group:"Cluster"`
	server.BackupFlags  `group:"Continuous backup"`
	server.PaymentFlags `group:"Payments"`
	server.MailFlags    `group:"Mail"`
	server.PeopleFlags  `group:"Bot protection"`
	server.SignInFlags  `group:"Signing in to the console"`

	public bool // other machines can reach the API, and are not trusted; set by checkAPIAddress
}

// Run serves until ctx ends or the engine has to stop. A removal from the cluster is no failure: an operator has asked for it, and a
// supervisor must not restart the node.
func (c *serveCmd) Run(ctx context.Context, t *cli.Term) error {
	log := c.Logger(t.Err)

	// Look for an earlier removal before anything else, because a removed node may have lost its ports and certificates.
	if err := inspect.CheckRemoved(c.Data); errors.Is(err, engine.ErrNodeRemoved) {
		warnRemoved(log, err)
		return nil
	}

	// The node may also be removed while it serves.
	err := c.serve(ctx, t, log)
	if errors.Is(err, engine.ErrNodeRemoved) {
		warnRemoved(log, err)
		return nil
	}
	return err
}

func warnRemoved(log *slog.Logger, why error) {
	log.Warn("usher: this node stays down. To join again, start it with an empty data directory, and with a new --node-id or --replace-lost", "why", why)
}

func (c *serveCmd) serve(ctx context.Context, t *cli.Term, log *slog.Logger) error {
	cfg, err := c.configure(ctx, log)
	if err != nil {
		return err
	}
	defer cfg.stopTraces()

	// Open the ports first, because mail and the cluster need to know the server's address.
	site, err := server.Listen(log, c.Listen, c.APIListen, c.AdminListen, c.MonitorListen)
	if err != nil {
		return err
	}
	site.Config, site.HTTPS = cfg.server, cfg.certificates
	if cfg.mail != nil {
		if err := cfg.mail.Open(ctx, site); err != nil {
			return err
		}
		defer cfg.mail.Sender.Close()
		cfg.engine.Mail = cfg.mail.Sender
		cfg.engine.MailLimits = cfg.mail.Limits
	}

	node := &server.Node{Site: site, NoConsole: c.NoConsole}
	cluster := cfg.engine.Cluster
	if cluster != nil {
		cluster.API = node.URL()
	}
	node.Config.Checkup = c.checkup(node, &cfg.engine, cfg.mail)
	if err := node.Open(ctx, cfg.engine); err != nil {
		return server.InFlags(err)
	}

	ctx, cancel := context.WithCancel(ctx)
	var background sync.WaitGroup
	background.Go(func() { cfg.secrets.Watch(ctx, node.Engine) })
	inCluster := cluster != nil
	background.Go(func() { c.announce(ctx, t, node, inCluster) })
	if c.GatewayKeyOut != "" {
		background.Go(func() { node.KeepGatewayKey(ctx, c.GatewayKeyOut) })
	}
	err = node.Serve(ctx)
	cancel()
	background.Wait()
	return errors.Join(err, node.Close())
}

func (c *serveCmd) announce(ctx context.Context, t *cli.Term, node *server.Node, inCluster bool) {
	// A single node prints "serving" once it is ready. A cluster node does not wait, since that may need the other nodes.
	if !inCluster && node.Engine.WaitReady(ctx) != nil {
		return
	}
	if node.HTTPS != nil {
		node.HTTPS.Wait(ctx)
	}
	console := "usher: console at " + node.URL() + "console/\n"
	if c.NoConsole {
		console = ""
	}
	t.Printf("usher: serving %s\nusher: documentation at %sdocs\n%s", node.Addresses(), node.URL(), console)
	if c.public {
		explainFirstKey(ctx, t, node)
	}
}

type nodeConfig struct {
	engine       engine.Config
	server       transport.Config
	certificates https.Certificates // nil for plain HTTP
	mail         *server.Mail       // nil without --mail
	secrets      *server.Secrets
	stopTraces   func()
}

// configure checks the flags, and reads their files. It writes nothing, and makes no network calls.
func (c *serveCmd) configure(ctx context.Context, log *slog.Logger) (cfg nodeConfig, err error) {
	if err := c.checkTrust(log); err != nil {
		return cfg, err
	}

	cfg.engine = engine.Config{
		Dir: c.Data, Groups: c.Groups, LogStore: engine.LogStore(c.LogStore), DiskReserve: int64(c.DiskReserve), ArchiveAfter: time.Duration(c.ArchiveAfter),
		TokenAudience: c.TokenAudience, EraseWithin: time.Duration(c.EraseWithin), Logger: log,
	}
	cfg.engine.Cluster, err = c.ClusterFlags.Config()
	if err != nil {
		return cfg, err
	}
	cfg.secrets = server.NewSecrets(log)
	if err := c.PaymentFlags.Fill(&cfg.engine, cfg.secrets); err != nil {
		return cfg, err
	}
	cfg.engine.Backup, err = c.Backup(ctx, c.Data)
	if err != nil {
		return cfg, err
	}

	cfg.server, err = c.Server(c.StripePublishableKey, c.StripeMethod)
	if err != nil {
		return cfg, err
	}
	cfg.certificates, err = c.Certificates(c.Data, log)
	if err != nil {
		return cfg, err
	}
	cfg.server.People, err = c.PeopleFlags.People(cfg.secrets)
	if err != nil {
		return cfg, err
	}
	cfg.server.SignIn, err = c.SignIn(cfg.secrets, c.ACMEDomain)
	if err != nil {
		return cfg, err
	}
	cfg.mail, err = c.Mailing(cfg.secrets, c.ACMEDomain, cfg.server.SignIn.URL)
	if err != nil {
		return cfg, err
	}
	if err := cfg.mail.CheckLinks(server.Exposure{
		Listen: c.Listen, Public: !isLocal(c.Listen) || !isLocal(c.APIListen), Certificates: cfg.certificates,
		HTTPSByProxy: c.HTTPSByProxy, Proxies: len(cfg.server.TrustedProxies),
	}); err != nil {
		return cfg, err
	}
	cfg.server.ReadURL = server.OriginOf(c.ReadURL)
	cfg.server.TrustCallers, cfg.server.ClosedWithoutKeys = c.TrustCallers, c.public
	cfg.engine.TracerProvider, cfg.stopTraces, err = c.Traces(ctx, "usher", c.NodeID, log)
	cfg.server.TracerProvider = cfg.engine.TracerProvider
	return cfg, err
}

// explainFirstKey says how to make the first key. It waits until the node has read its log, which may have keys.
func explainFirstKey(ctx context.Context, t *cli.Term, node *server.Node) {
	if node.Engine.WaitReady(ctx) != nil {
		return
	}
	if hasKeys, err := node.Engine.Access().HasKeys(); hasKeys || err != nil {
		return
	}
	if node.Operators == nil {
		t.Printf("usher: closed until there is a key: start the node without --admin-listen off, and run usher key create on this machine\n")
		return
	}
	t.Printf("usher: closed until there is a key: on this machine, run usher key create --name ops --role admin --admin %s\n", server.URLOf(node.Operators))
}

// checkAPIAddress demands HTTPS if other machines can reach addr, or API keys could be read in transit. With --trust-callers,
// callers send no keys, so it only warns.
func (c *serveCmd) checkAPIAddress(log *slog.Logger, flag, logKey, addr string) error {
	local, err := server.IsLoopback(addr)
	switch {
	case err != nil:
		return fmt.Errorf("%s: %w", flag, err)
	case local:
		return nil
	case c.TrustCallers:
		log.Warn("whoever reaches the API can act for any holder, and so release and cancel what belongs to others", logKey, addr)
		return nil
	}

	if err := c.CheckPublic(flag, addr); err != nil {
		return err
	}
	c.public = true // the node will reject all requests until an API key exists
	return nil
}

func (c *serveCmd) checkTrust(log *slog.Logger) error {
	if err := c.checkAPIAddress(log, "--listen", "listen", c.Listen); err != nil {
		return err
	}
	if c.APIListen != "" {
		if err := c.checkAPIAddress(log, "--api-listen", "api_listen", c.APIListen); err != nil {
			return err
		}
	}
	if c.AdminListen == "" || c.AdminListen == "off" {
		return nil
	}
	if _, err := server.IsLoopback(c.AdminListen); err != nil {
		return fmt.Errorf("--admin-listen: %w", err)
	}
	return nil
}

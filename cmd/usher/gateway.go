package main

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/cmd/usher/internal/https"
	"github.com/usherhq/usher/cmd/usher/internal/server"
	"github.com/usherhq/usher/transport/gateway"
)

// gatewayCmd has no default addresses, so that a gateway never takes the ports of a node on the same machine.
type gatewayCmd struct {
	cli.ConfigFlag
	Upstream     []string `group:"Upstreams" required:"" placeholder:"URL" help:"The --listen addresses of nodes or other gateways, separated by commas. One is used at a time. Name each node, not a load balancer."`
	UpstreamCA   string   `group:"Upstreams" name:"upstream-ca" placeholder:"FILE" help:"The CA of the upstreams' HTTPS certificates, if the system does not trust it."`
	KeyFile      string   `group:"Upstreams" placeholder:"FILE" help:"File with the secret of a key with the role gateway. Required once the cluster has keys. It is read only at startup."`
	Listen       string   `group:"Listeners" required:"" placeholder:"ADDR" help:"Address of the API and the page; port 0 chooses one."`
	AdminListen  string   `group:"Listeners" placeholder:"ADDR" help:"Address of the operations listener: probes, metrics, and profiles for the gateway's user and root. Default: none."`
	TrustCallers bool     `group:"Callers" help:"Start without HTTPS or --key-file on a --listen address that other machines can reach. Whether callers need a key is still up to the nodes."`
	server.SiteFlags
	ACMECache            string `group:"HTTPS and proxies" name:"acme-cache" placeholder:"DIR" help:"Directory that keeps the certificates of --acme-domain across restarts. Only for a domain that leads to this one gateway."`
	server.LogFlags      `group:"Logs and traces"`
	StripePublishableKey string   `group:"Payments" placeholder:"KEY" help:"Stripe's publishable key, pk_…, as on the nodes. With it, buyers pay by card on Usher's own page; without, in the sandbox."`
	StripeMethod         []string `group:"Payments" placeholder:"NAME" help:"Stripe's payment methods that Usher's own page offers besides cards, as on the nodes."`
}

func (c *gatewayCmd) Help() string {
	return `To browsers and clients, a gateway looks like a node. It serves seat maps and queue positions from its own memory, and passes calls on with the caller's credentials. It stores nothing, and can be killed at any time.

Create its key on a node's machine: usher key create --name gateways --role gateway --out gateway.key`
}

func (c *gatewayCmd) Run(ctx context.Context, t *cli.Term) error {
	log := c.Logger(t.Err)
	cfg, err := c.configure(ctx, log)
	if err != nil {
		return err
	}
	defer cfg.stopTraces()

	const noAPIListener = ""
	site, err := server.Listen(log, c.Listen, noAPIListener, c.AdminListen, c.MonitorListen)
	if err != nil {
		return err
	}
	site.Config = cfg.gateway.Server
	site.HTTPS = cfg.certificates
	g := server.Gateway{Site: site}
	if err := g.Open(cfg.gateway); err != nil {
		return server.InFlags(err)
	}

	ctx, cancel := context.WithCancel(ctx)
	var background sync.WaitGroup
	background.Go(func() { announceGateway(ctx, t, g) })
	err = g.Serve(ctx)
	cancel()
	background.Wait()
	return err
}

type gatewayConfig struct {
	gateway      gateway.Config
	certificates https.Certificates // nil for plain HTTP
	stopTraces   func()
}

// configure checks the flags, and reads their files. It writes nothing, and makes no network calls.
func (c *gatewayCmd) configure(ctx context.Context, log *slog.Logger) (g gatewayConfig, err error) {
	if err := c.checkTrust(); err != nil {
		return g, err
	}
	g.gateway, err = c.link(log)
	if err != nil {
		return g, err
	}

	g.gateway.Server, err = c.Server(c.StripePublishableKey, c.StripeMethod)
	if err != nil {
		return g, err
	}
	g.certificates, err = c.certificates(log)
	if err != nil {
		return g, err
	}
	g.gateway.Server.TracerProvider, g.stopTraces, err = c.Traces(ctx, "usher-gateway", "", log)
	return g, err
}

func announceGateway(ctx context.Context, t *cli.Term, g server.Gateway) {
	slowStart := time.AfterFunc(time.Second, func() { g.Log.Info("usher: waiting for an upstream", "listening", g.Addresses()) })
	err := g.WaitReady(ctx)
	slowStart.Stop()
	if err != nil {
		return
	}
	if g.HTTPS != nil {
		g.HTTPS.Wait(ctx)
	}
	t.Printf("usher: serving %s\n", g.Addresses())
}

// checkTrust refuses an address that other machines can reach without HTTPS or without a key, unless --trust-callers is set.
// Without a key, the gateway could serve other machines only if the nodes trusted everybody.
func (c *gatewayCmd) checkTrust() error {
	local, err := server.IsLoopback(c.Listen)
	switch {
	case err != nil:
		return fmt.Errorf("--listen: %w", err)
	case local, c.TrustCallers:
		return nil
	case c.KeyFile == "":
		return fmt.Errorf("--listen %s can be reached from other machines, so the gateway needs a key: run usher key create --name gateways --role gateway --out gateway.key on a node's machine, and use --key-file. On a private network, --trust-callers starts without a key", c.Listen)
	}

	return c.CheckPublic("--listen", c.Listen)
}

func (c *gatewayCmd) link(log *slog.Logger) (cfg gateway.Config, err error) {
	cfg.Upstreams, err = c.upstreams(log)
	if err != nil {
		return cfg, err
	}
	if c.KeyFile != "" {
		cfg.Key, err = client.ReadKey(c.KeyFile)
		if err != nil {
			return cfg, fmt.Errorf("--key-file: %w", err)
		}
	}
	if c.UpstreamCA == "" {
		return cfg, nil
	}
	if !slices.ContainsFunc(cfg.Upstreams, isHTTPS) {
		return cfg, errors.New("--upstream-ca needs an --upstream that begins with https://")
	}
	cfg.UpstreamTLS, err = https.Trusting("--upstream-ca", c.UpstreamCA)
	return cfg, err
}

func (c *gatewayCmd) upstreams(log *slog.Logger) (urls []string, err error) {
	const example = "https://n1.example:8443"
	for _, given := range c.Upstream {
		if strings.TrimSpace(given) == "" {
			continue
		}
		api, err := client.At("--upstream", given, example)
		if err != nil {
			return nil, err
		}
		name := api.Name()
		u := api.Base
		local := isLocal(net.JoinHostPort(u.Hostname(), u.Port()))
		listensEverywhereOnPort := c.Listen == ":"+u.Port()
		reachesSelfByLoopback := local && listensEverywhereOnPort
		isSelf := u.Host == c.Listen || reachesSelfByLoopback
		switch {
		case u.User != nil:
			return nil, fmt.Errorf("--upstream %s has a user or a password: a gateway authenticates with --key-file", name)
		case strings.HasSuffix(u.Path, "/v1"):
			return nil, fmt.Errorf("--upstream %s ends in /v1: want an address such as %s", name, example)
		case isSelf:
			return nil, fmt.Errorf("--upstream %s is this gateway's own address: give --listen another port than the node's", name)
		case slices.Contains(urls, name):
			continue
		case !local && !isHTTPS(name):
			log.Warn("usher: an upstream has no HTTPS, so keys and tickets can be read on the way to it", "upstream", name)
		}
		urls = append(urls, name)
	}
	if urls == nil {
		return nil, fmt.Errorf("--upstream is empty: want an address such as %s", example)
	}
	return urls, nil
}

func (c *gatewayCmd) certificates(log *slog.Logger) (https.Certificates, error) {
	switch {
	case len(c.ACMEDomain) > 0 && c.ACMECache == "":
		return nil, errors.New("--acme-domain needs --acme-cache DIR, or each start would order a new certificate until the authority refuses. If the domain leads to several gateways, use --tls-cert or --https-by-proxy instead")
	case len(c.ACMEDomain) == 0 && c.ACMECache != "":
		return nil, errors.New("--acme-cache needs --acme-domain")
	}
	return c.Certificates(c.ACMECache, log)
}

// Package protect is usher protect, which puts a waiting room in front of a website. The room is in a cluster (--event) or in an
// embedded node. Package gate decides who gets in. Start reading at [Cmd.Run].
package protect

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"os"
	"reflect"
	"strings"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/cmd/usher/internal/protect/gate"
	"github.com/usherhq/usher/cmd/usher/internal/server"
)

const defaultData = "usher-protect"

type Cmd struct {
	Site        string `group:"Site" xor:"mode" placeholder:"URL" help:"Be a reverse proxy for the site at this address, e.g. http://127.0.0.1:3000."`
	ForwardAuth bool   `group:"Site" xor:"mode" help:"Instead, tell nginx, Caddy or Traefik which requests may pass."`
	Listen      string `group:"Site" default:"127.0.0.1:8000" placeholder:"ADDR" help:"Address for visitors, or for their proxy (127.0.0.1:8000); port 0 chooses one."`

	Guard    []string `group:"Paths" placeholder:"PATH" help:"Guard this path and those below it, or a route such as /?page=cart. Repeatable. Default: all paths."`
	Except   []string `group:"Paths" placeholder:"PATH" help:"Do not guard this path and those below it, e.g. /static or a webhook. Repeatable."`
	Done     []string `group:"Paths" placeholder:"PATH" help:"End the turn of a visitor who reaches this path, e.g. /thanks. Repeatable."`
	LongPoll []string `group:"Paths" placeholder:"PATH" help:"A path that is slow on purpose, and must not lower the pace. Repeatable."`

	Domain         []string      `group:"Visitors" placeholder:"NAME" help:"Give a visitor one place on this domain and all names below it. Repeatable. Default: the host, without www."`
	Idle           time.Duration `group:"Visitors" default:"5m" placeholder:"D" help:"Free the place of a visitor who makes no request for this long (5m)."`
	Slow           time.Duration `group:"Visitors" default:"2s" placeholder:"D" help:"A response that takes this long to begin counts as slow, for the automatic pace (2s)."`
	FailOpen       bool          `group:"Visitors" help:"Let new visitors in while Usher is unavailable. Default: they get a 503."`
	PassPreflights bool          `group:"Visitors" help:"With --forward-auth: pass every CORS preflight, also to a full room. Only for a site that never responds to OPTIONS with a page."`
	SecretFile     string        `group:"Visitors" placeholder:"FILE" help:"File with the secret that signs the cookies, for gates with different keys. Default: derived from the key."`

	Data      string `group:"Embedded node" placeholder:"DIR" help:"Directory for the embedded node and for certificates (usher-protect)."`
	nodeFlags `group:"Embedded node"`

	Event             string `group:"Cluster" placeholder:"ID" help:"Use the standalone waiting room of this event at --server, and run no embedded node."`
	client.ServerFlag `group:"Cluster"`
	QueueURL          string `group:"Cluster" name:"queue-url" placeholder:"URL" help:"Where browsers reach Usher's page. Default: --server."`

	server.HTTPSFlags `group:"HTTPS and proxies"`
	server.LogFlags   `group:"Logs"`
}

func (c *Cmd) Help() string {
	return `usher protect --site http://127.0.0.1:3000 is enough for one machine. Visitors get in at once while the room has space, and otherwise wait at /.usher/queue/ on the site's own address. usher protect check tests the result.

The embedded node keeps its settings, so a flag such as --max-active that is omitted at a later start changes nothing.`
}

func (c *Cmd) Validate() error {
	if c.Site == "" && !c.ForwardAuth {
		return errors.New("give --site URL, or --forward-auth")
	}
	if c.Event != "" && !reflect.ValueOf(c.nodeFlags).IsZero() {
		return errors.New("--event uses a cluster, so the flags of the embedded node do not apply: use usher event room and usher venue set")
	}
	if c.Idle == 0 || c.Slow == 0 { // the gate would take 0 for its default
		return errors.New("--idle and --slow cannot be turned off with 0: give a long time, such as 1h")
	}
	if c.Event == "" && c.meansCluster() {
		return errors.New("--server, --key-file and --queue-url need --event; for an embedded node, give --data")
	}
	return nil
}

func (c *Cmd) meansCluster() bool {
	if c.QueueURL != "" {
		return true
	}
	if c.Data != "" {
		// --server and --key-file may come from environment variables meant for other commands.
		return false
	}
	return c.Server != client.DefaultServer || c.KeyFile != ""
}

func (c *Cmd) Run(ctx context.Context, t *cli.Term) (err error) {
	log := c.Logger(t.Err)
	if c.Data == "" {
		c.Data = defaultData
	}
	site, err := c.siteURL()
	if err != nil {
		return err
	}
	config, err := c.gateConfig(log)
	if err != nil {
		return err
	}
	const noAPI, noOperations, noMonitoring = "", "", ""
	front, err := server.Listen(log, c.Listen, noAPI, noOperations, noMonitoring)
	if err != nil {
		return err
	}
	defer server.CloseListeners(front.Listener)
	if leadsTo(site, front.Listener) {
		return fmt.Errorf("--site %s is the gate's own address: give --listen another port", site)
	}
	front.HTTPS, err = c.Certificates(c.Data, log)
	if err != nil {
		return err
	}

	// The embedded node is closed last, so that the gate's last calls reach it.
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	var embedded *node
	if c.Event == "" {
		embedded, err = c.startNode(ctx, c.Data, log, stop)
		if err != nil {
			return err
		}
		defer func() { err = errors.Join(err, embedded.close()) }()
		if leadsTo(site, embedded.Listener) {
			return fmt.Errorf("--site %s is the embedded node's address: give --node-listen another port", site)
		}
		err = embedded.prepare(ctx, &config)
	} else {
		err = c.useCluster(ctx, &config)
	}
	if err != nil {
		return err
	}
	siteGate, err := gate.New(config)
	if err != nil {
		return errors.New(inFlags.Replace(err.Error()))
	}
	defer siteGate.Close()

	// Serve the site or forward auth. An embedded node serves the queue page on the same port.
	handler := siteGate.ForwardAuth()
	var hotPaths []string
	if site == nil {
		hotPaths = []string{gate.AuthPath, gate.NginxCheckPath}
		t.Printf("usher: serving %s for forward auth\n", front.URL())
	} else {
		handler = siteGate.Wrap(newProxy(site, siteGate, c.HTTPSByProxy, log))
		t.Printf("usher: serving %s in front of %s\n", front.URL(), site)
	}
	if embedded != nil {
		handler = withQueue(handler, embedded.Handler(), siteGate)
		embedded.announce(t)
	}
	if c.HTTPSByProxy {
		handler = asHTTPS(handler)
	}
	return front.ServeHandler(ctx, handler, hotPaths...)
}

// inFlags replaces the fields in the errors of gate.New by the flags that set them.
var inFlags = strings.NewReplacer(
	"gate: Config.Guard", "--guard", "gate: Config.Except", "--except", "gate: Config.Done", "--done", "gate: Config.LongPoll", "--long-poll",
	"gate: Config.Idle", "--idle", "gate: Config.Slow", "--slow", "gate: Config.Secret", "--secret-file", "gate: Config.QueueURL", "--queue-url",
	"gate: Config.Domains", "--domain",
)

// siteURL returns nil with --forward-auth.
func (c *Cmd) siteURL() (*url.URL, error) {
	if c.ForwardAuth {
		return nil, nil
	}
	site, err := client.At("--site", c.Site, "http://127.0.0.1:3000")
	if err != nil {
		return nil, err
	}
	if site.Base.Path != "" || site.Base.User != nil {
		return nil, fmt.Errorf("--site %s: want no path and no user; to guard only a path, use --guard", site.Name())
	}
	return site.Base, nil
}

// leadsTo reports whether the site, which may be nil, is evidently at a listener of this process. It resolves no names.
func leadsTo(site *url.URL, listener net.Listener) bool {
	if site == nil {
		return false
	}
	host := site.Hostname()
	if host == "localhost" {
		host = "127.0.0.1"
	}
	defaultPort := "80"
	if site.Scheme == "https" {
		defaultPort = "443"
	}
	address := net.JoinHostPort(host, cmp.Or(site.Port(), defaultPort))
	return "http://"+address+"/" == server.URLOf(listener)
}

var loopback = []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8"), netip.MustParsePrefix("::1/128")}

func (c *Cmd) gateConfig(log *slog.Logger) (config gate.Config, err error) {
	config = gate.Config{Guard: c.Guard, Except: c.Except, Done: c.Done, LongPoll: c.LongPoll, Domains: c.Domain, Idle: c.Idle, Slow: c.Slow, FailOpen: c.FailOpen, PassPreflights: c.PassPreflights, Logger: log}
	config.TrustedProxies, err = c.Proxies()
	if err != nil {
		return config, err
	}

	// With --forward-auth, a proxy on this machine is trusted to report the addresses of visitors.
	if c.ForwardAuth {
		config.TrustedProxies = append(config.TrustedProxies, loopback...)
	}
	if c.SecretFile == "" {
		return config, nil
	}
	secret, err := os.ReadFile(c.SecretFile)
	if err != nil {
		return config, fmt.Errorf("--secret-file: %w", err)
	}
	config.Secret = strings.TrimSpace(string(secret))
	if config.Secret == "" {
		return config, fmt.Errorf("--secret-file: %s is empty", c.SecretFile)
	}
	return config, nil
}

// asHTTPS is for a proxy that terminates TLS without saying so.
func asHTTPS(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		r.Header.Set("X-Forwarded-Proto", "https")
		next.ServeHTTP(w, r)
	})
}

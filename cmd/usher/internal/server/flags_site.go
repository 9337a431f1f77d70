package server

import (
	"cmp"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/transport"
	"github.com/usherhq/usher/transport/web"
)

type SiteFlags struct {
	MonitorListen string   `group:"Listeners" placeholder:"ADDR" help:"Address for probes and monitoring: /livez, /readyz, /metrics, and nothing else."`
	AllowedOrigin []string `group:"Callers" placeholder:"ORIGIN" help:"Origin whose pages may call the API and open the websocket, e.g. https://shop.example. Repeatable. Default: only pages of this host."`
	NoCalls       bool     `group:"Callers" name:"no-calls" help:"Refuse calls over websockets and in batches, because a proxy cannot see what they ask for. Required behind a proxy that allows only some paths of the API. Gateways cannot use such a server as their upstream."`
	HTTPSFlags    `group:"HTTPS and proxies"`
	LimitFlags    `group:"Limits"`
	MemoryFlags   `group:"Limits"`
	LiveFrames    int           `group:"Limits" placeholder:"N" help:"Updates of live seat maps per second, for all websockets together (5000). In a larger crowd, each gets fewer and larger updates."`
	SlowRequest   time.Duration `group:"Logs and traces" default:"1s" placeholder:"D" help:"Log requests that take at least this long (1s), with their request id and where the time went; 0: never."`
	TraceFlags    `group:"Logs and traces"`
}

func (f *SiteFlags) Server(stripeKey string, methods []string) (cfg transport.Config, err error) {
	cfg.NoCalls = f.NoCalls
	if f.SlowRequest < 0 {
		return cfg, fmt.Errorf("--slow-request %v is negative: give 0 to log no slow requests", f.SlowRequest)
	}
	cfg.SlowRequest = cmp.Or(f.SlowRequest, -1) // -1 means never; 0 would select the default
	for _, given := range f.AllowedOrigin {
		cfg.AllowedOrigins = append(cfg.AllowedOrigins, OriginOf(given))
	}
	cfg.Page, err = page(stripeKey, methods)
	if err != nil {
		return cfg, err
	}
	cfg.TrustedProxies, err = f.Proxies()
	if err != nil {
		return cfg, err
	}
	cfg.Limits.RequestBytes, cfg.Limits.ResponseBytes = int(f.RequestMemory), int(f.ResponseMemory)
	if f.LiveFrames < 0 {
		return cfg, fmt.Errorf("--live-frames %d is negative", f.LiveFrames)
	}
	cfg.Limits.LiveFrames = f.LiveFrames
	cfg.Limits.Callers, err = f.Limits()
	return cfg, err
}

func page(stripeKey string, methods []string) (http.Handler, error) {
	methods, err := stripeMethods(methods)
	if err != nil {
		return nil, err
	}
	if stripeKey == "" {
		return web.Handler(), nil
	}
	page, err := web.HandlerWithStripeMethods(strings.TrimSpace(stripeKey), methods)
	if err != nil {
		return nil, fmt.Errorf("--stripe-publishable-key: %w", err)
	}
	return page, nil
}

// OriginOf returns an origin as browsers send it, without a user and without the slash that an address bar adds.
func OriginOf(given string) string {
	return client.WithoutUser(strings.TrimSuffix(strings.TrimSpace(given), "/"))
}

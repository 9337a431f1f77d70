package main

import (
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/server"
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/payment/stripe"
	"github.com/usherhq/usher/transport"
)

// checkup returns the function that serves usher doctor.
func (c *serveCmd) checkup(node *server.Node, cfg *engine.Config, mail *server.Mail) func(context.Context) transport.Checkup {
	configured := server.Doctor{Started: time.Now(), Mail: mail, DoctorSettings: server.DoctorSettings{
		Public:         !isLocal(c.Listen) || !isLocal(c.APIListen),
		OpenOperations: !isLocal(c.AdminListen),
		TrustCallers:   c.TrustCallers,
		HTTPS:          node.HTTPS != nil,
		HTTPSByProxy:   c.HTTPSByProxy,
		TrustedProxies: len(node.Config.TrustedProxies),
		PeersInsecure:  c.InsecurePeers,

		Payments:        slices.Sorted(maps.Keys(cfg.Payments)),
		LocalSandbox:    cfg.LocalSandbox,
		DataDir:         c.Data,
		BackupDir:       c.BackupDir(),
		BackupEncrypted: cfg.Backup != nil && cfg.Backup.Encrypt != nil,

		LimitsOff:     c.LimitsOff(),
		PeopleChecked: len(c.CheckPeople) > 0,
		AnyHostname:   c.CheckURL != "" && len(c.CheckHostname) == 0,
	}}
	if p, ok := cfg.Payments["stripe"].(*stripe.Provider); ok {
		configured.StripeTestKey = p.TestMode()
		if c.StripeWebhookSecretFile == "" {
			configured.Unsigned = []string{"stripe"} // the provider's webhooks cannot be verified
		}
	}
	if node.HTTPS != nil {
		configured.Certificate = node.HTTPS.InUse
	}

	for service, called := range map[string]bool{
		"Stripe":                    cfg.Payments["stripe"] != nil,
		"its webhooks":              slices.ContainsFunc(cfg.Hooks, func(h engine.Hook) bool { return isHTTPS(h.URL) }),
		"the CAPTCHA service":       isHTTPS(c.CheckURL),
		"the certificate authority": len(c.ACMEDomain) > 0 && c.ACMECA == "",
	} {
		if called {
			configured.CallsOut = append(configured.CallsOut, service)
		}
	}
	slices.Sort(configured.CallsOut)

	// The node is not open yet, so read its engine and metrics only when the checks run.
	return func(ctx context.Context) transport.Checkup {
		doctor := configured
		doctor.Engine, doctor.Metrics = node.Engine, node.Registry
		return doctor.Examine(ctx)
	}
}

func isHTTPS(url string) bool { return strings.HasPrefix(strings.ToLower(url), "https:") }

func isLocal(addr string) bool {
	if addr == "" || addr == "off" {
		return true
	}
	local, err := server.IsLoopback(addr)
	return err == nil && local
}

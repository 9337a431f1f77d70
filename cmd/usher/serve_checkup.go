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

// checkup returns the function that answers usher doctor, which checks whether the running node s is ready for production. The
// checks need to know how the node was configured, so checkup collects that from the flags.
func (c *serveCmd) checkup(s *server.Node, cfg *engine.Config, mail *server.Mail) func(context.Context) transport.Checkup {
	n := server.Doctor{Started: time.Now(), Mail: mail, DoctorSettings: server.DoctorSettings{
		Public: !isLocal(c.Listen) || !isLocal(c.APIListen), OpenOperations: !isLocal(c.AdminListen), TrustCallers: c.TrustCallers,
		HTTPS: s.HTTPS != nil, HTTPSByProxy: c.HTTPSByProxy, TrustedProxies: len(s.Config.TrustedProxies),
		Payments: slices.Sorted(maps.Keys(cfg.Payments)), PeersInsecure: c.InsecurePeers,
		DataDir: c.Data, BackupDir: c.BackupDir(), BackupEncrypted: cfg.Backup != nil && cfg.Backup.Encrypt != nil,
		LimitsOff: c.LimitsOff(), PeopleChecked: len(c.CheckPeople) > 0, AnyHostname: c.CheckURL != "" && len(c.CheckHostname) == 0,
	}}
	if p, ok := cfg.Payments["stripe"].(*stripe.Provider); ok {
		n.StripeTestKey = p.TestMode()
		if c.StripeWebhookSecretFile == "" {
			n.Unsigned = []string{"stripe"}
		}
	}
	if s.HTTPS != nil {
		n.Certificate = s.HTTPS.InUse
	}

	// List the services that the node calls over HTTPS.
	for service, called := range map[string]bool{
		"Stripe":                    cfg.Payments["stripe"] != nil,
		"its webhooks":              slices.ContainsFunc(cfg.Hooks, func(h engine.Hook) bool { return isHTTPS(h.URL) }),
		"the CAPTCHA service":       isHTTPS(c.CheckURL),
		"the certificate authority": len(c.ACMEDomain) > 0 && c.ACMECA == "",
	} {
		if called {
			n.CallsOut = append(n.CallsOut, service)
		}
	}
	slices.Sort(n.CallsOut)

	// The node is not open yet, so read its engine and metrics only when the checks run.
	return func(ctx context.Context) transport.Checkup {
		doctor := n
		doctor.Engine, doctor.Metrics = s.Engine, s.Registry
		return doctor.Examine(ctx)
	}
}

func isHTTPS(url string) bool { return strings.HasPrefix(strings.ToLower(url), "https:") }

// isLocal reports whether a listener's address is loopback, empty or "off".
func isLocal(addr string) bool {
	local, err := server.IsLoopback(addr)
	return addr == "" || addr == "off" || err == nil && local
}

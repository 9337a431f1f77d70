package engine

import (
	"cmp"
	"context"
	"crypto/x509"
	"fmt"
	"log/slog"
	"net"
	"net/netip"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"go.opentelemetry.io/otel/trace"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/guard"
	"github.com/usherhq/usher/engine/guest"
	"github.com/usherhq/usher/engine/internal/boxoffice/webhooks"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/mail"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/payment/signed"
	"github.com/usherhq/usher/engine/router"
	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/raftfsm/store"
	"github.com/usherhq/usher/shard"
)

// This file defines the configuration of an engine, validates it, and fills in its defaults.

// LogStore names the log's storage: LogStoreWAL or LogStoreBolt.
type LogStore string

// The log stores.
const (
	LogStoreWAL  LogStore = "wal"  // one fsync for each append
	LogStoreBolt LogStore = "bolt" // two fsyncs for each append
)

// Clock is the machine's time. Config.Clock replaces the system's with another one, for example in tests.
type Clock = guard.Clock

// Config configures an Engine. Only Dir is required.
type Config struct {
	// Dir is the data directory. It is created with mode 0700 if it does not exist.
	Dir string
	// Replicas is the number of replicas in this process. 0 and 1 mean one, with no port open. 3 means
	// three that talk over loopback TCP, each with its own directory below Dir, for benchmarks and
	// tests. Fixed when Dir is first used.
	Replicas int
	// Cluster, if not nil, makes the engine one node of a cluster. Each node has its own Dir.
	Cluster *Cluster
	// Assembling is called while a new node waits for its cluster, with what the node waits for; nil logs
	// that to Logger. It must not block.
	Assembling func(string)
	// Groups is the number of shard groups, 1…64; 0 means 8. Fixed when Dir is first
	// used.
	Groups int
	// LogStore is the storage of the log; empty means LogStoreWAL. Fixed when Dir is first used.
	LogStore LogStore
	// Logger receives operational log messages; nil disables logging.
	Logger *slog.Logger
	// Registerer receives the metrics; nil disables them.
	Registerer prometheus.Registerer
	// TracerProvider gets OpenTelemetry spans; nil disables them. A call whose context has a recording span gets child spans for
	// its waits, its commands and its payment, also on the other nodes. Other calls to payment providers start new traces.
	TracerProvider trace.TracerProvider
	// Clock replaces the system's clock; nil means the system's.
	Clock Clock
	// Payments are the payment providers by method name, at least one; nil means only the sandbox, which charges nothing.
	// Serving such an engine with package transport gives a warning, even without a Logger. A sandbox that is listed here does not.
	Payments map[string]payment.Provider
	// PaymentGrace is how long a hold outlives its ExpiresAt while its checkout is in flight. 0 means 30 s,
	// at most 1 h; negative means not at all.
	PaymentGrace time.Duration
	// Hooks are the webhooks that receive every change of a booking, in the order of the group's feed. Delivery is at
	// least once, and rapid changes to one booking may be coalesced into the last. At most 16. All nodes of a cluster need
	// the same hooks, but need not change them at the same moment.
	Hooks []Hook
	// WebhookNetworks are the networks that the webhooks of venues may reach, besides public addresses: see
	// Engine.Integrations. Whoever has a shop's key can make this node send requests there.
	WebhookNetworks []netip.Prefix
	// PauseVenueWebhooks keeps this node from sending to the webhooks of venues, whose messages then wait. Set it for a copy of
	// an installation, which has the original's webhooks.
	PauseVenueWebhooks bool
	// Mail sends tickets, notices, codes and sign-in links; nil sends none. Give it to all nodes of a cluster, since a group's mail
	// waits while its leader has none. It counts as one of the 16 Hooks.
	Mail mail.Sender
	// MailLimits bound the mail that visitors can cause without paying. Give all nodes the same.
	MailLimits guest.MailLimits
	// Admission verifies admission tokens; nil means that the events' waiting rooms do.
	Admission Admission
	// TokenAudience is a name that the aud claim of each buyer's token must include; "" ignores the claim.
	TokenAudience string
	// MaxInFlight limits the pending requests of each group, and the pending joins of each waiting room.
	// Requests beyond it fail with ErrOverloaded. 0 means 65,536.
	MaxInFlight int
	// DiskReserve is how many bytes should stay free on Dir's file system. With less, the engine logs a
	// warning and, in a cluster, gives up leadership of every group that another node can lead. 0 means 512
	// MiB, or a tenth of the file system if that is less; negative turns the check off.
	DiskReserve int64
	// ArchiveAfter is how long after the end of its sale an event stays in memory. Afterwards it is read from Dir
	// on demand, and behaves the same. 0 means 30 days, negative means forever. An event whose
	// sale has no end stays.
	ArchiveAfter time.Duration
	// Backup, if not nil, ships every change to an object store, from which RestoreFrom restores any moment.
	Backup *ContinuousBackup
	// EraseWithin is how long personal data may stay in the files of Dir after Engine.Erase or Engine.ChangeBooking has removed it.
	// The node purges its files after half that time, which takes a snapshot of each group. 0 means 24 hours. Give all nodes of a
	// cluster the same value.
	EraseWithin time.Duration
	// Router has the thresholds for ModeAuto; nil means router.DefaultTable.
	Router *router.Table
	// HeatOff turns off the counting of contention, to measure what counting costs. Heat and the router
	// then see every event as quiet.
	HeatOff bool

	inMemory bool            // set by enginetest: the engine has no data directory
	tuning   *raftfsm.Tuning // set by the simulator
}

// Validate returns the [InvalidError] with which [Open] would refuse the configuration, or nil. It opens no file and no port, so
// Open may still find that the data directory was created with other settings.
func (c Config) Validate() error {
	if err := c.fill(); err != nil {
		return err
	}
	fixed := replicas.DirSettings{Replicas: c.Replicas, Groups: c.Groups, LogStore: store.Kind(c.LogStore)}
	return fixed.Check()
}

// fill checks the configuration, and fills in the defaults.
func (c *Config) fill() error {
	if c.Logger == nil {
		c.Logger = slog.New(slog.DiscardHandler)
	}
	if c.Router == nil {
		c.Router = router.DefaultTable()
	}
	if err := cmp.Or(c.checkDir(), c.fillPayments(), checkHooks(c.Hooks)); err != nil {
		return err
	}
	var err error
	c.Backup, err = c.Backup.filled()
	if err != nil {
		return err
	}
	if err := c.Router.Validate(); err != nil {
		return input.Invalid("Router", "%v", err)
	}

	// Check the limits and durations.
	lowestMailLimit := min(c.MailLimits.PerRecipient, c.MailLimits.PerNetwork)
	highestMailLimit := max(c.MailLimits.PerRecipient, c.MailLimits.PerNetwork)
	switch {
	case c.Mail != nil && len(c.Hooks) == maxHooks:
		return input.Invalid("Hooks", "%d webhooks, but at most %d are allowed together with mail", maxHooks, maxHooks-1)
	case lowestMailLimit < 0 || highestMailLimit > guest.MaxMailLimit:
		return input.Invalid("MailLimits", "%+v are not between 1 and %d", c.MailLimits, guest.MaxMailLimit)
	case c.MaxInFlight < 0:
		return input.Invalid("MaxInFlight", "%d is negative", c.MaxInFlight)
	case c.EraseWithin < 0:
		return input.Invalid("EraseWithin", "%v is negative", c.EraseWithin)
	case c.PaymentGrace > maxGrace:
		return input.Invalid("PaymentGrace", "%v is more than the maximum, %v", c.PaymentGrace, maxGrace)
	}
	c.PaymentGrace = max(cmp.Or(c.PaymentGrace, defaultGrace), 0) // a negative grace means none

	// A node of a cluster has settings of its own, and only one replica.
	if c.Cluster == nil {
		return nil
	}
	if err := c.Cluster.check(); err != nil || c.Replicas <= 1 {
		return err
	}
	return input.Invalid("Replicas", "cannot be more than 1 for a node of a cluster")
}

func (c *Config) checkDir() error {
	switch {
	case !c.inMemory && c.Dir == "":
		return input.Invalid("Dir", "is required")
	case c.inMemory && c.Dir != "":
		return input.Invalid("Dir", "is not supported by an in-memory engine: use engine.Open for a data directory")
	case c.inMemory && c.Replicas > 1:
		return input.Invalid("Replicas", "must be 1 for an in-memory engine: use engine.Open for more")
	case c.inMemory && c.Cluster != nil:
		return input.Invalid("Cluster", "is not supported by an in-memory engine: open the nodes of a cluster with engine.Open")
	}
	return nil
}

// The default and the maximum of Config.PaymentGrace.
const (
	defaultGrace = 30 * time.Second
	maxGrace     = time.Hour
)

func (c *Config) fillPayments() error {
	if c.Payments == nil {
		c.Payments = map[string]payment.Provider{"sandbox": payment.NewSandbox(0)}
	}
	if len(c.Payments) == 0 {
		return input.Invalid("Payments", "is empty, so that nothing could be booked; nil means the sandbox")
	}
	for method, p := range c.Payments {
		if p == nil {
			return input.Invalid(fmt.Sprintf("Payments[%q]", method), "is nil")
		}
	}
	return nil
}

// Hook is a webhook: the URL at which a shop receives changes. See Config.Hooks. Messages are signed as the
// Standard Webhooks specification requires; package signed verifies them.
//
// Redirects are not followed, and proxies from the environment are not used.
type Hook struct {
	// URL receives the POST requests: https, or http on this machine, without user and fragment, at most 2,048
	// bytes. It identifies the hook: another URL is another receiver, which gets everything from the beginning.
	URL string
	// Secrets sign the messages. There is one, or two while one is being rotated.
	Secrets []signed.Secret
	// Private allows an https URL that leads to this machine or into a private network. Without it, the address
	// is checked at every connection, after the name was resolved.
	Private bool
	// RootCAs verify the receiver's certificate; nil means those of the system.
	RootCAs *x509.CertPool
	// SetAsideAfter is how long a rejected message blocks later ones before it is dead-lettered; see
	// Engine.FailedMessages. 0 means 10 min, and a negative value means forever.
	SetAsideAfter time.Duration
	// News also sends event notifications: event.changed, event.cancelled, event.ended, event.deleted, waitlist.offered and
	// queue.admitted. Their data is that of FeedItem.News.
	News bool
	// Imported sends booking.imported, too. Later changes of an imported booking are sent regardless.
	Imported bool
	// Venues limits the hook to the bookings and events of these venues; empty: all venues. A booking over several events is
	// sent only if all of them are at these venues.
	Venues []string
}

// Check validates the hook. The error does not contain the URL's path, which may be secret.
func (h *Hook) Check() error { return (*webhooks.Hook)(h).Check() }

// Host returns the part of the URL that may be shown: host and port.
func (h *Hook) Host() string { return (*webhooks.Hook)(h).Host() }

// ID returns what identifies the hook in the log: a hash of its URL.
func (h *Hook) ID() (id [16]byte) { return (*webhooks.Hook)(h).ID() }

// maxHooks is the greatest number of Config.Hooks: each group's log has room for as many.
const maxHooks = shard.MaxSubscribers

func checkHooks(all []Hook) error {
	if len(all) > maxHooks {
		return input.Invalid("Hooks", "%d webhooks, at most %d are allowed", len(all), maxHooks)
	}
	seen := make(map[[16]byte]int)
	for i := range all {
		field := fmt.Sprintf("Hooks[%d]", i)
		if err := all[i].Check(); err != nil {
			return input.Invalid(field, "%v", err)
		}
		if j, twice := seen[all[i].ID()]; twice {
			return input.Invalid(field, "has the URL of Hooks[%d]", j)
		}
		seen[all[i].ID()] = i
	}
	return nil
}

// guarded wraps the embedder's code, except the Registerer (see metrics.Registry), so that its panics do not end
// the process. It replaces fields of c, but does not modify the embedder's own maps and structs.
func (c *Config) guarded(alarm func(), isolation *isolation) *guard.Guard {
	c.Logger = guard.Logger(c.Logger)
	g := guard.New(c.Logger, alarm)
	providers := make(map[string]payment.Provider, len(c.Payments))
	for method, p := range c.Payments {
		providers[method] = g.GatedProvider(method, p, isolation.gateFor(p))
	}
	c.Payments = providers
	if c.Clock != nil {
		c.Clock = g.Clock(c.Clock)
	}
	if c.Admission != nil {
		c.Admission = &guardedAdmission{g, c.Admission}
	}
	if report := c.Assembling; report != nil {
		c.Assembling = func(why string) {
			_ = g.Run("Config", "Assembling", func() error { report(why); return nil }) // Run has logged the panic
		}
	}
	if c.Cluster != nil && c.Cluster.Listener != nil {
		cluster := *c.Cluster
		cluster.Listener = g.Listener("Config.Cluster.Listener", cluster.Listener)
		c.Cluster = &cluster
	}
	return g
}

// guardedAdmission rejects a token if the embedder's Admission panics.
type guardedAdmission struct {
	guard *guard.Guard
	given Admission
}

func (a *guardedAdmission) Admitted(ctx context.Context, eventID, holderID, token string) error {
	return a.guard.Run("Config.Admission", "Admitted", func() error { return a.given.Admitted(ctx, eventID, holderID, token) })
}

// Cluster makes an engine one node of a cluster. All nodes may have the same Join and BootstrapExpect, at
// every start: a data directory that belongs to a cluster stays in it.
type Cluster struct {
	// NodeID is the node's permanent name, 1–64 of A-Z a-z 0-9 . _ -. Empty means a random name, kept in
	// the data directory: after the loss of the directory the node gets another one.
	NodeID string
	// Listen is the HOST:PORT on which other nodes connect. Listener, if not nil, is used in its place; the
	// engine closes it.
	Listen   string
	Listener net.Listener
	// Advertise is the HOST:PORT under which other nodes reach this one; empty means Listen. Names are
	// resolved again for every connection.
	Advertise string
	// API is the address of the node's HTTP API, shown to operators; may be empty.
	API string
	// Join are the addresses of the cluster's nodes; this node's own may be among them.
	Join []string
	// BootstrapExpect is the number of nodes that bootstrap a new cluster: the alphabetically first ones of
	// Join, once all of them are reachable and none belongs to a cluster. 0 means that this node only joins
	// or, if Join is empty too, bootstraps a cluster alone (a read replica never does).
	BootstrapExpect int
	// Zone names a failure domain, e.g. a data centre. A group's voters are in different zones if possible.
	Zone string
	// ReadReplica makes a node that serves reads, seat maps and websockets, but never votes.
	ReadReplica bool
	// TLS has the certificates for Listen. Insecure means plaintext, allowed only on loopback.
	TLS      PeerTLS
	Insecure bool
	// Voters is the number of voting nodes in each group, 1, 3 or 5; 0 means 3. Fixed when the cluster is
	// bootstrapped.
	Voters int
	// ReplaceAfter is how long a voter may be unreachable before another node takes its place; 0 means 10
	// min.
	ReplaceAfter time.Duration
	// ReplaceLost says how to treat an empty data directory under a NodeID that the cluster knows. If false, the node is
	// rejected with ErrNodeWiped. If true, the old node's data counts as lost: the cluster removes the old node
	// permanently, and this node joins under a new name, n1.2 after n1, then n1.3. It is rejected anyway while the old
	// node still responds.
	ReplaceLost bool

	beforeLogs func() // set by tests: called once the port is open, before the logs are opened
	reads      uint32 // set by tests: the cluster version that the node claims to read; 0 means this release's
}

// PeerTLS names PEM files. They are read again when they change.
type PeerTLS struct{ CertFile, KeyFile, CAFile string }

func (c *Cluster) check() error {
	switch {
	case c.NodeID != "" && !chart.IsID(c.NodeID):
		return input.CheckID("Cluster.NodeID", c.NodeID)
	case c.Listen == "" && c.Listener == nil:
		return input.Invalid("Cluster.Listen", "is required: other nodes connect to it")
	case c.Zone != "" && !chart.IsID(c.Zone):
		return input.CheckID("Cluster.Zone", c.Zone)
	case c.Voters != 0 && c.Voters != 1 && c.Voters != 3 && c.Voters != 5:
		return input.Invalid("Cluster.Voters", "%d is not 1, 3 or 5", c.Voters)
	case c.ReadReplica && c.BootstrapExpect > 0 && len(c.Join) == 0:
		return input.Invalid("Cluster.Join", "is required: a read replica cannot bootstrap a cluster")
	case c.Insecure && c.TLS != (PeerTLS{}):
		return input.Invalid("Cluster.Insecure", "cannot be combined with certificates")
	case !c.Insecure && (c.TLS.CertFile == "" || c.TLS.KeyFile == "" || c.TLS.CAFile == ""):
		return input.Invalid("Cluster.TLS", "needs a certificate, a key and a CA; on loopback, Insecure is possible instead")
	case c.ReplaceAfter < 0:
		return input.Invalid("Cluster.ReplaceAfter", "%v is negative", c.ReplaceAfter)
	}

	// The advertised address must be one that other nodes can dial. Without one, Listen is advertised, so it cannot be a wildcard.
	if host, port, err := net.SplitHostPort(c.Advertise); c.Advertise != "" && (err != nil || host == "" || port == "" || port == "0") {
		return input.Invalid("Cluster.Advertise", "%q is not a HOST:PORT that other nodes can reach", c.Advertise)
	}
	if host, _, err := net.SplitHostPort(c.Listen); err == nil && c.Advertise == "" && c.Listener == nil && !c.Insecure &&
		(host == "" || net.ParseIP(host).IsUnspecified()) {
		return input.Invalid("Cluster.Advertise", "is required, because other nodes cannot reach %s", c.Listen)
	}

	for _, addr := range c.Join {
		if host, port, err := net.SplitHostPort(addr); err != nil || host == "" || port == "" {
			return input.Invalid("Cluster.Join", "%q is not HOST:PORT", addr)
		}
	}
	return nil
}

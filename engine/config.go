package engine

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"net/netip"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"go.opentelemetry.io/otel/trace"

	"github.com/usherhq/usher/engine/guest"
	"github.com/usherhq/usher/engine/internal/boxoffice/checkout"
	"github.com/usherhq/usher/engine/internal/boxoffice/isolation"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/mail"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/router"
	"github.com/usherhq/usher/internal/guard"
	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/raftfsm/store"
)

// LogStore names the log's storage: LogStoreWAL or LogStoreBolt.
type LogStore string

// The log stores.
const (
	LogStoreWAL  LogStore = "wal"  // one fsync for each append
	LogStoreBolt LogStore = "bolt" // two fsyncs for each append
)

// Clock provides the machine's time: see Config.Clock. Its methods must be safe for concurrent use.
//
// The clocks of a virtual machine may miss a pause, or its boot clock may be set back. Even then nothing is sold twice and no
// acknowledged write is lost, because both depend on a majority. Two things do depend on clocks:
//
//   - How long the machine keeps serving from memory as if it still led its groups (rejected claims, linearizable
//     reads, Fence). If none of the three clocks counted the pause, these results may be stale by the length of the
//     pause, until the machine hears from another node.
//   - When holds expire, if the machine is the only node. They never expire early, but are late by the time that
//     Monotonic missed.
type Clock interface {
	// Wall returns the time of day. It may jump.
	Wall() time.Time
	// Monotonic returns the time since an arbitrary moment in this process. It never decreases.
	Monotonic() time.Duration
	// Boot returns an id of this boot of the machine and the time since it, sleep included. An empty id means
	// that it is unknown.
	Boot() (bootID string, since time.Duration)
}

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
	// Assembling is told what a new node is waiting for while it forms or joins its cluster; nil means Logger. It must not block.
	Assembling func(string)
	// Groups is the number of Raft groups over which the events are spread, 1…64; 0 means 8. Fixed when Dir is first used.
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
	// Payments are the payment providers by method name, at least one. nil means only the method "sandbox", which charges nothing, with
	// LocalSandbox set.
	Payments map[string]payment.Provider
	// LocalSandbox keeps the method "sandbox" for trials: only a caller whose [Locality] is local may pay with it. Others get
	// ErrForbidden, unless nothing is due.
	LocalSandbox bool
	// PaymentGrace is how long a hold outlives its ExpiresAt while its checkout is in flight. 0 means 30 s,
	// at most 1 h; negative means not at all.
	PaymentGrace time.Duration
	// Hooks are the webhooks that receive every change of a booking, in the order of the group's feed. Delivery is at
	// least once, and rapid changes to one booking may be coalesced into the last. At most 16. All nodes of a cluster need
	// the same hooks, but need not change them at the same moment.
	Hooks []Hook
	// WebhookNetworks are the networks that the webhooks of venues may reach, besides public addresses: see
	// boxoffice.Office.Integrations. Whoever has a shop's key can make this node send requests there.
	WebhookNetworks []netip.Prefix
	// PauseVenueWebhooks keeps this node from sending to the webhooks of venues, whose messages then wait. Set it for a copy of
	// an installation, which has the original's webhooks.
	PauseVenueWebhooks bool
	// Mail sends tickets, notices, codes and sign-in links; nil sends none. Set it on all nodes of a cluster: the leader of a group
	// sends that group's mail, so the mail waits while a node without Mail leads. It counts as one of the 16 Hooks.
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
	// on demand, and behaves the same. 0 means 30 days, negative means forever. An event whose sale has no end, such
	// as a stock, stays, but its bookings are evicted this long after their last change.
	ArchiveAfter time.Duration
	// Backup, if not nil, ships every change to an object store, from which RestoreFrom restores any moment.
	Backup *ContinuousBackup
	// EraseWithin is how long personal data may stay in the files of Dir after Admin.Erase or Engine.ChangeBooking has removed it.
	// The node purges its files after half that time, which takes a snapshot of each group. 0 means 24 hours. Give all nodes of a
	// cluster the same value.
	EraseWithin time.Duration
	// Router has the thresholds by which the engine chooses how a claim with ModeAuto competes for seats; nil means
	// router.DefaultTable.
	Router *router.Table
	// HeatOff turns off the counting of contention, to measure what counting costs. Heat and the router
	// then see every event as quiet.
	HeatOff bool

	inMemory  bool            // set by enginetest: the engine has no data directory
	tuning    *raftfsm.Tuning // set by the simulator
	stateless map[string]bool // set by guarded, which hides the providers' types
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
	c.PaymentGrace = max(cmp.Or(c.PaymentGrace, defaultGrace), 0)

	if c.Cluster == nil {
		return nil
	}
	if err := c.Cluster.check(); err != nil {
		return err
	}
	if c.Replicas > 1 {
		return input.Invalid("Replicas", "cannot be more than 1 for a node of a cluster")
	}
	return nil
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

const (
	defaultGrace = 30 * time.Second
	maxGrace     = time.Hour
)

func (c *Config) fillPayments() error {
	if c.Payments == nil {
		c.Payments = map[string]payment.Provider{sandboxMethod: payment.NewSandbox(0)}
		c.LocalSandbox = true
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

// guardConfig wraps the embedder's code in c, except the Registerer (see metrics.Registry), so that its panics do not end the process. It
// does not modify the embedder's own maps and structs. It is no method, for the reason that instance gives.
func guardConfig(c *Config, alarm func(), barrier *isolation.Barrier) *guard.Guard {
	c.Logger = guard.Logger(c.Logger)
	g := guard.New(c.Logger, alarm)

	// The gate stops a provider's calls if the engine runs on an isolated copy of the data.
	c.stateless = checkout.StatelessMethods(c.Payments)
	providers := make(map[string]payment.Provider, len(c.Payments))
	for method, p := range c.Payments {
		providers[method] = g.Provider(method, p, barrier.GateFor(p))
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

// Admission replaces the built-in waiting rooms in deciding whether a holder is admitted to an event. It is called
// concurrently, before the claim enters the log.
type Admission interface {
	// Admitted returns nil if the token admits the holder to the event now. The holder sees errors that
	// wrap ErrAdmissionInvalid, ErrAdmissionRequired, ErrAdmissionForeign, ErrAdmissionExpired or
	// ErrAdmissionReplayed.
	Admitted(ctx context.Context, eventID, holderID, token string) error
}

const sandboxMethod = "sandbox"

package engine

import (
	"cmp"
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/usherhq/usher/engine/guard"
	"github.com/usherhq/usher/engine/internal/datadir"
	"github.com/usherhq/usher/engine/internal/outbox"
	"github.com/usherhq/usher/engine/internal/testhook"
	"github.com/usherhq/usher/engine/internal/webhooks"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/payment/signed"
	"github.com/usherhq/usher/engine/router"
	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/raftfsm/assembly"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/disk"
	"github.com/usherhq/usher/raftfsm/jobs"
	"github.com/usherhq/usher/raftfsm/owner"
	"github.com/usherhq/usher/raftfsm/peertls"
	"github.com/usherhq/usher/raftfsm/store"
	"github.com/usherhq/usher/shard"
)

// LogStore names the log's storage: LogStoreWAL or LogStoreBolt.
type LogStore string

// The log stores.
const (
	LogStoreWAL  LogStore = "wal"  // one fsync for each append
	LogStoreBolt LogStore = "bolt" // two
)

// Clock is the machine's time. Config.Clock replaces the system's with another one, for example in tests.
type Clock = guard.Clock

// Config configures an Engine. Only Dir is required.
type Config struct {
	// Dir is the data directory. It is created with mode 0700 if it does not exist.
	Dir string
	// Replicas is the number of replicas in this process. 0 and 1 mean one, with no port open. 3 means
	// three that talk over loopback TCP, each with its own directory below Dir, for demos, benchmarks and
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
	// Logger gets the messages for operators; nil means no logging.
	Logger *slog.Logger
	// Registerer gets the metrics; nil means no metrics.
	Registerer prometheus.Registerer
	// Clock replaces the system's clock; nil means the system's.
	Clock Clock
	// Payments are the payment providers by method name, at least one; nil means only the sandbox.
	Payments map[string]payment.Provider
	// PaymentGrace is how long a hold outlives its ExpiresAt while its checkout is under way. 0 means 30 s,
	// at most 1 h; negative means not at all.
	PaymentGrace time.Duration
	// Hooks are the webhooks that receive every change of a booking, in the order of the group's feed. Each
	// change arrives at least once; of several quick changes of one booking only the last may arrive. At
	// most 16. All nodes of a cluster need the same hooks, but need not change them at the same moment.
	Hooks []Hook
	// Admission verifies admission tokens; nil means that the events' waiting rooms do.
	Admission Admission
	// MaxInFlight limits the pending requests of each group, and the pending joins of each waiting room.
	// Requests beyond it fail with ErrOverloaded. 0 means 65,536.
	MaxInFlight int
	// DiskReserve is how many bytes should stay free on Dir's file system. With less, the engine logs a
	// warning and, in a cluster, gives up the lead of every group that another node can lead. 0 means 512
	// MiB, or a tenth of the file system if that is less; negative turns the check off.
	DiskReserve int64
	// ArchiveAfter is how long after the end of its sale an event stays in memory. Afterwards it is read from Dir
	// whenever somebody asks for it, and nothing else differs. 0 means 30 days, negative means for ever. An event whose
	// sale has no end stays.
	ArchiveAfter time.Duration
	// Router has the thresholds for ModeAuto; nil means router.DefaultTable.
	Router *router.Table
	// HeatOff turns off the counting of contention, to measure what counting costs. Heat and the router
	// then see every event as quiet.
	HeatOff bool

	hookTimes outbox.Times // set by tests; the zero value has the normal times
	inMemory  bool         // set by enginetest: the engine has no data directory
}

func init() {
	testhook.InMemory = func(config any) { config.(*Config).inMemory = true }
	testhook.Jobs = func(engine any) *jobs.Scheduler { return engine.(*Engine).jobs.Scheduler }
}

func (c *Config) checkDir() error {
	switch {
	case !c.inMemory && c.Dir == "":
		return &InvalidError{"Dir", "a data folder is needed"}
	case c.inMemory && c.Dir != "":
		return &InvalidError{"Dir", "an engine in memory has no data folder: open one with engine.Open"}
	case c.inMemory && c.Replicas > 1:
		return &InvalidError{"Replicas", "an engine in memory has one: open others with engine.Open"}
	case c.inMemory && c.Cluster != nil:
		return &InvalidError{"Cluster", "an engine in memory cannot be in one: open its nodes with engine.Open"}
	}
	return nil
}

const (
	defaultGrace = 30 * time.Second
	maxGrace     = time.Hour
)

func (c *Config) fillPayments() error {
	if c.Payments == nil {
		c.Payments = map[string]payment.Provider{"sandbox": payment.NewSandbox(0)}
	}
	if len(c.Payments) == 0 {
		return &InvalidError{"Payments", "is empty, so that nothing could be booked; nil means the sandbox"}
	}
	for method, p := range c.Payments {
		if p == nil {
			return &InvalidError{fmt.Sprintf("Payments[%q]", method), "is nil"}
		}
	}
	return nil
}

// checkMethod reports whether the log accepts a payment method's name. Config.Payments may contain other
// names, but nobody can pay with them.
func checkMethod(name string) error {
	if name == "" || len(name) > shard.MaxMethodLen || strings.Contains(name, ":") {
		return &InvalidError{"payment.method", fmt.Sprintf("%q is not 1 to %d bytes without a colon", name, shard.MaxMethodLen)}
	}
	return nil
}

func (c *Config) fillGrace() error {
	switch {
	case c.PaymentGrace > maxGrace:
		return &InvalidError{"PaymentGrace", fmt.Sprintf("%v is more than the maximum, %v", c.PaymentGrace, maxGrace)}
	case c.PaymentGrace == 0:
		c.PaymentGrace = defaultGrace
	}
	c.PaymentGrace = max(c.PaymentGrace, 0)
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
	// Secrets sign the messages. There is one, or two while one is being replaced.
	Secrets []signed.Secret
	// Private allows an https URL that leads to this machine or into a private network. Without it, the address
	// is checked at every connection, after the name was resolved.
	Private bool
	// RootCAs verify the receiver's certificate; nil means those of the system.
	RootCAs *x509.CertPool
	// SetAsideAfter is how long a message that the receiver refuses holds up the later ones before it is set
	// aside; see Engine.FailedMessages. 0 means 10 min, and a negative value means for ever.
	SetAsideAfter time.Duration
	// News sends news that is not about one booking, too: event.changed, event.cancelled, event.ended and waitlist.offered. Its
	// data is that of FeedItem.News.
	News bool
	// Imported sends booking.imported, too. Later changes of an imported booking are sent in any case.
	Imported bool
}

// Check returns what is wrong with the hook. The error does not contain the URL's path, which may be secret.
func (h *Hook) Check() error { return (*webhooks.Hook)(h).Check() }

// Host returns the part of the URL that may be shown: host and port.
func (h *Hook) Host() string { return (*webhooks.Hook)(h).Host() }

// ID returns what identifies the hook in the log: a hash of its URL.
func (h *Hook) ID() (id [16]byte) { return (*webhooks.Hook)(h).ID() }

// maxHooks is the greatest number of Config.Hooks: each group's log has room for as many.
const maxHooks = shard.MaxSubscribers

func checkHooks(all []Hook) error {
	if len(all) > maxHooks {
		return &InvalidError{"Hooks", fmt.Sprintf("%d webhooks, at most %d are possible", len(all), maxHooks)}
	}
	seen := make(map[[16]byte]int)
	for i := range all {
		field := fmt.Sprintf("Hooks[%d]", i)
		if err := all[i].Check(); err != nil {
			return &InvalidError{field, err.Error()}
		}
		if j, twice := seen[all[i].ID()]; twice {
			return &InvalidError{field, fmt.Sprintf("has the URL of Hooks[%d]", j)}
		}
		seen[all[i].ID()] = i
	}
	return nil
}

// guarded wraps the embedder's code, except the Registerer (see metrics.Registry), so that its panics do not end
// the process. It replaces fields of c, but does not modify the embedder's own maps and structs.
func (c *Config) guarded(alarm func()) *guard.Guard {
	c.Logger = guard.Logger(c.Logger)
	g := guard.New(c.Logger, alarm)
	providers := make(map[string]payment.Provider, len(c.Payments))
	for method, p := range c.Payments {
		providers[method] = g.Provider(method, p)
	}
	c.Payments = providers
	if c.Clock != nil {
		c.Clock = g.Clock(c.Clock)
	}
	if c.Admission != nil {
		c.Admission = &guardedAdmission{g, c.Admission}
	}
	if told := c.Assembling; told != nil {
		c.Assembling = func(why string) {
			_ = g.Run("Config", "Assembling", func() error { told(why); return nil }) // Run has logged the panic
		}
	}
	if c.Cluster != nil && c.Cluster.Listener != nil {
		cluster := *c.Cluster
		cluster.Listener = g.Listener("Config.Cluster.Listener", cluster.Listener)
		c.Cluster = &cluster
	}
	return g
}

// guardedAdmission refuses a token if the embedder's Admission panics.
type guardedAdmission struct {
	guard *guard.Guard
	given Admission
}

func (a *guardedAdmission) Admitted(ctx context.Context, eventID, holderID, token string) error {
	return a.guard.Run("Config.Admission", "Admitted", func() error { return a.given.Admitted(ctx, eventID, holderID, token) })
}

// openNodes opens the replicas of this process.
func (e *Engine) openNodes(ctx context.Context) error {
	return ownError(owner.ExplainFolder(e.cfg.Dir, disk.ExplainFull(e.cfg.Dir, e.openReplicas(ctx))))
}

func (e *Engine) openReplicas(ctx context.Context) error {
	rm, err := raftfsm.NewMetrics(e.registered.OrNil())
	if err != nil {
		return fmt.Errorf("usher: metrics: %w", err)
	}
	if e.cfg.inMemory {
		return e.openInMemory(rm)
	}
	// The lock comes first: without it, two engines could create an identity at the same moment, and one
	// would then use a log that belongs to the other.
	if e.lock, err = disk.LockDir(e.cfg.Dir); err != nil {
		return err
	}
	if why := owner.Misplaced(e.cfg.Dir); why != "" {
		e.cfg.Logger.Warn("usher: " + why)
	}
	if e.cfg.Cluster != nil {
		return e.openMember(ctx, rm)
	}
	id, err := datadir.Load(e.cfg.wanted())
	if err != nil {
		return asInvalid(err)
	}
	if id.Member != nil {
		return &InvalidError{"Cluster", fmt.Sprintf("%s belongs to node %q of a cluster: it cannot be opened alone", e.cfg.Dir, id.NodeIDs[0])}
	}
	listeners, addrs, err := listenReplicas(id.NodeIDs)
	if err != nil {
		return err
	}
	nodes := make([]*raftfsm.Node, len(id.NodeIDs))
	errs := make([]error, len(nodes))
	var wg sync.WaitGroup
	for i, nodeID := range id.NodeIDs {
		cfg := e.nodeConfig(nodeID, id.Groups, rm)
		cfg.LogStore, cfg.Voters = id.LogStore, id.NodeIDs
		cfg.Resolve = func(n string) (string, error) { return addrs[n], nil }
		if len(nodes) > 1 {
			cfg.Dir = filepath.Join(e.cfg.Dir, nodeID)
			cfg.Listener, cfg.SameProcess = listeners[i], true
		} else {
			cfg.Lock, e.lock = e.lock, nil
		}
		wg.Go(func() { nodes[i], errs[i] = openNode(cfg, len(nodes) > 1) })
	}
	wg.Wait()
	for _, n := range nodes {
		if n != nil {
			e.replicas.Add(n)
		}
	}
	if err := errors.Join(errs...); err != nil || len(nodes) == 1 {
		return err
	}
	raftfsm.ElectLeaders(nodes)
	return nil
}

// openInMemory opens the one replica of an engine without a data folder.
func (e *Engine) openInMemory(metrics *raftfsm.Metrics) error {
	cfg := e.nodeConfig("memory", cmp.Or(e.cfg.Groups, 1), metrics)
	cfg.InMemory, cfg.Voters = true, []string{cfg.NodeID}
	n, err := openNode(cfg, false)
	if err != nil {
		return err
	}
	e.replicas.Add(n)
	return nil
}

// nodeConfig returns the settings that every kind of node takes from the engine.
func (e *Engine) nodeConfig(id string, groups int, metrics *raftfsm.Metrics) raftfsm.Config {
	return raftfsm.Config{
		Dir: e.cfg.Dir, NodeID: id, Groups: groups, Logger: e.cfg.Logger, Clock: e.cfg.Clock, Jobs: e.jobs.Scheduler, Metrics: metrics,
		OnSeatsChanged: e.watchers.Changed, OnSettingsChanged: e.catalogue.settingsChanged, OnCheckoutsChanged: e.replicas.Changes.Raise,
		MaxPending: e.cfg.MaxInFlight, DiskReserve: e.cfg.DiskReserve, ArchiveAfter: e.cfg.ArchiveAfter,
	}
}

// openNode opens a replica, and adds its name to an error if there are several.
func openNode(cfg raftfsm.Config, several bool) (*raftfsm.Node, error) {
	n, err := raftfsm.OpenNode(cfg)
	if err != nil && several {
		err = fmt.Errorf("%s: %w", cfg.NodeID, err)
	}
	return n, err
}

// listenReplicas opens a loopback port for each replica, if there are several.
func listenReplicas(ids []string) ([]net.Listener, map[string]string, error) {
	if len(ids) == 1 {
		return nil, nil, nil
	}
	addrs := make(map[string]string)
	var all []net.Listener
	for _, id := range ids {
		ln, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			for _, l := range all {
				err = errors.Join(err, l.Close())
			}
			return nil, nil, err
		}
		all = append(all, ln)
		addrs[id] = ln.Addr().String()
	}
	return all, addrs, nil
}

// wanted returns the settings that the data directory must agree with.
func (c *Config) wanted() *datadir.Settings {
	w := &datadir.Settings{Dir: c.Dir, Replicas: c.Replicas, Groups: c.Groups, LogStore: store.Kind(c.LogStore), Logger: c.Logger}
	if c.Cluster != nil {
		w.NodeID, w.Voters = c.Cluster.NodeID, c.Cluster.Voters
	}
	return w
}

// asInvalid converts the error for a setting that contradicts the data directory to an *InvalidError.
func asInvalid(err error) error {
	if m, ok := err.(*datadir.MismatchError); ok {
		return (*InvalidError)(m)
	}
	return err
}

// openMember opens the one replica of a node of a cluster. A new node first waits until it has joined a
// cluster, or ctx ends.
func (e *Engine) openMember(ctx context.Context, metrics *raftfsm.Metrics) error {
	c := e.cfg.Cluster
	id, err := datadir.LoadMember(e.cfg.wanted())
	if err != nil {
		return errors.Join(asInvalid(err), closeGiven(c))
	}
	port, err := e.openPort(c, id)
	if err != nil {
		return err
	}
	if err := e.assemble(ctx, port, id); err != nil {
		return errors.Join(err, port.Close())
	}
	known := id.Member.Used
	if !known {
		// Create the groups' directories before the groups. A group whose directory is missing later was
		// lost, and must not be created again. A group that a crash kept from being created still has its
		// directory.
		if err := id.MakeGroups(e.cfg.Dir); err != nil {
			return errors.Join(err, port.Close())
		}
		id.Member.Used = true
		if err := id.Save(e.cfg.Dir); err != nil {
			return errors.Join(err, port.Close())
		}
	}
	cfg := e.nodeConfig(id.NodeIDs[0], id.Groups, metrics)
	cfg.Lock, cfg.LogStore, cfg.MustExist = e.lock, id.LogStore, true
	cfg.Cluster = &raftfsm.ClusterConfig{
		Port: port, Join: c.Join, ReplaceAfter: c.ReplaceAfter, Selling: e.sales.isSelling, OnSuspend: e.forgetEvents,
		Joined: id.Joined(),
	}
	e.lock = nil
	if c.beforeLogs != nil {
		c.beforeLogs()
	}
	n, err := openNode(cfg, false)
	if n != nil {
		e.replicas.Add(n)
	}
	return err
}

func closeGiven(c *Cluster) error {
	if c.Listener == nil {
		return nil
	}
	return c.Listener.Close()
}

func (e *Engine) openPort(c *Cluster, id *datadir.Identity) (*assembly.Port, error) {
	ln := c.Listener
	var err error
	if ln == nil {
		if ln, err = assembly.Listen(c.Listen, c.Insecure); err != nil {
			return nil, fmt.Errorf("usher: cannot open the port for other nodes: %w", err)
		}
	}
	var security *peertls.Security
	if !c.Insecure {
		security, err = peertls.Load(peertls.Files{Cert: c.TLS.CertFile, Key: c.TLS.KeyFile, CA: c.TLS.CAFile}, e.cfg.Logger)
		if err == nil {
			err = security.BindTo(id.NodeIDs[0])
		}
		if err != nil {
			return nil, errors.Join(err, ln.Close())
		}
	} else if a, ok := ln.Addr().(*net.TCPAddr); ok && !a.IP.IsLoopback() {
		return nil, errors.Join(&InvalidError{"Cluster.Insecure", fmt.Sprintf("%s is not a loopback address, and plaintext is allowed only on loopback", a)}, ln.Close())
	}
	advertise := c.Advertise
	if advertise == "" {
		advertise = ln.Addr().String()
		if a, ok := ln.Addr().(*net.TCPAddr); ok && a.IP.IsUnspecified() {
			return nil, errors.Join(&InvalidError{"Cluster.Advertise", fmt.Sprintf("is required, because other nodes cannot reach %s", a)}, ln.Close())
		}
	}
	return assembly.Open(assembly.PortConfig{
		Listener: ln, Security: security, Logger: e.cfg.Logger, Joined: id.Joined(),
		Self: directory.Member{
			NodeID: id.NodeIDs[0], Incarnation: id.Member.Incarnation, Addr: advertise, API: c.API,
			Zone: c.Zone, ReadReplica: c.ReadReplica, Version: cmp.Or(c.reads, raftfsm.ClusterVersion),
		},
	}), nil
}

// assemble waits until the node belongs to a cluster, and writes that cluster's id to the data directory.
func (e *Engine) assemble(ctx context.Context, port *assembly.Port, id *datadir.Identity) error {
	if !id.Member.Cluster.IsZero() {
		return nil
	}
	c := e.cfg.Cluster
	report := func(why string) { e.cfg.Logger.Info("usher: no cluster yet", "why", why) }
	if e.cfg.Assembling != nil {
		report = e.cfg.Assembling
	}
	expect := c.BootstrapExpect
	if expect == 0 && len(c.Join) == 0 && !c.ReadReplica {
		expect = 1 // no other nodes to wait for: found a cluster of one node
	}
	j, err := port.Assemble(ctx, assembly.Config{Join: c.Join, Expect: expect, ReplaceLost: c.ReplaceLost, Report: report})
	if err != nil {
		return err
	}
	if e.cfg.Groups != 0 && e.cfg.Groups != j.Groups {
		e.cfg.Logger.Warn("usher: the cluster has a different number of groups than this node asked for; the cluster's number counts", "groups", j.Groups, "groups_asked", e.cfg.Groups)
	}
	if j.NodeID != "" {
		e.cfg.Logger.Info("usher: this node has lost its data, so it joins the cluster under a new name", "was", id.NodeIDs[0], "node", j.NodeID)
		id.NodeIDs = []string{j.NodeID}
	}
	id.Groups, id.Member.Cluster, id.Member.Founders, id.Member.Voters = j.Groups, j.Cluster, j.Founders, j.Voters
	e.cfg.Logger.Info("usher: this node belongs to a cluster", "cluster", j.Cluster, "founded_it", len(j.Founders) > 0, "groups", j.Groups)
	if err := id.Save(e.cfg.Dir); err != nil {
		return err
	}
	port.SetCluster(j)
	return nil
}

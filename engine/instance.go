package engine

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/heat"
	"github.com/usherhq/usher/engine/internal/backstage"
	"github.com/usherhq/usher/engine/internal/boxoffice/checkout"
	"github.com/usherhq/usher/engine/internal/boxoffice/erasures"
	"github.com/usherhq/usher/engine/internal/boxoffice/events"
	"github.com/usherhq/usher/engine/internal/boxoffice/isolation"
	"github.com/usherhq/usher/engine/internal/boxoffice/mailing"
	"github.com/usherhq/usher/engine/internal/boxoffice/webhooks"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/claims"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/metrics"
	"github.com/usherhq/usher/engine/internal/core/queue"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/watch"
	"github.com/usherhq/usher/internal/auditlog"
	"github.com/usherhq/usher/internal/guard"
	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/raftfsm/backup/continuous"
	"github.com/usherhq/usher/raftfsm/disk"
	"github.com/usherhq/usher/raftfsm/jobs"
)

// instance holds the state of an Engine, and has its unexported methods.
//
// The two are separate for build times. Go recompiles the methods of a generic type in every package that can reach it through
// fields, signatures or inlined bodies, even unexported ones. The state reaches hundreds of such methods, and has
// dozens of importers. So exported types keep their state behind an interface, helpers that take internal types are not their methods, and
// their short methods are go:noinline. TestGenericsAreCompiledOnce checks this.
type instance struct {
	Engine          // its impl points back to this instance
	cfg      Config // with its defaults filled in
	replicas *replicas.Set
	bundles  *claims.Coordinator
	charts   *catalog.ChartStore
	catalog  *catalog.Catalog
	warmer   *catalog.Warmer
	access   *access.Access
	filer    *auditlog.Filer
	events   *events.Manager
	erasures *erasures.Service
	router   *claims.Router
	lines    sync.Map // *queue.Room → *roomLine
	watchers *watch.Table

	payments   *checkout.Service
	queues     *queue.Queues
	heat       *heat.Heat // counts nothing if Config.HeatOff is set
	metrics    *metrics.Counts
	backups    sync.Mutex          // held while a backup is made
	shipper    *continuous.Shipper // nil without Config.Backup
	registered *metrics.Registry
	guard      *guard.Guard
	isolation  *isolation.Barrier

	plaintextUndecided bool

	outbox    *webhooks.Outbox
	mail      *mailing.Service
	backstage *backstage.Engine[Booking]
	lock      *disk.DirLock   // on the data directory, if the nodes have directories of their own
	ctx       context.Context // cancelled by Close, for goroutines that outlive a call
	cancel    context.CancelFunc
	jobs      *jobs.Runner // ends with ctx
	// leaderJobs ends with the engine, even if an error has stopped only one replica. stopLeading ends it.
	leaderJobs  *jobs.Runner
	stopLeading context.CancelFunc
	wg          sync.WaitGroup
	opened      chan struct{} // closed once all nodes are open
	done        chan struct{} // closed once err is set
	err         atomic.Pointer[error]
	closed      atomic.Bool
	closing     sync.Once
}

// unopened stands for an Engine that is nil, or was not made by Open or Start.
var unopened instance

func instanceOf(eng *Engine) *instance {
	if eng == nil || eng.impl == nil {
		return &unopened
	}
	return eng.impl.(*instance)
}

// node returns the node that talks to other processes, with the methods that only this package uses.
func (e *instance) node() *raftfsm.Node { return e.replicas.Node().(*raftfsm.Node) }

func (e *instance) nodes() []*raftfsm.Node {
	return convert(e.replicas.Nodes(), func(n replicas.Node) *raftfsm.Node { return n.(*raftfsm.Node) })
}

// leader is replicas.Set.Leader with all of the group's methods.
func (e *instance) leader(group int) *raftfsm.Group {
	leading := e.replicas.Leader(group)
	for _, n := range e.nodes() {
		if n.Replica(group) == leading {
			return n.Group(group)
		}
	}
	return nil
}

// end closes Done and sets the result of Err. Only the first call has an effect.
func (e *instance) end(err error) {
	if e.err.CompareAndSwap(nil, &err) {
		close(e.done)
		e.stopLeading()
	}
}

var (
	errNotOpened = errors.New("usher: this Engine is not open: create one with Open or Start")
	errNoContext = input.Invalid("ctx", "is nil")
	neverOpened  = make(chan struct{}) // closed: the result of Done for an Engine that was never opened
)

func init() { close(neverOpened) }

// check is the first step of every exported method.
func (e *instance) check(ctx context.Context) error {
	switch {
	case !e.wasOpened():
		return errNotOpened
	case e.closed.Load():
		return ErrClosed
	case ctx == nil:
		return errNoContext
	}
	return nil
}

// wasOpened stays true after Close.
func (e *instance) wasOpened() bool { return e.done != nil }

func (e *instance) isOpen() bool { return e.wasOpened() && !e.closed.Load() }

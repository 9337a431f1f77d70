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
	"github.com/usherhq/usher/raftfsm/backup/continuous"
	"github.com/usherhq/usher/raftfsm/disk"
	"github.com/usherhq/usher/raftfsm/jobs"
)

// instance holds the state of an Engine, and has its unexported methods.
//
// The two are separate for the sake of build times. Go compiles the methods of a generic type again in every package that
// can reach the type through fields, signatures or inlined bodies, even unexported ones. The state reaches about 900 such
// methods, which would add a second to each package that names an Engine. So exported types keep their state behind an
// interface, helpers that take internal types are functions and not methods of exported types, and short exported methods
// are marked go:noinline. TestImportersCompileNoInternals checks the result.
type instance struct {
	Engine        // the exported handle, whose impl points back to this instance
	cfg    Config // with its defaults filled in
	// Seats and events.
	replicas *replicas.Set       // this process's copies of the Raft groups
	bundles  *claims.Coordinator // decides holds that span several groups
	charts   *catalog.ChartStore // the seat maps
	catalog  *catalog.Catalog    // finds events by id, with their settings and charts
	warmer   *catalog.Warmer
	access   *access.Access    // API keys and tokens
	filer    *auditlog.Filer   // files the audit entries that commands carry
	events   *events.Manager   // creates, changes and deletes events
	erasures *erasures.Service // erases personal data
	router   *claims.Router    // chooses the mode of claims with ModeAuto
	lines    sync.Map          // the queues of waiting rooms: *queue.Room → *roomLine
	watchers *watch.Table      // subscribers to changes of seats

	// The services around a sale.
	payments   *checkout.Service
	queues     *queue.Queues
	heat       *heat.Heat // counts nothing if Config.HeatOff is set
	metrics    *metrics.Counts
	backups    sync.Mutex          // held while a backup is made
	shipper    *continuous.Shipper // nil without Config.Backup
	registered *metrics.Registry   // the collectors that were given to Config.Registerer
	guard      *guard.Guard        // runs the embedder's code
	isolation  *isolation.Barrier  // keeps a restored copy from contacting anybody

	plaintextUndecided bool // the result of ContinuousBackup.checkPlaintext

	outbox    *webhooks.Outbox // delivers webhooks and queued mail
	mail      *mailing.Service
	backstage *backstage.Engine[Booking] // for package boxoffice
	lock      *disk.DirLock              // on the data directory, if the nodes have directories of their own
	// Background work.
	ctx    context.Context // cancelled by Close, for goroutines that outlive a call
	cancel context.CancelFunc
	jobs   *jobs.Runner // ends with ctx
	// leaderJobs runs the jobs of leaders. They end with the engine, also if an error has stopped only one of its replicas.
	leaderJobs  *jobs.Runner
	stopLeading context.CancelFunc // ends leaderJobs
	wg          sync.WaitGroup
	// The engine's life cycle.
	opened  chan struct{} // closed once all nodes are open
	done    chan struct{} // closed once err is set
	err     atomic.Pointer[error]
	closed  atomic.Bool // set by Close: exported methods then return ErrClosed
	closing sync.Once
}

// unopened stands for an Engine that is nil, or was not made by Open or Start.
var unopened instance

// instanceOf returns the state of an Engine. It never returns nil.
func instanceOf(eng *Engine) *instance {
	if eng == nil || eng.impl == nil {
		return &unopened
	}
	return eng.impl.(*instance)
}

// end closes Done. Only the first call has an effect: its err is the result of Err.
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

// check is the first step of every exported method. It rejects an engine that is closed or was never opened,
// and a nil context.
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

// wasOpened reports whether Open or Start has made the engine. It stays true after Close.
func (e *instance) wasOpened() bool { return e.done != nil }

// isOpen reports whether the engine was opened, and has not been closed since.
func (e *instance) isOpen() bool { return e.wasOpened() && !e.closed.Load() }

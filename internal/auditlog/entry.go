// Package auditlog records frequent requests in the audit log without commands of their own. The log is in the directory, while a
// request's change is in the log of another group, and its result is known only to the node that serves it. So an entry goes two
// ways:
//
//  1. The request's command carries the action, and its group keeps a copy in an outbox. No change is made without its entry.
//  2. After the request, the serving node's [Filer] files action and result in the directory, together with those of other requests.
//
// The directory makes one entry of all copies with the same ID, so each step may be repeated. A group's leader trims the outbox,
// and first files the copies that the directory lacks, such as those of a node that has stopped. Readers do not wait for that:
// see [Filer.Collect].
package auditlog

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/audit"
)

// Entry is the entry of a request in flight. End or Reject must be called, and only the first call counts. The methods are safe
// for concurrent use, and on nil, which stands for an unaudited request.
type Entry struct {
	action audit.Entry
	filer  *Filer
	stored atomic.Bool // a group's outbox has had a copy
	ended  atomic.Bool
}

type entryKey struct{}

// Context returns a context whose commands carry the entry, except those of replicas.Many.
func (e *Entry) Context(ctx context.Context) context.Context {
	if e == nil {
		return ctx
	}
	return context.WithValue(ctx, entryKey{}, e)
}

func From(ctx context.Context) *Entry {
	e, _ := ctx.Value(entryKey{}).(*Entry)
	return e
}

// Attach makes a group's command carry the entry, unless an earlier command has stored it.
func (e *Entry) Attach(to *command.Envelope) {
	if !e.Stored() {
		to.Audit = &e.action
	}
}

// Observe takes the result of a command that was given to Attach. A rejection or a replay proves nothing, because the leader may
// have decided it without the log.
func (e *Entry) Observe(result *shard.Result) {
	if e != nil && result.Err == nil && !result.Replayed {
		e.stored.Store(true)
	}
}

// Stored reports whether the entry is known to be in a log, or is nil.
func (e *Entry) Stored() bool { return e == nil || e.stored.Load() }

// End adds the result of a request that may have changed something, without waiting. made is the path of the created resource, if any.
func (e *Entry) End(status int, made string) { e.EndNote(status, made, "") }

func (e *Entry) EndNote(status int, made, note string) {
	const rejected = false
	e.end(rejected, directory.AuditRecord{Status: status, Made: made, Note: note})
}

// Reject is End for a request that has changed nothing.
func (e *Entry) Reject(status int) {
	const rejected = true
	e.end(rejected, directory.AuditRecord{Status: status})
}

func (e *Entry) end(rejected bool, result directory.AuditRecord) {
	if e != nil && !e.ended.Swap(true) {
		filing := directory.AuditFiling{Entry: e.action, Rejected: rejected, Result: result.Text()}
		e.filer.add(queued{AuditFiling: filing, stored: e.Stored(), ended: time.Now()})
	}
}

// waitLimit outlasts an election in the directory.
const waitLimit = 5 * time.Second

// Wait waits until an entry that has ended is in a log, so that it survives this node. After waitLimit it returns anyway, and the
// entry is filed later.
func (e *Entry) Wait() {
	if e.Stored() {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), waitLimit)
	defer cancel()
	_ = e.filer.Flush(ctx)
}

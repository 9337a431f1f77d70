package auditlog

import (
	"cmp"
	"context"
	"time"

	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/jobs"
	"github.com/usherhq/usher/shard/audit"
)

// Logs is what emptying an outbox needs of a cluster, or of a restore's state machines.
type Logs struct {
	ViewDirectory func(func(*directory.Directory)) error
	// Commit must wait until views show the command.
	Commit func(ctx context.Context, group int, c command.Command) error
}

func (l Logs) Empty(ctx context.Context, group int, outbox audit.Outbox) error {
	if len(outbox.Entries()) == 0 {
		return nil
	}
	if err := l.file(ctx, outbox.Entries()); err != nil {
		return err
	}
	return l.Commit(ctx, group, &audit.Trim{End: outbox.End()})
}

func (l Logs) file(ctx context.Context, entries []*audit.Entry) error {
	unfiled, err := l.unfiled(entries)
	if err != nil {
		return err
	}
	filings := make([]directory.AuditFiling, len(unfiled))
	for i, e := range unfiled {
		filings[i].Entry = *e
	}
	for _, c := range directory.FileAudits(filings) {
		if err := l.Commit(ctx, directoryGroup, c); err != nil {
			return err
		}
	}
	return nil
}

func (l Logs) unfiled(entries []*audit.Entry) (unfiled []*audit.Entry, err error) {
	err = l.ViewDirectory(func(d *directory.Directory) { unfiled = d.UnfiledAudit(entries) })
	return unfiled, err
}

func (f *Filer) logs() Logs {
	return Logs{
		ViewDirectory: func(read func(*directory.Directory)) error {
			return f.cluster.Reader(directoryGroup).ViewDirectory(read)
		},
		Commit: func(ctx context.Context, group int, c command.Command) error {
			if _, err := f.cluster.CommitMany(ctx, group, []command.Command{c}); err != nil {
				return err
			}
			return f.cluster.AwaitWrites(ctx, group)
		},
	}
}

const trimInterval = time.Second

// KeepTrimmed starts the leader's job that empties a group's outbox. Each run takes the entries that the previous one saw, so
// that their own nodes have had time to file them with their results.
func (f *Filer) KeepTrimmed(term *jobs.Runner, group int) {
	var seen audit.Outbox
	term.Poll(trimInterval, func() time.Duration {
		hadEntries := len(seen.Entries()) > 0
		if f.logs().Empty(term.Context(), group, seen) != nil {
			return jobs.Never
		}
		seen, _ = f.cluster.Reader(group).AuditOutbox() // a replica that has halted stops leading
		if !hadEntries && len(seen.Entries()) > 0 {
			return 0
		}
		return jobs.Never
	})
}

// WatchOutboxes starts the job that stops Begin while an outbox is full, as when its group's leader cannot reach the directory.
func (f *Filer) WatchOutboxes(r *jobs.Runner) {
	r.Poll(trimInterval, func() time.Duration {
		largest := 0
		for group := 1; group < f.cluster.Groups(); group++ {
			outbox, _ := f.cluster.Reader(group).AuditOutbox() // that of a halted replica does not grow
			largest = max(largest, outbox.Bytes())
		}
		f.outboxFull.Store(largest >= maxOutbox)
		return jobs.Never
	})
}

const resultWait = 8 * linger

// Collect makes this process's directory show its own ended entries and those in its replicas' outboxes. It calls pause before it
// waits. An unreadable group is an error, but the others are still collected.
func (f *Filer) Collect(ctx context.Context, pause func()) error {
	logs := f.logs()
	var unfiled []*audit.Entry
	var unread error
	for group := 1; group < f.cluster.Groups(); group++ {
		outbox, groupErr := f.cluster.Reader(group).AuditOutbox()
		ofGroup, directoryErr := logs.unfiled(outbox.Entries())
		unread = cmp.Or(unread, groupErr, directoryErr)
		unfiled = append(unfiled, ofGroup...)
	}
	if len(unfiled) == 0 && !f.HasUnfiled() {
		return unread
	}

	pause()
	if err := f.Flush(ctx); err != nil {
		return err
	}
	unfiled = f.awaitResults(ctx, unfiled)
	return cmp.Or(logs.file(ctx, unfiled), f.cluster.AwaitWrites(ctx, directoryGroup), unread)
}

func (f *Filer) awaitResults(ctx context.Context, entries []*audit.Entry) []*audit.Entry {
	ctx, cancel := context.WithTimeout(ctx, resultWait)
	defer cancel()
	for {
		replica := f.cluster.Reader(directoryGroup)
		applied := replica.Applied()
		unfiled, err := f.logs().unfiled(entries)
		if err != nil {
			return entries
		}
		if len(unfiled) == 0 || replica.WaitApplied(ctx, applied+1) != nil {
			return unfiled
		}
		entries = unfiled
	}
}

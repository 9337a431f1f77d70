package access

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/raftfsm/audit"
	"github.com/usherhq/usher/raftfsm/directory"
)

// Some actions change nothing but the audit log, such as the closing of a till. Their entries have a note with their data.

// longestNote is the size of a note as a JSON string, in bytes. It leaves room for the entry's other texts.
const longestNote = 2048

// Now returns the time by the engine's clock.
func (a *Access) Now() time.Time { return a.now() }

// BeginNote is Begin for an entry with a Note. It waits until all nodes keep notes: an erasure by an older one would drop them.
// Errors: *[FieldError] if the note is too long, consensus errors.
func (a *Access) BeginNote(ctx context.Context, e AuditEntry) (number uint32, err error) {
	if quoted, _ := json.Marshal(e.Note); len(quoted) > longestNote {
		return 0, &FieldError{"body", fmt.Sprintf("needs %d bytes in the audit log with the key's venues, at most %d are allowed", len(quoted), longestNote)}
	}
	if err := a.replicas.AwaitVersion(ctx, raftfsm.ConsoleVersion, "closings of tills"); err != nil {
		return 0, err
	}
	return a.Begin(ctx, e)
}

// Notes returns the entries of an action that have a note and were not rejected, the oldest first. They have only Number, At, Name,
// Reason and Note. It does not check the caller's permission. Errors: read errors.
func (a *Access) Notes(ctx context.Context, action string) ([]AuditEntry, error) {
	if err := a.ready(ctx); err != nil {
		return nil, err
	}
	if err := a.replicas.AwaitFreshness(ctx, 0); err != nil {
		return nil, err
	}
	var log directory.AuditLog
	if err := a.view(func(d *directory.Directory) { log = d.AuditLog() }); err != nil {
		return nil, err
	}
	var all []AuditEntry
	for one := range log.Newest() {
		var r record
		if one.Pool == audit.Changes && strings.Contains(one.Action, `"note":`) && json.Unmarshal([]byte(one.Action), &r) == nil && r.Action == action {
			all = append(all, AuditEntry{Number: one.Number, At: timeOf(one.At), Name: r.Name, Reason: r.Reason, Note: r.Note})
		}
	}
	slices.Reverse(all)
	return all, nil
}

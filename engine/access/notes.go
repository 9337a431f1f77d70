package access

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/usherhq/usher/raftfsm/directory"
)

// maxNote bounds a note's JSON string, in bytes, to leave room for the entry's other texts.
const maxNote = 2048

// BeginNote is [Access.Begin] for an action with a Note. Errors: *[FieldError] if the note is too long, consensus errors.
func (acc *Access) BeginNote(ctx context.Context, e AuditEntry) (number uint32, err error) {
	if quoted, _ := json.Marshal(e.Note); len(quoted) > maxNote {
		return 0, &FieldError{"body", fmt.Sprintf("needs %d bytes in the audit log with the key's venues, at most %d are allowed", len(quoted), maxNote)}
	}
	return acc.Begin(ctx, e)
}

// Notes returns an action's entries that have a note and were not rejected, oldest first, with only Number, At, Name, Reason,
// Status and Note. It checks no permission. Errors: read errors.
//
// Notes must be JSON objects. A non-empty seller must equal a note's "seller". With venues, notes whose "venues" lists only
// others are left out. Unselected notes cost nothing.
func (acc *Access) Notes(ctx context.Context, action, seller string, venues []string) ([]AuditEntry, error) {
	a := serviceOf(acc)
	var noted []*directory.AuditEntry
	if err := a.viewFresh(ctx, func(d *directory.Directory) { noted = d.AuditNotes(seller, venues) }); err != nil {
		return nil, err
	}

	slices.SortFunc(noted, func(a, b *directory.AuditEntry) int { return cmp.Compare(a.Number, b.Number) })
	var all []AuditEntry
	for _, stored := range slices.Compact(noted) {
		var decoded record
		if json.Unmarshal([]byte(stored.Action), &decoded) == nil && decoded.Action == action {
			_ = json.Unmarshal([]byte(stored.Result), &decoded) // there may be none
			all = append(all, AuditEntry{Number: stored.Number, At: timeOf(stored.At), Name: decoded.Name, Reason: decoded.Reason, Status: decoded.Status, Note: decoded.Note})
		}
	}
	return all, nil
}

// Now returns the time by the engine's clock.
//
//go:noinline
func (acc *Access) Now() time.Time { return serviceOf(acc).now() }

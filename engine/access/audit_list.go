package access

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/usherhq/usher/raftfsm/directory"
)

// This file lists the audit log of operators' actions, which is stored in the directory, the Raft group (number 0) that holds the
// cluster's shared data. A stored entry has two JSON texts, each of which decodes to a record: the action, and its result. Older
// clusters stored the result as a later entry of its own, whose field Of is the number of the action's entry.

// AuditQuery selects a page of the audit log, newest first.
type AuditQuery struct {
	KeyID string    // only actions made with this key and its sessions, or in the session with this id
	About string    // only entries with this text in their action, such as an event_id
	Since time.Time // only later entries
	After string    // AuditPage.Next of the previous page; "" for the first page
	Limit int       // 1 to 1000; 0 means 100
}

// AuditPage is a page of the audit log.
type AuditPage struct {
	Items []AuditEntry `json:"items"` // never null
	Next  string       `json:"next,omitempty"`
}

const (
	defaultPage = 100
	maxPage     = 1000
)

// Audit returns the audit log, newest first. Errors: *[FieldError], read errors.
func (acc *Access) Audit(ctx context.Context, q AuditQuery) (AuditPage, error) {
	a := serviceOf(acc)
	page := AuditPage{Items: []AuditEntry{}}

	// The cursor is the number of the previous page's last entry. An empty cursor parses as 0, which means the first page.
	before, err := strconv.ParseUint("0"+q.After, 10, 32)
	if err != nil {
		return page, &FieldError{"after", "is not a cursor from the next field of this list"}
	}
	if q.Limit < 0 || q.Limit > maxPage {
		return page, &FieldError{"limit", fmt.Sprintf("%d is not between 1 and %d", q.Limit, maxPage)}
	}
	q.Limit = cmp.Or(q.Limit, defaultPage)
	if err := a.ready(ctx); err != nil {
		return page, err
	}
	if err := a.replicas.AwaitFreshness(ctx, directoryGroup); err != nil {
		return page, err
	}

	// Fetch the candidates. Decoding an entry takes far longer than searching its JSON text, so search for q.About first. That
	// works only if the JSON has it verbatim: it must need no escapes, and no space may let it reach over two fields.
	quoted, _ := json.Marshal(q.About)
	verbatim := string(quoted) == `"`+q.About+`"` && !strings.Contains(q.About, " ")
	candidates, err := directory.AuditSearch{Selects: func(e *directory.AuditEntry) bool {
		onEarlierPage := before != 0 && uint64(e.Number) >= before
		if onEarlierPage || timeOf(e.At).Before(q.Since) {
			return false
		}
		return !verbatim || strings.Contains(e.Action, q.About) || strings.Contains(e.Result, q.About)
	}}.Run(a.view)
	if err != nil {
		return page, err
	}

	// Decode the candidates, join each action with its result, and fill the page with the actions that match.
	// A result that is an entry of its own is newer than its action, so it is read first, and waits in results.
	results := map[uint32]record{} // by the number of the action's entry
	for stored := range candidates.Newest() {
		if timeOf(stored.At).Before(q.Since) {
			return page, nil
		}
		var action record
		if json.Unmarshal([]byte(stored.Action), &action) != nil {
			continue // a later release wrote it
		}
		if action.Of != 0 { // not an action, but the result of entry action.Of
			results[action.Of] = action
			continue
		}
		result := results[stored.Number]
		at := timeOf(stored.At)
		delete(results, stored.Number)
		if stored.Result != "" {
			_ = json.Unmarshal([]byte(stored.Result), &result) // this release has written it
		}
		onEarlierPage := before != 0 && uint64(stored.Number) >= before
		byOtherCaller := q.KeyID != "" && action.KeyID != q.KeyID && action.Session != q.KeyID
		switch {
		case onEarlierPage, byOtherCaller, !strings.Contains(action.Action+" "+result.Made, q.About):
			continue
		case len(page.Items) == q.Limit:
			page.Next = strconv.FormatUint(uint64(page.Items[q.Limit-1].Number), 10)
			return page, nil
		}
		page.Items = append(page.Items, AuditEntry{
			Number: stored.Number, At: at, KeyID: action.KeyID, SessionID: action.Session, Name: action.Name, Address: action.Address, Action: action.Action, Reason: action.Reason,
			Status: result.Status, Made: result.Made, HolderID: action.Holder, Privilege: action.Privilege,
		})
	}
	return page, nil
}

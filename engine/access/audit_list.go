package access

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/raftfsm/directory"
)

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

	// The cursor is the number of the previous page's last entry, or 0 for the first page.
	cursor, err := strconv.ParseUint("0"+q.After, 10, 32)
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
	if err := a.collectCarried(ctx); err != nil {
		return page, err
	}
	if err := a.replicas.AwaitFreshness(ctx, directoryGroup); err != nil {
		return page, err
	}

	candidates, err := a.auditCandidates(&q, cursor)
	if err != nil {
		return page, err
	}

	results := make(separateResults)
	for stored := range candidates.Newest() {
		if timeOf(stored.At).Before(q.Since) {
			break
		}
		entry, isAction := results.decode(stored)
		if !isAction || isOnEarlierPage(stored, cursor) || !q.matches(&entry) {
			continue
		}
		if len(page.Items) == q.Limit {
			page.Next = strconv.FormatUint(uint64(page.Items[q.Limit-1].Number), 10)
			break
		}
		page.Items = append(page.Items, entry)
	}
	return page, nil
}

// collectCarried files carried entries as far as the consistency level demands. Levels without a quorum still show the log while
// a group or the directory is down.
func (a *service) collectCarried(ctx context.Context) error {
	level := replicas.LevelOf(ctx)
	if level == replicas.Local {
		return nil
	}
	for group := 1; group < a.replicas.Groups(); group++ {
		if err := a.replicas.AwaitFreshness(ctx, group); err != nil {
			return err
		}
	}

	limit := replicas.ElectionWait
	if level == replicas.Stale {
		limit = replicas.StaleWait
	}
	bounded, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	if err := a.filer.Collect(bounded, func() { replicas.Pause(ctx) }); err != nil && level != replicas.Stale {
		return err
	}
	return replicas.Resume(ctx)
}

func isOnEarlierPage(e *directory.AuditEntry, cursor uint64) bool {
	return cursor != 0 && uint64(e.Number) >= cursor
}

// auditCandidates only saves work: its result may include entries that do not match.
func (a *service) auditCandidates(q *AuditQuery, cursor uint64) (directory.AuditLog, error) {
	// Searching an entry's JSON is far cheaper than decoding it. That works only if q.About has no character that JSON escapes,
	// and no space, which could match across two fields.
	quoted, _ := json.Marshal(q.About)
	verbatim := string(quoted) == `"`+q.About+`"` && !strings.Contains(q.About, " ")
	return directory.AuditSearch{Selects: func(e *directory.AuditEntry) bool {
		if isOnEarlierPage(e, cursor) || timeOf(e.At).Before(q.Since) {
			return false
		}
		return !verbatim || strings.Contains(e.Action, q.About) || strings.Contains(e.Result, q.About)
	}}.Run(a.view)
}

func (q *AuditQuery) matches(e *AuditEntry) bool {
	byWantedCaller := q.KeyID == "" || e.KeyID == q.KeyID || e.SessionID == q.KeyID
	return byWantedCaller && strings.Contains(e.Action+" "+e.Made, q.About)
}

// separateResults holds the results that older clusters stored as entries of their own, by their field Of, the number of the
// action's entry. A result is newer than its action, so it is read first.
type separateResults map[uint32]record

// decode joins a stored action with its result. isAction is false for an undecodable entry, and for a separate result, which
// decode keeps for its action.
func (results separateResults) decode(stored *directory.AuditEntry) (entry AuditEntry, isAction bool) {
	var action record
	if json.Unmarshal([]byte(stored.Action), &action) != nil {
		return entry, false // a later release wrote it
	}
	if action.Of != 0 {
		results[action.Of] = action
		return entry, false
	}

	result := results[stored.Number]
	delete(results, stored.Number)
	if stored.Result != "" {
		_ = json.Unmarshal([]byte(stored.Result), &result) // this release has written it
	}
	return AuditEntry{
		Number: stored.Number, At: timeOf(stored.At), KeyID: action.KeyID, SessionID: action.Session, Name: action.Name,
		Address: action.Address, Action: action.Action, Reason: action.Reason, HolderID: action.Holder, Privilege: action.Privilege,
		Status: result.Status, Made: result.Made, ResultNote: result.Note,
	}, true
}

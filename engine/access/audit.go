package access

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/directory"
)

// This file is the audit log of operators' actions. Each action is recorded twice: Begin stores it before it runs, and End or Reject
// adds its result. The records are JSON texts in the directory, the Raft group (number 0) that holds the cluster's shared data.

// AuditEntry records an operator's action. It is stored before the action runs, so no action can go unrecorded.
type AuditEntry struct {
	Number uint32    `json:"number"` // counts from 1
	At     time.Time `json:"at"`
	KeyID  string    `json:"key_id,omitempty"` // "" for a call without a key
	Name   string    `json:"name,omitempty"`   // the key's, or the person's
	// SessionID is set for a call in a session. KeyID is then the key from which the session was made, if any.
	SessionID string `json:"session_id,omitempty"`
	// Address is where the call came from, "" if that is unknown.
	Address string `json:"address,omitempty"`
	Action  string `json:"action"` // the call's method and path
	Reason  string `json:"reason,omitempty"`
	// Status is the HTTP status of the response. 0 means that there was none: the call is in flight, or its node ended.
	Status int `json:"status,omitempty"`
	// Made is the path of the resource that the call created.
	Made string `json:"made,omitempty"`
	// HolderID is the holder that the call named.
	HolderID string `json:"holder_id,omitempty"`
	// Privilege is set for the actions that come with every sale or guest, and says why they need an operator:
	// external_payment, long_hold, staff_ticket, check_in or sign_in. They are retained separately, so that they do not push out other entries.
	Privilege string `json:"privilege,omitempty"`
	// Note is the data of an action that the audit log alone records: see [Access.BeginNote].
	Note string `json:"-"`
}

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

// A record is what the log stores, as JSON, about an action or about its result.
type record directory.AuditRecord

// maxText is how long a text in an entry may be, in bytes. Longer ones are cut.
const maxText = 1024

// Begin records an action that an operator is about to take, and returns its number for End or Reject. While a cluster is being
// upgraded from a version without an audit log, it stores nothing and returns 0. It can return consensus errors, in
// which case the action must not be taken.
func (acc *Access) Begin(ctx context.Context, e AuditEntry) (number uint32, err error) {
	a := serviceOf(acc)
	version, err := a.replicas.Version(ctx, raftfsm.Version16)
	if err != nil || version < raftfsm.KeysVersion {
		return 0, err
	}

	// Build the record. For a call in a session, KeyID holds the session's id, and the key behind the session is looked up.
	r := record{KeyID: e.KeyID, Name: e.Name, Address: e.Address, Action: e.Action, Reason: e.Reason, Holder: e.HolderID, Privilege: e.Privilege, Note: e.Note}
	if IsSessionID(e.KeyID) {
		r.Session = e.KeyID
		r.KeyID = ""
		if s, _ := a.session(e.KeyID); s != nil { // without a directory, the proposal fails too
			r.KeyID = s.KeyID
			r.Venues = organizerOf(s.Venues)
		}
	}
	share := a.shareOf(r)
	if len(r.Venues) > maxText {
		r.Venues = "" // a truncated list would understate the session's scope
	}
	text, err := r.text()
	if err != nil {
		return 0, err
	}

	// Store it, with the command that every node of the cluster understands.
	var c command.Command = &directory.BeginAudit{Share: share, Routine: e.Privilege != "", Action: string(text)}
	if version < raftfsm.Version16 {
		c = &directory.Audit{Record: text}
	}
	if err := ctx.Err(); err != nil {
		return 0, replicas.NotApplied(err)
	}
	// The entry is awaited even if the caller leaves. Otherwise nobody would end it, and it would count as a change.
	detached, cancel := context.WithTimeout(context.WithoutCancel(ctx), recordTimeout)
	defer cancel()
	res, err := a.propose(detached, c)
	if err == nil && ctx.Err() != nil {
		a.Reject(res.Number, statusCallerGone)
		return 0, replicas.NotApplied(ctx.Err())
	}
	return res.Number, err
}

const (
	recordTimeout    = 10 * time.Second
	statusCallerGone = 499 // as in nginx's logs
)

// shareOf returns the share (an organizer's quota) of the audit log that an entry counts against. An organizer's keys of the same
// name have one share, so rotating a key does not reset it.
func (a *service) shareOf(e record) uint64 {
	organizer := e.Venues
	if r, err := a.currentKeys(); err == nil && e.Session == "" && r.byID[e.KeyID] != nil {
		organizer = organizerOf(r.byID[e.KeyID].Venues)
	}
	return directory.AuditShareOf(organizer, e.Name)
}

// End records an action's result: the response status, and the path of the created resource, if any. It does not wait,
// because the response does not depend on it. It does nothing for the number 0.
func (acc *Access) End(number uint32, status int, made string) {
	a := serviceOf(acc)
	if number == 0 {
		return
	}
	a.ending.Add(1)
	go func() {
		defer a.ending.Add(-1)
		a.end(number, false, record{Status: status, Made: made})
	}()
}

// Reject records the result of a call that changed nothing. Such entries are retained separately, so that they do not push out
// changes. Unless the server is at fault, Reject waits for the record, so that a flood of calls cannot outrun its results.
func (acc *Access) Reject(number uint32, status int) {
	a := serviceOf(acc)
	if number == 0 {
		return
	}
	a.ending.Add(1)
	end := func() {
		defer a.ending.Add(-1)
		a.end(number, true, record{Status: status})
	}
	if status < http.StatusInternalServerError {
		end()
	} else {
		go end()
	}
}

// end stores a result. If that fails, the entry has no status, and counts as a change.
func (a *service) end(number uint32, rejected bool, result record) {
	ctx, cancel := context.WithTimeout(a.life, recordTimeout)
	defer cancel()
	separate := !a.replicas.Supports(raftfsm.Version16) // older clusters store the result as an entry of its own
	if separate {
		result.Of = number
	}
	text, _ := result.text() // a number and a string can always be encoded
	var c command.Command = &directory.EndAudit{Number: number, Rejected: rejected, Result: string(text)}
	if separate {
		c = &directory.Audit{Record: text}
	}
	_, _ = a.propose(ctx, c)
}

// AwaitEnds waits up to a second for pending End records to be stored. The engine calls it before it closes.
func (acc *Access) AwaitEnds() {
	for end := time.Now().Add(time.Second); serviceOf(acc).ending.Load() > 0 && time.Now().Before(end); {
		time.Sleep(time.Millisecond)
	}
}

// text encodes the record as JSON. Some characters take six times their bytes there, so the limit on each field is halved until the
// result fits.
func (r record) text() ([]byte, error) {
	for max := maxText; ; max /= 2 {
		r.Action = truncate(r.Action, max)
		r.Reason = truncate(r.Reason, max)
		r.Made = truncate(r.Made, max)
		r.Holder = truncate(r.Holder, max)
		text, err := json.Marshal(r)
		if err != nil || len(text) <= directory.MaxAuditRecord || max == 0 {
			return text, err
		}
	}
}

// truncate cuts a string to at most max bytes, at a character boundary.
func truncate(text string, max int) string {
	if len(text) <= max {
		return text
	}
	for max > 0 && !utf8.RuneStart(text[max]) {
		max--
	}
	return text[:max]
}

const (
	defaultPage = 100
	maxPage     = 1000
)

// Audit returns the audit log, newest first. Errors: *[FieldError], read errors.
func (acc *Access) Audit(ctx context.Context, q AuditQuery) (AuditPage, error) {
	a := serviceOf(acc)
	page := AuditPage{Items: []AuditEntry{}}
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
	if err := a.replicas.AwaitFreshness(ctx, 0); err != nil {
		return page, err
	}

	// Fetch the candidates. Older clusters store a result as an entry of its own, which is read before its action and kept in ends.
	ends := map[uint32]record{} // by the number of the entry; an end is always newer than its entry
	// Decoding an entry takes far longer than searching its JSON, which has the text as it is unless it needs escapes.
	quoted, _ := json.Marshal(q.About)
	verbatim := string(quoted) == `"`+q.About+`"` && !strings.Contains(q.About, " ")
	log, err := directory.AuditSearch{Selects: func(e *directory.AuditEntry) bool {
		return (before == 0 || uint64(e.Number) < before) && !timeOf(e.At).Before(q.Since) &&
			(!verbatim || strings.Contains(e.Action, q.About) || strings.Contains(e.Result, q.About))
	}}.Run(a.view)
	if err != nil {
		return page, err
	}

	// Decode the candidates, join each action with its result, and fill the page with the actions that match.
	for one := range log.Newest() {
		if timeOf(one.At).Before(q.Since) {
			return page, nil
		}
		var r record
		if json.Unmarshal([]byte(one.Action), &r) != nil {
			continue // a later release wrote it
		}
		if r.Of != 0 { // not an action, but the result of entry r.Of
			ends[r.Of] = r
			continue
		}
		end := ends[one.Number]
		at := timeOf(one.At)
		delete(ends, one.Number)
		if one.Result != "" {
			_ = json.Unmarshal([]byte(one.Result), &end) // this release has written it
		}
		onEarlierPage := before != 0 && uint64(one.Number) >= before
		byOtherCaller := q.KeyID != "" && r.KeyID != q.KeyID && r.Session != q.KeyID
		switch {
		case onEarlierPage, byOtherCaller, !strings.Contains(r.Action+" "+end.Made, q.About):
			continue
		case len(page.Items) == q.Limit:
			page.Next = strconv.FormatUint(uint64(page.Items[q.Limit-1].Number), 10)
			return page, nil
		}
		page.Items = append(page.Items, AuditEntry{
			Number: one.Number, At: at, KeyID: r.KeyID, SessionID: r.Session, Name: r.Name, Address: r.Address, Action: r.Action, Reason: r.Reason,
			Status: end.Status, Made: end.Made, HolderID: r.Holder, Privilege: r.Privilege,
		})
	}
	return page, nil
}

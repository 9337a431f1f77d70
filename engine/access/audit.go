package access

import (
	"context"
	"net/http"
	"time"

	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/raftfsm/directory"
)

// AuditEntry records an operator's action. It is stored before the action runs or with its change, so none goes unrecorded.
type AuditEntry struct {
	Number uint32    `json:"number"` // counts from 1
	At     time.Time `json:"at"`
	KeyID  string    `json:"key_id,omitempty"` // "" for a call without a key
	Name   string    `json:"name,omitempty"`   // the key's, or the person's
	// SessionID is set for a call in a session. KeyID is then the session's key, if any.
	SessionID string `json:"session_id,omitempty"`
	// Address is the caller's, or "" if unknown.
	Address string `json:"address,omitempty"`
	Action  string `json:"action"` // the call's method and path
	Reason  string `json:"reason,omitempty"`
	// Status is the response's HTTP status, or 0 if the call is in flight or its node ended.
	Status int `json:"status,omitempty"`
	// Made is the path of the resource that the call created.
	Made string `json:"made,omitempty"`
	// HolderID is the holder that the call named.
	HolderID string `json:"holder_id,omitempty"`
	// Privilege says why a routine action needs an operator: external_payment, long_hold, staff_ticket, check_in or sign_in. Such
	// entries are numerous, so they are retained separately and cannot push others out.
	Privilege string `json:"privilege,omitempty"`
	// Note is the data of an action that the audit log alone records: see [Access.BeginNote].
	Note string `json:"-"`
	// ResultNote is the note of [Access.EndNote].
	ResultNote string `json:"-"`
}

type record = directory.AuditRecord

// Begin records an operator's action before it is taken, and returns its number for End or Reject. After a consensus error, the
// action must not be taken.
func (acc *Access) Begin(ctx context.Context, entry AuditEntry) (number uint32, err error) {
	a := serviceOf(acc)

	begin := a.beginCommand(&entry)
	a.flushBriefly(ctx) // so that the numbers follow the order of this node's requests
	if err := ctx.Err(); err != nil {
		return 0, replicas.NotApplied(err)
	}

	// Wait for the write even if the caller gives up, to mark the entry as rejected. Without a result it would be retained as a change.
	detached, cancel := context.WithTimeout(context.WithoutCancel(ctx), recordTimeout)
	defer cancel()
	res, err := a.propose(detached, &begin)
	if err == nil && ctx.Err() != nil {
		a.Reject(res.Number, statusCallerGone)
		return 0, replicas.NotApplied(ctx.Err())
	}
	return res.Number, err
}

// Carried is the entry of an action whose own command stores it. End or Reject must be called, and only the first such call counts.
type Carried interface {
	// Context returns a context whose commands carry the entry.
	Context(ctx context.Context) context.Context
	// End adds the result, as [Access.End] does. It does not wait.
	End(status int, made string)
	// EndNote adds the result, as [Access.EndNote] does.
	EndNote(status int, made, note string)
	// Reject adds the result of an action that has changed nothing. It does not wait.
	Reject(status int)
	// Stored reports whether the entry is known to be in a log.
	Stored() bool
	// Wait waits a few seconds at most until an entry that has ended is in a log.
	Wait()
}

// Carry is like Begin, but leaves the entry to the action's own command. It returns nil if the action needs Begin, as during an
// upgrade. Only package transport calls it.
func (acc *Access) Carry(entry AuditEntry) Carried {
	a := serviceOf(acc)
	begin := a.beginCommand(&entry)
	if carried := a.filer.Begin(begin.Share, begin.Routine, begin.Action); carried != nil {
		return carried
	}
	return nil
}

// beginCommand returns the command that stores an entry. For a call in a session, entry.KeyID must hold the session's id.
func (a *service) beginCommand(entry *AuditEntry) directory.BeginAudit {
	action := record{KeyID: entry.KeyID, Name: entry.Name, Address: entry.Address, Action: entry.Action, Reason: entry.Reason, Holder: entry.HolderID, Privilege: entry.Privilege, Note: entry.Note}
	if IsSessionID(entry.KeyID) {
		action.Session = entry.KeyID
		action.KeyID = ""
		if s, _ := a.session(entry.KeyID); s != nil { // a node that cannot read the directory stops
			action.KeyID = s.KeyID
			action.Venues = organizerOf(s.Venues)
		}
	}
	share := a.shareOf(action)
	if len(action.Venues) > directory.MaxAuditText {
		action.Venues = "" // a truncated list would understate the session's scope
	}
	return directory.BeginAudit{Share: share, Routine: entry.Privilege != "", Action: action.Text()}
}

func (a *service) flushBriefly(ctx context.Context) {
	if !a.filer.HasUnfiled() {
		return
	}
	replicas.Pause(ctx)
	ctx, cancel := context.WithTimeout(ctx, replicas.StaleWait)
	defer cancel()
	_ = a.filer.Flush(ctx) // filed later, or from their groups' outboxes
}

const (
	recordTimeout    = 10 * time.Second
	statusCallerGone = 499 // as in nginx's logs
)

// shareOf returns the quota that an entry counts against. It depends on the organizer and the key's name, so replacing a key does
// not reset it.
func (a *service) shareOf(action record) uint64 {
	organizer := action.Venues
	if ring, err := a.currentKeys(); err == nil && action.Session == "" {
		if key := ring.byID[action.KeyID]; key != nil {
			organizer = organizerOf(key.Venues)
		}
	}
	return directory.AuditShareOf(organizer, action.Name)
}

// End records an action's response status, and the path of any resource that it created. It does not wait, and ignores the number 0.
func (acc *Access) End(number uint32, status int, made string) { acc.EndNote(number, status, made, "") }

// EndNote is End with a note about what the action has changed, of at most 3,900 bytes as a JSON string.
func (acc *Access) EndNote(number uint32, status int, made, note string) {
	a := serviceOf(acc)
	if number == 0 {
		return
	}
	a.ending.Add(1)
	go func() {
		defer a.ending.Add(-1)
		const rejected = false
		a.end(number, rejected, record{Status: status, Made: made, Note: note})
	}()
}

// Reject records the result of a call that changed nothing. Such entries are retained separately, so that they do not push out
// changes. Except after a server error, Reject waits for the write, so that a flood cannot add entries faster than they are
// marked.
func (acc *Access) Reject(number uint32, status int) {
	a := serviceOf(acc)
	if number == 0 {
		return
	}
	a.ending.Add(1)
	end := func() {
		defer a.ending.Add(-1)
		const rejected = true
		a.end(number, rejected, record{Status: status})
	}
	if status < http.StatusInternalServerError {
		end()
	} else {
		go end()
	}
}

// end stores a result. It ignores a failure: an entry without a status counts as a change.
func (a *service) end(number uint32, rejected bool, result record) {
	ctx, cancel := context.WithTimeout(a.life, recordTimeout)
	defer cancel()
	_, _ = a.propose(ctx, &directory.EndAudit{Number: number, Rejected: rejected, Result: result.Text()})
}

// AwaitEnds waits briefly for pending results to be stored. The engine calls it before it closes.
func (acc *Access) AwaitEnds() {
	serviceOf(acc).flushBriefly(context.Background())
	for end := time.Now().Add(time.Second); serviceOf(acc).ending.Load() > 0 && time.Now().Before(end); {
		time.Sleep(time.Millisecond)
	}
}

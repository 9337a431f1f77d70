package engine

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/internal/boxoffice/billing"
	"github.com/usherhq/usher/engine/internal/boxoffice/erasures"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/raftfsm/directory"
)

// ErrUnknownErasure means that there is no erasure with this id in the caller's scope.
var ErrUnknownErasure = erasures.ErrUnknown

// AttendeeKey, followed by a number, is a key of metadata for the attendees of an imported order. Its value has the form "Ann Lee
// <ann@example.org>", with the name as on her tickets. Erasing Ann's address then removes her name, but not the names on the order's
// other tickets.
const AttendeeKey = erasures.AttendeeKey

// EraseRequest says whose personal data to erase. Exactly one of HolderID, Email and EventID is set.
type EraseRequest struct {
	HolderID string // everything of this holder. Letter case counts, unless it is an e-mail address
	Email    string // the bookings with this address, imported attendees with it, and everything of a holder whose id it is. Letter case does not count
	EventID  string // everybody's data in this event

	IdempotencyKey string
}

// ErasureStatus says how far an erasure has come.
type ErasureStatus string

// The states of an erasure, in order.
const (
	ErasureErasing ErasureStatus = "erasing" // responses may still have the data
	ErasurePurging ErasureStatus = "purging" // responses no longer have it, but the files of Erasure.PendingNodes may
	ErasureDone    ErasureStatus = "done"    // no node's data directory has it
)

// Erasure is an erasure of personal data, with its progress. It does not say whose data that is.
type Erasure struct {
	ErasureID    string        `json:"erasure_id"`
	Status       ErasureStatus `json:"status"`
	By           string        `json:"by"`                 // holder_id, email or event_id
	EventID      string        `json:"event_id,omitempty"` // only if By is event_id
	Venues       []string      `json:"venues,omitempty"`   // the only ones in which it erases; none: all
	RequestedAt  time.Time     `json:"requested_at"`
	Deadline     time.Time     `json:"deadline"` // see Config.EraseWithin
	Erased       ErasedCounts  `json:"erased"`
	PendingNodes []string      `json:"pending_nodes,omitempty"` // whose data directories may still have the data
}

// ErasedCounts counts the records from which an erasure has removed data. After a change of leader they may be too low.
type ErasedCounts struct {
	Bookings        int `json:"bookings"`
	Holds           int `json:"holds"`            // also those that have ended or were booked, which are kept for a day
	WaitlistEntries int `json:"waitlist_entries"` // also the addresses of queue tickets
	Invitations     int `json:"invitations"`
	AuditEntries    int `json:"audit_entries"`
}

// Erase removes personal data: names, e-mail addresses and metadata of orders, and holder ids, which pseudonyms replace. Seats,
// amounts and tickets stay valid. It cannot be undone. A caller that is limited to some venues erases only in these.
//
// Erase waits up to 10 s until reads no longer show the data; otherwise the status is ErasureErasing, and the work continues. The
// data directories of all nodes follow within Config.EraseWithin. Nothing that is created after Erase has returned is erased.
//
// Errors: *InvalidError, ErrUnknownEvent, ErrForbidden for a caller that is limited to some events, ErrIdempotencyMismatch, and
// consensus errors.
func (a *Admin) Erase(ctx context.Context, r EraseRequest) (begun Erasure, err error) {
	e := instanceOf(a.eng)
	err = e.once(ctx, r.IdempotencyKey, []any{"erase", r}, func(ctx context.Context) (err error) {
		begun, err = e.erase(ctx, r)
		return err
	})
	return begun, err
}

func (e *instance) erase(ctx context.Context, r EraseRequest) (Erasure, error) {
	request, invalid := r.convert()
	if err := e.checkReady(ctx, invalid, input.CheckOptionalText("Idempotency-Key", r.IdempotencyKey), needWholeVenues(ctx, "erase")); err != nil {
		return Erasure{}, err
	}

	caller := CallerFrom(ctx)
	if i := caller.Identity; i != nil {
		request.Venues = slices.Sorted(slices.Values(i.Venues))
		request.Organizer = slices.Sorted(slices.Values(callerVenues(ctx))) // the venues that share the caller's quotas
	}
	if r.EventID != "" {
		ref, _, err := e.find(ctx, catalog.EventID(r.EventID))
		if err == nil && !caller.Identity.Reaches(ref.ID) {
			err = fmt.Errorf("%w: %s", ErrUnknownEvent, r.EventID)
		}
		if err != nil {
			return Erasure{}, err
		}
		request.Subject = ref.ID
	}

	request.Caller = caller.Name
	request.Key = r.IdempotencyKey
	return erasure(e.erasures.Begin(ctx, request))
}

func (r *EraseRequest) convert() (to erasures.Request, err error) {
	switch given := countIf(r.HolderID != "") + countIf(r.Email != "") + countIf(r.EventID != ""); {
	case given == 0:
		err = input.Invalid("holder_id", "is required, unless the request has email or event_id")
	case given > 1:
		err = input.Invalid("holder_id", "email and event_id exclude each other: give one of them")
	case r.HolderID != "":
		to.Kind = directory.OfHolder
		to.Subject, err = input.Holder(r.HolderID)
	case strings.TrimSpace(r.Email) != "":
		to.Kind = directory.OfEmail
		to.Subject, err = billing.StoredEmail(r.Email)
	case r.Email != "":
		err = input.Invalid("email", "has only white space")
	default:
		to.Kind = directory.OfEvent
	}
	return to, err
}

// Erasure returns an erasure with its progress. A caller that is limited to some venues sees only the erasures that are limited to
// these too. Errors: ErrUnknownErasure, and read errors.
func (a *Admin) Erasure(ctx context.Context, erasureID string) (Erasure, error) {
	e := instanceOf(a.eng)
	if err := e.checkReady(ctx); err != nil {
		return Erasure{}, err
	}
	if erasureID == "" {
		return Erasure{}, input.Missing("erasure_id", ErrUnknownErasure)
	}
	out, err := erasure(e.erasures.Get(ctx, erasureID))
	if err == nil && !out.isVisibleTo(identityFrom(ctx)) {
		return Erasure{}, ErrUnknownErasure
	}
	return out, err
}

func (r *Erasure) isVisibleTo(i *access.Identity) bool {
	if !i.Limited() {
		return true
	}
	outOfScope := func(venue string) bool { return !i.Reaches(venue) }
	return len(r.Venues) > 0 && !slices.ContainsFunc(r.Venues, outOfScope) // an erasure without venues covers all
}

var erasedBy = map[directory.ErasureKind]string{directory.OfHolder: "holder_id", directory.OfEmail: "email", directory.OfEvent: "event_id"}

func erasure(p erasures.Progress, err error) (Erasure, error) {
	if err != nil {
		return Erasure{}, err
	}
	out := Erasure{
		ErasureID: erasures.PublicID(p.ID), Status: ErasureErasing, By: erasedBy[p.Kind], EventID: p.EventID, Venues: slices.Clone(p.Venues),
		RequestedAt: unixMilli(p.At), Deadline: unixMilli(p.Deadline), PendingNodes: p.Unpurged,
		Erased: ErasedCounts{int(p.Found.Bookings), int(p.Found.Holds), int(p.Found.Parties), int(p.Found.Invitations), int(p.Found.AuditEntries)},
	}
	goneFromMemory := p.Sequence != 0 // set once nothing is left in the replicated state
	goneFromFiles := len(p.Unpurged) == 0
	switch {
	case goneFromMemory && goneFromFiles:
		out.Status = ErasureDone
	case p.Erased:
		out.Status = ErasurePurging
	}
	return out, nil
}

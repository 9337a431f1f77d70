package erasures

import (
	"context"
	"encoding/json"
	"errors"
	"net/url"
	"strings"

	"golang.org/x/sync/errgroup"

	"github.com/usherhq/usher/engine/internal/core/publicid"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/shard/boxoffice"
)

// This file is the last step of an erasure, which removes the data of one person, or of all buyers of one event. The audit log records
// API calls, and its entries can contain a holder id, a free-text reason, or an e-mail address in the path. A "run" is one attempt to
// apply the erasure, and remembers the holds and bookings that it has erased.

// redactAtOnce is how many redactions are in flight, so that they share log entries.
const redactAtOnce = 16

// redactAudit removes the person from the audit log. The entries stay, with their key, action and status.
func (r *run) redactAudit(ctx context.Context) error {
	if err := r.catchUp(ctx, 0); err != nil {
		return err
	}
	s, err := r.searchAudit()
	if err != nil {
		return err
	}
	var commits errgroup.Group
	commits.SetLimit(redactAtOnce)
	count := uint32(0)
	for e := range s.found.Newest() { // also yields entries that selects rejects, so they are filtered again
		var original, result directory.AuditRecord
		if !s.selects(e) || json.Unmarshal([]byte(e.Action), &original) != nil {
			continue
		}

		// Only a holder, a reason, or an e-mail address in the request's path ("@", or escaped with "%") needs redacting.
		mayBePersonal := original.Holder != "" || original.Reason != "" || strings.ContainsAny(original.Action, "@%")
		if !mayBePersonal {
			continue
		}

		_ = json.Unmarshal([]byte(e.Result), &result) // there may be none
		searched, erased, err := r.refersTo(original.Action + "/" + result.Made)
		if err != nil {
			return errors.Join(err, commits.Wait())
		}
		isOwn := s.ownKeys[original.KeyID] || original.Venues != "" && r.coversVenues(strings.Split(original.Venues, ","))
		// An entry that names nothing in scope is skipped if an event is erased, or if its caller is not of the erasure's venues.
		if !searched && !erased && (r.Kind == directory.OfEvent || len(r.Venues) > 0 && !isOwn) {
			continue
		}

		isAboutPerson := erased || r.Kind == directory.OfEvent && original.Holder != ""
		if next := r.redacted(original, isAboutPerson); next != original {
			text, _ := json.Marshal(next) // strings and numbers can always be encoded
			count++
			commits.Go(func() error { return r.commit(ctx, 0, &directory.RedactAudit{Number: e.Number, Action: string(text)}) })
		}
	}
	if err := commits.Wait(); err != nil {
		return err
	}
	r.progress.Found.AuditEntries += count
	return nil
}

var kindsInPaths = []publicid.Kind{publicid.Hold, publicid.Booking, publicid.Party}

// refersTo examines the ids in a request's path. searched reports whether one belongs to an event that the erasure searches, and
// erased whether one is a hold or booking that it has erased, or a check-in of such a booking.
func (r *run) refersTo(path string) (searched, erased bool, err error) {
	segments := strings.FieldsFunc(path, func(c rune) bool { return c == '/' || c == '?' })
	for i, segment := range segments {
		if i > 0 && segments[i-1] == "events" {
			id, _ := url.PathUnescape(segment) // "" is no event's id
			searched = searched || r.hasVenueOf(id) && (r.Kind != directory.OfEvent || id == r.EventID)
		}
		for _, kind := range kindsInPaths {
			if id, ok := publicid.Parse(kind, segment); ok {
				at := eventRef{id.Group, id.Event}
				searched = searched || r.searches(at)
				erased = erased || kind != publicid.Party && r.erased[record{at, kind == publicid.Booking, id.Number}]
			}
		}
		if id, ok := publicid.ParseCheckin(segment); ok && r.searches(eventRef{id.Group, id.Event}) {
			checkinErased, err := r.isErasedCheckin(id)
			if err != nil {
				return false, false, err
			}
			searched = true
			erased = erased || checkinErased
		}
	}
	return searched, erased, nil
}

// isErasedCheckin reports whether a check-in is of a booking that this run has erased. One that was undone may be forgotten after
// inventory.Retention. It can then be of any booking of its event.
func (r *run) isErasedCheckin(id publicid.CheckinID) (bool, error) {
	var scan boxoffice.Checkin
	var known bool
	at := eventRef{id.Group, id.Event}
	if err := r.viewOffice(id.Group, func(o *boxoffice.Office) { scan, known = o.Checkin(id.Event, id.Number) }); err != nil || known {
		return r.erased[record{at, true, scan.Ticket.Booking}], err
	}
	for one := range r.erased {
		if one.eventRef == at && one.booking {
			return true, nil
		}
	}
	return false, nil
}

// redacted returns a record without the person's data. isAbout says that the call is already known to be about the person. No text
// gets longer. A reason is free text, so it is removed entirely.
func (r *run) redacted(e directory.AuditRecord, isAbout bool) directory.AuditRecord {
	mentions := func(segment string) bool {
		plain, err := url.PathUnescape(segment)
		return r.isMentioned([]byte(segment)) || err == nil && r.isMentioned([]byte(plain))
	}
	path, query, _ := strings.Cut(e.Action, "?")
	isAbout = isAbout || r.is([]byte(e.Holder))
	if isAbout || mentions(query) {
		e.Action = path
		e.Holder = ""
	}
	if isAbout || r.isMentioned([]byte(e.Reason)) || r.is([]byte(e.Reason)) {
		e.Reason = ""
	}
	for segment := range strings.SplitSeq(path, "/") {
		if mentions(segment) {
			e.Action = strings.Replace(e.Action, segment, "-", 1)
		}
	}
	return e
}

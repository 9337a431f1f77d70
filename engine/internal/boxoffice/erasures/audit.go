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
//
// An entry's Action and Result are each a directory.AuditRecord in JSON. The record's own Action is the method and path of the call.
// r.is and r.isMentioned test whether a text is the person's holder id or address, or contains the address.

// redactAtOnce is how many redactions are in flight, so that they share log entries.
const redactAtOnce = 16

// redactAudit removes the person from the audit log. The entries stay, with their key, action and status.
func (r *run) redactAudit(ctx context.Context) error {
	if err := r.catchUp(ctx, directoryGroup); err != nil {
		return err
	}
	search, err := r.searchAudit()
	if err != nil {
		return err
	}

	// The search has prefiltered the entries by their JSON text, with the test search.selects. Decode each candidate, and commit a
	// redaction if it has the person's data.
	var commits errgroup.Group
	commits.SetLimit(redactAtOnce)
	count := uint32(0)
	for entry := range search.found.Newest() { // it also yields entries that fail that test
		var original, result directory.AuditRecord
		if !search.selects(entry) || json.Unmarshal([]byte(entry.Action), &original) != nil {
			continue
		}

		// Only a holder, a reason, or an e-mail address in the request's path ("@", or escaped with "%") needs redacting.
		mayBePersonal := original.Holder != "" || original.Reason != "" || strings.ContainsAny(original.Action, "@%")
		if !mayBePersonal {
			continue
		}

		// Find out what the call was about, from the ids in its path and the id of what it has created (Made).
		_ = json.Unmarshal([]byte(entry.Result), &result) // an entry may have no result
		searched, erased, err := r.refersTo(original.Action + "/" + result.Made)
		if err != nil {
			return errors.Join(err, commits.Wait())
		}
		isOwnCaller := search.ownKeys[original.KeyID] || original.Venues != "" && r.coversVenues(strings.Split(original.Venues, ","))

		// Skip a call that names no searched event and no erased record, with one exception: the erasure of a person also covers such
		// calls by callers who are limited to the erasure's venues, and by all callers if the erasure has no list of venues. Those
		// calls may still contain the person's holder id or address.
		namesNothingInScope := !searched && !erased
		isForeignCaller := len(r.Venues) > 0 && !isOwnCaller
		if namesNothingInScope && (r.Kind == directory.OfEvent || isForeignCaller) {
			continue
		}

		isAboutPerson := erased || r.Kind == directory.OfEvent && original.Holder != ""
		if next := r.redacted(original, isAboutPerson); next != original {
			text, _ := json.Marshal(next) // strings and numbers can always be encoded
			count++
			commits.Go(func() error {
				return r.commit(ctx, directoryGroup, &directory.RedactAudit{Number: entry.Number, Action: string(text)})
			})
		}
	}
	if err := commits.Wait(); err != nil {
		return err
	}
	r.progress.Found.AuditEntries += count
	return nil
}

// kindsInPaths lists the kinds of public ids that can link an API call to a person.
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

// isErasedCheckin reports whether a check-in belongs to a booking that this run has erased. A check-in that was undone may be
// forgotten after inventory.Retention. It could then belong to any booking of its event, and so counts if any of them was erased.
func (r *run) isErasedCheckin(id publicid.CheckinID) (bool, error) {
	var scan boxoffice.Checkin
	var known bool
	at := eventRef{id.Group, id.Event}
	if err := r.viewOffice(id.Group, func(o *boxoffice.Office) { scan, known = o.Checkin(id.Event, id.Number) }); err != nil || known {
		return r.erased[at.bookingRecord(scan.Ticket.Booking)], err
	}
	for erased := range r.erased {
		if erased.eventRef == at && erased.booking {
			return true, nil
		}
	}
	return false, nil
}

// redacted returns a record without the person's data. isAbout says that the call is already known to be about the person. No text
// gets longer. A reason is free text, so it is removed entirely.
func (r *run) redacted(call directory.AuditRecord, isAbout bool) directory.AuditRecord {
	mentions := func(segment string) bool {
		plain, err := url.PathUnescape(segment)
		return r.isMentioned([]byte(segment)) || err == nil && r.isMentioned([]byte(plain))
	}
	path, query, _ := strings.Cut(call.Action, "?")
	isAbout = isAbout || r.is([]byte(call.Holder))
	if isAbout || mentions(query) {
		call.Action = path
		call.Holder = ""
	}
	if isAbout || r.isMentioned([]byte(call.Reason)) || r.is([]byte(call.Reason)) {
		call.Reason = ""
	}
	for segment := range strings.SplitSeq(path, "/") {
		if mentions(segment) {
			call.Action = strings.Replace(call.Action, segment, "-", 1)
		}
	}
	return call
}

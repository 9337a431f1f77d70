package erasures

import (
	"context"
	"encoding/json"
	"errors"
	"net/url"
	"strings"

	"golang.org/x/sync/errgroup"

	"github.com/usherhq/usher/engine/internal/core/publicid"
	"github.com/usherhq/usher/internal/auditlog"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/shard/boxoffice"
)

// redactAtOnce is how many redactions are in flight, so that they share log entries.
const redactAtOnce = 16

// emptyOutbox moves the audit entries that a group has into the directory, where redactAudit finds them.
func (r *run) emptyOutbox(ctx context.Context, group int) error {
	outbox, err := r.auditOutbox(ctx, group)
	if err != nil {
		return err
	}
	return auditlog.Logs{ViewDirectory: r.viewDirectory, Commit: r.commit}.Empty(ctx, group, outbox)
}

// redactAudit removes the person from the audit log. The entries stay, with their key, action and status.
func (r *run) redactAudit(ctx context.Context) error {
	if err := r.catchUp(ctx, directoryGroup); err != nil {
		return err
	}
	search, err := r.searchAudit()
	if err != nil {
		return err
	}

	var commits errgroup.Group
	commits.SetLimit(redactAtOnce)
	count := uint32(0)
	for entry := range search.found.Newest() {
		if !search.selects(entry) { // rules out most entries without decoding them
			continue
		}
		redaction, err := search.redactionOf(entry)
		if err != nil {
			return errors.Join(err, commits.Wait())
		}
		if redaction != nil {
			count++
			commits.Go(func() error { return r.commit(ctx, directoryGroup, redaction) })
		}
	}
	if err := commits.Wait(); err != nil {
		return err
	}
	r.progress.Found.AuditEntries += count
	return nil
}

// redactionOf returns nil if the entry has none of the person's data.
func (s *auditSearch) redactionOf(entry *directory.AuditEntry) (*directory.RedactAudit, error) {
	var call, result directory.AuditRecord
	if json.Unmarshal([]byte(entry.Action), &call) != nil {
		return nil, nil
	}

	// An address in the path has an "@", or is escaped with "%".
	mayBePersonal := call.Holder != "" || call.Reason != "" || strings.ContainsAny(call.Action, "@%")
	if !mayBePersonal {
		return nil, nil
	}

	_ = json.Unmarshal([]byte(entry.Result), &result) // an entry may have no result
	searched, erased, err := s.refersTo(call.Action + "/" + result.Made)
	if err != nil {
		return nil, err
	}
	if !searched && !erased && !s.coversCaller(&call) {
		return nil, nil
	}

	namesBuyerOfEvent := s.Kind == directory.OfEvent && call.Holder != ""
	next := s.redacted(call, erased || namesBuyerOfEvent)
	if next == call {
		return nil, nil
	}
	text, _ := json.Marshal(next)
	return &directory.RedactAudit{Number: entry.Number, Action: string(text)}, nil
}

// coversCaller reports whether the erasure covers a call because of who made it, whatever the call was about.
func (s *auditSearch) coversCaller(call *directory.AuditRecord) bool {
	switch {
	case s.Kind == directory.OfEvent:
		return false
	case len(s.Venues) == 0:
		return true
	case s.ownKeys[call.KeyID]:
		return true // the API key is limited to the erasure's venues
	}
	return call.Venues != "" && s.coversVenues(strings.Split(call.Venues, ","))
}

// kindsInPaths are the kinds of ids that can link an API call to a person.
var kindsInPaths = []publicid.Kind{publicid.Hold, publicid.Booking, publicid.Party}

// refersTo reports whether an id in path belongs to a searched event, and whether one is an erased hold or booking, or a check-in
// of such a booking.
func (r *run) refersTo(path string) (searched, erased bool, err error) {
	segments := strings.FieldsFunc(path, func(c rune) bool { return c == '/' || c == '?' })
	for i, segment := range segments {
		followsEvents := i > 0 && segments[i-1] == "events"
		if followsEvents && r.searchesEventID(segment) {
			searched = true
		}
		for _, kind := range kindsInPaths {
			if id, ok := publicid.Parse(kind, segment); ok {
				at := eventRef{id.Group, id.Event}
				searched = searched || r.searches(at)
				erased = erased || r.hasErased(at, kind, id.Number)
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

func (r *run) searchesEventID(segment string) bool {
	id, _ := url.PathUnescape(segment) // "" is no event's id
	if r.Kind == directory.OfEvent && id != r.EventID {
		return false
	}
	return r.hasVenueOf(id)
}

func (r *run) hasErased(at eventRef, kind publicid.Kind, number uint32) bool {
	return kind != publicid.Party && r.erased[record{eventRef: at, booking: kind == publicid.Booking, number: number}]
}

// isErasedCheckin reports whether a check-in belongs to a booking that this run has erased. The state may forget an undone
// check-in after inventory.Retention. To be safe, any erased booking of its event then counts.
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

// redacted returns call without the person's data. isAbout says that the call is known to be about them. No text gets longer. A
// reason is free text, so it is removed entirely.
func (r *run) redacted(call directory.AuditRecord, isAbout bool) directory.AuditRecord {
	mentions := func(segment string) bool {
		if r.isMentioned([]byte(segment)) {
			return true
		}
		plain, err := url.PathUnescape(segment)
		return err == nil && r.isMentioned([]byte(plain))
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

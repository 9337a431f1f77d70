package erasures

import (
	"encoding/json"
	"net/url"
	"slices"
	"strings"

	"github.com/usherhq/usher/engine/internal/core/publicid"
	"github.com/usherhq/usher/raftfsm/directory"
)

// auditSearch finds the audit entries that an erasure must decode. Decoding is expensive, so it skips other organizers' shares of
// the log, and prefilters the rest by their JSON text, without allocating. In that text, "v" is the caller's venues, "k" the API
// key's id, "h" the holder and "r" the reason.
type auditSearch struct {
	*run
	ownKeys map[string]bool // the API keys that are limited to the erasure's venues
	found   directory.AuditLog
}

func (r *run) searchAudit() (s *auditSearch, err error) {
	s = &auditSearch{run: r, ownKeys: make(map[string]bool)}
	if err := r.viewDirectory(func(d *directory.Directory) {
		for _, k := range d.Keys() {
			if r.coversVenues(k.Venues) {
				s.ownKeys[k.ID] = true
			}
		}
	}); err != nil {
		return nil, err
	}
	s.found, err = directory.AuditSearch{Skips: s.isForeign, Selects: s.selects}.Run(r.viewDirectory)
	return s, err
}

func (r *run) coversVenues(venues []string) bool {
	return len(venues) > 0 && !slices.ContainsFunc(venues, func(v string) bool { return !r.hasVenueOf(v) })
}

// isForeign reports whether the share of the audit log that contains e belongs to an organizer with none of the erasure's venues.
// That organizer's accepted calls cannot concern those venues, but rejected calls can.
func (s *auditSearch) isForeign(d *directory.Directory, e *directory.AuditEntry) bool {
	var venues []string
	if v := rawField(e.Action, `"v":"`); v != "" {
		venues = strings.Split(v, ",")
	} else if k := d.Key(rawField(e.Action, `"k":"`)); k != nil {
		venues = slices.Sorted(slices.Values(k.Venues))
	}
	if e.Pool == directory.AuditRejected || len(venues) == 0 || slices.ContainsFunc(venues, s.hasVenueOf) {
		return false
	}
	// The entry may be outside the organizer's own share: a node that did not know the API key stored it in the share for callers
	// with all venues.
	var record directory.AuditRecord
	return json.Unmarshal([]byte(e.Action), &record) == nil && e.Share == directory.AuditShareOf(strings.Join(venues, ","), record.Name)
}

func (s *auditSearch) selects(e *directory.AuditEntry) bool {
	text := e.Action
	if e.At > s.Until[directoryGroup] {
		return false
	}
	mayBePersonal := strings.Contains(text, `"h":"`) || strings.Contains(text, `"r":"`) || strings.ContainsAny(text, "@%")
	if !mayBePersonal {
		return false
	}
	venue, _, _ := strings.Cut(rawField(text, `"v":"`), ",")
	callerMayBeInScope := s.hasVenueOf(venue) || s.ownKeys[rawField(text, `"k":"`)]
	return callerMayBeInScope || s.mayReferTo(text) || s.mayReferTo(e.Result)
}

// rawField returns a field of a JSON directory.AuditRecord, whose value must need no escapes. An opening such as `"k":"` cannot
// occur inside a JSON string.
func rawField(text, opening string) string {
	_, value, _ := strings.Cut(text, opening)
	value, _, _ = strings.Cut(value, `"`)
	return value
}

// mayReferTo is a prefilter on JSON text: it is true whenever refersTo would find something in the decoded path.
func (s *auditSearch) mayReferTo(text string) bool {
	previous := ""
	for segment := range strings.FieldsFuncSeq(text, func(c rune) bool { return c == '/' || c == '?' || c == '"' }) {
		if previous == "events" {
			id, _, _ := strings.Cut(segment, "%3A") // the venue is enough, and rarely needs a copy
			id, _ = url.PathUnescape(id)
			if s.hasVenueOf(id) {
				return true
			}
		}
		for _, kind := range kindsInPaths {
			if id, ok := publicid.Parse(kind, segment); ok && s.knows(eventRef{id.Group, id.Event}) {
				return true
			}
		}
		if id, ok := publicid.ParseCheckin(segment); ok && s.knows(eventRef{id.Group, id.Event}) {
			return true
		}
		previous = segment
	}
	return false
}

func (r *run) knows(at eventRef) bool {
	_, ok := r.events[at]
	return ok
}

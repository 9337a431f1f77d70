package erasures

import (
	"context"
	"encoding/json"
	"math"
	"net/url"
	"slices"
	"strings"

	"github.com/usherhq/usher/engine/internal/publicid"
	"github.com/usherhq/usher/raftfsm/audit"
	"github.com/usherhq/usher/raftfsm/directory"
)

// The audit log has the sales of all organizers, and decoding an entry is expensive. So an erasure skips the shares of other
// organizers, and preselects the remaining entries by their JSON text, without allocating.

// auditSearch has the entries that an erasure must decode.
type auditSearch struct {
	*run
	ownKeys map[string]bool         // those that have no venues but the erasure's
	found   map[uint32]*audit.Entry // by number
}

func (r *run) searchAudit(ctx context.Context) (*auditSearch, error) {
	s := &auditSearch{r, make(map[string]bool), make(map[uint32]*audit.Entry)}
	var shares []audit.ShareID
	var rest directory.AuditLog
	if err := r.viewDirectory(func(d *directory.Directory) {
		shares, rest = d.AuditShares()
		for _, k := range d.Keys() {
			if r.hasAll(k.Venues) {
				s.ownKeys[k.ID] = true
			}
		}
	}); err != nil {
		return nil, err
	}
	for e := range rest.Newest() {
		s.visit(e)
	}
	var id audit.ShareID
	var left int
	some := func(d *directory.Directory) {
		entries := d.AuditShare(id)
		if len(entries) > 0 && s.isForeign(d, entries[0]) {
			entries = nil
		}
		end := min(left, len(entries))
		left = max(end-searchAtOnce, 0)
		for _, e := range entries[left:end] {
			s.visit(e)
		}
	}
	for _, id = range shares {
		for left = math.MaxInt; left > 0 && ctx.Err() == nil; {
			if err := r.viewDirectory(some); err != nil {
				return nil, err
			}
		}
	}
	return s, ctx.Err()
}

// hasAll reports whether a caller is limited to venues of the erasure.
func (r *run) hasAll(venues []string) bool {
	return len(venues) > 0 && !slices.ContainsFunc(venues, func(v string) bool { return !r.hasVenueOf(v) })
}

// isForeign reports whether the share of an entry belongs to an organizer who has none of the erasure's venues. Only the rejected
// calls of such an organizer can name something in them.
func (s *auditSearch) isForeign(d *directory.Directory, e *audit.Entry) bool {
	var venues []string
	if v := rawField(e.Action, `"v":"`); v != "" {
		venues = strings.Split(v, ",")
	} else if k := d.Key(rawField(e.Action, `"k":"`)); k != nil {
		venues = slices.Sorted(slices.Values(k.Venues))
	}
	if e.Pool == audit.Rejected || len(venues) == 0 || slices.ContainsFunc(venues, s.hasVenueOf) {
		return false
	}
	// A node that did not know the key has put the entry among those of all venues.
	var record audit.Record
	return json.Unmarshal([]byte(e.Action), &record) == nil && e.Share == audit.ShareOf(strings.Join(venues, ","), record.Name)
}

// visit selects an entry if it may have personal data, and its caller or its path may be of the erasure's venues.
func (s *auditSearch) visit(e *audit.Entry) {
	text := e.Action
	if e.At > s.Until[0] || !strings.Contains(text, `"h":"`) && !strings.Contains(text, `"r":"`) && !strings.ContainsAny(text, "@%") {
		return
	}
	venue, _, _ := strings.Cut(rawField(text, `"v":"`), ",")
	if s.hasVenueOf(venue) || s.ownKeys[rawField(text, `"k":"`)] || s.mayReferTo(text) || s.mayReferTo(e.Result) {
		s.found[e.Number] = e
	}
}

// rawField returns a field of an audit.Record whose value needs no escapes. opening cannot occur inside a JSON string.
func rawField(text, opening string) string {
	_, value, _ := strings.Cut(text, opening)
	value, _, _ = strings.Cut(value, `"`)
	return value
}

// mayReferTo is true for the JSON of each path in which refersTo finds something.
func (s *auditSearch) mayReferTo(text string) bool {
	previous := ""
	for part := range strings.FieldsFuncSeq(text, func(c rune) bool { return c == '/' || c == '?' || c == '"' }) {
		if previous == "events" {
			id, _, _ := strings.Cut(part, "%3A") // the venue is enough, and rarely needs a copy
			if id, _ = url.PathUnescape(id); s.hasVenueOf(id) {
				return true
			}
		}
		for _, kind := range kindsInPaths {
			if id, ok := publicid.Parse(kind, part); ok && s.knows(place{id.Group, id.Event}) {
				return true
			}
		}
		if id, ok := publicid.ParseCheckin(part); ok && s.knows(place{id.Group, id.Event}) {
			return true
		}
		previous = part
	}
	return false
}

func (r *run) knows(at place) bool {
	_, ok := r.events[at]
	return ok
}

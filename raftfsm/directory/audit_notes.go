package directory

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"github.com/usherhq/usher/shard/spelling"
)

// This file indexes the notes in the audit log, the record of what operators do. Some actions, such as the closing of a till,
// change nothing but the audit log. They store their data in their audit entry as a note: a JSON object that names a seller (the
// member of staff) and venues. The index finds these notes without a scan of the log. Only entries in the pool AuditChanges, the
// actions that changed something, are indexed.

// notes indexes the audit entries that have a note. The keys are the note's seller, each of its venues ("" stands for all), and
// the entry's number. The index is derived, so snapshots do not store it.
type notes map[string]map[string]map[uint32]*AuditEntry

// noteSubject returns the seller and the venues under which an entry is indexed. It returns no venues for an entry without a note.
func noteSubject(e *AuditEntry) (seller string, venues []string) {
	if e.Pool != AuditChanges || !strings.Contains(e.Action, `"note":`) {
		return "", nil
	}
	var note struct {
		Seller string
		Venues []string
	}

	// The action is JSON, and its note is JSON inside a string.
	var record AuditRecord
	err := json.Unmarshal([]byte(e.Action), &record)
	if err == nil {
		err = json.Unmarshal([]byte(record.Note), &note)
	}
	if err != nil || len(note.Venues) == 0 { // a note that is unreadable or names no venue applies to all venues
		note.Venues = []string{""}
	}
	return spelling.Caseless(note.Seller), note.Venues
}

// add indexes an entry if it has a note.
func (n *notes) add(e *AuditEntry) {
	seller, venues := noteSubject(e)
	for _, venue := range venues {
		if *n == nil {
			*n = notes{}
		}
		if (*n)[seller] == nil {
			(*n)[seller] = map[string]map[uint32]*AuditEntry{}
		}
		if (*n)[seller][venue] == nil {
			(*n)[seller][venue] = map[uint32]*AuditEntry{}
		}
		(*n)[seller][venue][e.Number] = e
	}
}

// remove takes an entry out of the index, and drops the maps that become empty.
func (n notes) remove(e *AuditEntry) {
	seller, venues := noteSubject(e)
	for _, venue := range venues {
		delete(n[seller][venue], e.Number)
		if len(n[seller][venue]) == 0 {
			delete(n[seller], venue)
		}
		if len(n[seller]) == 0 {
			delete(n, seller)
		}
	}
}

// Notes returns the entries whose note has this seller, ignoring case, and either one of these venues or no venue. An empty
// argument matches everything. The entries are in no order, and one with several venues may appear more than once.
func (l *auditStore) Notes(seller string, venues []string) (found []*AuditEntry) {
	selected := l.notes
	if seller != "" {
		selected = notes{seller: l.notes[spelling.Caseless(seller)]}
	}
	for _, byVenue := range selected {
		for venue, entries := range byVenue {
			if venue == "" || len(venues) == 0 || slices.Contains(venues, venue) {
				found = slices.AppendSeq(found, maps.Values(entries))
			}
		}
	}
	return found
}

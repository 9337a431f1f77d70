package directory

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"github.com/usherhq/usher/shard/spelling"
)

// notes indexes the entries that have a note, by seller, venue ("" stands for all) and number. A note is the JSON in which an
// action that changes only the audit log, such as closing a till, stores its data. Snapshots do not store the index.
type notes map[string]map[string]map[uint32]*AuditEntry

// noteSubject returns no venues for an entry that is not indexed.
func noteSubject(e *AuditEntry) (seller string, venues []string) {
	if e.Pool != AuditChanges || !strings.Contains(e.Action, `"note":`) {
		return "", nil
	}
	var note struct {
		Seller string
		Venues []string
	}

	var record AuditRecord
	err := json.Unmarshal([]byte(e.Action), &record)
	if err == nil {
		err = json.Unmarshal([]byte(record.Note), &note)
	}
	if err != nil || len(note.Venues) == 0 {
		note.Venues = []string{""}
	}
	return spelling.Caseless(note.Seller), note.Venues
}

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

// Notes implements Directory.AuditNotes, and ignores the seller's case. The entries are in no order, and one with several venues
// may appear more than once.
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

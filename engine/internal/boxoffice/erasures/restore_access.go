package erasures

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/usherhq/usher/engine/internal/boxoffice/webhooks"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/machine"
)

// A restore must not bring back access that was withdrawn after the cut. Changes of staff, the guest secret, webhooks and origins
// have no records in the backup, because records are never pruned and would keep addresses and secrets beyond the retention time.
// They are found by comparing the directory's first and last state in the backup, which works whichever release made them.
//
// "Own" is a record as the restored state has it. The "other cluster" wrote the backup after the cut.

// AccessHistory is the first and the last state that one backup location has after the cut.
type AccessHistory struct{ Before, After directory.Access }

// RepeatAccess repeats h's changes and removals in a restored state, and adds no record. It returns what it has repeated, and
// what an operator must check, without addresses of people and without secrets.
func RepeatAccess(machines []machine.Machine, h AccessHistory) (repeated, unknown []string) {
	m := &accessMerge{restored: newRestored(machines), AccessHistory: h}
	own := m.dir.TakeAccess()
	for _, p := range own.Staff {
		m.putStaff(p)
	}
	if own.GuestSecret != nil {
		m.putGuestSecret(own.GuestSecret)
	}
	for _, w := range own.Webhooks {
		m.putWebhook(w)
	}
	for _, o := range own.Origins {
		m.putOrigins(o)
	}
	return m.repeated, m.unknown
}

type accessMerge struct {
	*restored
	AccessHistory
	repeated, unknown []string
}

// label names a record for the report, with the API calls under which the audit log lists its change and its removal.
type label struct{ name, change, removal string }

func (m *accessMerge) putStaff(own *directory.Staff) {
	path := "/v1/staff/" + own.ID
	l := label{"staff member " + own.ID, "PATCH " + path, "DELETE " + path}
	p := latest(m, l, own, own.Revision, func(a directory.Access) (*directory.Staff, uint32) {
		for _, p := range a.Staff {
			if p.ID == own.ID {
				return p, p.Revision
			}
		}
		return nil, 0
	})
	if p == nil {
		m.put(l, &directory.RemoveStaff{ID: own.ID})
		return
	}
	m.put(l, &directory.PutStaff{Staff: *p})
}

func (m *accessMerge) putGuestSecret(own *directory.GuestSecret) {
	l := label{name: "the guest secret", change: "POST /v1/guests/secret/rotate"}
	secret := latest(m, l, own, own.Revision, func(a directory.Access) (*directory.GuestSecret, uint32) {
		if a.GuestSecret == nil || a.GuestSecret.Identity != own.Identity { // that cluster cannot have rotated this secret
			return own, own.Revision
		}
		return a.GuestSecret, a.GuestSecret.Revision
	})
	m.put(l, &directory.PutGuestSecret{GuestSecret: *secret})
}

func (m *accessMerge) putWebhook(own *directory.Webhook) {
	id := webhooks.WebhookID(own)
	path := "/v1/venues/" + own.Venue + "/webhooks/" + id
	l := label{"webhook " + id + " of " + own.Venue, "PATCH " + path, "DELETE " + path}
	w := latest(m, l, own, own.Revision, func(a directory.Access) (*directory.Webhook, uint32) {
		if w := a.Webhook(own.Venue, own.ID); w != nil && w.Created == own.Created { // an idempotency key can bring an id back
			return w, w.Revision
		}
		return nil, 0
	})
	if w != nil {
		m.put(l, &directory.PutWebhook{Webhook: *w})
	}
}

// putOrigins removes the origins that were removed after the cut. Origins have no revisions, so all count as revision 0.
func (m *accessMerge) putOrigins(own *directory.SetOrigins) {
	kept := slices.DeleteFunc(slices.Clone(own.Origins), func(origin string) bool {
		l := label{name: "origin " + origin + " of " + own.Venue, removal: "PUT /v1/venues/" + own.Venue + "/origins"}
		return latest(m, l, &origin, 0, func(a directory.Access) (*string, uint32) {
			if slices.Contains(a.OriginsOf(own.Venue), origin) {
				return &origin, 0
			}
			return nil, 0
		}) == nil
	})
	m.put(label{name: "the list of origins of " + own.Venue}, &directory.SetOrigins{Venue: own.Venue, Origins: kept})
}

// latest returns the version of a record that the restored state should have, or nil if it was removed. find looks the record up
// in another state.
func latest[T any](m *accessMerge, l label, own *T, ownRevision uint32, find func(directory.Access) (*T, uint32)) *T {
	before, revisionBefore := find(m.Before)
	after, revisionAfter := find(m.After)
	switch {
	case reflect.DeepEqual(own, after):
		return own
	case before != nil && after == nil:
		m.noteRepeated(l.name+" was removed", l.removal)
		return nil
	case revisionAfter > min(ownRevision, revisionBefore):
		// Repeat only the fields that the other cluster has changed. The version that it began with may be older than own, so
		// copying all fields could undo changes.
		base := own
		if before != nil && revisionBefore <= ownRevision {
			base = before
		}
		merged, fields := applyChanges(own, base, after)
		m.noteRepeated(fmt.Sprintf("%s was changed (%s)", l.name, strings.Join(fields, ", ")), l.change)
		return merged
	}
	// The other cluster may have been restored from an earlier moment, or have made a change that its backup no longer shows.
	m.unknown = append(m.unknown, l.name+" is different or missing in another cluster's backup, which does not show why: check it")
	return own
}

// applyChanges returns a copy of own with the fields that differ between before and after. So a corrected name in one cluster
// does not undo a demotion in another.
func applyChanges[T any](own, before, after *T) (merged *T, names []string) {
	merged = new(*own)
	for field, value := range reflect.ValueOf(after).Elem().Fields() {
		old := reflect.ValueOf(before).Elem().FieldByIndex(field.Index)
		if !reflect.DeepEqual(old.Interface(), value.Interface()) {
			reflect.ValueOf(merged).Elem().FieldByIndex(field.Index).Set(value)
			names = append(names, field.Name)
		}
	}
	return merged, names
}

func (m *accessMerge) noteRepeated(what, call string) {
	m.repeated = append(m.repeated, what)
	m.audit(call, what+" after the moment that was restored")
}

// put stores a record. That fails only if two clusters have given one address or URL to different records.
func (m *accessMerge) put(l label, c command.Command) {
	if err := m.apply(directoryGroup, c).Err; err != nil {
		m.unknown = append(m.unknown, fmt.Sprintf("%s is left out, because the backups contradict each other (%v)", l.name, err))
	}
}

package erasures

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"net/http"
	"slices"
	"sync"

	"github.com/usherhq/usher/engine/internal/core/publicid"
	"github.com/usherhq/usher/raftfsm/backup/continuous"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/machine"
	"github.com/usherhq/usher/shard/audit"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/opcode"
	"github.com/usherhq/usher/waitroom"
)

// Records returns the erasures, revocations of API keys and removals of staff that a continuous backup has not stored yet. A
// restore would undo them, so Reapply repeats them before any node starts. Each is an encoded command, and never changes. An
// erasure has a keyed hash of the person, but not the key.
func (s *Service) Records(stored func(name string) bool) (records []continuous.Record, err error) {
	var all []*directory.Erasure
	var keys []*directory.Key
	var staff []string
	err = s.viewDirectory(func(d *directory.Directory) {
		all = d.Erasures()
		keys = d.Keys()
		staff = d.FormerStaff()
	})
	add := func(name string, c command.Command) {
		if !stored(name) {
			data, _ := new(fields.Fields).Encode([]byte{c.Op().Number}, c, 0) // it was in the log, so it fits
			records = append(records, continuous.Record{Name: name, Data: data})
		}
	}
	for _, e := range all {
		id := publicid.Encoding.EncodeToString(e.ID[:]) // without the prefix: an object's name has no _
		add(continuous.ErasureDir+id, (*directory.PutErasure)(&e.ErasureSpec))
		for i, note := range e.Notes {
			add(fmt.Sprintf("%serased-%s-%d", continuous.RecordDir, id, i), note)
		}
	}
	for _, k := range keys {
		if k.Revoked != 0 {
			sum := sha256.Sum256([]byte(k.ID))
			add(fmt.Sprintf("%srevoked-%x", continuous.RecordDir, sum[:16]), &directory.RevokeKey{ID: k.ID})
		}
	}
	for _, id := range staff {
		add(fmt.Sprintf("%srevoked-%.16x", continuous.RecordDir, sha256.Sum256([]byte(id))), &directory.RemoveStaff{ID: id})
	}
	return records, err
}

type Reapplied struct {
	Erasures   int
	Keys       []string // the ids of the revoked API keys
	NotApplied []string // a sentence for each erasure that could not be applied
	Warnings   []string
}

// Reapply applies the records that a restored state does not contain yet. machines are indexed by group, and all restored to the
// same moment, the "cut". records may be in any order, and have duplicates.
func Reapply(machines []machine.Machine, records [][]byte) (Reapplied, error) {
	r := newRestored(machines)
	var list []*directory.PutErasure
	notes := make(map[[16]byte][]command.Command)

	for _, data := range records {
		switch c := decodeRecord(data).(type) {
		case *directory.PutErasure:
			list = append(list, c)
		case *directory.NoteErased:
			notes[c.ID] = append(notes[c.ID], c)
		case *directory.RevokeKey:
			r.revoke(c)
		case *directory.RemoveStaff:
			if slices.ContainsFunc(r.dir.Staff(), func(p *directory.Staff) bool { return p.ID == c.ID }) { // an older state has no list
				r.apply(directoryGroup, c)
			}
		default:
			return r.done, fmt.Errorf("%w: an erasure or a revocation is in an unknown format", fields.ErrCorrupt)
		}
	}

	slices.SortFunc(list, func(a, b *directory.PutErasure) int {
		return cmp.Or(cmp.Compare(a.At, b.At), slices.Compare(a.ID[:], b.ID[:]))
	})
	for _, c := range slices.CompactFunc(list, func(a, b *directory.PutErasure) bool { return a.ID == b.ID }) {
		if err := r.erase(c, notes[c.ID]); err != nil {
			return r.done, fmt.Errorf("erasure %s: %w", PublicID(c.ID), err)
		}
	}
	return r.done, nil
}

// decodeRecord decodes the number of an operation followed by the command's fields. It returns nil if data is not a command.
func decodeRecord(data []byte) command.Command {
	if len(data) == 0 || opcode.Find(data[0], false) == nil {
		return nil
	}
	c := opcode.Find(data[0], false).New()
	if _, err := new(fields.Fields).Decode(data[1:], c, 0); err != nil {
		return nil
	}
	return c
}

// revoke revokes an API key. It changes only the directory, because no node of the new cluster has ever accepted the key.
func (r *restored) revoke(c *directory.RevokeKey) {
	if r.apply(directoryGroup, c).Count == 0 {
		return
	}
	r.done.Keys = append(r.done.Keys, c.ID)
	r.audit("DELETE /v1/keys/"+c.ID, "it was revoked after the moment that was restored")
}

func (r *restored) audit(call, reason string) {
	action := directory.AuditRecord{Name: "restore", Action: call, Reason: reason}
	result := directory.AuditRecord{Status: http.StatusOK}
	begun := r.apply(directoryGroup, &directory.BeginAudit{Action: action.Text()})
	r.apply(directoryGroup, &directory.EndAudit{Number: begun.Number, Result: result.Text()})
}

func (r *restored) erase(c *directory.PutErasure, notes []command.Command) error {
	if e := r.dir.Erasure(c.ID); e != nil && e.Erased {
		return nil
	}
	k, found := findKey(r.dir, c.KeyID)
	if !found {
		if len(r.dir.Events()) > 0 {
			r.done.NotApplied = append(r.done.NotApplied, "erasure "+PublicID(c.ID)+" was not applied, because the restored state is older than its key: repeat it")
		}
		return nil
	}
	for _, step := range append([]command.Command{&directory.SetErasureKey{Key: k}, c}, notes...) {
		if err := r.apply(directoryGroup, step).Err; err != nil {
			return err
		}
	}
	e := r.dir.Erasure(c.ID)
	r.done.Erasures++
	if c.Kind == directory.OfEmail && len(e.Notes) == 0 {
		r.done.Warnings = append(r.done.Warnings, "erasure "+PublicID(c.ID)+" has no list of what it had found: if the person's e-mail address was changed after the cut, erase the earlier one too")
	}
	return apply(context.Background(), r, k, e, r.dir.Now())
}

// findKey returns the erasure key with an id. A state from before the first erasure derives it from one of its events.
func findKey(d *directory.Directory, id [8]byte) (key, bool) {
	if k := key(d.ErasureKey()); k != (key{}) {
		return k, k.id() == id
	}
	for _, l := range d.Events() {
		if p, err := l.Placement(); err == nil && keyOfEvent(p).id() == id {
			return keyOfEvent(p), true
		}
	}
	return key{}, false
}

// restored is a cluster of state machines that no log drives. Their time stands still.
type restored struct {
	machines []machine.Machine
	dir      *directory.Directory
	done     Reapplied
	mu       sync.Mutex // for concurrent commits; views are not concurrent with them
}

func newRestored(machines []machine.Machine) *restored {
	return &restored{machines: machines, dir: machines[directoryGroup].(*machine.Directory).Dir}
}

func (r *restored) viewDirectory(f func(*directory.Directory)) error {
	f(r.dir)
	return nil
}

func (r *restored) viewOffice(group int, f func(*boxoffice.Office)) error {
	f(r.machines[group].(*machine.Seats).Office)
	return nil
}

func (r *restored) viewRooms(group int, f func(*waitroom.Rooms)) error {
	f(r.machines[group].(*machine.Seats).Rooms)
	return nil
}

func (r *restored) auditOutbox(_ context.Context, group int) (audit.Outbox, error) {
	return r.machines[group].(*machine.Seats).AuditOutbox(), nil
}

// pin and pinRoom do nothing: no sale waits for a restore.
func (*restored) pin(eventRef) func()        { return func() {} }
func (*restored) pinRoom(int, uint32) func() { return func() {} }

func (*restored) isRestore() bool { return true }

func (*restored) catchUp(context.Context, int) error { return nil }

func (r *restored) commit(_ context.Context, group int, c command.Command) error {
	return r.apply(group, c).Err
}

func (r *restored) apply(group int, c command.Command) (out command.Result) {
	r.mu.Lock()
	defer r.mu.Unlock()
	m := r.machines[group]
	m.Apply(m.Advance(m.Now()), &command.Envelope{Cmd: c}, &out)
	return out
}

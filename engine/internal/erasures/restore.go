package erasures

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"

	"github.com/usherhq/usher/engine/internal/publicid"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/machine"
	"github.com/usherhq/usher/raftfsm/ship"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/waitroom"
)

// Records returns the erasures for a continuous backup to keep, except for those that it has stored. A record never changes. It
// has a keyed hash of the person, and not the key.
func (s *Service) Records(stored func(id string) bool) (records []ship.Erasure, err error) {
	var all []*directory.Erasure
	err = s.viewDirectory(func(d *directory.Directory) { all = d.Erasures() })
	for _, e := range all {
		if id := publicid.Encoding.EncodeToString(e.ID[:]); !stored(id) { // without the prefix: an object's name has no _
			c := (*directory.PutErasure)(&e.ErasureSpec)
			data, _ := new(fields.Fields).Encode([]byte{c.Op().Number}, c, 0) // it was in the log, so it fits
			records = append(records, ship.Erasure{ID: id, Data: data})
		}
	}
	return records, err
}

// Reapply applies erasures to a restored state, except for those that it has already. machines has all groups by number, at a
// consistent cut. records has the data of Records, in any order. Reapply returns how many it has applied.
func Reapply(machines []machine.Machine, records [][]byte) (applied int, warnings []string, err error) {
	list := make([]directory.PutErasure, len(records))
	for i, data := range records {
		if len(data) == 0 || data[0] != list[i].Op().Number {
			return 0, nil, fmt.Errorf("%w: an erasure is in an unknown format", fields.ErrCorrupt)
		}
		if _, err := new(fields.Fields).Decode(data[1:], &list[i], 0); err != nil {
			return 0, nil, fmt.Errorf("an erasure: %w", err)
		}
	}
	slices.SortFunc(list, func(a, b directory.PutErasure) int {
		return cmp.Or(cmp.Compare(a.At, b.At), slices.Compare(a.ID[:], b.ID[:]))
	})
	ctx, state, d := context.Background(), &restored{machines: machines}, machines[0].(*machine.Directory).Dir
	for i := range list {
		c := &list[i]
		if e := d.Erasure(c.ID); e != nil && e.Erased {
			continue
		}
		k, found := findKey(d, c.KeyID)
		if !found {
			if len(d.Events()) > 0 {
				warnings = append(warnings, fmt.Sprintf("erasure %s was not applied, because the restored state is older than its key: repeat it", PublicID(c.ID)))
			}
			continue
		}
		if err := cmp.Or(state.commit(ctx, 0, &directory.SetErasureKey{Key: k}), state.commit(ctx, 0, c)); err != nil {
			return applied, warnings, fmt.Errorf("erasure %s: %w", PublicID(c.ID), err)
		}
		if err := apply(ctx, state, k, d.Erasure(c.ID), d.Now()); err != nil {
			return applied, warnings, fmt.Errorf("erasure %s: %w", PublicID(c.ID), err)
		}
		applied++
	}
	return applied, warnings, nil
}

// findKey returns the key with an id: the directory's or, before the first erasure, that of one of its events.
func findKey(d *directory.Directory, id [8]byte) (key, bool) {
	if k := key(d.ErasureKey()); k != (key{}) {
		return k, k.id() == id
	}
	for _, l := range d.Events() {
		if k, err := keyOfEvent(l); err == nil && k.id() == id {
			return k, true
		}
	}
	return key{}, false
}

// restored is a cluster of state machines that no log drives. Their time stands still.
type restored struct {
	machines []machine.Machine
	mu       sync.Mutex // for concurrent commits; views are not concurrent with them
}

func (r *restored) viewDirectory(f func(*directory.Directory)) error {
	f(r.machines[0].(*machine.Directory).Dir)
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

func (*restored) catchUp(context.Context, int) error { return nil }

func (r *restored) commit(_ context.Context, group int, c command.Command) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	var out command.Result
	m := r.machines[group]
	m.Apply(m.Advance(m.Now()), &command.Envelope{Cmd: c}, &out)
	return out.Err
}

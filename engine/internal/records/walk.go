package records

import (
	"context"
	"encoding/binary"

	"github.com/usherhq/usher/engine/internal/catalog"
	"github.com/usherhq/usher/engine/internal/publicid"
	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/shard"
)

// ScanAtOnce is how many records are scanned under one lock of a group's state, which takes about 100 µs.
const ScanAtOnce = 4096

// position is the place of a hold or a booking in a list. Lists are in ascending order of positions.
type position struct {
	group         int
	event, number uint32
}

// cursor encodes a position. It is valid only for a list with the same scope.
func (p position) cursor(scope []string) string {
	b := binary.BigEndian.AppendUint32([]byte{byte(p.group)}, p.event)
	return publicid.SealPosition(binary.BigEndian.AppendUint32(b, p.number), scope...)
}

// parseCursor decodes a position. valid says whether the cursor is for a list with this scope.
func parseCursor(text string, scope []string) (p position, valid bool) {
	b, valid := publicid.OpenPosition(text, scope...)
	if len(b) != 9 {
		return p, false
	}
	return position{int(b[0]), binary.BigEndian.Uint32(b[1:]), binary.BigEndian.Uint32(b[5:])}, valid
}

// walk scans the records of all events, or of one.
type walk struct {
	catalog *catalog.Catalog
	only    *catalog.Event // nil: all events
	at      position       // the last position that was scanned
	last    int            // the last group to scan
	buf     []uint32
}

// newWalk begins before the first record of an event, or of all events if eventID is empty.
func newWalk(ctx context.Context, c *catalog.Catalog, eventID string) (w walk, err error) {
	w = walk{catalog: c, at: position{group: 1}, last: c.Replicas.Groups() - 1}
	if eventID != "" {
		if w.only, err = c.Event(ctx, eventID); err == nil {
			w.last, w.at = w.only.Group, position{group: w.only.Group, event: w.only.No}
		}
	}
	return w, err
}

// run calls step until it returns false, or the walk has passed its last group. step must advance w.at.
func (w *walk) run(ctx context.Context, step func(*raftfsm.Group) (more bool, err error)) error {
	set := w.catalog.Replicas
	for fresh := 0; w.at.group <= w.last; {
		if fresh != w.at.group {
			fresh = w.at.group
			if err := set.AwaitFreshness(ctx, fresh); err != nil {
				return err
			}
		}
		if err := ctx.Err(); err != nil {
			return err
		}
		if more, err := step(set.Reader(fresh)); err != nil || !more {
			return err
		}
	}
	return nil
}

// leaveGroup moves on to the next group and returns true, if the current one has no more events to scan.
func (w *walk) leaveGroup(s *shard.State) bool {
	done := int(w.at.event) >= s.Events() || w.only != nil && w.at.event != w.only.No
	if done {
		w.at = position{group: w.at.group + 1}
	}
	return done
}

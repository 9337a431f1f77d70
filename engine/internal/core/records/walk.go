package records

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/paging"
	"github.com/usherhq/usher/engine/internal/core/publicid"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/raftfsm/outcome"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/lookup"
)

// ScanAtOnce is how many records are scanned under one lock of a group's state, which takes about 100 µs.
const ScanAtOnce = 4096

// position says where a hold or a booking is in a list. Lists are in ascending order of positions.
type position struct {
	group         int
	event, number uint32
}

// cursor is valid only for the query that list identifies.
func (p position) cursor(list []string) string {
	b := []byte{byte(p.group)}
	b = binary.BigEndian.AppendUint32(b, p.event)
	b = binary.BigEndian.AppendUint32(b, p.number)
	return publicid.SealPosition(b, list...)
}

func parseCursor(text string, list []string) (p position, valid bool) {
	b, valid := publicid.OpenPosition(text, list...)
	if len(b) != 1+4+4 {
		return p, false
	}
	return position{int(b[0]), binary.BigEndian.Uint32(b[1:]), binary.BigEndian.Uint32(b[5:])}, valid
}

// walk scans the records of all events, or of one, in short steps, so that no group is locked for long.
type walk struct {
	catalog   *catalog.Catalog
	scope     *access.Identity // events out of its scope are skipped unread
	onlyEvent *catalog.Event   // nil: all events
	at        position         // the last position that was scanned
	last      int
	events    lookup.Events // the events of group eventsOf that may have a match
	eventsOf  int           // 0 until narrow has asked a group
	buf       []uint32
	partial   bool // a halted group was left out
}

// newWalk walks all events if eventID is empty.
func newWalk(ctx context.Context, c *catalog.Catalog, scope *access.Identity, eventID string) (w walk, err error) {
	w = walk{catalog: c, scope: scope, at: position{group: 1}, last: c.Replicas.Groups() - 1}
	if eventID != "" {
		if !scope.Reaches(eventID) {
			return w, fmt.Errorf("%w: %s", shard.ErrUnknownEvent, eventID)
		}
		w.onlyEvent, err = c.Visible(ctx, eventID)
		if err == nil {
			w.last = w.onlyEvent.Group
			w.at = position{group: w.onlyEvent.Group, event: w.onlyEvent.No}
		}
	}
	return w, err
}

// run calls step until it returns false or the last group is done. step must advance w.at. A walk over all events leaves out
// halted groups.
func (w *walk) run(ctx context.Context, step func(*raftfsm.Replica) (more bool, err error)) error {
	set := w.catalog.Replicas
	for freshGroup := 0; w.at.group <= w.last; {
		// Use gives other calls their turn.
		err := cmp.Or(ctx.Err(), replicas.Use(ctx, 0))

		if err == nil && freshGroup != w.at.group {
			freshGroup = w.at.group
			err = set.AwaitFreshness(ctx, freshGroup)
		}
		more := false
		if err == nil {
			more, err = step(set.Reader(freshGroup))
		}

		if w.onlyEvent == nil && errors.Is(err, outcome.ErrHalted) {
			w.at = position{group: freshGroup + 1}
			w.partial = true
			continue
		}
		if err != nil || !more {
			return err
		}
	}
	return nil
}

// narrow limits the walk to the group's events in which a search may find something.
func (w *walk) narrow(search func() lookup.Search) {
	if w.onlyEvent == nil && w.eventsOf != w.at.group {
		w.events = search().Events()
		w.eventsOf = w.at.group
	}
}

// leaveGroup skips the events that narrow has excluded, and moves on to the next group if none is left.
func (w *walk) leaveGroup(s *shard.State) bool {
	if next := w.events.From(w.at.event); next != w.at.event {
		w.at = position{group: w.at.group, event: next}
	}
	pastLastEvent := w.at.event >= uint32(s.Events())
	pastOnlyEvent := w.onlyEvent != nil && w.at.event != w.onlyEvent.No
	done := pastLastEvent || pastOnlyEvent
	if done {
		w.at = position{group: w.at.group + 1}
	}
	return done
}

func (w *walk) skipEvent(s *shard.State) bool {
	skip := !w.scope.Reaches(s.Facts(w.at.event).ID)
	if skip {
		w.leaveEvent()
	}
	return skip
}

func (w *walk) leaveEvent() { w.at = position{group: w.at.group, event: w.at.event + 1} }

// Read reads a record that a scan has found. ok is false if it does not belong in the list. The length of the item's JSON counts
// against the page.
type Read[T any] func(Ref) (item T, ok bool, err error)

type Page[T any] struct {
	Items      []T
	Next       string // the cursor of the next page, or ""
	Incomplete bool   // records in halted groups, or with a part in one, were left out
}

// page collects items. Only an item that belongs in the list can show that there is another page, and the cursor is the position
// of the page's own last item. So neither depends on records that the caller may not see.
type page[T any] struct {
	read  Read[T]
	room  paging.Room
	items []T
	last  position
	more  bool
}

func (p *page[T]) offer(at position, r Ref) error {
	item, ok, err := p.read(r)
	switch {
	case err != nil || !ok:
	case p.room.Full():
		p.more = true
	default:
		p.items = append(p.items, item)
		p.room.Add(&p.items[len(p.items)-1])
		p.last = at
	}
	return err
}

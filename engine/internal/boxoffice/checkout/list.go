package checkout

import (
	"cmp"
	"context"
	"encoding/binary"
	"slices"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/publicid"
	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/shard"
)

// PaymentQuery asks for a page. The caller must have validated Limit.
type PaymentQuery struct {
	After string
	Limit int
}

// ListOpen returns a page of the checkouts that need another step by their provider, the longest waiting first.
func (s *Service) ListOpen(ctx context.Context, q PaymentQuery) (found []PaymentEntry[Open], next string, incomplete bool, err error) {
	return page(ctx, s, q, "open payments",
		func(g *raftfsm.Replica, after shard.Cursor, limit int) ([]Open, error) {
			return LongestWaiting(g, after, limit, scanAtOnce)
		},
		func(c *Open) (uint32, shard.Cursor) { return c.Event, c.Cursor() })
}

// ListEnded returns a page of the payments that operators have ended, the oldest first.
func (s *Service) ListEnded(ctx context.Context, q PaymentQuery) (found []PaymentEntry[shard.EndingInfo], next string, incomplete bool, err error) {
	return page(ctx, s, q, "ended payments",
		func(g *raftfsm.Replica, after shard.Cursor, limit int) (found []shard.EndingInfo, err error) {
			err = g.View(func(st *shard.State) { found = st.EndingsAfter(after, limit) })
			return found, err
		},
		func(d *shard.EndingInfo) (uint32, shard.Cursor) {
			return d.Event, shard.Cursor{At: d.At, Number: d.Number}
		})
}

type Open struct {
	shard.CheckoutInfo
	Since int64 // unix ms
}

func (c *Open) Cursor() shard.Cursor { return shard.Cursor{At: c.Since, Number: c.Number} }

// LongestWaiting scans all open checkouts of a group, and releases the group's lock after every atOnce of them.
func LongestWaiting(g *raftfsm.Replica, after shard.Cursor, limit, atOnce int) (found []Open, err error) {
	last := uint32(0)
	scanned := atOnce
	for scanned == atOnce && err == nil {
		scanned = 0
		err = g.View(func(st *shard.State) {
			for info := range st.OpenCheckouts(last) {
				if c := (Open{info, st.OwedSince(&info)}); c.Cursor().Compare(after) > 0 {
					found = append(found, c)
				}
				last = info.Number
				scanned++
				if scanned == atOnce {
					break
				}
			}
		})
		slices.SortFunc(found, func(a, b Open) int { return a.Cursor().Compare(b.Cursor()) })
		found = found[:min(limit, len(found))]
	}
	return found, err
}

// PaymentEntry is an entry of a list over all groups.
type PaymentEntry[T any] struct {
	Item  T
	Event *catalog.Event
	group int
	shard.Cursor
}

func (p *PaymentEntry[T]) compare(q *PaymentEntry[T]) int {
	return cmp.Or(cmp.Compare(p.At, q.At), cmp.Compare(p.group, q.group), cmp.Compare(p.Number, q.Number))
}

// page merges the lists of all groups by time. read returns one group's entries after a position, and locate returns an entry's
// event number and position. incomplete means that a halted group was left out.
func page[T any](ctx context.Context, s *Service, q PaymentQuery, list string,
	read func(*raftfsm.Replica, shard.Cursor, int) ([]T, error), locate func(*T) (uint32, shard.Cursor),
) (found []PaymentEntry[T], next string, incomplete bool, err error) {
	// Decode the cursor: one byte for the group, eight for the time, and four for the number.
	var after PaymentEntry[T]
	if q.After != "" {
		b, ok := publicid.OpenPosition(q.After, list)
		if !ok || len(b) != 1+8+4 {
			return nil, "", false, input.ErrCursor
		}
		after.group = int(b[0])
		after.Cursor = shard.Cursor{At: int64(binary.BigEndian.Uint64(b[1:])), Number: binary.BigEndian.Uint32(b[9:])}
	}

	incomplete, err = s.Replicas.EachRunningGroup(ctx, func(group int) error {
		from := after.Cursor
		switch { // entries with the cursor's time are ordered by group
		case group < after.group:
			from.Number = ^uint32(0) // earlier pages had all of this group's entries with that time
		case group > after.group:
			from.Number = 0 // earlier pages had none of them
		}
		got, err := read(s.Replicas.Reader(group), from, q.Limit+1)
		for i := range got {
			_, at := locate(&got[i])
			found = append(found, PaymentEntry[T]{Item: got[i], group: group, Cursor: at})
		}
		return err
	})
	if err != nil {
		return nil, "", false, err
	}

	slices.SortFunc(found, func(a, b PaymentEntry[T]) int { return a.compare(&b) })
	if len(found) > q.Limit {
		found = found[:q.Limit]
		last := &found[q.Limit-1]
		b := binary.BigEndian.AppendUint64([]byte{byte(last.group)}, uint64(last.At))
		next = publicid.SealPosition(binary.BigEndian.AppendUint32(b, last.Number), list)
	}
	for i := range found {
		no, _ := locate(&found[i].Item)
		found[i].Event, err = s.Catalog.ByNumber(ctx, found[i].group, no)
		if err != nil {
			return nil, "", false, err
		}
	}
	return found, next, incomplete, nil
}

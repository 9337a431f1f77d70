package webhooks

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/raftfsm/outcome"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// ErrReset says that a position is from before a restore from a backup.
var ErrReset = errors.New("usher: the cluster was restored from a backup: read the feed from the beginning")

// Reader merges the feeds of all groups, for the events in a scope. If the scope is limited, its position is encrypted, because
// sequence numbers would reveal other organizers' sales. In a halted group it "stalls": it keeps its position there, and goes on
// with the others. Use it from one goroutine.
type Reader struct {
	replicas *replicas.Set
	groups   []groupReader // index i is group i+1, since the directory has no feed
}

type groupReader struct {
	view
	feed    Feed
	at      Position              // the last change returned; it stays encrypted only while this replica lacks the key
	entries []inventory.FeedEntry // those from index next on are not returned yet
	next    int
	stalled bool
}

// NewReader starts after a result of Reader.Position, or at the beginning. Its errors include input.ErrCursor and ErrReset.
func NewReader(set *replicas.Set, scope *access.Identity, after string) (*Reader, error) {
	r := &Reader{replicas: set, groups: make([]groupReader, set.Groups()-1)}
	at, ok := ParsePositions(after)
	isValid := ok && len(at) == len(r.groups)
	if after != "" && !isValid {
		return nil, input.ErrCursor
	}
	for i := range r.groups {
		g := &r.groups[i]
		err := set.Reader(i + 1).View(func(s *shard.State) { g.feed = feedOf(i+1, s) })
		if err := replicas.SkipHalted(err, &g.stalled); err != nil {
			return nil, err
		}

		// Without a cursor, start with the present era, which a halted group cannot tell yet.
		g.scope = scope
		g.at = unread
		if after != "" {
			g.at = at[i]
		}
		if g.stalled {
			continue
		}
		if g.at == unread {
			g.at = Position{Era: g.feed.Era}
		}

		// A limited reader with an unencrypted position may be guessing, to learn sequence numbers, so move it back to where
		// encryption began. If the position is from a time when it could see all events, it just gets some changes twice.
		if key := &g.feed.key; scope.Limited() && !g.at.Encrypted && key.Covers(g.at.Seq) {
			g.at.Seq = key.After
		}
		if err := g.check(g.feed); err != nil {
			return nil, err
		}
	}
	return r, nil
}

// check decrypts the position if the key is known, and returns ErrReset if it is of another era. Each read calls it, because a
// snapshot may have replaced the replica's state.
func (g *groupReader) check(feed Feed) error {
	g.feed = feed
	if g.at.Encrypted && !feed.key.IsZero() {
		g.at = g.at.decrypt(&feed.key)
	}
	if !g.at.Encrypted && g.at.Era != feed.Era {
		return fmt.Errorf("%w: group %d", ErrReset, feed.Group)
	}
	return nil
}

func (r *Reader) Position() string {
	at := make([]Position, len(r.groups))
	for i := range r.groups {
		g := &r.groups[i]
		at[i] = g.at
		if g.scope.Limited() && !g.at.Encrypted {
			at[i] = g.at.encrypt(&g.feed.key)
		}
	}
	return FormatPositions(at)
}

// AwaitFreshness waits until every group is as new as ctx asks. A replica behind the reader's position gets up to wait to catch up.
func (r *Reader) AwaitFreshness(ctx context.Context, wait time.Duration) error {
	for i := range r.groups {
		if g := &r.groups[i]; !g.stalled {
			if err := replicas.SkipHalted(r.awaitGroup(ctx, i+1, wait), &g.stalled); err != nil {
				return err
			}
		}
	}
	return nil
}

func (r *Reader) awaitGroup(ctx context.Context, group int, wait time.Duration) error {
	if err := r.replicas.AwaitFreshness(ctx, group); err != nil {
		return err
	}
	ahead, err := r.ahead(group)
	if err == nil && ahead {
		err = r.reach(ctx, group, wait)
	}
	return err
}

// Stall puts the reader back before an entry that cannot be described because a group has halted, and stops reading the entry's
// group. The caller must drop that group's later entries too.
func (r *Reader) Stall(e *Entry) {
	g := &r.groups[e.Group-1]
	g.at.Seq = e.Seq - 1
	g.stalled = true
}

// PutBack puts the reader back before the last entries that Next has returned.
func (r *Reader) PutBack(entries []Entry) {
	for i := range entries {
		at := &r.groups[entries[i].Group-1].at
		at.Seq = min(at.Seq, entries[i].Seq-1)
	}
}

func (r *Reader) Stalled(group int) bool { return r.groups[group-1].stalled }

func (r *Reader) Incomplete() bool {
	return slices.ContainsFunc(r.groups, func(g groupReader) bool { return g.stalled })
}

// ahead reports whether the position is beyond this replica's feed. An encrypted one is, because the replica has yet to receive
// the key.
func (r *Reader) ahead(group int) (bool, error) {
	var feed Feed
	var end uint64
	if err := r.replicas.Reader(group).View(func(s *shard.State) {
		feed = feedOf(group, s)
		end = s.FeedEnd()
	}); err != nil {
		return false, err
	}
	g := &r.groups[group-1]
	err := g.check(feed)
	return g.at.Encrypted || g.at.Seq > end, err
}

// reach catches up for a position that is ahead. If the leader is silent, the reader just sees no new changes. A position that is
// still ahead afterwards must be from before a restore.
func (r *Reader) reach(ctx context.Context, group int, wait time.Duration) error {
	if replicas.LevelOf(ctx) == replicas.Local {
		return nil
	}
	limited, cancel := context.WithTimeout(ctx, max(wait, replicas.StaleWait))
	defer cancel()
	if err := r.replicas.CatchUp(limited, group, replicas.Linearizable); err != nil {
		leaderIsSilent := errors.Is(err, outcome.ErrNoQuorum) || errors.Is(err, context.DeadlineExceeded)
		if leaderIsSilent && ctx.Err() == nil {
			return nil
		}
		return err
	}
	ahead, err := r.ahead(group)
	if err == nil && ahead {
		err = fmt.Errorf("%w: group %d", ErrReset, group)
	}
	return err
}

// Next returns up to limit changes. Each group's are in order, and groups are merged by time, as far as their clocks agree.
func (r *Reader) Next(limit int) (entries []Entry, more bool, err error) {
	for i := range r.groups {
		if err := r.read(i, limit+1); err != nil {
			return nil, false, err
		}
	}

	// One change more than limit was read, so any that are left show that there are more.
	for range limit {
		i := oldest(r.groups)
		if i < 0 {
			break
		}
		g := &r.groups[i]
		entries = append(entries, Entry{g.feed, g.entries[g.next]})
		g.at.Seq = g.entries[g.next].Seq
		g.next++
	}
	return entries, oldest(r.groups) >= 0, nil
}

func (r *Reader) read(i, limit int) (err error) {
	g := &r.groups[i]
	g.entries = g.entries[:0]
	g.next = 0
	if g.stalled {
		return nil
	}
	halted := g.view.lockNext(r.replicas.Reader(i+1), g.at.Seq, limit, func(s *shard.State) {
		if err = g.check(feedOf(i+1, s)); err == nil && !g.at.Encrypted {
			g.entries = g.view.next(s, g.at.Seq, limit, g.entries)
		}
	})
	return cmp.Or(replicas.SkipHalted(halted, &g.stalled), err)
}

func oldest(groups []groupReader) int {
	best := -1
	bestTime := int64(0)
	for i := range groups {
		g := &groups[i]
		if g.next == len(g.entries) {
			continue
		}
		if t := g.entries[g.next].At; best < 0 || t < bestTime {
			best = i
			bestTime = t
		}
	}
	return best
}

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

// This file lets a shop poll for the changes of its bookings, instead of receiving webhooks. Each Raft group has its own feed of
// changes, numbered by Seq. A Reader merges the feeds, and its position holds one Seq for each group. A restore from a backup begins a
// new "era", in which old positions are invalid.
//
// A group "halts" when its replica can no longer be read. The reader then "stalls" in that group: it keeps its position there, and
// goes on with the other groups. replicas.SkipHalted turns such an error into that flag. Group 0, the directory, has no feed, so index
// i stands for group i+1.

// ErrReset says that a position is from before a restore from a backup.
var ErrReset = errors.New("usher: the cluster was restored from a backup: read the feed from the beginning")

// Reader reads the changes of the events in a scope from the feeds of all groups. If the scope is limited, its position is
// encrypted, because sequence numbers would reveal other organizers' sales. Use it from one goroutine.
type Reader struct {
	replicas *replicas.Set
	groups   []groupReader // at index i for group i+1
}

// groupReader is a reader's state in one group.
type groupReader struct {
	view                          // filters the feed to the reader's scope
	feed    Feed                  // the feed's era and encryption key, as last read
	at      Position              // the last change returned; it stays encrypted only while this replica lacks the key
	entries []inventory.FeedEntry // the entries that were read; those from index next on are not returned yet
	next    int
	stalled bool // a group has halted, so the reader stays at its position
}

// NewReader returns a reader that starts after a position from Reader.Position, or at the beginning
// if after is empty. It returns input.ErrCursor, ErrReset, or an error of the read.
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

		// Start at the cursor's position. Without one, start at the beginning of the present era, which a halted group cannot tell
		// yet.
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

		// A reader with a limited scope is given encrypted positions. If it sends an unencrypted one, it may be guessing, to learn
		// sequence numbers. So the position is moved back to where encryption began. The position may also be genuine, from a time when
		// the reader could see all events. That reader just gets some changes twice.
		if key := &g.feed.key; scope.Limited() && !g.at.Encrypted && key.Covers(g.at.Seq) {
			g.at.Seq = key.After
		}
		if err := g.check(g.feed); err != nil {
			return nil, err
		}
	}
	return r, nil
}

// check records the feed's present identity, and decrypts the position if the key is known. It returns ErrReset if the position
// belongs to another era. It is called at each read, because a snapshot may have replaced the replica's state with that of another
// era.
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

// Position returns the reader's position, for a later NewReader.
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

// AwaitFreshness waits until every group is as new as the context asks for. If this replica has not
// reached the reader's position in a group, it gets up to wait to catch up.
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

// awaitGroup waits until this replica of a group is as fresh as ctx demands, and has reached the reader's position if it can.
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

// Stall puts the reader back before an entry that Next has returned, but that cannot be described because a group has halted. It
// reads no more of the entry's group. The caller must drop the later entries of that group too.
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

// Stalled reports whether the reader reads no more of a group, because it or another one has halted.
func (r *Reader) Stalled(group int) bool { return r.groups[group-1].stalled }

// Incomplete reports whether the reader is stalled in any group.
func (r *Reader) Incomplete() bool {
	return slices.ContainsFunc(r.groups, func(g groupReader) bool { return g.stalled })
}

// ahead reports whether the reader's position is beyond the end of this replica's feed. A position that is still encrypted counts as
// ahead, because the replica has yet to receive the key.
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

// reach lets this replica catch up with the leader, for a position that is ahead of it. If the leader does not respond in time, reach
// returns nil, and the reader sees no new changes. If the position is still ahead after catching up, it must be from before a restore,
// and reach returns ErrReset.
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

// Next returns up to limit changes of all groups. Each group's changes are in order, and those of
// different groups are sorted by time, as far as the groups' clocks agree. more reports that there
// are more changes now.
func (r *Reader) Next(limit int) (entries []Entry, more bool, err error) {
	for i := range r.groups {
		if err := r.read(i, limit+1); err != nil {
			return nil, false, err
		}
	}

	// Merge the groups' changes, oldest first. One change more than limit was read, so any that are left show that there are more.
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

// read reads the next changes of a group.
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

// oldest returns the index of the group whose next change is the oldest, or -1 if there are no changes.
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

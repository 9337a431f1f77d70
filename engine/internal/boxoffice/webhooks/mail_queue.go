package webhooks

import (
	"context"
	"maps"
	"slices"
	"sync"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// The mail queue reads ahead in the feed, makes a "letter" of each change, and sends in rounds, in which venues take turns and
// urgent messages come first.
//
// A letter is "settled" once it was sent, needs no message, or was dead-lettered. The position advances over settled letters in
// the feed's order, and dead-letters the rejected ones that it reaches. Only the position is in the log: the next leader builds
// the queue again from there.

const (
	mailAtOnce = 4
	// Between two rounds, the queue reads up to roundPages pages, and writes up to roundMessages dead letters. A round ends after
	// roundMessages messages or roundChanges changes, since most may need no message.
	roundMessages, roundChanges, roundPages = 20, 1000, 100
	// maxBacklog changes are in memory, at about 100 bytes each. Later ones wait in the feed.
	maxBacklog = 250_000
)

type letter struct {
	inventory.FeedEntry
	venue string
	rank  MailRank

	queued     bool
	done       bool       // it was accepted or dead-lettered, or needs no message
	secondTurn bool       // queued again after a rejection, once the server had accepted another message
	attempts   int        // how often it was tried in rounds
	rejection  *rejection // nil unless the last attempt was rejected
}

// mailQueue sends the mail of one group. It belongs to the goroutine of its delivery.
type mailQueue struct {
	d       *delivery
	feed    Feed
	readTo  uint64
	letters []*letter // in the order of the feed
	turns   Turns[*letter]
	first   *outgoing // the retries of letters[0], once it is tried alone
	stall   stall
	marks   newsMarks

	// Other goroutines use the following fields too.

	// sending holds locks striped by booking or other subject, so that the retry of a dead letter cannot race with the booking's
	// next message.
	sending  [pageSize]sync.Mutex
	doubtful doubtfulLetters
}

// run sends until ctx ends.
func (q *mailQueue) run(ctx context.Context) {
	d := q.d
	q.readTo = d.at
	for ctx.Err() == nil {
		changed := d.changed()
		more := q.readFeed()
		q.retryStalled()
		sends := q.turns.Len() > 0
		q.sendRound(ctx)
		advanced := q.advance(ctx)
		q.marks.store(ctx, d)
		if !more && !sends && !advanced {
			d.awaitChange(ctx, changed, q.stall.due())
		}
	}
}

func (q *mailQueue) readFeed() (more bool) {
	if len(q.letters) >= maxBacklog {
		q.letters = slices.DeleteFunc(q.letters, func(l *letter) bool { return l.done })
	}
	for range roundPages {
		if len(q.letters) >= maxBacklog {
			return false
		}
		feed := q.d.readNext(q.readTo)
		if len(q.d.buf) == 0 {
			return false
		}
		q.feed = feed
		halted := q.d.outbox.Replicas.Reader(q.d.group).ViewOffice(func(o *boxoffice.Office) {
			for i := range q.d.buf {
				q.add(o, &q.d.buf[i])
			}
		})
		if halted != nil {
			return false
		}
	}
	return true
}

func (q *mailQueue) add(o *boxoffice.Office, f *inventory.FeedEntry) {
	l := &letter{FeedEntry: *f, venue: access.VenueOf(o.Seats().Facts(f.Event).ID), rank: q.d.outbox.RankMail(o, f)}
	q.readTo = f.Seq
	q.letters = append(q.letters, l)
	if q.marks.covers(o.Seats(), l) {
		q.finish(l)
		return
	}
	q.marks.follow(o.Seats(), l)
	q.enqueue(l)
}

func (q *mailQueue) enqueue(l *letter) {
	l.queued = true
	q.turns.Push(l.venue, l.rank, l)
}

func (q *mailQueue) finish(l *letter) {
	l.done = true
	l.rejection = nil
	q.d.probed[l.Seq] = true
}

// advance moves the position past the settled letters.
func (q *mailQueue) advance(ctx context.Context) (busy bool) {
	d := q.d
	mustStore := false

	// Settling takes a write or an attempt, so limit it to let the next round begin.
	for efforts := 0; len(q.letters) > 0 && efforts < roundMessages && ctx.Err() == nil; {
		l := q.letters[0]
		if wasSent := d.probed[l.Seq]; !wasSent {
			efforts++
			settled, tried := q.settleFirst(ctx)
			if !settled {
				busy = busy || tried
				break
			}
		}
		busy = true
		// A new leader would send unlogged mail again.
		mustStore = mustStore || isUnlogged(l.Kind)
		q.dropFirst()
	}

	if len(q.letters) == 0 {
		q.stall = stall{}

		// turns may hold letters that were sent outside the rounds. While the server is down no round would remove them, and run
		// would never sleep.
		q.turns = Turns[*letter]{}
		d.at = q.readTo
		d.to.lastSeq[d.group].Store(max(d.at, d.view.scanned))
		maps.DeleteFunc(d.probed, func(seq uint64, _ bool) bool { return seq <= d.at })
	}
	if mustStore || d.isProgressDue() {
		d.storeProgress(ctx)
	}
	return busy
}

func (q *mailQueue) dropFirst() {
	d := q.d
	l := q.letters[0]
	l.done = true
	q.letters[0] = nil
	q.letters = q.letters[1:]
	q.first = nil
	q.stall.active = false
	q.stall.noRoom = false
	if l.attempts > 0 {
		d.since++
	}
	d.at = l.Seq
	delete(d.probed, l.Seq)
	d.to.lastSeq[d.group].Store(d.at)
}

// settleFirst dead-letters the first letter, or tries it alone. tried is false if the letter waits for a round or a retry.
func (q *mailQueue) settleFirst(ctx context.Context) (settled, tried bool) {
	l := q.letters[0]
	rejected := l.rejection != nil && !l.queued
	if rejected && q.deadLetterOrStall(ctx, l) {
		return true, true
	}

	isWaiting := rejected || l.queued
	if isWaiting && q.d.to.gate.IsUp() {
		return false, false
	}
	return q.tryAlone(ctx, l), true
}

// tryAlone tries the first letter outside the rounds, which do not run while the server is down, and reports whether it is
// settled. The attempt waits at the gate, and finds out whether the letter itself causes the failure.
func (q *mailQueue) tryAlone(ctx context.Context, l *letter) bool {
	if q.first == nil {
		q.first = &outgoing{d: q.d, feed: q.feed, change: &l.FeedEntry}
	}
	out := q.first
	out.try(ctx)
	if out.result == resultRejected {
		l.rejection = out.rejection
		q.first = nil
	}
	return out.result == resultAccepted || out.result == resultDeadLettered
}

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

// This file has the queue that sends the mail for a group's feed of changes. Mail is not sent in the order of the feed. The queue
// reads ahead, makes a "letter" of each change, and sends in rounds, in which venues take turns and urgent messages come first.
//
// The "position" is the sequence number (Seq) of the feed up to which all mail is settled. A letter is settled once it was sent, needs no
// message, or was "dead-lettered", which means listed in the log as failed. The position advances in the feed's order, and dead-letters
// the rejected letters that it reaches. Only the position is in the log: the next leader builds the queue again from there.
//
// The queue belongs to a delivery, d, whose field at is the position. d.probed holds the changes that were accepted ahead of the
// position.

const (
	// mailAtOnce is how many messages of one group are sent at a time.
	mailAtOnce = 4
	// Between two rounds, the queue reads up to roundPages pages of the feed, and writes up to roundMessages dead letters. A round
	// ends after roundMessages messages, or after roundChanges changes, since most changes may need no message.
	roundMessages, roundChanges, roundPages = 20, 1000, 100
	// maxBacklog is how many changes the queue has in memory, at about 100 bytes each. Later ones wait in the feed.
	maxBacklog = 250_000
)

// letter is a change of the feed that the position has not passed yet.
type letter struct {
	inventory.FeedEntry
	venue string
	rank  MailRank // how urgent the message is

	queued     bool       // it is in mailQueue.turns
	done       bool       // it was accepted or dead-lettered, or needs no message
	secondTurn bool       // it was rejected, and was queued again once the server had accepted another message
	attempts   int        // how often it was tried in rounds
	rejection  *rejection // the result of its last attempt; nil unless that was a rejection
}

// mailQueue sends the mail of one group. Its fields belong to the goroutine of its delivery, but for those that say otherwise.
type mailQueue struct {
	d       *delivery
	feed    Feed
	readTo  uint64         // Seq of the last change that was read
	letters []*letter      // in the order of the feed
	turns   Turns[*letter] // the letters that wait for a round, by venue and rank
	first   *outgoing      // the retries of letters[0], once it is tried alone
	stall   stall          // the retries while the first letter blocks the position
	marks   newsMarks      // records for the next leader how far each venue's mail is ahead of the position

	// Other goroutines use the following fields too.

	// sending holds striped locks, chosen by the booking or other subject of a change, so that the retry of a dead letter cannot race
	// with the booking's next message.
	sending [pageSize]sync.Mutex
	// doubtful lists the dead letters that will be retried if the server turns out to reject the whole account.
	doubtful doubtfulLetters
}

// run sends until ctx ends.
func (q *mailQueue) run(ctx context.Context) {
	d := q.d
	q.readTo = d.at
	for ctx.Err() == nil {
		changed := d.changed()
		more := q.readFeed()
		// The queue "stalls" when its first letter was rejected but cannot be dead-lettered yet. It then retries the failed letters with
		// backoff.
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

// readFeed queues the next changes. It reports whether the feed may have more.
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

// add makes a letter of a change and queues it for a round, unless an earlier leader has already sent it.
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

// finish records that a letter needs no further attempt, in a round or out of turn.
func (q *mailQueue) finish(l *letter) {
	l.done = true
	l.rejection = nil
	q.d.probed[l.Seq] = true
}

// advance moves the position past the letters that are settled. It reports whether it has done anything.
func (q *mailQueue) advance(ctx context.Context) (busy bool) {
	d := q.d
	mustStore := false // true once the position passes mail that nothing else records as sent

	// Drop letters from the front for as long as they are sent or can be settled. Settling takes a write or an attempt, so it is
	// limited, to let the next round begin.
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
		// Mail about offers, admissions and renewals is in no booking's mail log, so a new leader would send it again.
		mustStore = mustStore || isUnlogged(l.Kind)
		q.dropFirst()
	}

	// With no letters left, the position catches up with the reading.
	if len(q.letters) == 0 {
		q.stall = stall{}

		// turns may still hold letters that were sent outside the rounds. Clear it: while the server is down no round would remove them,
		// and run would never sleep.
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

// dropFirst removes the first letter, which is settled, and moves the position past it.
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

// settleFirst dead-letters the first letter, or tries it alone, unless it must wait for a round or for a retry. settled
// says that the position may move past the letter, and tried is false if the letter only waits.
func (q *mailQueue) settleFirst(ctx context.Context) (settled, tried bool) {
	l := q.letters[0]
	rejected := l.rejection != nil && !l.queued
	if rejected && q.deadLetterOrStall(ctx, l) {
		return true, true
	}

	// While the server is up, a queued letter waits for its round, and a rejected letter for its retry.
	isWaiting := rejected || l.queued
	if isWaiting && q.d.to.gate.IsUp() {
		return false, false
	}
	return q.tryAlone(ctx, l), true
}

// tryAlone tries the first letter once, outside the rounds, and reports whether the letter is settled. While the mail server is down, no
// rounds run, because the server's gate lets only one message through at a time. The attempt waits at that gate, and finds out whether
// the letter itself causes the failure.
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

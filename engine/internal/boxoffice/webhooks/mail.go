package webhooks

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/usherhq/usher/raftfsm/jobs"
	"github.com/usherhq/usher/raftfsm/outcome"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// The mail server is a receiver like a shop's, but its messages go to different people, so their order does not matter. Several
// are sent at a time, and one that is rejected is dead-lettered at once. If the rejection was temporary, it is retried from there.

// MailSubscriber is the id under which the logs have the position and the dead letters of mail.
var MailSubscriber = [16]byte{'m', 'a', 'i', 'l'}

const (
	// mailAtOnce is how many messages of one group are sent at a time.
	mailAtOnce = 4
	// The backoff of a deferred message is its age, within these limits.
	minMailBackoff, maxMailBackoff = 2 * time.Second, time.Hour
	// rejectedMailKept is how long a rejected message stays among the dead letters. Its booking's mail log keeps it.
	rejectedMailKept = 7 * 24 * time.Hour
	// mailHopelessAfter is the age at which a deferred message may be dropped from a full list.
	mailHopelessAfter = 24 * time.Hour
	// maxUnreadable is how often writing a message may fail, a second apart, before later ones no longer wait for it.
	maxUnreadable = 10
)

// RetriesMail reports whether a message that failed with this SMTP reply code, or 0 for no reply, is retried automatically.
func RetriesMail(code int) bool { return code < 500 }

func (o *Outbox) newMailReceiver() *receiver {
	r := o.newReceiver(MailSubscriber, &Hook{News: true, Imported: true}, nil)
	r.log, r.setAsideAfter = o.Logger, 0
	return r
}

// startMail starts the delivery of a group's mail, and the job that looks after its dead letters.
func (o *Outbox) startMail(term *jobs.Runner, group int) {
	if o.mail == nil {
		return
	}
	d := o.newDelivery(o.mail, group)
	d.mailing = make([]sync.Mutex, pageSize)
	term.Go(func() { d.run(term.Context()) })
	var due int64
	var newest *deadLetterRecord
	term.Poll(time.Second, func() time.Duration {
		last, now := o.mail.lastDeadLetter.Load(), o.Replicas.Reader(group).Now()
		if o.mail.delivers[group].Load() && (now >= due || last != newest) {
			due, newest = d.reviewDeadMail(term.Context(), now), last
		}
		return jobs.Never
	})
}

// reviewDeadMail retries deferred messages and drops rejected ones when their time has come. It returns when to call it again.
// Both times are in unix ms of log time.
func (d *delivery) reviewDeadMail(ctx context.Context, now int64) (next int64) {
	next = now + time.Minute.Milliseconds()
	letters, _ := d.outbox.deadLetters(d.group, [][16]byte{MailSubscriber}) // a halted replica has none
	for i := range letters {
		a, step, wait := &letters[i].Aside, shard.AsideDrop, rejectedMailKept
		if RetriesMail(int(a.Status)) {
			step, wait = shard.AsideRetry, min(max(ageAtFailure(a), minMailBackoff), maxMailBackoff)
		}
		switch due := a.Since + wait.Milliseconds(); {
		case a.Retry:
		case due > now:
			next = min(next, due)
		default:
			if _, err := d.writeToLog(ctx, &shard.SetAside{Subscriber: MailSubscriber, Seq: a.Seq, Step: step}); err != nil {
				return now
			}
		}
	}
	return next
}

func ageAtFailure(a *shard.AsideInfo) time.Duration {
	return time.Duration(a.Since-a.At) * time.Millisecond
}

// dropHopelessMail makes room in a full list of dead letters, so that wrong addresses cannot block the mail of others. It returns
// false if every message in the list may still be delivered.
func (d *delivery) dropHopelessMail(ctx context.Context) bool {
	letters, _ := d.outbox.deadLetters(d.group, [][16]byte{MailSubscriber})
	for i := range letters {
		if a := &letters[i].Aside; !RetriesMail(int(a.Status)) && !a.Retry || ageAtFailure(a) > mailHopelessAfter {
			_, err := d.writeToLog(ctx, &shard.SetAside{Subscriber: MailSubscriber, Seq: a.Seq, Step: shard.AsideDrop})
			return err == nil
		}
	}
	return false
}

// setUnreadableMailAside dead-letters a mail that cannot be written, as when a part of its booking is in a halted group. It reports
// whether it did.
func (out *outgoing) setUnreadableMailAside(ctx context.Context, err error) bool {
	if out.unreadable++; !out.d.to.isMail() || out.unreadable < maxUnreadable && !errors.Is(err, outcome.ErrHalted) {
		return false
	}
	entry := Entry{out.feed, *out.change}
	return out.d.deadLetter(ctx, &Message{ID: entry.ID(), Type: entry.Type()}, out, &sendResult{err: err})
}

// laterOffers returns the offers to waiting parties that have entered the feed since the last call, behind buf. They last only
// minutes, so they must not wait for a backlog. The admissions of a ballot last longer, and are such a backlog.
func (d *delivery) laterOffers() (offers []inventory.FeedEntry) {
	d.offersSeen = max(d.offersSeen, d.buf[len(d.buf)-1].Seq)
	_, _ = d.outbox.firstChange(d.group, &d.view, d.offersSeen, func(f *inventory.FeedEntry) bool { // a halted replica has none
		if d.offersSeen = f.Seq; f.Kind == inventory.NewsOffered && !d.probed[f.Seq] {
			offers = append(offers, *f)
		}
		return false
	})
	return offers
}

// isBulkNews reports whether thousands of such notifications come at once, each with one message.
func isBulkNews(k inventory.ChangeKind) bool {
	return k == inventory.NewsAdmitted || k == inventory.NewsRenewal
}

// sendMailAhead sends later offers, and then the mail for the bookings and admissions in buf. A message that fails is left to
// deliver, which tries it again at its turn.
func (d *delivery) sendMailAhead(ctx context.Context, feed Feed) {
	if !d.to.isMail() || len(d.buf) < 2 {
		return
	}
	if offers := d.laterOffers(); !d.sendMailTogether(ctx, feed, offers) {
		d.offersSeen = offers[0].Seq - 1 // so that they overtake the next page
	}
	var changes []inventory.FeedEntry
	for _, f := range d.buf {
		if (!f.Kind.IsNews() || isBulkNews(f.Kind)) && !d.probed[f.Seq] {
			changes = append(changes, f)
		}
	}
	d.sendMailTogether(ctx, feed, changes)
}

// sendMailTogether sends several messages at a time, while the server is up. It reports whether all were accepted or rejected.
func (d *delivery) sendMailTogether(ctx context.Context, feed Feed, changes []inventory.FeedEntry) bool {
	done := make([]bool, len(changes))
	var taken, decided atomic.Int64
	var senders sync.WaitGroup
	for range mailAtOnce {
		senders.Go(func() {
			for i := int(taken.Add(1)) - 1; i < len(changes) && ctx.Err() == nil; i = int(taken.Add(1)) - 1 {
				pass, up := d.to.gate.EnterIfUp()
				if !up {
					return
				}
				item, res, err := d.attempt(ctx, pass, feed, &changes[i])
				if err != nil {
					return
				}
				if done[i] = item == nil || res.accepted; done[i] || res.refused {
					decided.Add(1)
				}
			}
		})
	}
	senders.Wait()
	for i := range done {
		if done[i] {
			d.probed[changes[i].Seq] = true
		}
	}
	return int(decided.Load()) == len(changes)
}

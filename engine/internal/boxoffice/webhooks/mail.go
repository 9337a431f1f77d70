package webhooks

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/usherhq/usher/raftfsm/jobs"
	"github.com/usherhq/usher/raftfsm/outcome"
	"github.com/usherhq/usher/shard"
)

// The mail server is a receiver whose messages go to different people, so their order does not matter. A rejected message is
// dead-lettered at once. If the rejection was temporary, the message is "deferred", and retried from that list.

// MailSubscriber is the id under which the logs store the position and the dead letters of mail.
var MailSubscriber = [16]byte{'m', 'a', 'i', 'l'}

const (
	// The backoff of a deferred message is its age, within these limits.
	minMailBackoff, maxMailBackoff = 2 * time.Second, time.Hour
	// rejectedMailKept is how long a rejected message stays among the dead letters. Its booking's mail log keeps it.
	rejectedMailKept = 7 * 24 * time.Hour
	// mailHopelessAfter is the age at which a deferred message is worth no more than a rejected one.
	mailHopelessAfter = 24 * time.Hour
	// maxUnreadable limits the attempts to compose a message, which are a second apart, before it is dead-lettered.
	maxUnreadable = 10
)

// RetriesMail reports whether mail is retried after an SMTP reply code, which is 0 for no reply.
func RetriesMail(code int) bool { return code < 500 }

func (o *Outbox) newMailReceiver() *receiver {
	r := o.newReceiver(MailSubscriber, &Hook{News: true, Imported: true}, nil)
	r.log = o.Logger
	r.setAsideAfter = 0
	return r
}

func (o *Outbox) startMail(term *jobs.Runner, group int) {
	if o.mail == nil {
		return
	}
	d := o.newDelivery(o.mail, group)
	d.mail = &mailQueue{d: d}
	term.Go(func() { d.run(term.Context()) })

	// Review the dead letters when one is due, or when there are new ones.
	var due int64
	var newest *deadLetterRecord
	term.Poll(time.Second, func() time.Duration {
		last := o.mail.lastDeadLetter.Load()
		now := o.Replicas.Reader(group).Now()
		if !o.mail.delivers[group].Load() {
			return jobs.Never
		}
		deferred := d.deferLongRuns(term.Context())
		if deferred || now >= due || last != newest {
			due = d.reviewDeadMail(term.Context(), now)
			newest = last
		}
		return jobs.Never
	})
}

// reviewDeadMail retries deferred messages and drops rejected ones when they are due. Both times are in unix ms of log time.
func (d *delivery) reviewDeadMail(ctx context.Context, now int64) (next int64) {
	next = now + time.Minute.Milliseconds()
	letters, _ := d.outbox.deadLetters(d.group, [][16]byte{MailSubscriber}) // a halted replica has none
	for i := range letters {
		dead := &letters[i].Aside

		step := shard.AsideDrop
		wait := rejectedMailKept
		if RetriesMail(int(dead.Status)) {
			step = shard.AsideRetry
			wait = min(max(ageAtFailure(dead), minMailBackoff), maxMailBackoff)
		}
		switch due := dead.Since + wait.Milliseconds(); {
		case dead.Retry:
		case due > now:
			next = min(next, due)
		default:
			if _, err := d.writeToLog(ctx, &shard.SetAside{Subscriber: MailSubscriber, Seq: dead.Seq, Step: step}); err != nil {
				return now
			}
		}
	}
	return next
}

// doubtfulLetters are the dead letters that were rejected in a run that may still become long.
type doubtfulLetters struct {
	mu   sync.Mutex
	list []doubtfulLetter
}

type doubtfulLetter struct {
	seq uint64
	run *rejectionRun
}

func (l *doubtfulLetters) add(seq uint64, run *rejectionRun) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.list = append(l.list, doubtfulLetter{seq, run})
}

// takeLong removes and returns the letters whose run has become long. It drops those whose run has ended short, since their
// rejections are final.
func (l *doubtfulLetters) takeLong() (long []doubtfulLetter) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.list = slices.DeleteFunc(l.list, func(letter doubtfulLetter) bool {
		ended := letter.run.ended.Load() // first, because the length of a run is final only then
		if !letter.run.isLong() {
			return ended
		}
		long = append(long, letter)
		return true
	})
	return long
}

// deferLongRuns makes the rejections from early in a long run temporary, and reports whether there were any.
func (d *delivery) deferLongRuns(ctx context.Context) bool {
	long := d.mail.doubtful.takeLong()
	for _, letter := range long {
		if _, err := d.writeToLog(ctx, &shard.SetAside{Subscriber: MailSubscriber, Seq: letter.seq, Step: shard.AsideSet, Status: codeInLongRun}); err != nil {
			d.mail.doubtful.add(letter.seq, letter.run)
		}
	}
	return len(long) > 0
}

func ageAtFailure(a *shard.AsideInfo) time.Duration {
	return time.Duration(a.Since-a.At) * time.Millisecond
}

// setUnreadableMailAside counts a failure to compose a message. It dead-letters a mail if the failure is unlikely to clear soon,
// and reports whether it did.
func (out *outgoing) setUnreadableMailAside(ctx context.Context, err error) bool {
	out.unreadable++
	mayClearSoon := out.unreadable < maxUnreadable && !errors.Is(err, outcome.ErrHalted)
	if !out.d.to.isMail() || mayClearSoon {
		return false
	}
	entry := Entry{out.feed, *out.change}
	return out.d.deadLetter(ctx, &Message{ID: entry.ID(), Type: entry.Type()}, out, &sendResult{err: err})
}

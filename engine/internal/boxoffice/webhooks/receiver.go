package webhooks

import (
	"cmp"
	"log/slog"
	"sync/atomic"
	"time"

	"golang.org/x/sync/semaphore"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/payment/signed"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// This file holds what the Outbox knows about one "receiver": a shop's webhook or the mail server. A receiver is sent the feed of
// changes of each Raft group, by one delivery for each group. Its "position" says how far it has been sent a feed. A message that it
// keeps rejecting is "dead-lettered": listed in the log and skipped.

// receiver holds the state of sending to one webhook, or to the mail server. The deliveries of all groups share it.
type receiver struct {
	// These fields say who the receiver is, and how it is reached.
	id     [16]byte // its subscriber id, under which the logs store its position
	host   string
	log    *slog.Logger // names the hook
	sender *Sender      // nil for the mail server
	gate   *Gate        // holds messages back while the receiver is down
	counts resultCounters

	// These fields select the receiver's changes. A booking can cover events at several venues. The field first decides whether the
	// receiver hears of the booking, going by the booking's first event. The field whole decides which events the message may describe.
	subscription
	first *access.Identity // the events of the receiver's own venues
	whole *access.Identity // the same events, plus those of a venue webhook's OtherVenues

	// These fields are set only for a webhook that a venue has registered.
	webhook        *directory.Webhook
	lastingSecrets []signed.Secret // the secrets that stay valid after webhook.OldUntil; nil if all do

	// These fields track its deliveries. The slices are indexed by group.
	setAsideAfter  time.Duration                    // how long a message may be rejected before it is dead-lettered; negative: forever
	gone           atomic.Bool                      // the receiver responded with 410: send nothing more until the process restarts, or the webhook changes
	accepted       atomic.Uint64                    // how many messages the receiver has accepted from this process
	lastSeq        []atomic.Uint64                  // the sequence number of the last change that it was sent; only for groups that are led here
	delivers       []atomic.Bool                    // this process delivers the group's feed
	reportedFull   []atomic.Bool                    // operators have been told that nothing more can be dead-lettered
	lastDeadLetter atomic.Pointer[deadLetterRecord] // nil until a message is dead-lettered

	// delivering holds a lock for each group, which the group's delivery keeps while it runs. After a change of leadership or of the
	// webhook, the new delivery thus waits for the old one to end.
	delivering []*semaphore.Weighted
}

// newReceiver returns the receiver of a hook. name has the attributes that name it in the log.
func (o *Outbox) newReceiver(id [16]byte, h *Hook, sender *Sender, name ...any) *receiver {
	groups := o.Replicas.Groups()
	scope := &access.Identity{Venues: h.Venues}
	delivering := make([]*semaphore.Weighted, groups)
	for i := range delivering {
		delivering[i] = semaphore.NewWeighted(1)
	}
	return &receiver{
		id: id, host: h.Host(), log: o.Logger.With(name...).With("host", h.Host()), sender: sender, gate: NewGate(retryBackoff, o.Jobs.Scheduler),
		subscription: subscription{h.News, h.Imported}, first: scope, whole: scope, setAsideAfter: cmp.Or(h.SetAsideAfter, DefaultSetAsideAfter),
		lastSeq: make([]atomic.Uint64, groups), delivers: make([]atomic.Bool, groups), reportedFull: make([]atomic.Bool, groups), delivering: delivering,
	}
}

func (r *receiver) isMail() bool { return r.id == MailSubscriber }

// noun names the receiver in log messages.
func (r *receiver) noun() string {
	if r.isMail() {
		return "the mail server"
	}
	return "a webhook receiver"
}

// alert logs a problem of the receiver, and what the operator can do. A venue's receiver is not the operator's to fix, so its
// problems are only warnings.
func (r *receiver) alert(problem, remedy string, args ...any) {
	if r.webhook != nil {
		r.log.Warn(problem, args...)
		return
	}
	r.log.Error(problem+remedy, args...)
}

// subscription says which optional kinds of change a receiver gets, as in Hook.
type subscription struct{ news, imported bool }

// wants reports whether the receiver is to get a change.
func (s subscription) wants(f *inventory.FeedEntry) bool {
	if f.Kind == inventory.ChangeImported {
		return s.imported
	}
	return s.news || !f.Kind.IsNews()
}

// markUp tells the receiver's gate that the receiver is up. Receivers on the same host are often down
// together, so the others are tried at once.
func (o *Outbox) markUp(r *receiver, permit Permit) {
	if !permit.Up() {
		return
	}
	r.log.Info("usher: " + r.noun() + " is up again")
	for _, other := range o.receivers {
		if other != r && r.webhook == nil && other.host == r.host {
			other.gate.Hurry()
		}
	}
}

// markDown tells the receiver's gate that the receiver did not respond, or responded as if it were down. It returns
// true if the gate delays the next attempt long enough.
func (o *Outbox) markDown(r *receiver, permit Permit, wait time.Duration, err error) bool {
	held, alert := permit.Down(wait)
	if alert {
		r.log.Warn("usher: "+r.noun()+" is down: one message at a time is retried until it responds", "err", err)
	}
	return held
}

// lag returns how many changes the receiver has not had yet, in the groups that this process leads.
func (r *receiver) lag(set *replicas.Set) (n uint64) {
	for group := 1; group < len(r.delivers); group++ { // group 0, the directory, has no feed
		if !r.delivers[group].Load() {
			continue
		}
		had := r.lastSeq[group].Load()
		// A replica that has halted adds nothing, because it cannot be read.
		_ = set.Reader(group).View(func(s *shard.State) { n += max(s.FeedEnd(), had) - had })
	}
	return n
}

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

// receiver is shared by the deliveries of all groups.
type receiver struct {
	id     [16]byte // its subscriber id
	host   string
	log    *slog.Logger // names the hook
	sender *Sender      // nil for the mail server
	gate   *Gate
	counts resultCounters

	// The field first decides whether the receiver hears of a booking, going by its first event. The field whole decides which
	// events the message may describe.
	subscription
	first *access.Identity // the receiver's own venues
	whole *access.Identity // those, and a venue webhook's OtherVenues

	// Only a venue's webhook has these.
	webhook        *directory.Webhook
	lastingSecrets []signed.Secret // the secrets that stay valid after webhook.OldUntil; nil if all do

	// The slices are indexed by group.
	setAsideAfter  time.Duration   // negative: forever
	gone           atomic.Bool     // after a 410, until the process restarts or the webhook changes
	accepted       atomic.Uint64   // messages accepted from this process
	lastSeq        []atomic.Uint64 // the last Seq sent; only for groups that are led here
	delivers       []atomic.Bool   // this process delivers the group's feed
	reportedFull   []atomic.Bool   // operators have been told that nothing more can be dead-lettered
	lastDeadLetter atomic.Pointer[deadLetterRecord]

	// delivering is held by each group's delivery while it runs, so that a new one waits for the old one to end.
	delivering []*semaphore.Weighted
}

// newReceiver logs with the attributes in name.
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

func (r *receiver) noun() string {
	if r.isMail() {
		return "the mail server"
	}
	return "a webhook receiver"
}

// alert only warns for a venue's receiver, which is not the operator's to fix.
func (r *receiver) alert(problem, remedy string, args ...any) {
	if r.webhook != nil {
		r.log.Warn(problem, args...)
		return
	}
	r.log.Error(problem+remedy, args...)
}

type subscription struct{ news, imported bool }

func (s subscription) wants(f *inventory.FeedEntry) bool {
	if f.Kind == inventory.ChangeImported {
		return s.imported
	}
	return s.news || !f.Kind.IsNews()
}

// markUp opens the gate, and hurries the other receivers on the host, which are often down together.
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

// markDown reports whether the gate delays the next attempt.
func (o *Outbox) markDown(r *receiver, permit Permit, wait time.Duration, err error) bool {
	held, alert := permit.Down(wait)
	if alert {
		r.log.Warn("usher: "+r.noun()+" is down: one message at a time is retried until it responds", "err", err)
	}
	return held
}

func (r *receiver) lag(set *replicas.Set) (n uint64) {
	for group := 1; group < len(r.delivers); group++ {
		if !r.delivers[group].Load() {
			continue
		}
		had := r.lastSeq[group].Load()
		_ = set.Reader(group).View(func(s *shard.State) { n += max(s.FeedEnd(), had) - had })
	}
	return n
}

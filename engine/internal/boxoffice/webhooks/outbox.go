package webhooks

import (
	"context"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/payment/signed"
	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/raftfsm/jobs"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// This file holds the Outbox, which delivers the feeds of all Raft groups to "receivers": shops' webhooks, and the mail server.
//
// A group's feed lists its bookings in the order of their last change (shard/feed.go). A "delivery" sends one group's feed to one
// receiver, in order, and runs on the node that leads the group. All deliveries to one receiver share its gate, which lets only one of
// them try at a time while the receiver is down. This does not delay other receivers.
//
// A receiver's "position" says how far it has been sent a feed. The group's log stores the position under the receiver's "subscriber" id,
// but not after every message. After a failover or a crash some messages are therefore sent again, and receivers recognize them by their
// ids. A message that is rejected permanently is "dead-lettered": it is listed in the log and skipped, until operators have it sent
// again.
//
// A hook that is no longer configured keeps its position in the logs. If it comes back, it
// continues from there, and the nodes need not get a new hook at the same moment. If a log has no
// room for another hook, the leader deletes those that it is not configured with.
//
// Venues can also register webhooks, which the directory (Raft group 0) stores (venues.go). They are delivered in the same way, except
// that one goroutine for each group, the fanout, wakes only those that have work. The mail server is one more receiver (mail.go).

// Config holds what an Outbox needs.
type Config struct {
	Jobs     *jobs.Runner // ends when the engine is closed
	Replicas *replicas.Set
	Catalog  *catalog.Catalog
	Hooks    []Hook
	Networks Networks // the private networks that the webhooks of venues may reach
	Logger   *slog.Logger
	Wall     func() time.Time
	// Message returns the message for a change. It returns nil if the booking has changed since,
	// because another message will report that, or if it is out of scope.
	Message func(ctx context.Context, e *Entry, scope *access.Identity) (*Message, error)
	// Mail returns the mail that a change makes due, or nil. It is nil if the engine sends no mail.
	Mail func(ctx context.Context, e *Entry) (*Message, error)
	// RankMail says how urgent the mail for a change is. It is called under the lock of the group's replica, and needed with Mail.
	RankMail func(o *boxoffice.Office, f *inventory.FeedEntry) MailRank
}

const (
	responseTimeout = 15 * time.Second
	// A delivery writes its progress to the log after this time, or after this many messages.
	progressEvery    = time.Second
	progressMessages = 100
)

var retryBackoff = Backoff{Min: time.Second, Max: 5 * time.Minute}

// Message is the message to a receiver.
type Message struct {
	ID, Type       string
	Event, Booking string // the ids that users see
	Body           []byte // JSON
	// SendMail delivers a mail, which has no Body. Its errors are those of mail.Sender.
	SendMail func(context.Context) error
}

// Outbox delivers the feeds of the groups that this process leads to all receivers.
type Outbox struct {
	Config
	Waiters   Waiters                    // the callers who wait for the feed
	receivers []*receiver                // in the order of Config.Hooks
	mail      *receiver                  // nil without Config.Mail
	venues    atomic.Pointer[venueHooks] // the receivers of the webhooks that venues have registered
	results   *prometheus.CounterVec
}

// NewOutbox returns an outbox and registers its metrics with add. The engine's nodes must exist. The
// outbox delivers nothing before Start.
func NewOutbox(cfg Config, add func(...prometheus.Collector) error) (*Outbox, error) {
	o := &Outbox{Config: cfg}
	o.venues.Store(newVenueHooks())
	for i, h := range cfg.Hooks {
		o.receivers = append(o.receivers, o.newReceiver(h.ID(), &h, NewSender(h, responseTimeout), "hook", i))
	}
	if cfg.Mail != nil {
		o.mail = o.newMailReceiver()
	}
	return o, o.register(add)
}

// ReplaceSecrets makes the messages to a hook be signed with other secrets. It returns false if there is no
// such hook.
func (o *Outbox) ReplaceSecrets(id [16]byte, secrets []signed.Secret) (known bool, err error) {
	for _, r := range o.receivers {
		if r.id == id {
			return true, r.sender.Replace(secrets)
		}
	}
	return false, nil
}

// Start starts the deliveries of a group that this process leads. term runs goroutines until that leadership ends.
func (o *Outbox) Start(term *jobs.Runner, g *raftfsm.Group) {
	for _, r := range o.receivers {
		d := o.newDelivery(r, g.No())
		term.Go(func() { d.run(term.Context()) })
	}
	o.startMail(term, g.No())
	f := &fanout{outbox: o, term: term, group: g, running: map[*receiver]runningDelivery{}}
	term.Go(func() { f.run(term.Context()) })
	// Now and then, remove the positions of deleted webhooks from the group's log.
	term.Poll(forgetInterval, func() time.Duration {
		o.forgetDeleted(term.Context(), g.No())
		return jobs.Never
	})
}

// Close closes the idle connections. Call it after the jobs have ended. o may be nil.
func (o *Outbox) Close() {
	if o == nil {
		return
	}
	for _, r := range o.receivers {
		r.sender.Close()
	}
	for _, r := range o.venues.Load().byID {
		r.sender.Close()
	}
}

// Configured returns the subscribers of Config.Hooks, in their order.
func (o *Outbox) Configured() (ids [][16]byte) {
	for _, r := range o.receivers {
		ids = append(ids, r.id)
	}
	return ids
}

// subscribers returns the ids of the hooks that have a position in a group's log; none if the replica has halted.
func (o *Outbox) subscribers(group int) (ids [][16]byte) {
	_ = o.Replicas.Reader(group).View(func(s *shard.State) { ids = s.Subscribers() })
	return ids
}

// forget removes subscribers from a group's log. It reports whether it removed any.
func (o *Outbox) forget(ctx context.Context, group int, ids [][16]byte) (forgot bool) {
	for _, id := range ids {
		_, err := o.Replicas.Commit(ctx, group, &shard.Deliver{Subscriber: id, Gone: true})
		forgot = forgot || err == nil
	}
	return forgot
}

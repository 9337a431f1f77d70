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

// A "receiver" is a shop's webhook or the mail server. A "delivery" sends one group's feed to one receiver, in order, and runs on
// the group's leader. All deliveries to a receiver share its gate, so an outage delays no other receiver.
//
// A receiver's "position" is the Seq up to which it has been served. The group's log stores it under the receiver's "subscriber"
// id, but not after every message. After a failover some messages are therefore sent again, and receivers recognize them by their
// ids. A message that keeps being rejected is dead-lettered ("aside" in names): listed in the log and skipped, until operators
// have it sent again.
//
// A hook that is no longer configured keeps its position, so it can come back, and the nodes need not get a new hook at the same
// moment. If a log has no room for another hook, the leader deletes those that it is not configured with.
//
// Points in time of type time.Duration are readings of the monotonic clock Jobs.Now.

type Config struct {
	Jobs     *jobs.Runner // ends when the engine is closed
	Replicas *replicas.Set
	Catalog  *catalog.Catalog
	Hooks    []Hook
	Networks Networks // the private networks that the webhooks of venues may reach
	Logger   *slog.Logger
	Wall     func() time.Time
	// Message returns nil if the change is out of scope, or if the booking has changed since, which another message will report.
	Message func(ctx context.Context, e *Entry, scope *access.Identity) (*Message, error)
	// Mail returns the mail that a change makes due, or nil. It is nil if the engine sends no mail.
	Mail func(ctx context.Context, e *Entry) (*Message, error)
	// RankMail is needed with Mail, and is called under the replica's lock.
	RankMail func(o *boxoffice.Office, f *inventory.FeedEntry) MailRank
}

const (
	responseTimeout = 15 * time.Second
	// A delivery stores its position after this time, or this many messages.
	progressEvery    = time.Second
	progressMessages = 100
)

var retryBackoff = Backoff{Min: time.Second, Max: 5 * time.Minute}

type Message struct {
	ID, Type       string
	Event, Booking string // the ids that users see
	Body           []byte
	// SendMail delivers a mail, which has no Body. Its errors are those of mail.Sender.
	SendMail func(context.Context) error
}

// Outbox delivers the feeds of the groups that this process leads to all receivers.
type Outbox struct {
	Config
	Waiters   Waiters     // the callers who wait for the feed
	receivers []*receiver // in the order of Config.Hooks
	mail      *receiver   // nil without Config.Mail
	venues    atomic.Pointer[venueHooks]
	results   *prometheus.CounterVec
}

// NewOutbox needs the engine's nodes to exist. The outbox delivers nothing before Start.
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

func (o *Outbox) ReplaceSecrets(id [16]byte, secrets []signed.Secret) (known bool, err error) {
	for _, r := range o.receivers {
		if r.id == id {
			return true, r.sender.Replace(secrets)
		}
	}
	return false, nil
}

// Start runs a group's deliveries during one term of leadership.
func (o *Outbox) Start(term *jobs.Runner, g *raftfsm.Replica) {
	for _, r := range o.receivers {
		d := o.newDelivery(r, g.No())
		term.Go(func() { d.run(term.Context()) })
	}
	o.startMail(term, g.No())
	f := &fanout{outbox: o, term: term, group: g, running: map[*receiver]runningDelivery{}}
	term.Go(func() { f.run(term.Context()) })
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

func (o *Outbox) Configured() (ids [][16]byte) {
	for _, r := range o.receivers {
		ids = append(ids, r.id)
	}
	return ids
}

// subscribers returns none if the replica has halted.
func (o *Outbox) subscribers(group int) (ids [][16]byte) {
	_ = o.Replicas.Reader(group).View(func(s *shard.State) { ids = s.Subscribers() })
	return ids
}

func (o *Outbox) forget(ctx context.Context, group int, ids [][16]byte) (forgot bool) {
	for _, id := range ids {
		_, err := o.Replicas.Commit(ctx, group, &shard.Deliver{Subscriber: id, Gone: true})
		forgot = forgot || err == nil
	}
	return forgot
}

package live

import (
	"context"
	"sync/atomic"
)

// A subscription is a client's request, over one websocket, to be told whenever one thing changes. Each kind has a type
// of its own, which embeds sub:
//
//	seatSub      the seat map of an event, a span or a package, or a stock's counts
//	settingsSub  an event's settings, such as its prices and date
//	holderSub    the list of a holder's holds, bookings and waiting list entries in an event
//	holdSub      one hold
//	entrySub     one entry of a waiting list
//	ticketSub    one queue ticket of a waiting room
//	tunnelSub    on a gateway, a subscription that the gateway forwards to a node

// subscription is what a connection needs of any kind of subscription.
type subscription interface {
	// common returns the fields that all kinds share.
	common() *sub
	// detach disconnects the subscription from the source of its frames. conn.unsubscribe calls it once, and holds
	// conn.following meanwhile.
	detach()
}

// sub holds the fields that all kinds of subscription share: where frames go, and whether they may be queued.
type sub struct {
	conn    *conn
	id      uint64 // the id of the client's request, which the response repeats
	subject subject

	// conn.mu guards these flags.
	unsubscribed  bool // the subscription has ended, and gets no more frames
	needsSnapshot bool // seat frames were dropped, so deltas are useless until the next snapshot
	missedHeat    bool // a heat frame was dropped, so the client needs the whole heat again
	responded     bool // the first frame about a holder, which only responds to the request, has been queued

	key string // the subscription's key in conn.subs; conn.add sets it
}

func (s *sub) common() *sub { return s }

// send queues a frame for the subscription's client. Any goroutine may call it.
func (s *sub) send(f frame) {
	f.sub = s
	s.conn.send(f)
}

// subject is the kind of thing that a subscription follows. A tunnelSub has the subject of the request that it forwards.
type subject uint8

const (
	subjectSeats subject = iota
	subjectCounts
	subjectSettings
	subjectHolder
	subjectHold
	subjectEntry
	subjectTicket
)

// subjectLabels maps each subject to its label in the metric of subscriptions.
var subjectLabels = [...]string{
	subjectSeats:    "event",
	subjectCounts:   "stock",
	subjectSettings: "settings",
	subjectHolder:   "holder",
	subjectHold:     "hold",
	subjectEntry:    "waitlist",
	subjectTicket:   "ticket",
}

// isPrivate reports whether the subject belongs to one buyer, so that following it depends on the caller's credentials.
func (s subject) isPrivate() bool {
	return s != subjectSeats && s != subjectCounts && s != subjectSettings
}

// eventSub holds what the two public kinds, seatSub and settingsSub, share. The hub checks their caller again while the
// event is unpublished.
type eventSub struct {
	sub
	hub    *hub
	caller context.Context // carries the caller who subscribed
}

// seatSub is a subscription to a seat map. Its client gets a snapshot of all seats, and then deltas. With subjectCounts, they
// have only the areas, by name.
type seatSub struct {
	// A broadcast reads only follower and the first fields of sub. In this order they share a cache line.
	follower
	eventSub

	heat      *heatFollow   // nil unless the client asked how contested the seats are
	hurriedAt atomic.Int64  // when hurry was last called, in Unix nanoseconds; 0 unless the hub's inbox holds that request
	since     *knownVersion // the version that the client already has, or nil; once posted, only the hub's goroutine uses it
}

func (s *seatSub) detach() {
	s.conn.removeSeatSub(s)
	s.hub.release(s)
}

// knownVersion is the version of a seat map that a reconnecting client still has.
type knownVersion struct {
	epoch   string
	version uint64
	waited  int // how many ticks the client has waited for this replica to reach version
}

// add registers a subscription under key, and ends an earlier subscription with that key. The caller holds c.following.
func (c *conn) add(key string, s subscription) {
	c.unsubscribe(key)
	c.subs[key] = s
	s.common().key = key
	c.server.metrics.subscriptions.WithLabelValues(subjectLabels[s.common().subject]).Inc()
}

// stillHas reports whether the client has neither ended nor replaced a subscription. The caller holds c.following.
func (c *conn) stillHas(s *sub) bool {
	current := c.subs[s.key]
	return current != nil && current.common() == s
}

// unsubscribe ends the subscription with the given key, if there is one. The caller holds c.following.
func (c *conn) unsubscribe(key string) {
	s := c.subs[key]
	if s == nil {
		return
	}
	delete(c.subs, key)
	c.stopFrames(s.common())
	s.detach()
	c.server.metrics.subscriptions.WithLabelValues(subjectLabels[s.common().subject]).Dec()
}

// endWithError ends a subscription, and tells the client why. The caller holds c.following.
func (c *conn) endWithError(s *sub, why error) {
	c.unsubscribe(s.key)
	c.send(errorFrame(&s.id, why))
}

// unsubscribeAll ends all of the connection's subscriptions. It takes c.following.
func (c *conn) unsubscribeAll() {
	c.following.Lock()
	defer c.following.Unlock()
	for key := range c.subs {
		c.unsubscribe(key)
	}
}

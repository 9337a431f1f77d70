package live

import (
	"context"
	"sync/atomic"
)

type subscription interface {
	common() *sub
	// detach is called once, with conn.following held.
	detach()
}

type sub struct {
	conn    *conn
	id      uint64
	subject subject

	// conn.mu guards these flags.
	unsubscribed  bool
	needsSnapshot bool // seat frames were dropped, so deltas are useless until the next snapshot
	missedHeat    bool // a heat frame was dropped, so the client needs the whole heat again
	responded     bool // the first frame about a holder, which only responds to the request, has been queued

	key string
}

func (s *sub) common() *sub { return s }

func (s *sub) send(f frame) {
	f.sub = s
	s.conn.send(f)
}

// subject is what a subscription follows. A tunnelSub has the subject of the request that it forwards.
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

var subjectLabels = [...]string{
	subjectSeats:    "event",
	subjectCounts:   "stock",
	subjectSettings: "settings",
	subjectHolder:   "holder",
	subjectHold:     "hold",
	subjectEntry:    "waitlist",
	subjectTicket:   "ticket",
}

// isPrivate reports whether the subject belongs to one buyer.
func (s subject) isPrivate() bool {
	return s != subjectSeats && s != subjectCounts && s != subjectSettings
}

// eventSub is what seatSub and settingsSub share. The hub checks their caller again while the event is unpublished.
type eventSub struct {
	sub
	hub    *hub
	caller context.Context
}

// seatSub follows a seat map or, with subjectCounts, only its areas.
type seatSub struct {
	// A broadcast reads only follower and the first fields of sub. In this order they share a cache line.
	follower
	eventSub

	heat      *heatFollow   // nil unless the client asked for heat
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

// add registers a subscription, and ends an earlier one with the same key. The caller holds c.following.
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

// unsubscribe requires c.following.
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

// endWithError requires c.following.
func (c *conn) endWithError(s *sub, why error) {
	c.unsubscribe(s.key)
	c.send(errorFrame(&s.id, why))
}

func (c *conn) unsubscribeAll() {
	c.following.Lock()
	defer c.following.Unlock()
	for key := range c.subs {
		c.unsubscribe(key)
	}
}

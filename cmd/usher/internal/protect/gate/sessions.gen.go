// Code generated from transport/client/gate by go generate. DO NOT EDIT.

package gate

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"
)

// Each admitted visitor has a session at Usher, which ends unless its lease is renewed. Each gate renews the leases of the
// visitors that it sees, so gates need not know of each other, and the places of a gate that dies become free. A visitor is done
// when the site has ended their turn, and the gate then reports their departure.

const (
	flushInterval = 500 * time.Millisecond
	flushWorkers  = 64
	// renewalMargin is the time that a lease allows for getting the renewal to Usher.
	renewalMargin = 2 * time.Second
	// doneGrace is how long the last page of a visitor who is done can load its images and scripts.
	doneGrace = 10 * time.Second
	// maxSessions bounds the memory. A session that is evicted is restored from its visitor's next request.
	maxSessions = 100_000
)

type sessions struct {
	usher      *usher
	renewAfter time.Duration // the age of a lease from which a request renews it
	lease      time.Duration

	// Only these remain of a visitor who has left. Once they have forgotten the visitor, Usher is asked again.
	done    *recent // by ticket
	idle    *recent // by ticket
	refused *recent // by cookie: after the room's keys were rotated, Usher refuses an old token, but not a newer one of the same ticket

	mu       sync.Mutex
	byTicket map[string]*session
	due      map[*session]bool // the sessions of byTicket whose renewal or departure Usher has yet to get
}

// session is guarded by sessions.mu, except for permit, which is constant.
type session struct {
	permit   *permit
	seen     time.Time     // the latest request that was let in; zero: none at this gate
	renewed  time.Time     // the latest renewal by this gate; zero: none
	lease    time.Time     // Usher keeps the session at least until then, unless the visitor is done
	done     bool          // the session is kept only to send the departure
	over     bool          // Usher has ended the session, and it is no longer in byTicket
	updating chan struct{} // is closed when the call in flight ends; nil: there is none
}

func newSessions(u *usher, idle time.Duration) *sessions {
	renewAfter := idle / 4
	lease := (idle + renewAfter + renewalMargin + time.Second - 1).Truncate(time.Second)
	return &sessions{
		usher: u, renewAfter: renewAfter, lease: lease,
		done: newRecent(), idle: newRecent(), refused: newRecent(),
		byTicket: map[string]*session{}, due: map[*session]bool{},
	}
}

// start binds an admission to a visitor, and returns its permit, which is not signed yet.
func (all *sessions) start(ctx context.Context, a admission) (*permit, error) {
	p, err := all.usher.verify(ctx, a, all.lease)
	if err != nil || !all.done.has(p.Ticket) {
		return p, err
	}
	// The site has ended this turn, but Usher has not got the departure yet.
	if err := all.usher.leave(ctx, p.Ticket); err != nil {
		return nil, err
	}
	return nil, &refusal{Code: "admission_replayed"}
}

func (all *sessions) isJustDone(p *permit) bool {
	return p != nil && time.Since(all.done.at(p.Ticket)) < doneGrace
}

// add records a permit that this gate has just issued.
func (all *sessions) add(p *permit) (isFirst bool) {
	all.mu.Lock()
	defer all.mu.Unlock()
	old := all.byTicket[p.Ticket]
	if old != nil && !old.done {
		all.remove(old)
	}
	if s := all.of(p); s != nil {
		s.renewed = time.Now()
		s.seen = s.renewed
	}
	return old == nil
}

func (all *sessions) permitOf(ticket string) *permit {
	all.mu.Lock()
	defer all.mu.Unlock()
	s := all.byTicket[ticket]
	if s == nil {
		return nil
	}
	return s.permit
}

// of finds or adds a permit's session. It returns nil if the session is known to be over. The caller holds mu.
func (all *sessions) of(p *permit) *session {
	if s := all.byTicket[p.Ticket]; s != nil {
		return s
	}
	if all.done.has(p.Ticket) || all.refused.has(p.cookie) {
		return nil
	}

	for _, other := range all.byTicket {
		if len(all.byTicket) < maxSessions {
			break
		}
		all.remove(other)
	}
	s := &session{permit: p, lease: p.Lease, seen: all.idle.take(p.Ticket)}
	all.byTicket[p.Ticket] = s
	return s
}

// remove forgets a session, unless another has replaced it. The caller holds mu.
func (all *sessions) remove(s *session) {
	if all.byTicket[s.permit.Ticket] == s {
		delete(all.byTicket, s.permit.Ticket)
	}
	delete(all.due, s)
}

// admits reports whether a genuine permit's session continues, and notes that its visitor is active. If Usher cannot be reached,
// it lets in a visitor whom it has never seen, because they may have been active at another gate.
func (all *sessions) admits(ctx context.Context, p *permit, now time.Time) bool {
	all.mu.Lock()
	defer all.mu.Unlock()
	s := all.of(p)
	if s == nil {
		return false
	}
	if !s.done && !all.isActive(s, now) {
		// The visitor was idle, or has been at another gate. Only Usher knows which.
		all.mu.Unlock()
		all.update(context.WithoutCancel(ctx), s)
		all.mu.Lock()
	}

	switch {
	case s.done || s.over:
		return false
	case !all.isActive(s, now) && !s.seen.IsZero():
		return false // Usher is unavailable, and this gate has seen the visitor become idle
	}
	s.seen = now
	if now.Sub(s.renewed) >= all.renewAfter {
		all.due[s] = true
	}
	return true
}

// isActive reports whether a session's lease runs, or would run if Usher had got its renewals. The caller holds mu.
func (all *sessions) isActive(s *session, now time.Time) bool {
	if now.Before(s.lease) {
		return true
	}
	renewalPending := all.due[s]
	return renewalPending && now.Sub(s.seen) < all.lease
}

func (all *sessions) finish(p *permit) {
	all.mu.Lock()
	defer all.mu.Unlock()
	if s := all.of(p); s != nil {
		s.done = true
		all.due[s] = true
	}
	all.done.note(p.Ticket)
}

// flush sends the renewals and departures that are due. A worker stops at its first failure, which bounds the calls during an outage.
func (all *sessions) flush(ctx context.Context) {
	all.mu.Lock()
	due := slices.Collect(maps.Keys(all.due))
	all.mu.Unlock()

	var workers sync.WaitGroup
	for share := range slices.Chunk(due, len(due)/flushWorkers+1) {
		workers.Go(func() {
			for _, s := range share {
				if !all.update(ctx, s) {
					return
				}
			}
		})
	}
	workers.Wait()
}

// update sends a session's renewal or departure, or waits for the call that is in flight. It returns false if its own call has failed.
func (all *sessions) update(ctx context.Context, s *session) bool {
	all.mu.Lock()
	inFlight := s.updating
	if inFlight != nil {
		all.mu.Unlock()
		<-inFlight
		return true
	}
	s.updating = make(chan struct{})
	leaving := s.done
	all.mu.Unlock()

	var renewed *permit
	var err error
	if leaving {
		err = all.usher.leave(ctx, s.permit.Ticket)
	} else {
		renewed, err = all.usher.verify(ctx, admission{Token: s.permit.Token, Session: s.permit.Session}, all.lease)
	}

	all.mu.Lock()
	defer all.mu.Unlock()
	close(s.updating)
	s.updating = nil
	switch {
	case leaving && (err == nil || isOver(err)):
		s.over = true
		all.remove(s)
	case isOver(err):
		s.over = true
		all.remove(s)
		all.refused.note(s.permit.cookie)
	case err != nil:
		return false
	case !s.done: // otherwise the visitor was done during the call, and the departure stays due
		s.renewed = time.Now()
		s.lease = renewed.Lease
		delete(all.due, s)
	}
	return true
}

func (all *sessions) prune() {
	all.mu.Lock()
	defer all.mu.Unlock()
	now := time.Now()
	for _, s := range all.byTicket {
		isIdle := !now.Before(s.lease) && !all.due[s] && s.updating == nil
		if isIdle || now.After(s.permit.Ends) {
			all.remove(s)
		}
		if isIdle && !s.seen.IsZero() {
			all.idle.note(s.permit.Ticket)
		}
	}
}

// Code generated from transport/client/gate by go generate. DO NOT EDIT.

package gate

import (
	"context"
	"maps"
	"net/http"
	"slices"
	"sync"
	"time"
)

// This file tracks the visitors whom the waiting room has admitted. Each has a session at Usher, and a permit: a signed cookie that
// names their queue ticket. A lease is the time for which Usher keeps a session without hearing of its visitor. A visitor is done
// when the site has ended their turn, as after a purchase, and the gate then reports their departure.
//
// Usher ends a session whose lease is not renewed. Each gate renews the leases of the visitors that it sees, so gates need not know of
// each other, and the places of a gate that dies become free.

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

// sessions is what this gate knows of the permits that it has seen.
type sessions struct {
	usher      *usher
	renewAfter time.Duration // the age of a lease from which a request renews it
	lease      time.Duration // the length of each lease: Config.Idle + renewAfter + renewalMargin, rounded up to seconds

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
	doneAt   time.Time     // zero: the visitor is not done
	over     bool          // Usher has ended the session
	updating chan struct{} // is closed when the call in flight ends; nil: there is none
}

func newSessions(u *usher, idle time.Duration) *sessions {
	renewAfter := idle / 4
	lease := (idle + renewAfter + renewalMargin + time.Second - 1).Truncate(time.Second)
	return &sessions{usher: u, renewAfter: renewAfter, lease: lease, byTicket: map[string]*session{}, due: map[*session]bool{}}
}

// start binds an admission to a visitor, and returns its permit, which is not signed yet.
func (all *sessions) start(ctx context.Context, a admission) (*permit, error) {
	p, err := all.usher.verify(ctx, a, all.lease)
	if err != nil || all.doneAt(p.Ticket).IsZero() {
		return p, err
	}
	// The site has ended this visitor's turn, but Usher still accepts the admission, because it has not got the departure yet. Send the
	// departure now, and refuse the admission.
	if err := all.usher.leave(ctx, p.Ticket); err != nil {
		return nil, err
	}
	return nil, &refusal{Code: "admission_replayed"}
}

// doneAt returns when a visitor was done, or the zero time.
func (all *sessions) doneAt(ticket string) time.Time {
	all.mu.Lock()
	defer all.mu.Unlock()
	s := all.byTicket[ticket]
	if s == nil {
		return time.Time{}
	}
	return s.doneAt
}

// add records a permit that this gate has just issued.
func (all *sessions) add(p *permit) {
	all.mu.Lock()
	defer all.mu.Unlock()
	old := all.byTicket[p.Ticket]
	if old != nil && old.doneAt.IsZero() {
		all.remove(old)
	}
	s := all.of(p)
	s.renewed = time.Now()
	s.seen = s.renewed
}

// permitOf returns the permit of a known session, or nil.
func (all *sessions) permitOf(ticket string) *permit {
	all.mu.Lock()
	defer all.mu.Unlock()
	s := all.byTicket[ticket]
	if s == nil {
		return nil
	}
	return s.permit
}

// of returns the session of a permit, which it adds if necessary. The caller holds mu.
func (all *sessions) of(p *permit) *session {
	s := all.byTicket[p.Ticket]
	if s != nil && s.isSupersededBy(p) {
		s = &session{permit: p}
		all.byTicket[p.Ticket] = s
	}
	if s != nil {
		return s
	}

	// Make room for the new session by evicting arbitrary others.
	for _, other := range all.byTicket {
		if len(all.byTicket) < maxSessions {
			break
		}
		all.remove(other)
	}
	s = &session{permit: p, lease: p.Lease}
	all.byTicket[p.Ticket] = s
	return s
}

// isSupersededBy reports whether Usher has refused the session, but another gate has since issued the newer permit p. Usher may have
// refused only the old token, after the room's keys were rotated. The caller holds sessions.mu.
func (s *session) isSupersededBy(p *permit) bool {
	refused := s.over && s.doneAt.IsZero()
	return refused && p.Lease.After(s.permit.Lease)
}

// remove forgets a session. The caller holds mu.
func (all *sessions) remove(s *session) {
	delete(all.byTicket, s.permit.Ticket)
	delete(all.due, s)
}

// admits reports whether the session of a genuine permit continues, and notes that its visitor is active. It asks Usher only if the lease
// seems to have run out.
//
// If Usher cannot be reached, the gate decides by itself. It turns away a visitor whom it has seen become idle. It lets in a visitor whom
// it has never seen, because they may have been active at another gate.
func (all *sessions) admits(r *http.Request, p *permit, now time.Time) bool {
	all.mu.Lock()
	defer all.mu.Unlock()
	s := all.of(p)
	if !s.over && s.doneAt.IsZero() && !all.isActive(s, now) {
		// The visitor was idle, or has been at another gate. Only Usher knows which.
		all.mu.Unlock()
		all.update(context.WithoutCancel(r.Context()), s)
		all.mu.Lock()
	}

	switch {
	case !s.doneAt.IsZero(): // the last page may still load its resources, but no further page may be opened
		return now.Sub(s.doneAt) < doneGrace && isRead(r) && !isNavigation(r)
	case s.over:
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

// finish notes that a visitor is done.
func (all *sessions) finish(p *permit) {
	all.mu.Lock()
	defer all.mu.Unlock()
	s := all.of(p)
	if s.doneAt.IsZero() && !s.over {
		s.doneAt = time.Now()
		all.due[s] = true
	}
}

// flush sends the renewals and departures that are due. A worker stops at its first failure, which bounds the calls during an outage.
func (all *sessions) flush(ctx context.Context) {
	all.mu.Lock()
	due := slices.Collect(maps.Keys(all.due))
	all.mu.Unlock()

	var workers sync.WaitGroup
	for share := range slices.Chunk(due, len(due)/flushWorkers+1) {
		workers.Add(1)
		go func() {
			defer workers.Done()
			for _, s := range share {
				if !all.update(ctx, s) {
					return
				}
			}
		}()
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
	leaving := !s.doneAt.IsZero()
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
	departed := leaving && err == nil
	switch {
	case isOver(err) || departed: // Usher has refused the session permanently, or has accepted the departure
		s.over = true
		delete(all.due, s)
	case err != nil:
		return false
	case s.doneAt.IsZero(): // otherwise the visitor was done during the call, and the departure stays due
		s.renewed = time.Now()
		s.lease = renewed.Lease
		delete(all.due, s)
	}
	return true
}

// prune forgets the sessions whose permits have expired.
func (all *sessions) prune() {
	all.mu.Lock()
	defer all.mu.Unlock()
	now := time.Now()
	for _, s := range all.byTicket {
		if now.After(s.permit.Ends) {
			all.remove(s)
		}
	}
}

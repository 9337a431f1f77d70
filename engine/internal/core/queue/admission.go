package queue

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/waitroom"
)

// The signature of an admission token proves only that its queue ticket was admitted once, so the ticket's present state is
// always read as well.
//
// A "session" is the time for shopping, which begins when the admission is first used. A room knows a holder only by a hash of
// the id, the "entrant".

// ErrInvalid says that an admission token is malformed, forged, or signed with a key that was
// replaced.
var ErrInvalid = errors.New("usher: the admission token is not valid")

var errForged = fmt.Errorf("%w: its signature is wrong", ErrInvalid)

// Admission is the state of an admission at one moment, as far as this replica knows it.
type Admission struct {
	waitroom.Admission
	Ticket uint32
	Now    int64 // the group's log time, unix ms
}

// InSession reports whether the session continues. Another replica may know that it has ended.
func (a *Admission) InSession() bool { return a.Admission.InSession(a.Now) }

// Read verifies a token, catching up if necessary, and returns the present state of its admission. An empty holder accepts any
// holder. event names the event in error messages. The errors are ErrInvalid, waitroom.ErrOtherEvent, ErrLapsed, ErrSessionOver
// and read errors.
func (r *Room) Read(ctx context.Context, event, holder, token string) (Admission, error) {
	a, err := r.ReadLocal(event, holder, token)
	if !errors.Is(err, replicas.ErrNotHere) {
		return a, err
	}
	if err := r.q.Replicas.CatchUp(ctx, r.Group, replicas.Linearizable); err != nil {
		return a, err
	}
	a, err = r.ReadLocal(event, holder, token)
	if err == errBehind {
		err = fmt.Errorf("%w: its ticket or its key is unknown", ErrInvalid)
	}
	return a, err
}

// errBehind means that a token is validly signed, but this replica does not know its admission or its key yet.
var errBehind = fmt.Errorf("%w: an admission is missing", replicas.ErrNotHere)

// ReadLocal is Read without waiting. It returns replicas.ErrNotHere if the replica may be behind.
func (r *Room) ReadLocal(event, holder, token string) (Admission, error) {
	signed, err := r.verify(event, token)
	if err != nil {
		return Admission{}, err
	}
	admission, err := r.AdmissionOf(signed.ticket.Number)

	// Only an admitted ticket gets a token, so if the ticket still waits here, this replica is behind.
	stillWaits := admission.State < waitroom.Admitted || admission.State == waitroom.Deferred
	switch {
	case err != nil:
	case signed.key > admission.KeyNo || stillWaits:
		err = errBehind
	case !r.madeTicket(&signed.ticket): // the number belongs to a ticket of another lap
		err = errBehind
	case signed.key+1 < admission.KeyNo: // only the current key and the previous one are valid
		err = fmt.Errorf("%w: its key %d has been replaced", ErrInvalid, signed.key)
	case signed.entrant != admission.Entrant && admission.State != waitroom.Forgotten:
		err = errForged
	case holder != "" && r.EntrantID(holder) != signed.entrant:
		err = fmt.Errorf("%w: it belongs to another holder", waitroom.ErrOtherEvent)
	case admission.State == waitroom.Lapsed:
		err = waitroom.ErrLapsed
	case admission.State > waitroom.InShop: // the states after InShop are the ways in which an admission ends
		err = waitroom.ErrSessionOver
	}
	return admission, err
}

func (r *Room) verify(event, text string) (token, error) {
	c := codecs.Get().(*codec)
	defer codecs.Put(c)
	t, ok := c.parse(text)
	switch {
	case !ok:
		return t, fmt.Errorf("%w: it is malformed", ErrInvalid)
	case t.ticket.Group != r.Group || t.ticket.Event != r.No: // in the id of a queue ticket, Event holds the number of the room
		// Only cached rooms are checked, because a forged token must not cost a request to a leader.
		if other := r.q.cachedRoom(t.ticket.Group, t.ticket.Event); other != nil && c.signedBy(other, &t) {
			return t, fmt.Errorf("%w: it is for %s, not for %s", waitroom.ErrOtherEvent, other.ID, event)
		}
	case c.signedBy(r, &t):
		return t, nil
	}
	return t, errForged
}

// AdmissionOf returns an empty admission for an unknown ticket.
func (r *Room) AdmissionOf(ticket uint32) (Admission, error) {
	a := Admission{Ticket: ticket}
	err := r.View(func(room *waitroom.Room, now int64) {
		a.Admission, _ = room.Admission(ticket)
		a.Now = now
	})
	return a, err
}

func (r *Room) TicketRef(ticket uint32) waitroom.TicketRef {
	return waitroom.TicketRef{Room: r.No, Ticket: ticket}
}

// Enter starts a queue ticket's session, or checks that it continues. It returns the session's end
// in unix ms. event must belong to the room.
func (r *Room) Enter(ctx context.Context, ticket, event uint32) (until int64, err error) {
	res, err := r.q.Replicas.Commit(ctx, r.Group, &waitroom.Enter{TicketRef: r.TicketRef(ticket), Event: event})
	return res.Expires, AdmissionError(err)
}

func AdmissionError(err error) error {
	for _, refusal := range []error{waitroom.ErrNotAdmitted, waitroom.ErrUnknownTicket, waitroom.ErrUnknownRoom} {
		if errors.Is(err, refusal) {
			return fmt.Errorf("%w: %w", ErrInvalid, err)
		}
	}
	return err
}

// Visit starts or continues a session. A session argument that is not empty binds the admission to that browser, and an idle
// other than 0 is an idle timeout in ms. Visit returns the session's current end and the latest that it can get, in unix ms. A
// call that would change nothing stays out of the log.
func (r *Room) Visit(ctx context.Context, a *Admission, event uint32, session string, idle int64) (until, lastEnd int64, err error) {
	cmd := &waitroom.Visit{TicketRef: r.TicketRef(a.Ticket), Event: event, Idle: idle}
	if session != "" {
		hash := r.derive("session " + session)
		cmd.Session = binary.LittleEndian.Uint64(hash[:]) | 1 // 0 means no browser
	}

	// This replica can decide about an admission that is already bound to a browser.
	var boundBrowser uint64
	readSession := func(room *waitroom.Room, _ int64) { boundBrowser, lastEnd = room.Session(a.Ticket) }
	if err := r.View(readSession); err != nil {
		return 0, 0, err
	}
	isBound := a.InSession() && boundBrowser != 0
	if isBound && session != "" {
		if boundBrowser != cmd.Session {
			return 0, 0, waitroom.ErrInUse
		}
		if idle == 0 { // there is no timeout to extend
			return a.Deadline, lastEnd, nil
		}
	}

	res, err := r.q.Replicas.Commit(ctx, r.Group, cmd)
	if err != nil {
		return 0, 0, AdmissionError(err)
	}
	if err := cmp.Or(r.q.Replicas.AwaitWrites(ctx, r.Group), r.View(readSession)); err != nil {
		return 0, 0, replicas.Applied(err)
	}
	return res.Expires, max(lastEnd, res.Expires), nil // lastEnd is 0 if the visitor has left meanwhile
}

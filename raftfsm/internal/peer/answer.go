package peer

import (
	"context"
	"fmt"
)

// handle responds to a request directly or starts its handler.
func (s *servedConn) handle(ctx context.Context, f *frame) error {
	h := s.owner.handlers[f.kind].Load()
	switch {
	case f.kind == callPing:
		return s.out.put(frame{id: f.id, kind: replyOK})
	case h == nil:
		return s.refuse(f.id, fmt.Errorf("%w: kind %d", ErrUnknownCall, f.kind))
	case s.conn.stranger != nil && !h.open:
		return s.refuse(f.id, s.conn.stranger)
	}
	release, ok := s.reserveSlot(h)
	if !ok {
		return s.refuse(f.id, s.owner.errs.Overload())
	}
	id, body := f.id, f.body
	s.handlers.Go(func() {
		reply, err := h.handle(ctx, s.conn.hello.from.Node, body)
		release() // before responding, or the caller's next call might find no free slot
		s.answer(id, reply, err)
	})
	return nil
}

// reserveSlot reserves the slots for one more handler, if there are any.
func (s *servedConn) reserveSlot(h *handler) (release func(), ok bool) {
	if h.slots != nil {
		if !enter(h.slots) {
			return nil, false
		}
		return func() { <-h.slots }, true
	}
	if !enter(s.slots) {
		return nil, false
	}
	if !enter(s.owner.slots) {
		<-s.slots
		return nil, false
	}
	return func() { <-s.owner.slots; <-s.slots }, true
}

func enter(slots chan struct{}) bool {
	select {
	case slots <- struct{}{}:
		return true
	default:
		return false
	}
}

func (s *servedConn) answer(id uint64, reply []byte, err error) {
	if err == nil && len(reply) > MaxReply {
		err = fmt.Errorf("%w: it has %d bytes; the maximum is %d", errBadReply, len(reply), MaxReply)
	}
	if err == nil {
		err = s.out.put(parts(id, reply)...)
	} else {
		err = s.refuse(id, err)
	}
	if err != nil { // the peer reads too slowly, or is gone
		s.report(err)
		s.conn.Close()
	}
}

// parts returns the frames of a reply.
func parts(id uint64, reply []byte) []frame {
	var out []frame
	for len(reply) > partBytes {
		out = append(out, frame{id: id, kind: replyPart, body: reply[:partBytes]})
		reply = reply[partBytes:]
	}
	return append(out, frame{id: id, kind: replyOK, body: reply})
}

func (s *servedConn) refuse(id uint64, err error) error {
	return s.out.put(frame{id: id, kind: replyError, body: s.owner.errs.AppendError(nil, err)})
}

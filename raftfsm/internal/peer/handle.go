package peer

import (
	"context"
	"fmt"
)

// callPing is the kind of a ping, which is answered without a handler.
const callPing = 0

// Handler handles a call from the node from. The reply may have up to MaxReply bytes.
type Handler func(ctx context.Context, from string, body []byte) ([]byte, error)

type handler struct {
	open   bool
	handle Handler
	slots  chan struct{} // nil: the limits of the node and the connection apply
}

// Handle sets the handler for a kind of call, 1…255, once. Until then such calls are rejected. h runs on its own goroutine, and
// its context ends with the connection or the node. It may keep the body, and must not modify its reply afterwards. With open,
// nodes outside the cluster may call too, and from is then only the id that they claim.
func (cs *Calls) Handle(kind uint8, open bool, h Handler) {
	cs.register(kind, &handler{open: open, handle: h})
}

// HandleMany is like Handle, for members only and with its own concurrency limit.
func (cs *Calls) HandleMany(kind uint8, atOnce int, h Handler) {
	cs.register(kind, &handler{handle: h, slots: make(chan struct{}, atOnce)})
}

func (cs *Calls) register(kind uint8, h *handler) {
	if kind == callPing || !cs.handlers[kind].CompareAndSwap(nil, h) {
		panic(fmt.Sprintf("peer: calls of kind %d have a handler already", kind))
	}
}

func (s *servedConn) handle(ctx context.Context, f *frame) error {
	h := s.owner.handlers[f.kind].Load()
	switch {
	case f.kind == callPing:
		return s.out.put(frame{id: f.id, kind: replyOK})
	case h == nil:
		return s.refuse(f.id, fmt.Errorf("%w: kind %d", ErrUnknownCall, f.kind))
	case s.conn.notMemberErr != nil && !h.open:
		return s.refuse(f.id, s.conn.notMemberErr)
	}
	release, ok := s.reserveSlot(h)
	if !ok {
		return s.refuse(f.id, s.owner.errs.Overload())
	}
	id := f.id
	body := f.body
	s.handlers.Go(func() {
		reply, err := h.handle(ctx, s.conn.hello.from.Node, body)
		release() // before responding, or the caller's next call might find no free slot
		s.answer(id, reply, err)
	})
	return nil
}

func (s *servedConn) reserveSlot(h *handler) (release func(), ok bool) {
	if h.slots != nil {
		if !tryAcquire(h.slots) {
			return nil, false
		}
		return func() { <-h.slots }, true
	}
	if !tryAcquire(s.slots) {
		return nil, false
	}
	if !tryAcquire(s.owner.slots) {
		<-s.slots
		return nil, false
	}
	return func() { <-s.owner.slots; <-s.slots }, true
}

func tryAcquire(slots chan struct{}) bool {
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
		err = s.out.put(chunks(id, reply)...)
	} else {
		err = s.refuse(id, err)
	}
	if err != nil { // the peer reads too slowly, or is gone
		s.report(err)
		s.conn.Close()
	}
}

func chunks(id uint64, reply []byte) []frame {
	var out []frame
	for len(reply) > chunkBytes {
		out = append(out, frame{id: id, kind: replyChunk, body: reply[:chunkBytes]})
		reply = reply[chunkBytes:]
	}
	return append(out, frame{id: id, kind: replyOK, body: reply})
}

func (s *servedConn) refuse(id uint64, err error) error {
	return s.out.put(frame{id: id, kind: replyError, body: s.owner.errs.AppendError(nil, err)})
}

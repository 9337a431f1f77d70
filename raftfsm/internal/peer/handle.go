package peer

import (
	"context"
	"fmt"
)

// callPing is the kind of a ping, which is answered without a handler.
const callPing = 0

// Handler handles a call from the node from, with at most MaxReply bytes or an error. Errors encodes that error.
type Handler func(ctx context.Context, from string, body []byte) ([]byte, error)

type handler struct {
	open   bool
	handle Handler
	slots  chan struct{} // if not nil, these bound the calls, and not the slots of the node and the connection
}

// Handle sets the handler for calls of a kind, 1…255, and may be called once per kind. Until then, even after Serve,
// such calls are rejected. h runs on its own goroutine, with at most 256 per node and 64 per connection; its context
// ends with the connection or the node. h may keep the body, and must not modify its reply afterwards. With open, nodes
// outside the cluster may call too, and from is then only the id that they claim.
func (cs *Calls) Handle(kind uint8, open bool, h Handler) {
	cs.answer(kind, &handler{open: open, handle: h})
}

// HandleMany is Handle for calls with their own concurrency limit, atOnce.
func (cs *Calls) HandleMany(kind uint8, atOnce int, h Handler) {
	cs.answer(kind, &handler{handle: h, slots: make(chan struct{}, atOnce)})
}

func (cs *Calls) answer(kind uint8, h *handler) {
	if kind == callPing || !cs.handlers[kind].CompareAndSwap(nil, h) {
		panic(fmt.Sprintf("peer: calls of kind %d have a handler already", kind))
	}
}

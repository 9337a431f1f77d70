package live

import "github.com/usherhq/usher/transport/internal/request"

// A page sends several requests as soon as its websocket opens. To save system calls, it may batch them in one frame, and the
// responses are held back until the reader has no further request to handle. That period is the connection's "opening".

const (
	// maxBatch bounds the requests in one frame.
	maxBatch = 64
	// openingResponses is how many of a new websocket's responses may wait for one another.
	openingResponses = 8
)

// handleBatch handles the requests in a frame as if each were a frame. It responds itself only to reject all of them.
func (c *conn) handleBatch(body *request.Fields) {
	id := new(uint64(body.Integer("id", 0, request.MaxExact)))
	if body.Failed() != nil {
		id = nil
	}
	body.Share()
	requests := body.Elements("batch", maxBatch)
	if len(requests) == 0 {
		body.Refuse("batch", "must not be empty")
	}
	if err := body.Done(); err != nil {
		c.rejectMalformed(id, err)
		return
	}
	for i, text := range requests {
		if i > 0 && !c.awaitRateLimit() || c.ended() { // the frame itself counts for one
			return
		}
		one := request.ReadObject(text)
		c.handleRequest(one, []byte(text))
		one.Free()
	}
	c.linger = 0 // the client has sent all that it had
	c.endOpening()
}

func (c *conn) rejectMalformed(id *uint64, err error) {
	c.send(errorFrame(id, err))
	c.malformed++
	if c.malformed >= MaxMalformed {
		c.close(CloseMisuse, "too many malformed frames")
	}
}

// awaitRateLimit applies the rate limit of requests. It returns false if the connection has ended.
func (c *conn) awaitRateLimit() bool {
	if c.pace.Allow() {
		return true
	}
	c.endOpening()
	return c.pace.Wait(c.ctx) == nil
}

// waitsForOpening reports whether a queued frame is one of the first responses, which share one write. The caller holds mu.
func (c *conn) waitsForOpening(f frame) bool {
	return c.opening && f.sub == nil && len(c.queue) < openingResponses && c.bytes < c.server.limits.QueueBytes/4
}

// endOpening sends the first responses. Only the reader calls it, when it has no further request to handle.
func (c *conn) endOpening() {
	if c.opening {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.opening = false
		if len(c.queue) > 0 {
			c.wakeWriter()
		}
	}
}

// beginOpening is called before the first frame is handled.
func (c *conn) beginOpening() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.begun = true
	c.opening = true
}

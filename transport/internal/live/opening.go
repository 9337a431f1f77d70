package live

import "github.com/usherhq/usher/transport/internal/request"

// A page sends several requests as soon as its websocket opens. To save system calls, it may batch them in one frame, and the server
// holds back the responses until it has no further request to handle, so that they share one write. That period is the connection's
// "opening". Except for waitsForOpening, this code runs on the connection's reader, the goroutine that handles the client's frames.

// handleBatch handles the requests in a batch as if each were a frame. The batch itself gets a response only if it is malformed.
func (c *conn) handleBatch(body *request.Fields) {
	// Check the batch as a whole. An error carries the batch's id, if that can be read.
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

	// Each request counts against the rate limit. The reader counts the frame itself, which pays for the first request.
	for i, text := range requests {
		if i > 0 && !c.awaitRateLimit() {
			return
		}
		if c.ended() {
			return
		}
		fields := request.ReadObject(text)
		c.handleRequest(fields, []byte(text))
		fields.Free()
	}

	// The client has sent all that it had, so the reader need not wait for more.
	c.linger = 0
	c.endOpening()
}

// beginOpening starts to hold back responses. The reader calls it before it handles the first frame.
func (c *conn) beginOpening() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.begun = true
	c.opening = true
}

// waitsForOpening reports whether a queued frame is one of the first responses, which share one write. The caller holds mu.
func (c *conn) waitsForOpening(f frame) bool {
	if !c.opening {
		return false
	}
	isResponse := f.sub == nil
	queueIsShort := len(c.queue) < openingResponses && c.bytes < c.server.limits.QueueBytes/4
	return isResponse && queueIsShort
}

// endOpening sends the first responses. Only the reader calls it, when it has no further request to handle.
func (c *conn) endOpening() {
	if !c.opening { // only the reader writes this field, so the reader can read it without the lock
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.opening = false
	if len(c.queue) > 0 {
		c.wakeWriter()
	}
}

const (
	// maxBatch bounds the requests in one frame.
	maxBatch = 64
	// openingResponses is how many of a new websocket's responses may wait for one another.
	openingResponses = 8
)

// rejectMalformed responds to a frame that is not a valid request. After MaxMalformed such frames it closes the websocket.
func (c *conn) rejectMalformed(id *uint64, err error) {
	c.send(errorFrame(id, err))
	c.malformed++
	if c.malformed >= MaxMalformed {
		c.close(CloseMisuse, "too many malformed frames")
	}
}

// awaitRateLimit counts a request against the rate limit, and waits if the client is too fast. Before it waits, it sends the
// responses that were held back. It returns false if the connection has ended.
func (c *conn) awaitRateLimit() bool {
	if c.pace.Allow() {
		return true
	}
	c.endOpening()
	return c.pace.Wait(c.ctx) == nil
}

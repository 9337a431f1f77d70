package live

import "github.com/usherhq/usher/transport/internal/request"

// A page sends several requests as soon as its websocket opens, possibly batched in one frame. During this "opening" the reader
// holds back the responses until it has no further request to handle, so that they share one write.

// handleBatch handles the requests in a batch as if each were a frame. The batch itself gets a response only if it is malformed.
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

	// The reader has counted the frame against the rate limit, which pays for the first request.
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

func (c *conn) beginOpening() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.begun = true
	c.opening = true
}

// waitsForOpening requires mu.
func (c *conn) waitsForOpening(f frame) bool {
	if !c.opening {
		return false
	}
	isResponse := f.sub == nil
	queueIsShort := len(c.queue) < openingResponses && c.bytes < c.server.limits.QueueBytes/4
	return isResponse && queueIsShort
}

// endOpening sends the first responses. Only the reader calls it.
func (c *conn) endOpening() {
	if !c.opening { // only the reader writes this field, so no lock is needed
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
	maxBatch = 64
	// openingResponses is how many of a new websocket's responses may wait for one another.
	openingResponses = 8
)

func (c *conn) rejectMalformed(id *uint64, err error) {
	c.send(errorFrame(id, err))
	c.malformed++
	if c.malformed >= MaxMalformed {
		c.close(CloseMisuse, "too many malformed frames")
	}
}

// awaitRateLimit returns false if the connection has ended.
func (c *conn) awaitRateLimit() bool {
	if c.pace.Allow() {
		return true
	}
	c.endOpening()
	return c.pace.Wait(c.ctx) == nil
}

package crowd

import (
	"encoding/binary"
	"fmt"
	"net/http"
	"strings"
)

// In usher bench crowd, a draw gives everybody in the waiting room's lobby a position. This file lets the simulated people without
// a websocket fetch theirs. They either ask with their queue ticket, or read it from the published draw, a table of positions that
// is served in cacheable chunks.
//
// A share is the set of simulated people in this process.

// unconnected returns this process's people who do not keep a websocket open.
func (s *share) unconnected() []*person { return s.people[len(s.first(s.Connected)):] }

// fetchPositions lets each of the people without a connection fetch their drawn position: from a chunk of the draw if the servers
// publish it, and otherwise by ticket. No CDN is in between.
func (s *share) fetchPositions() error {
	// s.away.document is the waiting room's latest progress document, a public summary that has a draw_id if the draw is published.
	drawID := string(field(s.away.document, `"draw_id":`))
	err := s.eachOverHTTP(s.unconnected(), func(c *httpConn, p *person) error {
		if drawID == "" {
			return s.readTicket(c, p)
		}
		return s.readChunk(c, p, drawID)
	})
	// From now on, these people wait without a connection until the progress document says that their turn is near.
	s.away.fill(s.unconnected())
	return err
}

// readTicket fetches a person's position with their queue ticket, and records it.
func (s *share) readTicket(c *httpConn, p *person) error {
	position, err := s.fetchPosition(c, p)
	p.notePosition(position)
	if err == nil && number(position, `"drawn_place":`) == 0 {
		return fmt.Errorf("no drawn place in %s", position)
	}
	return err
}

// readChunk reads a person's position from the published draw, which has 4 bytes per ticket, in chunks. It shares no code with the
// servers, so that verifyPositions also checks the documented format.
func (s *share) readChunk(c *httpConn, p *person, drawID string) error {
	const perChunk = 1024

	index := int(queueTicketNumber(p.ticket) - 1)

	// Fetch the chunk that has the ticket's entry, and read the position from it.
	chunk, err := c.do("", call{method: http.MethodGet, path: fmt.Sprintf("/v1/events/%s/room/draw/%s/%d", s.EventID, drawID, index/perChunk)})
	if err != nil {
		return err
	}
	if at := 4 * (index % perChunk); at+4 <= len(chunk) {
		p.Drawn = int(binary.BigEndian.Uint32(chunk[at:]))
	}
	if p.Drawn == 0 {
		return fmt.Errorf("the chunk of ticket number %d has no place for it", index+1)
	}
	s.record(func(t *tally) { t.PositionFetches++; t.ChunkFetches++ })
	return nil
}

// queueTicketNumber decodes the number of a queue ticket, which counts from 1.
func queueTicketNumber(ticket string) uint32 {
	// Characters 11 to 17 are base32 digits, which make 35 bits.
	var bits uint64
	for _, digit := range ticket[11:18] {
		bits = bits<<5 | uint64(strings.IndexRune("0123456789abcdefghjkmnpqrstvwxyz", digit))
	}
	return uint32(bits >> 1) // the top two bits and the lowest bit are outside the number
}

// verifyPositions asks the nodes themselves for the positions of about n people, evenly spread.
func (s *share) verifyPositions(n int) error {
	var sample []*person
	for i := 0; i < len(s.people); i += max(1, s.People/n) {
		sample = append(sample, s.people[i])
	}
	return s.eachOverHTTP(sample, func(c *httpConn, p *person) error {
		c.toNodes = true
		return s.recheck(c, p)
	})
}

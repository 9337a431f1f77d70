package crowd

import (
	"encoding/binary"
	"fmt"
	"net/http"
	"strings"
)

func (s *share) unconnected() []*person { return s.people[len(s.first(s.Connected)):] }

// fetchPositions reads from the chunks of the draw if the servers publish it, and otherwise by ticket. No CDN is in between.
func (s *share) fetchPositions() error {
	drawID := string(field(s.away.document, `"draw_id":`))
	err := s.eachOverHTTP(s.unconnected(), func(c *httpConn, p *person) error {
		if drawID == "" {
			return s.readTicket(c, p)
		}
		return s.readChunk(c, p, drawID)
	})
	s.away.fill(s.unconnected())
	return err
}

func (s *share) readTicket(c *httpConn, p *person) error {
	position, err := s.fetchPosition(c, p)
	p.notePosition(position)
	if err == nil && number(position, `"drawn_place":`) == 0 {
		return fmt.Errorf("no drawn place in %s", position)
	}
	return err
}

// readChunk shares no code with the servers, so that verifyPositions also checks the documented format of the published draw.
func (s *share) readChunk(c *httpConn, p *person, drawID string) error {
	const perChunk = 1024

	index := int(queueTicketNumber(p.ticket) - 1)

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

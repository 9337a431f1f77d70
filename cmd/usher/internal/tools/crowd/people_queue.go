package crowd

import (
	"bytes"
	"fmt"
	"net/http"
	"strconv"

	"github.com/usherhq/usher/cmd/internal/buyer"
)

func (s *share) join(c *httpConn, p *person) error {
	p.token = buyer.Token(s.Shop.KeyID, s.Shop.SigningKey, p.holder(), s.EventID)
	position, err := c.do(p.token, call{method: http.MethodPost, path: "/v1/events/" + s.EventID + "/queue", body: s.joinBody(p)})
	if err != nil {
		return err
	}
	p.ticket = string(field(position, `"ticket":`))
	s.record(func(t *tally) { t.Joins++ })
	return nil
}

func (s *share) joinBody(p *person) string {
	if !s.HasRequest(p.No) {
		return `{"holder_id":"` + p.holder() + `"}`
	}

	// The maximum price, in cents, varies so that the requests differ.
	price := 10_000 + p.No%20_000
	if p.bidsTooLow() {
		price = 5000
	}
	return fmt.Sprintf(`{"holder_id":"%s","request":{"quantity":2,"categories":["seat"],"ticket_types":{"%s":1},"max_price":{"amount":%d,"currency":"EUR"}}}`,
		p.holder(), buyer.ChildTicket, price)
}

// bidsTooLow reports whether no seat meets the person's maximum price.
func (p *person) bidsTooLow() bool { return p.No%20 == 19 }

func (s *share) getsOffer(p *person) bool { return s.HasRequest(p.No) && !p.bidsTooLow() }

func (p *person) positionCall() call {
	return call{method: http.MethodGet, path: "/v1/queue/" + p.ticket}
}

func (s *share) fetchPosition(c *httpConn, p *person) ([]byte, error) {
	s.record(func(t *tally) { t.PositionFetches++ })
	return c.do(p.token, p.positionCall())
}

func (s *share) recheck(c *httpConn, p *person) error {
	position, err := s.fetchPosition(c, p)
	if b := p.browser.Load(); b != nil {
		b.mu.Lock()
		defer b.mu.Unlock()
	}
	p.notePosition(position)
	p.Rechecked = true
	p.Position = number(position, `"position":`)
	return err
}

func (r *personRecord) notePosition(position []byte) {
	if drawn := number(position, `"drawn_place":`); r.Drawn == 0 {
		r.Drawn = drawn
	} else if drawn != 0 && drawn != r.Drawn {
		r.Moved = true
	}
}

// field returns the value after a key in compact JSON, or nothing. The value must be a number or an identifier. Decoding
// millions of positions in full would cost as much as serving them.
func field(text []byte, key string) []byte {
	_, value, _ := bytes.Cut(text, []byte(key))
	value = bytes.TrimPrefix(value, []byte(`"`))
	return value[:max(0, bytes.IndexAny(value, `",}`))]
}

func number(text []byte, key string) int {
	n, _ := strconv.Atoi(string(field(text, key)))
	return n
}

package bench

import (
	"context"
	"crypto/tls"
	"fmt"
	"slices"
	"strings"

	"github.com/usherhq/usher/cmd/internal/buyer"
	"github.com/usherhq/usher/engine/access"
)

type apiSale struct {
	*realStage
	shop access.Created // signs the buyers' tokens, and sends batches and frames for them
	best bool           // buyers ask for the best available seats instead of naming them
}

type apiBuyer struct {
	realBuyer
	body    string
	headers string // of its own HTTP request, with their line ends
	fields  string // the JSON fields that replace headers in a batch or frame, each with a leading comma
	got     string // the response's seat_ids, without brackets
}

// nextWave creates an event, and returns its admitted buyers, whose claims are ready to be sent. If signed is true, each has a
// buyer token and calls the API directly. Otherwise the shop calls for them.
func (s *apiSale) nextWave(ctx context.Context, signed bool) ([]apiBuyer, error) {
	event := len(s.Events)
	if err := s.Open(ctx, 1); err != nil {
		return nil, err
	}
	buyers := s.pairs(event, s.best)
	if err := s.admit(ctx, buyers); err != nil {
		return nil, err
	}
	wave := make([]apiBuyer, len(buyers))
	for i, b := range buyers {
		wave[i] = apiBuyer{realBuyer: b, body: claimBody(&b)}
		if !signed {
			wave[i].fields = `,"idempotency_key":"` + b.key + `","headers":{"Admission-Token":"` + b.admission + `"}`
			continue
		}
		token := buyer.Token(s.shop.KeyID, s.shop.SigningKey, b.holder, b.event.ID)
		wave[i].headers = "Authorization: Bearer " + token + "\r\nIdempotency-Key: " + b.key + "\r\nAdmission-Token: " + b.admission + "\r\n"
	}
	return wave, nil
}

func claimBody(b *realBuyer) string {
	if b.best == nil {
		return buyer.ClaimBody(b.event.ID, b.holder, b.seats[0], b.seats[1])
	}
	return fmt.Sprintf(`{"event_id":"%s","best":{"quantity":%d},"ticket_types":{"%s":1},"holder_id":"%s","ttl_seconds":%d}`,
		b.event.ID, b.best.Quantity, buyer.ChildTicket, b.holder, int(buyer.HoldTTL.Seconds()))
}

// record adds the buyers' seats to the ledger. Each buyer must have got the named pair or, for best available, two adjacent seats
// in one row.
func (s *apiSale) record(buyers []apiBuyer) error {
	for i := range buyers {
		b := &buyers[i]
		got := strings.Split(strings.Trim(b.got, `"`), `","`)

		want := b.seats
		first, onChart := s.Index.Find(got[0])
		endsRow := (first+1)%buyer.RowSeats == 0
		if s.best && onChart && !endsRow {
			want = s.SeatIDs[first:min(int(first)+2, len(s.SeatIDs))]
		}
		if len(got) != 2 || !slices.Equal(got, want) {
			return fmt.Errorf("%s got the wrong seats: [%s]", b.holder, b.got)
		}
		s.Grant(b.event, got)
	}
	return nil
}

func loopbackTLS() (server, client *tls.Config, err error) {
	cert, key, err := Certificate()
	if err != nil {
		return nil, nil, err
	}
	pair, err := tls.X509KeyPair(cert, key)
	return &tls.Config{Certificates: []tls.Certificate{pair}}, Trusting(cert), err
}

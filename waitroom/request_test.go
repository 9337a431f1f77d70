package waitroom

import (
	"encoding/hex"
	"math"
	"testing"
)

// The stock is also a Seller, which has every channel, and a hold for every request.

func (s *stock) Supply(e uint32, _ string, now int64) Supply {
	return Supply{Left: s.Left(e, now), Over: s.Over(e, now), ChangesAt: math.MaxInt64}
}

func (s *stock) Offer(now int64, t *Turn) (Offer, int) {
	h := holdRef{t.Events[0], uint32(now)<<8 + uint32(len(s.held))}
	s.held[h] = true
	return Offer{Event: h.event, Hold: h.hold, Pending: true}, 1
}

func (*stock) BeforeOffers(int64, []uint32) bool { return true }
func (*stock) EndOffer(int64, Offer)             {}
func (*stock) Announce(int64, uint32, uint32)    {}

var fullRequest = Request{
	Quantity: 15, Accessible: 1, Companion: 2, Apart: true, Categories: [4]uint8{1, 2, 3, 63}, Types: [3]TypeCount{{1, 2}, {3, 4}, {15, 6}},
	HasMaxPrice: true, MaxPrice: 1_000_000,
}

// addRequests gives event 1 the room of a channel, in which one ticket has an offer, and another waits with a contact.
func addRequests(t testing.TB, rs *Rooms) {
	rs.SetSeller(newStock())
	no := uint32(rs.Len())
	for _, c := range []Command{
		&OpenChannel{Event: 1, Channel: "fans"},
		&AllowRequests{Room: no, Names: Names{Categories: []uint64{7}, Types: []uint64{8}}},
		&Set{Room: no, Mask: SetMaxActive, MaxActive: 1},
		&Join{Room: no, Requests: true, Entrants: []Entrant{{ID: ident(1), Request: PackedRequest{2}}, {ID: ident(2), Request: fullRequest.Pack()}}},
		&SetContact{TicketRef{no, 2}, Contact{"ada", "a@example.org", "de"}},
	} {
		if err := rs.Apply(2, c).Err; err != nil {
			t.Fatalf("%T: %v", c, err)
		}
	}
}

// Logs and snapshots store these bytes.
func TestPackedRequestKeepsItsLayout(t *testing.T) {
	if p := fullRequest.Pack(); hex.EncodeToString(p[:]) != "1f4d8130fc21436fa861" || p.Unpack() != fullRequest {
		t.Errorf("it is packed as %x, and unpacked as %+v", p, p.Unpack())
	}
}

func TestMaxPriceIsNeverRoundedUp(t *testing.T) {
	for price, want := range map[int64]int64{0: 0, 262_142: 262_142, 262_143: 262_140, 99_999_999: 99_999_000, math.MaxInt64: 262_142e7} {
		if got := new((&Request{Quantity: 1, HasMaxPrice: true, MaxPrice: price}).Pack()).Unpack(); !got.HasMaxPrice || got.MaxPrice != want {
			t.Errorf("%d becomes %+v, want %d", price, got, want)
		}
	}
}

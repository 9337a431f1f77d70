package mirror

import (
	"reflect"
	"testing"

	"github.com/usherhq/usher/transport/internal/testutil"
)

func TestPackedPlacesHaveEveryField(t *testing.T) {
	full := testutil.Filled[*FoundPosition]()
	full.Position.New = false // only of a join
	positions := []*FoundPosition{full, nil, full, {}, nil}
	tickets := []string{"a", "b", full.Position.Ticket, "d", "e"}
	res := PositionsResponse{Positions: positions}
	res.pack(tickets)
	if err := res.unpack(tickets); err != nil || !reflect.DeepEqual(res.Positions, positions) {
		t.Errorf("got %+v, %v\nwant %+v", res.Positions[0], err, full)
	}
	for n := range res.Packed {
		if short := (PositionsResponse{Packed: res.Packed[:n]}); short.unpack(tickets) == nil {
			t.Errorf("the first %d bytes were accepted", n)
		}
	}
}

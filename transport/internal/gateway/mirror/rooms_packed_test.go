package mirror

import (
	"context"
	"reflect"
	"testing"

	"github.com/usherhq/usher/transport/internal/testutil"
)

func TestPackedPlacesHaveEveryField(t *testing.T) {
	full := testutil.Filled[*FoundPlace]()
	full.Place.New = false // only of a join
	places := []*FoundPlace{full, nil, full, {}, nil}
	tickets := []string{"a", "b", full.Place.Ticket, "d", "e"}
	res := PlacesResponse{Places: places}
	res.pack(tickets)
	if err := res.unpack(tickets); err != nil || !reflect.DeepEqual(res.Places, places) {
		t.Errorf("got %+v, %v\nwant %+v", res.Places[0], err, full)
	}
	for n := range res.Packed {
		if short := (PlacesResponse{Packed: res.Packed[:n]}); short.unpack(tickets) == nil {
			t.Errorf("the first %d bytes were accepted", n)
		}
	}
}

// older is an upstream that knows neither Local nor Packed.
type older struct{ RoomSource }

func (s older) Places(ctx context.Context, req PlacesRequest) (PlacesResponse, error) {
	return s.RoomSource.Places(ctx, PlacesRequest{Tickets: req.Tickets})
}

func TestPlacesOfAnOlderUpstream(t *testing.T) {
	withRoomWorld(t, func(w *roomWorld) {
		w.use(older{sourceOf(w.engine)})
		w.same(w.follow(w.queueUp(3)...)...)
	})
}

package boxoffice

import (
	"testing"

	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/shard"
)

func TestVenuesFromSeeds(t *testing.T) {
	t.Parallel()
	reach := property.Once(
		"tour", "id used again", "late activation", "seats of a key with 2 venues, default: true", "events of a key with 0 venues, default: false",
		directory.ErrForeignChart.Error(), directory.ErrChartInUse.Error(), shard.ErrEventInUse.Error(), shard.ErrEventDeleted.Error(),
		"retry of the latest save", "late first save", directory.ErrDraftChanged.Error(), directory.ErrChartReplaced.Error(),
	)
	property.Seeds(t, 6, 200, reach, func(d property.Dice) (property.Tally, error) {
		w, err := NewVenues(d)
		if err != nil {
			return nil, err
		}
		return w.Seen, property.Play(250, property.Stepper(w), w.Thaw)
	})
}

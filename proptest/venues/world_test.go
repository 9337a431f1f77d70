package venues

import (
	"testing"

	"github.com/usherhq/usher/proptest/chance"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/shard"
	_ "github.com/usherhq/usher/shard/ballast" // fewer collections
)

func TestVenuesFromSeeds(t *testing.T) {
	t.Parallel()
	reach := chance.Once(
		"tour", "id used again", "late activation", "seats of a key with 2 venues, default: true", "events of a key with 0 venues, default: false",
		directory.ErrForeignChart.Error(), directory.ErrChartInUse.Error(), shard.ErrEventInUse.Error(), shard.ErrEventDeleted.Error(),
		"retry of the latest save", "late first save", directory.ErrDraftChanged.Error(), directory.ErrChartReplaced.Error(),
	)
	chance.Seeds(t, 20, 200, reach, func(d chance.Dice) (chance.Tally, error) {
		w, err := NewWorld(d)
		if err != nil {
			return nil, err
		}
		return w.Seen, chance.Play(250, chance.Stepper(w), w.Thaw)
	})
}

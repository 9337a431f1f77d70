package boxoffice

import (
	"testing"

	"github.com/usherhq/usher/proptest/internal/property"
)

func TestImportsFromSeeds(t *testing.T) {
	t.Parallel()
	reach := property.Once("result 0", "result 1", "result 5", "result 6", "reserved twice", "overruled")
	property.Seeds(t, 10, 100, reach, func(d property.Dice) (property.Tally, error) {
		h, err := NewImportHouse(d)
		if err != nil {
			return nil, err
		}
		return h.Seen, property.Play(100, property.Stepper(h), h.Thaw)
	})
}

func TestRelayFromSeeds(t *testing.T) {
	t.Parallel()
	reach := property.Once("to a cancelled record: true", "to a cancelled record: false", "the newest change: true", "the newest change: false")
	property.Seeds(t, 10, 100, reach, func(d property.Dice) (property.Tally, error) {
		h, err := NewRelayHouse(d)
		if err != nil {
			return nil, err
		}
		return h.Seen, property.Play(100, property.Stepper(h), h.Thaw)
	})
}

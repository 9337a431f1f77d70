//go:build slow && !race

package seating

import "testing"

func TestModelsOfManyHouses(t *testing.T) {
	defer func(few uint64) { houses = few }(houses)
	houses = 6_000
	t.Run("best", TestBestIsAsItsModel)
	t.Run("fan-out", TestFanOutIsAsItsModel)
	t.Run("stranded", TestStrandedIsAsItsModel)
}

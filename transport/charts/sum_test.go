package charts

import (
	"encoding/hex"
	"testing"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/transport/charts/sample"
)

// The sum of a valid chart must never change, because events, backups and shops name charts by their sums. A file with
// drawings must still give the sum that releases without drawings gave it, or importing it again would replace the chart.
func TestSumsStay(t *testing.T) {
	for _, c := range []struct {
		name string
		data []byte
		sum  string
	}{
		{"a stadium as CSV", sample.Metalist, "cf6efdc5be19ac1932c0059ec954197386ecf8da9467b0c10a5b53fae34e9587"},
		{"a seats.io chart", file(t, "seatsio-sampleChart.json"), "bc1a354ab5230d376bb49918fa6f453e1cad2c5d88306271755fc7771ef2bd8c"},
		{"one with sections", file(t, "seatsio-sampleChartWithSections.json"), "9ea5a8111dd7f6f9b7390a04a39ed262a911fdad6fd4c0746fb385f0e71d248b"},
		{"one with floors", file(t, "seatsio-sampleChartWithFloors.json"), "8ad5d83c16e3378e491662bc5b96214ea3cf05793f403d7fe128cddecd7ab3d5"},
		{"one with tables", file(t, "seatsio-sampleChartWithTables.json"), "fe435f62d2618a195d5f915a45b943635a669682d06ac26707cb56ba8e347ba6"},
	} {
		got, err := Import(c.data, "", "")
		if err != nil {
			t.Fatal(err)
		}
		if sum := chart.Sum(got.Plain().Encode()); hex.EncodeToString(sum[:]) != c.sum {
			t.Errorf("%s has another sum: %x", c.name, sum)
		}
	}
}

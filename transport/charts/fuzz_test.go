package charts

import (
	"errors"
	"slices"
	"testing"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/transport/charts/sample"
)

// FuzzImport checks that no document makes Import panic. An error lists problems or says that the format is unknown. An
// imported chart is valid, has coordinates for all seats, and keeps its identity.
func FuzzImport(f *testing.F) {
	as := func(format string) uint8 { return uint8(slices.Index(Formats, format) + 1) } // 0 stands for no format
	f.Add(file(f, "seatsio-sampleChart.json")[:4000], as(""))
	f.Add([]byte(seatsioWith(seatsioScenery)), as("seatsio"))
	f.Add([]byte(pretixWith(pretixAreas)), as("pretix"))
	f.Add(file(f, "seatsio-sampleChartWithTables.json"), as("seatsio"))
	f.Add(file(f, "hall.xlsx"), as("xlsx"))
	f.Add([]byte("sep=;\nTown Hall\n\nBlock;Reihe;Platz;Preisgruppe;x;y;Rollstuhl\nA;1;1-5 odd;I;1,5;2;x\nB;2;1-Feb;I;1,234;2;?\n;;3;i;;;\nSumme;;9\n"), as("csv"))
	f.Add(sample.Metalist[:400], as("csv"))
	f.Add([]byte(csvHead+"a,S,1,1,c\nb,S,1,2,c\nc,T,1,1,c\n"), as("csv"))
	f.Add([]byte(`{"categories":[{"name":"c"}],"zones":[{"name":"Z","position":{"x":1,"y":2},"rows":[{"row_number":"1","seats":[{"seat_guid":"a","seat_number":"1","category":"c","position":{"x":1,"y":1}}]}]}]}`), as("pretix"))
	f.Add([]byte(`{"categories":{"list":[{"key":1,"label":"c"}]},"subChart":{"rows":[{"label":"A","seats":[{"label":"1","x":1,"y":1,"categoryKey":1}]}],"sections":[{"label":"S","subChart":{"booths":[{"label":"b","categoryKey":1}]}}],"generalAdmissionAreas":[{"label":"g","capacity":9,"categoryKey":1}]}}`), as("seatsio"))
	f.Add([]byte(`{"categories":[{"name":"c"}],"sections":[{"name":"S","rows":[{"name":"1","seats":[{"seat_id":"a","number":"1","category":"c"}]}]}],"areas":[{"area_id":"g","name":"","capacity":4,"category":"c"}]}`), as("usher"))
	f.Fuzz(func(t *testing.T, data []byte, format uint8) {
		name := append([]string{""}, Formats...)[int(format)%(len(Formats)+1)]
		c, err := Import(data, name, "")
		if err != nil {
			var bad *chart.BadChart
			if c != nil || !errors.Is(err, ErrUnknownFormat) && (!errors.As(err, &bad) || len(bad.Problems) == 0) {
				t.Fatalf("refused with %v, %v", c, err)
			}
			return
		}
		for _, s := range c.Sections {
			for _, r := range s.Rows {
				for _, seat := range r.Seats {
					if seat.X == nil || seat.Y == nil {
						t.Fatalf("seat %s has no place", seat.SeatID)
					}
				}
			}
		}
		sameBytes(t, c)
	})
}

package charts

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/transport/charts/sample"
	"github.com/usherhq/usher/transport/internal/testutil"
)

// numbered returns n texts, formatted with their numbers.
func numbered(format string, n int) string {
	var all strings.Builder
	for i := range n {
		fmt.Fprintf(&all, format, i)
	}
	return all.String()
}

// refusedWithin checks that a document is refused with a problem that contains want, and allocates at most limit bytes.
func refusedWithin(t *testing.T, limit int, want, doc string) {
	t.Helper()
	data := []byte(doc)
	var err error
	testutil.AllocatesAtMost(t, limit, func() { _, err = Read(data, "", "") })
	bad, ok := errors.AsType[*chart.BadChart](err)
	if !ok || !strings.Contains(bad.Problems[0].Problem+bad.Problems[len(bad.Problems)-1].Problem, want) {
		t.Errorf("%.300v, want %s", err, want)
	}
}

const rangeHead = "section,row,seat,category\n"

// One label can be repeated for thousands of seats, and nesting can repeat it at each level.
func TestLabelsDoNotMultiply(t *testing.T) {
	long := strings.Repeat("x", 50_000)
	nested := func(label string, depth int) string {
		return `{` + sioCategories + `,"subChart":` + strings.Repeat(`{"sections":[{"label":"`+label+`","subChart":`, depth) + `{}` + strings.Repeat(`}]}`, depth) + `}`
	}
	for _, c := range [][2]string{
		{"1024 bytes", rangeHead + long + ",A,1-2000,c\n"},
		{"1024 bytes", rangeHead + "S,A," + long + "1-2000,c\n"},
		{"1024 bytes", "row,seat,category\n" + long + ",,\nA,1-2000,c\n"},
		{"1024 bytes", `{"categories":[],"zones":[{"rows":[{"seat_label":"` + strings.Repeat("%s", 5000) + `","seats":[{"seat_guid":"a","category":"c","seat_number":"` + long + `"}]}]}]}`},
		{"1024 bytes", nested(long, 10)},
		{"64 levels", nested("x", 3000)},
	} {
		refusedWithin(t, 100*len(c[1]), c[0], c[1])
	}
}

func TestReadEndsWithItsContext(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	for _, data := range [][]byte{sample.Metalist, file(t, "hall.xlsx"), file(t, "seatsio-sampleChart.json")} {
		if _, err := ReadContext(ctx, data, "", ""); !errors.Is(err, context.Canceled) {
			t.Errorf("%.20q: %v", data, err)
		}
	}
}

package bodies

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/request"
)

// TestSettingNames: a setting that is missing from the list could not be changed.
func TestSettingNames(t *testing.T) {
	var want []string
	for _, f := range reflect.VisibleFields(reflect.TypeFor[engine.EventSpec]()) {
		if name, _, _ := strings.Cut(f.Tag.Get("json"), ","); name != "" && name != "-" {
			want = append(want, name)
		}
	}
	if !slices.Equal(settingNames, want) {
		t.Errorf("the list has\n%q\nand an event\n%q", settingNames, want)
	}
}

// TestPatchKeepsWhatProgramsHaveSet: Go can give an event nil maps, and more prices than one request may have.
func TestPatchKeepsWhatProgramsHaveSet(t *testing.T) {
	spec := engine.EventSpec{VenueID: "v", EventDate: "2030-01-01", ChartID: "c", Timezone: "UTC"}
	spec.TicketTypes, spec.SeatPrices = map[string]map[string]engine.Money{"member": nil}, map[string]engine.SeatPrice{}
	for i := range 1500 {
		spec.SeatPrices[strings.Repeat("s", i+1)] = engine.SeatPrice{Money: engine.Money{Amount: 1<<53 - 1, Currency: "EUR"}}
	}
	if err := EventPatch(request.ReadObject([]byte(`{"name":"x","ticket_types":{"child":{}}}`))).Apply(&spec); err != nil {
		t.Fatal(err)
	}
	if spec.Name != "x" || len(spec.TicketTypes) != 2 || len(spec.SeatPrices) != 1500 || spec.SeatPrices["s"].Amount != 1<<53-1 {
		t.Errorf("name %q, types %v, %d prices such as %v", spec.Name, spec.TicketTypes, len(spec.SeatPrices), spec.SeatPrices["s"])
	}
}

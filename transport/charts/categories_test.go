package charts

import (
	"fmt"
	"testing"
)

func TestPlansWithoutCategories(t *testing.T) {
	const (
		pretix  = `{%s"zones":[{"rows":[{"seats":[{"seat_guid":"a","seat_number":"1","category":%s},{"seat_guid":"b","seat_number":"2"}]}]}]}`
		seatsio = `{%s"subChart":{"rows":[{"label":"A","seats":[{"label":"1","categoryKey":%s}]}],"generalAdmissionAreas":[{"label":"Pit","capacity":9}]}}`
	)
	for _, c := range []struct{ plan, categories, first, want string }{
		{pretix, `"categories":[],`, `""`, "Standard:2 "},
		{pretix, ``, `null`, "Standard:2 "},
		{pretix, `"categories":[{"name":"VIP"}],`, `"VIP"`, "VIP:1 Standard:1 "},
		{pretix, `"categories":[{"name":"standard"}],`, `"standard"`, "standard:1 No category:1 "},
		{seatsio, ``, `null`, "Standard:10 "},
		{seatsio, `"categories":{"list":[{"key":1,"label":"VIP"}]},`, `1`, "VIP:1 Standard:9 "},
	} {
		r := mustRead(t, fmt.Appendf(nil, c.plan, c.categories, c.first))
		got := ""
		for _, category := range r.Chart.Contents().Categories {
			got += fmt.Sprintf("%s:%d ", category.Name, category.Seats+category.Standing)
		}
		if got != c.want || len(r.Warnings) != 1 {
			t.Errorf("got %s, want %s; warnings %v", got, c.want, r.Warnings)
		}
	}
}

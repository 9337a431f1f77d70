package pricing

import "testing"

func TestCategory(t *testing.T) {
	known := []string{"Premium", "side", "end"}
	for name, want := range map[string]string{
		"pre mium": `the chart has no category "pre mium": did you mean "Premium"?`,
		"sade":     `the chart has no category "sade"; the nearest is "side"; it has "Premium", "side", "end"`,
		"balcony":  `the chart has no category "balcony"; it has "Premium", "side", "end"`,
	} {
		if got := suggestCategory(name, known); got != want {
			t.Errorf("%s: %s, want %s", name, got, want)
		}
	}
	if got := suggestCategory("side", nil); got != "the chart has no categories" {
		t.Error(got)
	}
}

package directory

import "testing"

func TestDigestCoversAllFieldsOfAPlacement(t *testing.T) {
	sum := func(change func(*Placement)) uint64 {
		p := &Placement{Group: 1, Series: "s", SeriesNo: 1, By: Scope{"a"}}
		p.Create.ID = "a:2026-01-01"
		p.Create.OffsaleAt = 1000
		change(p)
		return p.sum()
	}
	for field, change := range map[string]func(*Placement){
		"Group":     func(p *Placement) { p.Group++ },
		"PlacedAt":  func(p *Placement) { p.PlacedAt++ },
		"ChartID":   func(p *Placement) { p.ChartID = "hall" },
		"OffsaleAt": func(p *Placement) { p.Create.OffsaleAt++ },
		"SeriesNo":  func(p *Placement) { p.SeriesNo++ },
		"By":        func(p *Placement) { p.By = Scope{"b"} },
	} {
		if sum(change) == sum(func(*Placement) {}) {
			t.Errorf("the digest ignores %s", field)
		}
	}
}

package report

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestSpread(t *testing.T) {
	for _, c := range []struct {
		values []float64
		want   Spread
	}{
		{nil, Spread{}},
		{[]float64{4}, Spread{4, 4, 4}},
		{[]float64{5, 1, 3}, Spread{3, 1, 5}},
		{[]float64{8, 2, 4, 3}, Spread{3.5, 2, 8}},
	} {
		if got := NewSpread(c.values); got != c.want {
			t.Errorf("%v: got %v, want %v", c.values, got, c.want)
		}
	}
	for want, s := range map[string]Spread{"1,230 /s (1,000–2,000)": {1234, 1000, 2000}, "7 /s": {7, 7, 7}} {
		if got := s.Text(" /s"); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestNumber(t *testing.T) {
	for x, want := range map[float64]string{
		0: "0", 1: "1", 0.0004: "0.0004", 0.48249: "0.482", 1.5: "1.5", 12.34: "12.3", 999.6: "1,000", 1234: "1,230", 1_234_567: "1,230,000", 10: "10", 100: "100",
	} {
		if got := Number(x); got != want {
			t.Errorf("%v: got %s, want %s", x, got, want)
		}
	}
}

func TestTable(t *testing.T) {
	if got, want := Table([]string{"a", "b"}, [][]string{{"1", ""}}), "| a | b |\n|---|---|\n| 1 |  |\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

// TestPictures looks for what people read in a picture. How it looks is for people to judge.
func TestPictures(t *testing.T) {
	dir := t.TempDir()
	p := Picture{Title: "Claims by callers", Work: "claims", X: "callers", Curves: []Curve{
		{Name: "Usher", Points: []Point{
			{1, Spread{1000, 900, 1100}, Spread{1, 1, 1}, Spread{2, 2, 3}},
			{4096, Spread{200_000, 150_000, 250_000}, Spread{20, 20, 20}, Spread{}},
		}},
		{Name: "Redis", System: 2, Points: []Point{{1, Spread{500, 500, 500}, Spread{1, 1, 1}, Spread{2, 2, 2}}}},
	}}
	ratios := []Ratio{{"claims: Redis", Spread{2.5, 2, 3}}, {"map: nginx", Spread{0.4, 0.4, 0.4}}}
	alone := Picture{Curves: []Curve{{Name: "one point", Points: []Point{{X: 1, Rate: Spread{1, 1, 1}}}}}}
	if err := alone.WriteSVG(filepath.Join(dir, "alone.svg")); err != nil {
		t.Error(err)
	}
	for name, c := range map[string]struct {
		err  error
		want []string
	}{
		"picture.svg": {p.WriteSVG(filepath.Join(dir, "picture.svg")), []string{"Claims by callers", "claims a second", "Usher", "Redis", "4096", "100,000"}},
		"ratios.svg":  {WriteRatios(filepath.Join(dir, "ratios.svg"), ratios), []string{"claims: Redis", "2.5 ×", "map: nginx", "0.4 ×"}},
	} {
		if c.err != nil {
			t.Fatal(c.err)
		}
		svg, err := os.ReadFile(filepath.Join(dir, name))
		if err != nil {
			t.Fatal(err)
		}
		for _, text := range c.want {
			if !strings.Contains(string(svg), ">"+text+"</text>") {
				t.Errorf("%s does not say %q", name, text)
			}
		}
	}
}

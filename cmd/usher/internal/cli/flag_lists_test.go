package cli

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
)

// One variable can contain all values of a flag that can be repeated.
func TestListsInOneVariable(t *testing.T) {
	for _, in := range []struct {
		name, text string
		read       func([]string) []string
		want       []string
	}{
		{"URLs", "https://a.example/x, https://b.example/y", URLList, []string{"https://a.example/x", "https://b.example/y"}},
		{"URLs, one a line", "https://a.example/x\nhttps://b.example/y\n", URLList, []string{"https://a.example/x", "https://b.example/y"}},
		{"one URL with a comma", "https://a.example/x,y", URLList, []string{"https://a.example/x,y"}},
		{"files", "a.secret,b.secret", PathList, []string{"a.secret", "b.secret"}},
		{"prices", "gold=3EUR,vip=1EUR", SplitPrices, []string{"gold=3EUR", "vip=1EUR"}},
		{"prices with commas", "Stalls, left=3EUR,vip=1EUR", SplitPrices, []string{"Stalls, left=3EUR", "vip=1EUR"}},
		{"prices with decimal commas", "Stalls=25,00 EUR,vip=€1,50", SplitPrices, []string{"Stalls=25,00 EUR", "vip=€1,50"}},
		{"a price with thousands", "vip=JPY 1,500", SplitPrices, []string{"vip=JPY 1,500"}},
		{"no price", "gold=3", SplitPrices, []string{"gold=3"}},
	} {
		if got := in.read([]string{in.text}); !slices.Equal(got, in.want) {
			t.Errorf("%s: %q became %q", in.name, in.text, got)
		}
	}
	odd := filepath.Join(t.TempDir(), "one,file")
	if err := os.WriteFile(odd, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if got := PathList([]string{odd}); !slices.Equal(got, []string{odd}) {
		t.Errorf("a file whose name has a comma became %q", got)
	}
}

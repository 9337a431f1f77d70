//go:build slow && !race

package mutation

import (
	"strings"
	"testing"
)

// TestInvalidMutantsAreReported checks that Check reports each mutant that matches no place or several, or does
// not compile, and no other mutant.
func TestInvalidMutantsAreReported(t *testing.T) {
	m := module(t, map[string]string{"shop/shop.go": shop})
	if err := m.Check(oneMore, forgets, lost); err != nil {
		t.Errorf("both mutants can be applied, but Check returned %v", err)
	}
	for want, b := range map[string]Mutant{
		"was not found in Shop.sell, nor":       {Dir: "shop", In: "Shop.sell", Code: "s.left *= n", Becomes: ""},
		"was not found in Shop.back, nor":       {Dir: "shop", In: "Shop.back", Code: "s.debt > n", Becomes: "false"},
		"several places, Shop.sell (shop.go:10": {Dir: "shop", In: "Shop.gone", Code: "s.sum -= n", Becomes: ""}, // matches left and sold
		"not the same kind of code":             {Dir: "shop", In: "Shop.sell", Code: "n > s.left", Becomes: "case n:"},
		"undefined: m":                          {Dir: "shop", In: "Shop.sell", Code: "n > s.left", Becomes: "n > m"},
		"no such file or directory":             {Dir: "shops", In: "Shop.sell", Code: "n > s.left", Becomes: "false"},
	} {
		if err := m.Check(oneMore, b); err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), oneMore.Name) {
			t.Errorf("want %q, got %v", want, err)
		}
	}
	if _, err := m.Apply(oneMore, oneMore); err == nil {
		t.Error("two mutants that change the same code were applied together")
	}
}

//go:build slow && !race

package plant

import (
	"strings"
	"testing"
)

// TestBugsThatCannotBePlanted checks that Check reports each bug that matches no place or several, or does
// not compile, and no other bug.
func TestBugsThatCannotBePlanted(t *testing.T) {
	m := module(t, map[string]string{"shop/shop.go": shop})
	if err := m.Check(oneMore, forgets, lost); err != nil {
		t.Errorf("both bugs can be planted, but Check returned %v", err)
	}
	for want, b := range map[string]Bug{
		"was not found in Shop.sell, nor":       {Folder: "shop", In: "Shop.sell", Code: "s.left *= n", Becomes: ""},
		"was not found in Shop.back, nor":       {Folder: "shop", In: "Shop.back", Code: "s.debt > n", Becomes: "false"},
		"several places, Shop.sell (shop.go:10": {Folder: "shop", In: "Shop.gone", Code: "s.sum -= n", Becomes: ""}, // matches left and sold
		"not the same kind of code":             {Folder: "shop", In: "Shop.sell", Code: "n > s.left", Becomes: "case n:"},
		"undefined: m":                          {Folder: "shop", In: "Shop.sell", Code: "n > s.left", Becomes: "n > m"},
		"no such file or directory":             {Folder: "shops", In: "Shop.sell", Code: "n > s.left", Becomes: "false"},
	} {
		if err := m.Check(oneMore, b); err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), oneMore.Name) {
			t.Errorf("want %q, got %v", want, err)
		}
	}
	if _, err := m.Plant(oneMore, oneMore); err == nil {
		t.Error("two bugs that change the same code were planted together")
	}
}

package mutation

import (
	"strings"
	"testing"
)

func TestChangedSince(t *testing.T) {
	both := oneMore
	both.Also = []Mutant{{Dir: "shop", In: "Shop.back", Code: "s.sold -= n", Becomes: "s.sold -= 1"}}
	edited := func(from, to string) map[string]string {
		return map[string]string{"shop/shop.go": strings.Replace(shop, from, to, 1)}
	}
	now := module(t, map[string]string{"shop/shop.go": shop})
	for name, c := range map[string]struct {
		before map[string]string
		mutant Mutant
		want   bool
	}{
		"the same":                 {edited("", ""), both, false},
		"another comment":          {edited("// A comment counts for nothing.", ""), oneMore, false},
		"another file":             {map[string]string{"shop/old/sell.go": shop}, oneMore, false},
		"another function changed": {edited("s.left += n", "s.left += 2*n"), oneMore, false},
		"its second function":      {edited("s.left += n", "s.left += 2*n"), both, true},
		"another line of it":       {edited("s.sold += n", "s.sold++"), oneMore, true},
		"a variable":               {edited(`"": nil`, `"-": nil`), lost, true},
		"a new function":           {edited(" sell(", " vend("), oneMore, true},
		"a new directory":          {nil, oneMore, true},
	} {
		if got, err := now.changedSince(module(t, c.before), c.mutant); got != c.want || err != nil {
			t.Errorf("%s: changed is %v (%v), want %v", name, got, err, c.want)
		}
	}
}

package mutation

import (
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
)

// shop is the source code that the tests apply mutants to.
const shop = `package shop

type Shop struct{ left, sold int }

func (s *Shop) sell(n int) bool {
	// A comment counts for nothing.
	if n > s.left {
		return false
	}
	s.left -= n
	s.sold += n
	return true
}

func (s *Shop) back(n int) {
	s.sold -= n
	s.left += n
}

var words = map[string]func(*Shop, int){"back": (*Shop).back, "": nil}
`

var (
	oneMore = Mutant{Dir: "shop", In: "Shop.sell", Name: "one more is sold", Code: "n > s.left", Becomes: "n > s.left+1"}
	forgets = Mutant{Dir: "shop", In: "Shop.sell", Name: "what is sold is not counted", Code: "s.left -= n\ns.sold += n", Becomes: "s.left -= n"}
	lost    = Mutant{Dir: "shop", In: "words", Name: "a word is lost", Code: `"back": (*Shop).back`, Becomes: ""}
)

// module creates a module with these files and opens it.
func module(t *testing.T, files map[string]string) *Module {
	t.Helper()
	root := t.TempDir()
	write := func(name, text string) {
		path := filepath.Join(root, filepath.FromSlash(name))
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	write("go.mod", "module example.com/shop\n\ngo 1.26\n")
	for name, text := range files {
		write(name, text)
	}
	m, err := Open(root)
	if err != nil {
		t.Fatal(err)
	}
	return m
}

// TestMutantsFollowTheCode applies mutants to code that has changed since the mutants were written.
func TestMutantsFollowTheCode(t *testing.T) {
	for name, tc := range map[string]struct {
		mutant       Mutant
		change, want []string // change: pairs of old and new texts; want: texts in the changed file
	}{
		"as it was":               {oneMore, nil, []string{"if n > s.left+1 {"}},
		"a field is renamed":      {oneMore, []string{"left", "free"}, []string{"if n > s.free+1 {"}},
		"a parameter is renamed":  {forgets, []string{"n int", "seats int", "n > ", "seats > ", "= n", "= seats"}, []string{"s.left -= seats\n\treturn true"}},
		"a function is renamed":   {oneMore, []string{"sell", "take"}, []string{"if n > s.left+1 {"}},
		"all of it is exported":   {forgets, []string{"sell", "Sell", "left", "Left", "sold", "Sold"}, []string{"s.Left -= n\n\treturn true"}},
		"it moves to a new one":   {oneMore, []string{"if n > s.left {", "if s.lacks(n) {", "var words", "func (s *Shop) lacks(n int) bool { return n > s.left }\n\nvar words"}, []string{"return n > s.left+1 }"}},
		"an element is taken out": {lost, nil, []string{`int){ "": nil}`}},
		"a weaker expression":     {Mutant{Dir: "shop", In: "Shop.sell", Name: "", Code: "s.left", Becomes: "n - s.left"}, []string{"n > s.left", "n > -s.left", "s.left -= n", ""}, []string{"n > -(n - s.left)"}},
	} {
		t.Run(name, func(t *testing.T) {
			m := module(t, map[string]string{"shop/other/name.go": strings.NewReplacer(tc.change...).Replace(shop)})
			changed, err := m.Apply(tc.mutant)
			if err != nil || len(changed) != 1 {
				t.Fatalf("%d files, %v", len(changed), err)
			}
			for _, text := range changed {
				for _, want := range tc.want {
					if !strings.Contains(string(text), want) {
						t.Errorf("%q is missing in\n%s", want, text)
					}
				}
			}
		})
	}
}

// TestRead reads a valid file of mutants, and checks that invalid ones are refused.
func TestRead(t *testing.T) {
	path := filepath.Join(t.TempDir(), "mutants.diff")
	read := func(text string) ([]Mutant, error) {
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
		return Read(path)
	}
	mutants, err := read("# Why.\n\n--- shop\n\n@@ Shop.sell: it: is wrong\n-a()\n+if x {\n+\ta()\n+}\n b()\n\n@@ most\n-9\n+8\n")
	want := Mutant{Dir: "shop", In: "Shop.sell", Name: "it: is wrong", Code: "a()\nb()\n", Becomes: "if x {\n\ta()\n}\nb()\n", Also: []Mutant{{Dir: "shop", In: "most", Code: "9\n", Becomes: "8\n"}}}
	if err != nil || !reflect.DeepEqual(mutants, []Mutant{want}) {
		t.Errorf("got %+v, %v", mutants, err)
	}
	for _, text := range []string{"", "--- shop\n", "@@ F: no dir\n-a\n", "--- shop\n@@ no function\n-a\n", "--- shop\n-a\n", "--- shop\n@@ F: x\na\n"} {
		if mutants, err := read(text); err == nil {
			t.Errorf("%q: %+v", text, mutants)
		}
	}
}

// TestInvalidMutantsAreReported checks that Apply reports each mutant that matches no place or several, and no other mutant.
func TestInvalidMutantsAreReported(t *testing.T) {
	m := module(t, map[string]string{"shop/shop.go": shop})
	if _, err := m.Apply(oneMore, forgets, lost); err != nil {
		t.Errorf("these mutants can be applied, but Apply returned %v", err)
	}
	for want, b := range map[string]Mutant{
		"was not found in Shop.sell, nor":       {Dir: "shop", In: "Shop.sell", Code: "s.left *= n", Becomes: ""},
		"was not found in Shop.back, nor":       {Dir: "shop", In: "Shop.back", Code: "s.debt > n", Becomes: "false"},
		"several places, Shop.sell (shop.go:10": {Dir: "shop", In: "Shop.gone", Code: "s.sum -= n", Becomes: ""}, // matches left and sold
		"not the same kind of code":             {Dir: "shop", In: "Shop.sell", Code: "n > s.left", Becomes: "case n:"},
		"no such file or directory":             {Dir: "shops", In: "Shop.sell", Code: "n > s.left", Becomes: "false"},
	} {
		if _, err := m.Apply(oneMore, b); err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), oneMore.Name) {
			t.Errorf("want %q, got %v", want, err)
		}
	}
	if _, err := m.Apply(oneMore, oneMore); err == nil {
		t.Error("two mutants that change the same code were applied together")
	}
}

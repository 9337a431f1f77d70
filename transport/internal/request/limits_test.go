package request

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/usherhq/usher/transport/internal/problem"
	"github.com/usherhq/usher/transport/internal/testutil"
)

func nested(depth int) string { return strings.Repeat("[", depth) + strings.Repeat("]", depth) }

func listOf(element string, n int) string {
	return "[" + strings.Repeat(element+",", n-1) + element + "]"
}

// A body that exceeds a limit is refused before any of it is decoded, with the field and the limit.
func TestLimitsComeBeforeTheWork(t *testing.T) {
	texts := func(f *Fields) { f.Texts("a") }
	value := func(f *Fields) { f.Value("a") }
	objects := func(f *Fields) { Objects(f, "a", func(*Fields) (large [100]int) { return large }) }
	members := ""
	for i := range fewMembers {
		members += fmt.Sprintf(`"m%d":0,`, i)
	}
	for name, c := range map[string]struct {
		value string
		read  func(*Fields)
		field string
		limit string
	}{
		"depth":            {nested(MaxDepth), value, "a", "32"},
		"elements":         {listOf("0", 200_000), func(f *Fields) { f.Elements("a", 1000) }, "a", "1000"},
		"objects":          {listOf("{}", maxElements+1), objects, "a", "1000000"},
		"a wrong object":   {listOf("0", 200_000), objects, "a[0]", ""},
		"a wrong string":   {listOf("0", 20_000), texts, "a[0]", ""},
		"twice among many": {`{` + members + `"m7":0}`, func(f *Fields) { f.Object("a") }, "a.m7", ""},
		"free objects":     {listOf("{}", maxUntypedFields), value, "a", "50000"},
		"free elements":    {listOf("0", maxUntypedElements+2), value, "a", "250000"},
	} {
		t.Run(name, func(t *testing.T) {
			text := `{"a":` + c.value + `}`
			var body *Fields
			testutil.AllocatesAtMost(t, 2*len(text), func() { body = ReadObject(text); c.read(body) })
			if p := problem.Of(body.Done()); p.Extra["field"] != c.field || !strings.Contains(p.Detail, c.limit) {
				t.Errorf("%v, want an error in %s that names the limit %s", p, c.field, c.limit)
			}
		})
	}
}

func TestBodiesAtTheLimits(t *testing.T) {
	body := ReadObject(`{"deep":` + nested(MaxDepth-1) + `,"calls":` + listOf("10", 1000) + `,"items":` + listOf(`{"in":{"n":7}}`, 50_000) + `}`)
	body.Value("deep")
	calls := body.Elements("calls", 1000)
	var items []int64
	testutil.AllocatesAtMost(t, 6*8*50_000, func() {
		items = Objects(body, "items", func(item *Fields) int64 { return item.Object("in").Integer("n", 0, 9) })
	})
	if err := body.Done(); err != nil || len(calls) != 1000 || len(items) != 50_000 || items[49_999] != 7 {
		t.Errorf("%d calls, %d items, %v", len(calls), len(items), err)
	}
}

// TestListsBeyondKnownEnds reads lists of which all, some and none of the ends were noted.
func TestListsBeyondKnownEnds(t *testing.T) {
	var want []string
	for i := range maxEnds * 2 / 3 {
		want = append(want, fmt.Sprintf(`[%d, "]"]`, i))
	}
	list := "[ " + strings.Join(want, " , ") + " ]"
	body := ReadObject(`{"a": ` + list + `, "b":` + list + `,"c":` + list + `}`)
	for _, name := range []string{"c", "a", "b"} {
		if n, got := body.Len(name), body.Elements(name, len(want)); n != len(want) || !slices.Equal(got, want) {
			t.Errorf("%s has %d elements: %q, %v", name, n, got, body.Failed())
		}
	}
}

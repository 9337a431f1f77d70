package request

import (
	"errors"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/problem"
	"github.com/usherhq/usher/transport/internal/testutil"
)

// TestSettingNames: a setting that is missing from the list could not be changed.
func TestSettingNames(t *testing.T) {
	var want []string
	for _, f := range reflect.VisibleFields(reflect.TypeFor[engine.EventSpec]()) {
		if name, _, _ := strings.Cut(f.Tag.Get("json"), ","); name != "" && name != "-" {
			want = append(want, name)
		}
	}
	if !slices.Equal(settingNames, want) {
		t.Errorf("the list has\n%q\nand an event\n%q", settingNames, want)
	}
}

// TestPatchKeepsWhatProgramsHaveSet: Go can give an event nil maps, and more prices than one request may have.
func TestPatchKeepsWhatProgramsHaveSet(t *testing.T) {
	spec := engine.EventSpec{VenueID: "v", EventDate: "2030-01-01", ChartID: "c", Timezone: "UTC"}
	spec.TicketTypes = map[string]map[string]engine.Money{"member": nil}
	spec.SeatPrices = map[string]engine.SeatPrice{}
	for i := range 1500 {
		spec.SeatPrices[strings.Repeat("s", i+1)] = engine.SeatPrice{Amount: 1<<53 - 1, Currency: "EUR"}
	}
	if err := EventPatch(ReadObject([]byte(`{"name":"x","ticket_types":{"child":{}}}`))).Apply(&spec); err != nil {
		t.Fatal(err)
	}
	if spec.Name != "x" || len(spec.TicketTypes) != 2 || len(spec.SeatPrices) != 1500 || spec.SeatPrices["s"].Amount != 1<<53-1 {
		t.Errorf("name %q, types %v, %d prices such as %v", spec.Name, spec.TicketTypes, len(spec.SeatPrices), spec.SeatPrices["s"])
	}
}

// The examples are those of RFC 7396, appendix A, in which target and patch are objects.
func TestMerge(t *testing.T) {
	for _, c := range [][3]string{
		{`{"a":"b"}`, `{"a":"c"}`, `{"a":"c"}`}, {`{"a":"b"}`, `{"b":"c"}`, `{"a":"b","b":"c"}`}, {`{"a":"b"}`, `{"a":null}`, `{}`},
		{`{"a":["b"]}`, `{"a":"c"}`, `{"a":"c"}`}, {`{"a":"c"}`, `{"a":["b"]}`, `{"a":["b"]}`},
		{`{"a":{"b":"c"}}`, `{"a":{"b":"d","c":null}}`, `{"a":{"b":"d"}}`}, {`{"a":[{"b":"c"}]}`, `{"a":[1]}`, `{"a":[1]}`},
		{`{"e":null}`, `{"a":1}`, `{"a":1,"e":null}`}, {`{}`, `{"a":{"bb":{"ccc":null}}}`, `{"a":{"bb":{}}}`},
	} {
		var target, patch EventDocument
		if err := errors.Join(decodeExactly([]byte(c[0]), &target), decodeExactly([]byte(c[1]), &patch)); err != nil {
			t.Fatal(err)
		}
		if got := string(EventDocument(merge(target, patch)).Text()); got != c[2] || string(patch.Text()) != c[1] {
			t.Errorf("%s with %s is %s, want %s; the patch has become %s", c[0], c[1], got, c[2], patch.Text())
		}
	}
}

// FuzzEventPatch checks that a patch allocates in proportion to its size, is refused only with a 400, and changes nothing
// when it is applied a second time. The patch is head, then open and end repeated around middle, so that short inputs reach
// great depths and lengths.
func FuzzEventPatch(f *testing.F) {
	f.Add(`{"name":"x","prices":{"A":null,"B":{"amount":1,"currency":"EUR"}},"vouchers":{"vip":{"uses":2}},"limits":`, ``, `null`, ``, uint16(0))
	f.Add(`{"prices":`, `{"a":`, `"x"`, `}`, uint16(3000))
	f.Add(`{"prices":`, `{"a":`, `"`+strings.Repeat("x", 50_000)+`"`, `}`, uint16(30))
	f.Add(`{"channels":{"c":{"seat_ids":[`, `"",`, `""]}}`, ``, uint16(5000))
	f.Add(`{"fees":[`, `{"":{}},`, `0]`, ``, uint16(5000))
	f.Fuzz(func(t *testing.T, head, open, middle, end string, n uint16) {
		times := min(int(n), MaxList/(1+len(open)+len(end)))
		text := head + strings.Repeat(open, times) + middle + strings.Repeat(end, times) + "}"
		spec := engine.EventSpec{VenueID: "v", EventDate: "2030-01-01", ChartID: "c", Timezone: "UTC", Prices: map[string]engine.Money{"A": {Amount: 5, Currency: "EUR"}}}
		spec.Vouchers = map[string]engine.Voucher{"VIP": {Percent: 1000}}
		var patch EventDocument
		var err error
		testutil.AllocatesAtMost(t, 250*len(text), func() {
			body := ReadObject(text)
			patch = EventPatch(body)
			err = body.Done()
			if err == nil {
				err = patch.Apply(&spec)
			}
		})
		if err != nil {
			if p := problem.Of(err); p.Status != 400 {
				t.Fatalf("refused with %d: %v", p.Status, err)
			}
			return
		}
		again := spec
		if err := patch.Apply(&again); err != nil || !reflect.DeepEqual(again, spec) {
			t.Fatalf("the first time gives %+v, the second %+v, %v", spec, again, err)
		}
	})
}

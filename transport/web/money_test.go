package web

import (
	"maps"
	"os"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/usherhq/usher/engine/payment"
)

// TestPageCountsMoneyAsTheEngine checks that the page and the engine use the same number of decimals for every
// currency.
func TestPageCountsMoneyAsTheEngine(t *testing.T) {
	t.Parallel()
	source, err := os.ReadFile("static/event/money.js")
	if err != nil {
		t.Fatal(err)
	}
	ofPage := map[string]int{}
	ofEngine := map[string]int{}
	for _, m := range regexp.MustCompile(`([A-Z]{3}): (\d)`).FindAllStringSubmatch(string(source), -1) {
		ofPage[m[1]], _ = strconv.Atoi(m[2])
	}
	for _, m := range regexp.MustCompile(`'([A-Z ]+)'\.split\(' '\)\) decimals\[c\] = (\d)`).FindAllStringSubmatch(string(source), -1) {
		for code := range strings.FieldsSeq(m[1]) {
			ofPage[code], _ = strconv.Atoi(m[2])
		}
	}
	for n := range 26 * 26 * 26 {
		code := string([]byte{byte('A' + n/676), byte('A' + n/26%26), byte('A' + n%26)})
		if d := payment.Decimals(code); d != 2 {
			ofEngine[code] = d
		}
	}
	if len(ofEngine) < 20 || !maps.Equal(ofPage, ofEngine) {
		t.Errorf("the page has %v\nthe engine %v", ofPage, ofEngine)
	}
}

package codelist

import (
	"fmt"
	"strings"
	"testing"

	"github.com/usherhq/usher/transport/internal/boxoffice/spreadsheet"
)

// Each list is understood, or a question names its column. The command line sends a default of one use.
func TestNothingIsGuessed(t *testing.T) {
	t.Parallel()
	export := strings.Join(voucherHeader, ",") + "\n"
	for file, want := range map[string]string{
		"code,percent\nA,10\n":                                "A 1",
		"code,percent,used\nA,10,0\n":                         "A 1",
		"Code,Percent,Used\nA,10,yes\n":                       "?Used",
		"Code,Amount,Balance\nA,50 EUR,0\n":                   "?Balance",
		"Code,Percent,Remaining\nA,10,2\n":                    "?Remaining",
		"Code,Betrag,Guthaben\nA,50 EUR,5\n":                  "?Guthaben",
		"code,percent,uses\nA,10,\n":                          "A 1",
		"code,percent,amount,currency,uses,used\nA,10,,,,2\n": "A 0",
		export + "A,10,,,,2,,,,3\n":                           "A 0",
		"code,percent,until\nA,10,2030-04-15 23:59 CEST\n":    "A 1 2030-04-15 23:59:00 CEST",
		"code,percent,until\nA,10,15.04.2030 23:59 CEST\n":    "A 1 2030-04-15 23:59:00 CEST",
		export + "A,10,,,5,2,,,,3\n":                          "A 5",
	} {
		l, err := Vouchers(VoucherDefaults{Uses: "1"}, func() string { return "EUR" }).Read(t.Context(), []byte(file), "", spreadsheet.Options{})
		var got []string
		if unclear, ok := err.(*spreadsheet.UnclearError); ok {
			for _, q := range unclear.Questions {
				got = append(got, "?"+q.Key)
			}
		} else {
			for _, v := range l.Items {
				got = append(got, strings.TrimSpace(fmt.Sprint(v.Code, " ", v.Uses, " ", v.ValidUntil)))
			}
		}
		if strings.Join(got, "; ") != want {
			t.Errorf("%q: got %q, want %s: %v", file, got, want, err)
		}
	}
}

func TestPercentHasTheNotationsOfAmounts(t *testing.T) {
	t.Parallel()
	for _, cell := range []string{"12.5", "12,5 %", "1.25E+01", "1,25E+01", "１２．５％", "١٢٫٥"} {
		if got, err := parsePercent(cell); err != nil || got != 12_50 {
			t.Errorf("%s: %v, %v", cell, got, err)
		}
	}
}

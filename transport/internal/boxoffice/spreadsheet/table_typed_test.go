package spreadsheet

import "testing"

func TestLocalSignsInFormats(t *testing.T) {
	for code, want := range map[string]string{
		`#,##0\ "Ft";\-#,##0\ "Ft"`: "FT", `#,##0\ \k\r`: "KR", `#,##0"円"`: "円", `[$¥-804]#,##0.00`: "¥", `\R\$\ 0.00`: "R$", `_-"Rp"* #,##0_-`: "RP",
		"[$د.ك.\u200f-3401]\\ #,##0.000": "دك", `[$ريال-429]0`: "ريال", `0.00" each"`: "", `0%`: "%", `#,##0.00\ _€`: "",
	} {
		if got := typeOf("1", unitOf(code)).Unit; got != want {
			t.Errorf("%s has the unit %q, want %q", code, got, want)
		}
	}
}

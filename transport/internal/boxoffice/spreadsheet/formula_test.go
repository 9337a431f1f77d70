package spreadsheet

import "testing"

func TestNoFormulas(t *testing.T) {
	t.Parallel()
	for cell, want := range map[string]string{
		"": "", "ann": "ann", "a=b": "a=b", "A-1": "A-1", "Großer Saal": "Großer Saal", "a; b": "a; b",
		"=1+1": "'=1+1", "+49 171": "'+49 171", "-2": "'-2", "@ann": "'@ann", "\tx": "'\tx", "\r=x": "'\r'=x", " =1": " '=1", "＝1": "'＝1",
		"ann;=1+1": "ann;'=1+1", "ann; @x": "ann; '@x", "a\n=1": "a\n'=1", "a\t=1": "a\t'=1",
	} {
		if got := EscapeFormula(cell); got != want {
			t.Errorf("%q became %q, want %q", cell, got, want)
		}
	}
}

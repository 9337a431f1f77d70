package request

import (
	"slices"
	"testing"
)

func TestPrintableSeesEveryByte(t *testing.T) {
	for _, other := range []byte(" ~") {
		for i := range 256 * 17 {
			text, b := slices.Repeat([]byte{other}, 17), byte(i)
			if text[i/256] = b; Printable(string(text)) != (b >= ' ' && b <= '~') {
				t.Fatalf("%q: %v", text, Printable(string(text)))
			}
		}
	}
}

package request

import (
	"slices"
	"testing"
)

func TestPrintableSeesEveryByte(t *testing.T) {
	for _, other := range []byte(" ~") {
		for i := range 256 * 17 {
			text := slices.Repeat([]byte{other}, 17)
			b := byte(i)
			text[i/256] = b
			if Printable(string(text)) != (b >= ' ' && b <= '~') {
				t.Fatalf("%q: %v", text, Printable(string(text)))
			}
		}
	}
}

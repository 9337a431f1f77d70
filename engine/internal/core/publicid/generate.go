package publicid

import (
	"crypto/sha256"
	"math/rand/v2"
)

// letters leaves out characters that look alike in print or handwriting. Twelve of them give 10¹⁶ codes.
// Somebody who tries a million codes against a list of 500,000 finds one with a probability of 0.004 %.
const letters = "ACDEFGHJKMNPQRTWXY3479"

const (
	codeBlocks = 3
	blockLen   = 4
)

// GenerateCodes returns n different codes such as ACDE-FGHJ-KMNP. The same secret key and seed give the same codes.
func GenerateCodes(key [32]byte, seed string, n int) []string {
	rng := rand.NewChaCha8(sha256.Sum256(append(key[:], seed...)))
	codes := make([]string, 0, n)
	known := make(map[string]bool, n)
	for len(codes) < n {
		var b [codeBlocks*(blockLen+1) - 1]byte
		for i := range b {
			b[i] = '-'
			if (i+1)%(blockLen+1) != 0 {
				b[i] = letters[rng.Uint64()%uint64(len(letters))]
			}
		}
		if code := string(b[:]); !known[code] {
			known[code] = true
			codes = append(codes, code)
		}
	}
	return codes
}

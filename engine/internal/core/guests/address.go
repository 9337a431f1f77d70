package guests

import (
	"strings"

	"github.com/usherhq/usher/engine/internal/core/publicid"
)

const addressSeparator = "~"

// WithAddress adds a confirmed address to a refresh token, because the cluster does not store it. The address needs no signature:
// the holder id is its keyed hash.
func WithAddress(refreshToken, address string) string {
	if address == "" {
		return refreshToken
	}
	return refreshToken + addressSeparator + publicid.Encoding.EncodeToString([]byte(address))
}

// CutAddress reverses WithAddress. The caller must check that the address is the holder's.
func CutAddress(text string) (refreshToken, address string, ok bool) {
	refreshToken, encoded, found := strings.Cut(text, addressSeparator)
	if !found {
		return text, "", true
	}
	decoded, err := publicid.Encoding.DecodeString(encoded)
	if err == nil {
		address, err = PlainAddress(string(decoded))
	}
	return refreshToken, address, err == nil
}

package guests

import (
	"strings"

	"github.com/usherhq/usher/engine/internal/core/publicid"
)

// This file adds an e-mail address to a refresh token, with which a guest, a buyer without an account, comes back. The cluster does
// not store the address that a guest has confirmed, so the token carries it. The address needs no signature of its own: the holder
// id is its keyed hash.

const addressSeparator = "~"

// WithAddress adds an address, unless it is empty, to a result of RefreshToken.
func WithAddress(refreshToken, address string) string {
	if address == "" {
		return refreshToken
	}
	return refreshToken + addressSeparator + publicid.Encoding.EncodeToString([]byte(address))
}

// CutAddress reverses WithAddress. The caller must check that the address is the holder's. ok is false if the address is malformed.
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

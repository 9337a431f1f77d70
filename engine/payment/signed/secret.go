package signed

import (
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"strings"
)

const (
	secretPrefix = "whsec_"
	minSecret    = 24 // bytes, as Standard Webhooks specifies
	maxSecret    = 64
	redacted     = "whsec_[redacted]"
)

// Secret is the key that a sender and a receiver share. It prints as "whsec_[redacted]" in every
// format. The zero Secret signs nothing and verifies nothing.
type Secret struct {
	// A pointer, so that a dump that does not follow pointers never shows the key. Printers that
	// use reflection call Format first.
	key *[]byte
}

// ParseSecret reads "whsec_" followed by the base64 of 24 to 64 bytes, with or without padding. The
// error does not contain the secret.
func ParseSecret(s string) (Secret, error) {
	text, ok := strings.CutPrefix(s, secretPrefix)
	if !ok {
		return Secret{}, errors.New(`signed: a webhook secret must begin with "whsec_"`)
	}
	key, err := base64.RawStdEncoding.Strict().DecodeString(strings.TrimRight(text, "="))
	if err != nil {
		return Secret{}, errors.New(`signed: a webhook secret must be "whsec_" followed by base64`)
	}
	if len(key) < minSecret || len(key) > maxSecret {
		return Secret{}, fmt.Errorf("signed: a webhook secret must have %d to %d bytes, not %d", minSecret, maxSecret, len(key))
	}
	return Secret{&key}, nil
}

// IsZero reports whether s is the zero Secret.
func (s Secret) IsZero() bool { return s.key == nil }

func (s Secret) String() string { return redacted }

// Format writes "whsec_[redacted]" for every verb.
func (s Secret) Format(w fmt.State, _ rune) { _, _ = io.WriteString(w, redacted) }

// LogValue returns "whsec_[redacted]".
func (s Secret) LogValue() slog.Value { return slog.StringValue(redacted) }

func (s Secret) MarshalText() ([]byte, error) { return []byte(redacted), nil }

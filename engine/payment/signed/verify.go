package signed

import (
	"crypto/hmac"
	"encoding/base64"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"time"
)

// Tolerance is the largest accepted difference between a message's timestamp and now, in either
// direction.
const Tolerance = 5 * time.Minute

const (
	maxID         = 256
	maxSignatures = 16 // Verify ignores any further ones
)

// The reasons why Verify rejects a message.
var (
	ErrNoSecret  = errors.New("signed: no secret is configured")
	ErrHeader    = errors.New("signed: bad header") // wrapped with the header's name
	ErrAge       = errors.New("signed: the timestamp is too old, or in the future")
	ErrSignature = errors.New("signed: no signature matches a configured secret")
)

// Verify returns the id of a message if one of the secrets signed it and it was sent within Tolerance of now. body must
// be the received bytes, unchanged. Signatures are compared in constant time. Errors wrap ErrNoSecret, ErrHeader,
// ErrAge or ErrSignature, and contain neither a secret nor the expected signature.
func Verify(secrets []Secret, h http.Header, body []byte, now time.Time) (id string, err error) {
	id, err = singleHeader(h, HeaderID)
	if err != nil {
		return "", err
	}
	if !validID(id) {
		return "", fmt.Errorf("%w: %s must have 1 to %d printable characters, without spaces or full stops", ErrHeader, HeaderID, maxID)
	}
	timestamp, err := singleHeader(h, HeaderTimestamp)
	if err != nil {
		return "", err
	}
	if err := checkTimestamp(timestamp, now); err != nil {
		return "", err
	}
	if err := checkSignatures(secrets, h.Values(HeaderSignature), id, timestamp, body); err != nil {
		return "", err
	}
	return id, nil
}

// singleHeader rejects a repeated header, because another reader might pick the other value.
func singleHeader(h http.Header, name string) (string, error) {
	values := h.Values(name)
	if len(values) != 1 || values[0] == "" {
		return "", fmt.Errorf("%w: %s must have exactly one value that is not empty", ErrHeader, name)
	}
	return values[0], nil
}

// validID rejects full stops, because they separate the signed parts: "a.1" + "2" would sign the same bytes as "a" +
// "1.2".
func validID(id string) bool {
	for i := range len(id) {
		if c := id[i]; c <= ' ' || c > '~' || c == '.' {
			return false
		}
	}
	return len(id) <= maxID
}

func checkTimestamp(timestamp string, now time.Time) error {
	seconds, err := strconv.ParseInt(timestamp, 10, 64)
	if err != nil {
		return fmt.Errorf("%w: %s: not a number of seconds", ErrHeader, HeaderTimestamp)
	}
	const tolerance = int64(Tolerance / time.Second)
	if unix := now.Unix(); seconds < unix-tolerance || seconds > unix+tolerance {
		return fmt.Errorf("%w: %s: not within %v of now", ErrAge, HeaderTimestamp, Tolerance)
	}
	return nil
}

// checkSignatures compares all pairs, so that timing does not reveal which one matched.
func checkSignatures(secrets []Secret, headers []string, id, timestamp string, body []byte) error {
	var sums [][]byte
	for _, s := range secrets {
		if !s.IsZero() {
			sums = append(sums, signature(s, id, timestamp, body))
		}
	}
	if len(sums) == 0 {
		return ErrNoSecret
	}
	signatures := strings.Fields(strings.Join(headers, " "))
	if len(signatures) == 0 {
		return fmt.Errorf("%w: %s is missing", ErrHeader, HeaderSignature)
	}
	good := false
	for _, text := range signatures[:min(len(signatures), maxSignatures)] {
		encoded, ok := strings.CutPrefix(text, version)
		if !ok {
			continue // a signature of another scheme, which senders may add
		}
		given, err := base64.StdEncoding.DecodeString(encoded)
		if err != nil {
			continue
		}
		for _, want := range sums {
			good = hmac.Equal(given, want) || good
		}
	}
	if !good {
		return ErrSignature
	}
	return nil
}

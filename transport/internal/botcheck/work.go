package botcheck

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"encoding/hex"
	"encoding/json"
	"math/rand/v2"
	"strings"
	"time"

	altcha "github.com/altcha-org/altcha-lib-go/v2"
)

// The proof of work (ALTCHA) is to find the counter whose slow hash has a given prefix. The browser tries each counter in turn,
// whereas the server verifies the solution without a slow hash. That takes a slow phone several seconds.
const (
	algorithm = "PBKDF2/SHA-256"
	rounds    = 1000 // of one slow hash
	minHashes = 1500 // the counter to find is in [minHashes, maxHashes)
	maxHashes = 3000
)

var derive = altcha.DeriveKeyPBKDF2()

func newWork(secret [32]byte, expires time.Time) ([]byte, error) {
	number := minHashes + rand.IntN(maxHashes-minHashes)
	challenge, err := altcha.CreateChallenge(altcha.CreateChallengeOptions{
		Algorithm: algorithm, Cost: rounds, Counter: &number, DeriveKey: derive, ExpiresAt: &expires,
		HMACSignatureSecret: derivedKey(secret, "challenge"), HMACKeySignatureSecret: derivedKey(secret, "answer"),
	})
	if err != nil {
		return nil, err
	}
	return json.Marshal(challenge)
}

// isWork recognizes a JSON object in base64.
func isWork(solution string) bool { return strings.HasPrefix(solution, "eyJ") }

func judgeWork(secret [32]byte, solution string) error {
	text, err := base64.StdEncoding.DecodeString(solution)
	var p altcha.Payload
	if err != nil || json.Unmarshal(text, &p) != nil {
		return errWrong
	}
	if p.Challenge.Parameters.ExpiresAt == 0 {
		return errForeign
	}
	r, err := altcha.VerifySolution(altcha.VerifySolutionOptions{
		Challenge: p.Challenge, Solution: p.Solution, DeriveKey: derive,
		HMACSignatureSecret: derivedKey(secret, "challenge"), HMACKeySignatureSecret: derivedKey(secret, "answer"),
	})
	switch {
	case err != nil:
		return errWrong
	case r.Expired:
		return errExpired
	case r.InvalidSignature != nil && *r.InvalidSignature:
		return errForeign
	case !r.Verified:
		return errWrong
	}
	return nil
}

func derivedKey(secret [32]byte, use string) string {
	return hex.EncodeToString(signature(secret, []byte(use)))
}

func signature(secret [32]byte, text []byte) []byte {
	h := hmac.New(sha256.New, secret[:])
	_, _ = h.Write(text)
	return h.Sum(nil)
}

// An exemption is the reusable solution that a buyer gets after a verification service has accepted their token. It consists of this
// prefix and, in base64, its expiry time (8 bytes, Unix seconds) followed by the HMAC of that time.
const exemptionPrefix = "pass."

func isExemption(solution string) bool { return strings.HasPrefix(solution, exemptionPrefix) }

func newExemption(secret [32]byte, expires time.Time) string {
	text := binary.BigEndian.AppendUint64(nil, uint64(expires.Unix()))
	return exemptionPrefix + base64.RawURLEncoding.EncodeToString(append(text, signature(secret, text)...))
}

func judgeExemption(secret [32]byte, exemption string, now time.Time) error {
	const expiryBytes = 8
	text, err := base64.RawURLEncoding.DecodeString(exemption[len(exemptionPrefix):])
	if err != nil || len(text) != expiryBytes+sha256.Size {
		return errForeign
	}
	expiry, mac := text[:expiryBytes], text[expiryBytes:]
	switch {
	case !hmac.Equal(mac, signature(secret, expiry)):
		return errForeign
	case int64(binary.BigEndian.Uint64(expiry)) < now.Unix():
		return errExpired
	}
	return nil
}

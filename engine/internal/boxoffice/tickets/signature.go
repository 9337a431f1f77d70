package tickets

import (
	"bytes"
	"crypto/ed25519"
	"crypto/sha256"
	"crypto/subtle"
	"encoding/base64"
	"encoding/binary"
	"encoding/json"
	"errors"
	"strings"
	"sync/atomic"
)

// The text in a ticket's QR code is a JWT with an Ed25519 signature (JWS, RFC 7515 and RFC 8037). Any JWT library can verify it
// offline with the event's public key, which is a JWK (RFC 7517). Its QR code is 61 to 69 modules wide. A custom format would
// need only 41, but every scanner would then need custom code.
//
// The signature is deterministic: all nodes give a ticket the same text, also after a restart.

type SigningKey struct {
	private ed25519.PrivateKey
	id      string
}

// recentKeys caches keys by the first bytes of their secrets, since deriving one takes as long as a signature.
var recentKeys [1024]atomic.Pointer[SigningKey]

func signingKeyOf(secret [32]byte) SigningKey {
	slot := &recentKeys[int(binary.LittleEndian.Uint16(secret[:]))%len(recentKeys)]
	k := slot.Load()
	if k == nil || subtle.ConstantTimeCompare(k.private.Seed(), secret[:]) != 1 {
		k = new(newSigningKey(secret))
		slot.Store(k)
	}
	return *k
}

func newSigningKey(secret [32]byte) SigningKey {
	k := SigningKey{private: ed25519.NewKeyFromSeed(secret[:])}
	sum := sha256.Sum256(k.public())
	k.id = base64.RawURLEncoding.EncodeToString(sum[:6])
	return k
}

func (k *SigningKey) public() ed25519.PublicKey { return k.private.Public().(ed25519.PublicKey) }

// JWK is a public key in the format of RFC 7517 and RFC 8037.
type JWK struct {
	KeyType   string `json:"kty"`
	Curve     string `json:"crv"`
	X         string `json:"x"`
	KeyID     string `json:"kid"`
	Algorithm string `json:"alg"`
	Use       string `json:"use"`
}

func (k *SigningKey) JWK() JWK {
	return JWK{KeyType: "OKP", Curve: "Ed25519", X: base64.RawURLEncoding.EncodeToString(k.public()), KeyID: k.id, Algorithm: "EdDSA", Use: "sig"}
}

// Payload has short JSON names, because each character makes the code larger.
type Payload struct {
	TicketID string `json:"jti"`
	EventID  string `json:"aud"`
	SeatID   string `json:"seat,omitempty"`
	AreaID   string `json:"area,omitempty"`
	Type     string `json:"type,omitempty"` // of ticket
}

type header struct {
	Algorithm string `json:"alg"`
	KeyID     string `json:"kid"`
}

func (k *SigningKey) Sign(payload Payload) (string, error) {
	head, err := json.Marshal(header{"EdDSA", k.id})
	if err != nil {
		return "", err
	}
	body, err := json.Marshal(payload)
	if err != nil {
		return "", err
	}
	text := base64.RawURLEncoding.EncodeToString(head) + "." + base64.RawURLEncoding.EncodeToString(body)
	signature := ed25519.Sign(k.private, []byte(text))
	return text + "." + base64.RawURLEncoding.EncodeToString(signature), nil
}

var errForged = errors.New("the text is not signed with the event's key")

// signedTicketID does not verify the signature.
func signedTicketID(text string) (string, error) {
	_, rest, _ := strings.Cut(text, ".")
	encoded, _, _ := strings.Cut(rest, ".")
	payload, err := base64.RawURLEncoding.DecodeString(encoded)
	id, isOurs := bytes.CutPrefix(payload, []byte(`{"jti":"`)) // as Sign begins it; an id needs no escapes
	if err != nil || !isOurs {
		return "", errForged
	}
	id, _, _ = bytes.Cut(id, []byte(`"`))
	return string(id), nil
}

// Check returns errForged unless the key has signed the text. Signatures are deterministic, so it signs the text again and compares,
// which takes less than half as long as a verification. The new signature must stay secret, since the caller has chosen the text.
func (k *SigningKey) Check(text string) error {
	end := strings.LastIndexByte(text, '.')
	signature, err := base64.RawURLEncoding.DecodeString(text[end+1:])
	if end < 0 || err != nil || subtle.ConstantTimeCompare(signature, ed25519.Sign(k.private, []byte(text[:end]))) != 1 {
		return errForged
	}
	return nil
}

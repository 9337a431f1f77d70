package tickets

import (
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/golang-jwt/jwt/v5"
)

// This file signs and verifies the text in a ticket's QR code, which scanners can also verify offline.
//
// The text is a JWT with an Ed25519 signature (JWS, RFC 7515 and RFC 8037). Any JWT library can verify it with the
// event's public key, which is a JWK (RFC 7517). Its QR code is 61 to 69 modules wide. A custom format would need only
// 41, but every scanner would then need custom code.
//
// The signature is deterministic: all nodes give a ticket the same text, also after a restart.

// SigningKey signs the tickets of one event.
type SigningKey struct {
	private ed25519.PrivateKey
	id      string
}

// newSigningKey derives the key from a secret.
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
	X         string `json:"x"` // the key in base64url
	KeyID     string `json:"kid"`
	Algorithm string `json:"alg"`
	Use       string `json:"use"`
}

// JWK returns the public key.
func (k *SigningKey) JWK() JWK {
	return JWK{KeyType: "OKP", Curve: "Ed25519", X: base64.RawURLEncoding.EncodeToString(k.public()), KeyID: k.id, Algorithm: "EdDSA", Use: "sig"}
}

// Payload is the payload of the signed text. Its JSON names are short, because each character makes the code larger.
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

// Sign returns the signed text.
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
	signature, err := jwt.SigningMethodEdDSA.Sign(text, k.private)
	if err != nil {
		return "", err
	}
	return text + "." + base64.RawURLEncoding.EncodeToString(signature), nil
}

// errForged means that a text is not a signed ticket, or that this key did not sign it.
var errForged = errors.New("the text is not signed with the event's key")

// signedTicketID returns the ticket id in a signed text, without verifying the signature. Use Check for that.
func signedTicketID(text string) (string, error) {
	var payload jwt.RegisteredClaims
	if _, _, err := jwt.NewParser().ParseUnverified(text, &payload); err != nil {
		return "", fmt.Errorf("%w: %w", errForged, err)
	}
	return payload.ID, nil
}

// Check returns errForged unless the key has signed the text.
func (k *SigningKey) Check(text string) error {
	_, err := jwt.NewParser(jwt.WithValidMethods([]string{"EdDSA"})).ParseWithClaims(text, &jwt.RegisteredClaims{}, func(*jwt.Token) (any, error) { return k.public(), nil })
	if err != nil {
		return fmt.Errorf("%w: %w", errForged, err)
	}
	return nil
}

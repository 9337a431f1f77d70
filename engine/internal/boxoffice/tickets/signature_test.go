package tickets

import (
	"encoding/base64"
	"errors"
	"strings"
	"testing"

	"github.com/usherhq/usher/internal/keyboard"
)

func TestOnlyWhatTheKeyHasSignedIsAccepted(t *testing.T) {
	key, other := newSigningKey([32]byte{1}), newSigningKey([32]byte{2})
	text, err := key.Sign(Payload{TicketID: "tkt_1", EventID: "scala:2030-06-01", SeatID: "A-1"})
	if id, idErr := signedTicketID(text); errors.Join(err, idErr, key.Check(text)) != nil || id != "tkt_1" {
		t.Fatalf("%s is the ticket %q: %v", text, id, errors.Join(err, idErr, key.Check(text)))
	}
	segments := strings.Split(text, ".")
	encode := func(json string) string { return base64.RawURLEncoding.EncodeToString([]byte(json)) }
	for what, err := range map[string]error{
		"another event's key": other.Check(text),
		"another seat":        key.Check(segments[0] + "." + encode(`{"jti":"tkt_1","seat":"A-2"}`) + "." + segments[2]),
		"no signature":        key.Check(encode(`{"alg":"none"}`) + "." + segments[1] + "."),
		"no dot":              key.Check(segments[2]),
		"cut off":             key.Check(text[:len(text)-5]),
	} {
		if !errors.Is(err, errForged) {
			t.Errorf("%s: %v", what, err)
		}
	}
}

func TestSecretsThatShareASlotKeepTheirKeys(t *testing.T) {
	for _, last := range []byte{1, 2, 2, 1} {
		secret := [32]byte{31: last}
		if got, want := signingKeyOf(secret), newSigningKey(secret); got.JWK() != want.JWK() {
			t.Errorf("secret %d has the key %v, want %v", last, got.JWK(), want.JWK())
		}
	}
}

func TestKeyboardRecoversSignedTickets(t *testing.T) {
	key := newSigningKey([32]byte{1})
	text, err := key.Sign(Payload{TicketID: "tkt_1", EventID: "scala:2030-06-01", SeatID: "A-1"})
	if err != nil {
		t.Fatal(err)
	}
	german := strings.NewReplacer("y", "z", "z", "y", "Y", "Z", "Z", "Y", "-", "ß", "_", "?").Replace(text)
	if got, fault := keyboard.Recover(german); got != text || fault != keyboard.WrongLayout {
		t.Errorf("%s became %s, with %q", text, got, fault)
	}
}

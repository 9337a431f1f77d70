package ticketcode

import (
	"encoding/base64"
	"errors"
	"strings"
	"testing"
)

func TestOnlyWhatTheKeyHasSignedIsAccepted(t *testing.T) {
	key, other := New([32]byte{1}), New([32]byte{2})
	text, err := key.Sign(Said{TicketID: "tkt_1", EventID: "scala:2030-06-01", SeatID: "A-1"})
	if id, idErr := TicketID(text); errors.Join(err, idErr, key.Check(text)) != nil || id != "tkt_1" {
		t.Fatalf("%s is the ticket %q: %v", text, id, errors.Join(err, idErr, key.Check(text)))
	}
	parts := strings.Split(text, ".")
	encode := func(json string) string { return base64.RawURLEncoding.EncodeToString([]byte(json)) }
	for what, err := range map[string]error{
		"another event's key": other.Check(text),
		"another seat":        key.Check(parts[0] + "." + encode(`{"jti":"tkt_1","seat":"A-2"}`) + "." + parts[2]),
		"no signature":        key.Check(encode(`{"alg":"none"}`) + "." + parts[1] + "."),
		"cut off":             key.Check(text[:len(text)-5]),
	} {
		if !errors.Is(err, ErrForged) {
			t.Errorf("%s: %v", what, err)
		}
	}
}

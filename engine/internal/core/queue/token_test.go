package queue

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"strings"
	"testing"

	"github.com/usherhq/usher/engine/internal/core/publicid"
	"github.com/usherhq/usher/waitroom"
)

// testRoom returns a room that is in no log.
func testRoom(t testing.TB, no uint32, secret byte) *Room {
	t.Helper()
	r := newRoom(nil, 3, &waitroom.RoomInfo{
		No: no, ID: "event/hall:2027-05-01", Secret: [32]byte{secret}, Epoch: [16]byte{9}, Eras: []waitroom.Era{{}}, KeyNo: 1,
		Config: waitroom.Config{Tiers: []waitroom.Tier{{Name: "gold"}, {Name: "platinum"}}},
	})
	return r
}

func genuine(r *Room, text string) bool {
	c := codecs.Get().(*codec)
	defer codecs.Put(c)
	t, ok := c.parse(text)
	return ok && c.signedBy(r, &t)
}

// TestTokenFormat compares tokens with the documented format, made with encoding/json: shops verify them themselves, and nodes
// of other releases must accept them.
func TestTokenFormat(t *testing.T) {
	for _, id := range []string{"event/hall:2027-05-01", `series/Zoë's "<tour>", 2027`} {
		r := newRoom(nil, 3, &waitroom.RoomInfo{No: 2, ID: id, Secret: [32]byte{1}, Epoch: [16]byte{9}, Eras: []waitroom.Era{{}}})
		for _, key := range []uint32{1, 65, 1 << 31, 1} { // 1 and 65 share a signer
			payload, _ := json.Marshal(struct {
				V       int    `json:"v"`
				Key     uint32 `json:"k"`
				Group   int    `json:"g"`
				No      uint32 `json:"r"`
				Epoch   string `json:"epoch"`
				Room    string `json:"room"`
				Ticket  string `json:"t"`
				Entrant string `json:"e"`
				Exp     int64  `json:"exp"`
			}{1, key, 3, 2, "09" + strings.Repeat("0", 30), id, r.TicketID(42), "ab" + strings.Repeat("0", 30), 1_700_000_000})
			want := "ua1." + base64.RawURLEncoding.EncodeToString(payload)
			mac := hmac.New(sha256.New, r.Key(key))
			mac.Write([]byte(want))
			want += "." + base64.RawURLEncoding.EncodeToString(mac.Sum(nil))
			if got := r.Token(key, 42, [16]byte{0xab}, 1_700_000_000_999); got != want {
				t.Errorf("the token is %s, want %s", got, want)
			}
			if got, err := r.verify("", want); err != nil || got.key != key || got.ticket.Number != 42 || got.entrant != [16]byte{0xab} {
				t.Errorf("%s reads as %+v, %v", payload, got, err)
			}
		}
	}
}

func BenchmarkVerifyToken(b *testing.B) {
	r := testRoom(b, 2, 1)
	text := r.Token(1, 42, [16]byte{0xab}, 1_700_000_000_000)
	for b.Loop() {
		if _, err := r.verify("", text); err != nil {
			b.Fatal(err)
		}
	}
}

// TestTokenForgeries: a token with any changed byte is refused.
func TestTokenForgeries(t *testing.T) {
	r := testRoom(t, 2, 1)
	text := r.Token(1, 42, [16]byte{0xab}, 1_700_000_000_000)
	for i := range len(text) {
		for _, c := range []byte{text[i] ^ 1, text[i] ^ 2, text[i] ^ 0x20, '.', 'A', '\n'} {
			if forged := text[:i] + string(c) + text[i+1:]; forged != text && genuine(r, forged) {
				t.Fatalf("byte %d of %s may be %q", i, text, c)
			}
		}
		if genuine(r, text[:i]) || genuine(r, text[:i]+text[i+1:]) || genuine(r, text[:i]+"\n"+text[i:]) {
			t.Fatalf("a piece up to %d, or one without that byte, or a line break there, is taken for a token", i)
		}
	}
	last := strings.LastIndexByte(text, '.')
	for name, forged := range map[string]string{
		"another secret":  testRoom(t, 2, 2).Token(1, 42, [16]byte{0xab}, 1_700_000_000_000),
		"another room":    testRoom(t, 1, 1).Token(1, 42, [16]byte{0xab}, 1_700_000_000_000),
		"no signature":    text[:last] + ".",
		"padding":         text + "=",
		"a longer one":    text + strings.Repeat("A", maxTokenLen),
		"another's words": testRoom(t, 2, 2).Token(1, 43, [16]byte{0xab}, 1_700_000_000_000)[:last] + text[last:],
		"nothing":         "",
	} {
		if genuine(r, forged) {
			t.Errorf("%s: taken for a token", name)
		}
	}
}

func TestTicketIDs(t *testing.T) {
	eras := []waitroom.Era{{}, {First: 100, Salt: [16]byte{1}}}
	old := testRoom(t, 2, 1)
	restored := newRoom(nil, 3, &waitroom.RoomInfo{No: 2, Secret: old.secret, Eras: eras})
	check := func(r *Room, id string) bool {
		raw, ok := publicid.Parse(publicid.QueueTicket, id)
		return ok && r.madeTicket(&raw)
	}
	if id := old.TicketID(99); !check(restored, id) || restored.TicketID(99) != id || !strings.HasPrefix(id, "tick_") {
		t.Errorf("%s of before the backup is unknown", id)
	}
	// The old cluster assigned this number after the backup, so somebody else may have it now.
	if id := old.TicketID(100); check(restored, id) || !check(restored, restored.TicketID(100)) {
		t.Errorf("%s of after the backup", id)
	}
}

// FuzzToken: the parser accepts any input without a panic, and only the one token that was made is
// genuine.
func FuzzToken(f *testing.F) {
	r := testRoom(f, 2, 1)
	good := r.Token(1, 42, [16]byte{0xab}, 1_700_000_000_000)
	for _, s := range []string{good, "", "ua1..", "ua1.e30.AAAA", good[:len(good)-1], strings.ToUpper(good)} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if genuine(r, text) && text != good {
			t.Fatalf("%q is taken for genuine", text)
		}
	})
}

// TestSignerIsHMAC signs texts that have all, some or none of the beginning that the signer has hashed already.
func TestSignerIsHMAC(t *testing.T) {
	r := testRoom(t, 2, 1)
	s := newSigner(r, 7)
	token := []byte(r.Token(7, 42, [16]byte{1}, 0))
	if !strings.HasPrefix(string(token), string(s.head)) || len(s.head) < 2*sha256.BlockSize {
		t.Errorf("the signer expects %s at the beginning of %s", s.head, token)
	}
	for i := range token {
		changed := []byte(string(token))
		changed[i]++
		for _, text := range [][]byte{token[:i], changed} {
			mac := hmac.New(sha256.New, r.Key(7))
			mac.Write(text)
			if got, want := s.sign(text), mac.Sum(nil); !hmac.Equal(got, want) {
				t.Fatalf("the HMAC of %q is %x, want %x", text, got, want)
			}
		}
	}
}

package transport

import (
	"encoding/base64"
	"fmt"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
)

const testRoomID = "event/" + testEventID

func newShopWithRoom(t *testing.T) *testServer {
	return newServer(t, eventSpec(func(s *engine.EventSpec) {
		s.WaitingRoom = &engine.WaitingRoom{MaxActive: 100, NewPerMinute: 60_000, ReturnURLs: []string{"https://shop.example/in"}}
	}))
}

// TestShopsVerifyTokens checks the verifier that the documentation gives to shops. It must accept real tokens and no
// others.
func TestShopsVerifyTokens(t *testing.T) {
	if !strings.Contains(readFile("../docs/reference/waiting-room.md"), "/admission_verifier_test.go)") {
		t.Error("the documentation does not link to admission_verifier_test.go")
	}

	h := newShopWithRoom(t)
	ticket, token := h.redirected("ann")
	keys := h.roomKeys(testEventID)
	now := time.Now()
	accepts := func(want bool, what, token, room string, at time.Time) {
		t.Helper()
		if _, ok := verify(token, keys, room, at); ok != want {
			t.Errorf("%s is accepted: %v", what, ok)
		}
	}
	if a, ok := verify(token, keys, testRoomID, now); !ok || a.Ticket != ticket || a.Exp < now.Unix()+60 {
		t.Errorf("the real token: %v %+v", ok, a)
	}
	h.patch(testRoom, `{"rotate_key":true}`).is(200)
	_, second := h.redirected("bob")
	accepts(false, "a token of an unknown key", second, testRoomID, now)
	keys = h.roomKeys(testEventID)
	accepts(true, "a token of the new key", second, testRoomID, now)
	accepts(true, "a token of the previous key", token, testRoomID, now)
	accepts(false, "a token of another room", token, "event/other", now)
	accepts(false, "an expired token", token, testRoomID, now.Add(time.Hour))
	for _, text := range forgeries(token) {
		accepts(false, text, text, testRoomID, now)
	}
}

// redirected joins the queue with a return URL, and returns the ticket and token in the redirect's query.
func (h *testServer) redirected(holder string) (ticket, token string) {
	h.Helper()
	a := h.post(testQueue, fmt.Sprintf(`{"holder_id":%q,"return_url":"https://shop.example/in/?a=1"}`, holder)).is(201)
	to := must(url.Parse(a.str("redirect_url")))
	ticket, token = to.Query().Get("usher_ticket"), to.Query().Get("usher_token")
	a.field("ticket", ticket).field("admission_token", token).require(to.Host == "shop.example" && to.Query().Get("a") == "1", "want the shop's URL")
	return ticket, token
}

// roomKeys returns the keys of an event's waiting room, as operators get them.
func (h *testServer) roomKeys(eventID string) map[int][]byte {
	h.Helper()
	var list []struct {
		No  int
		Key []byte
	}
	h.ops().get("/rooms/"+eventID+"/keys", asOperator).is(200).decode(&list)
	keys := map[int][]byte{}
	for _, k := range list {
		keys[k.No] = k.Key
	}
	return keys
}

// verifierIn returns the only code block in this language on the page about waiting rooms.
func verifierIn(t *testing.T, language string) string {
	t.Helper()
	parts := strings.Split(readFile("../docs/reference/waiting-room.md"), "```"+language+"\n")
	if len(parts) != 2 {
		t.Fatalf("%d blocks of %s in the document, want one", len(parts)-1, language)
	}
	block, _, _ := strings.Cut(parts[1], "```")
	return block
}

// forgeries returns texts that differ slightly from the token.
func forgeries(token string) []string {
	list := []string{"", ".", "..", "ua1", "ua1.", "ua1..", "ua1.e30.", "ua1.bnVsbA." + strings.Repeat("A", 43), token + "A", "ua2" + token[3:], token[:len(token)-1]}
	end := strings.LastIndexByte(token, '.')
	for i := range end { // not the last character of the signature, because some of its bits are unused
		c := byte('A')
		if token[i] == c {
			c = 'B'
		}
		list = append(list, token[:i]+string(c)+token[i+1:])
	}
	payload, _ := base64.RawURLEncoding.DecodeString(token[4:end])
	for old, other := range map[string]string{`"k":1`: `"k":9`, `"k":1,`: `"k":"constructor",`, `"exp":1`: `"exp":9`} {
		forged := base64.RawURLEncoding.EncodeToString([]byte(strings.Replace(string(payload), old, other, 1)))
		list = append(list, "ua1."+forged+token[end:])
	}
	return list
}

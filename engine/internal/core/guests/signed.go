package guests

import (
	"crypto/hmac"
	"crypto/sha256"
	"strconv"
	"strings"
	"time"

	"github.com/usherhq/usher/engine/internal/core/publicid"
	"github.com/usherhq/usher/raftfsm/directory"
)

// This file signs and verifies the texts that guests, buyers without an account, bring back: refresh tokens and mailed links. Each
// signature includes its purpose, so that a text of one kind is never valid as another.

// mac returns the HMAC of some texts for one purpose. Only the last text may contain a zero byte.
func mac(key *[32]byte, purpose string, texts ...string) []byte {
	h := hmac.New(sha256.New, key[:])
	h.Write([]byte(purpose + "\x00" + strings.Join(texts, "\x00")))
	return h.Sum(nil)
}

// signature returns a shortened MAC as text.
func signature(key *[32]byte, purpose string, texts ...string) string {
	return publicid.Encoding.EncodeToString(mac(key, purpose, texts...)[:20])
}

// equal compares in constant time.
func equal(a, b string) bool { return hmac.Equal([]byte(a), []byte(b)) }

// seal returns VALUE.EXPIRES.SIGNATURE. The value must have no dots, and expires is in Unix seconds. The signature also covers
// scope, such as a venue, which the result does not contain.
func seal(key *[32]byte, purpose, value string, expires int64, scope ...string) string {
	text := value + "." + strconv.FormatInt(expires, 10)
	return text + "." + signature(key, purpose, strings.Join(scope, "\x00"), text)
}

// unseal returns the value in a text that seal has made, or "" if the text is forged or has expired. It accepts only the exact text
// that seal returns, and no other spelling of the expiry. Wrong guesses of a confirmation code are counted by the text of its sealed
// challenge, so each other spelling would allow more guesses.
func unseal(key *[32]byte, now time.Time, purpose, sealed string, scope ...string) string {
	value, rest, _ := strings.Cut(sealed, ".")
	digits, _, _ := strings.Cut(rest, ".")
	expires, err := strconv.ParseInt(digits, 10, 64)
	if err != nil || now.Unix() >= expires || !equal(sealed, seal(key, purpose, value, expires, scope...)) {
		return ""
	}
	return value
}

// refreshLife lets a guest who buys a year ahead come back on the day.
const refreshLife = 400 * 24 * time.Hour

// RefreshToken returns what a guest needs to get further tokens at a venue.
func RefreshToken(s *directory.GuestSecret, now time.Time, venue, holder string) string {
	return seal(&s.Signing, "refresh", holder, now.Add(refreshLife).Unix(), venue)
}

// RefreshedHolder returns the holder of a RefreshToken, if that is valid at the venue.
func RefreshedHolder(s *directory.GuestSecret, now time.Time, venue, token string) (holder string, ok bool) {
	ok = anyKey(s, now, func(key *[32]byte) bool {
		holder = unseal(key, now, "refresh", token, venue)
		return holder != ""
	})
	return holder, ok
}

// Link returns the token of a mailed link. id says what the link opens: a booking, the offer for an entry of a waiting list, or a
// guest's turn in a waiting room (see TurnID). The signature covers the address to which the link is sent, so the link stops working
// when that address is corrected or erased.
func Link(key *[32]byte, id, email string) string {
	return id + "." + signature(key, "link", id, strings.ToLower(email))
}

// OrderSubject returns what to pass as the email of a Link to a booking. It adds how often the booking's tickets have been reissued,
// so that a reissue invalidates the link too.
func OrderSubject(email string, reissues uint32) string {
	if email == "" || reissues == 0 {
		return email
	}
	return email + "\x00" + strconv.FormatUint(uint64(reissues), 10)
}

// IsLink reports whether link is a valid Link for the id and the address.
func IsLink(s *directory.GuestSecret, now time.Time, link, id, email string) bool {
	return email != "" && anyKey(s, now, func(key *[32]byte) bool { return equal(link, Link(key, id, email)) })
}

// TurnID returns the id for a Link to a guest's admission from a waiting room. ticket is the guest's queue ticket. The id also
// contains the holder id and the address, because the waiting room forgets both when the admission ends.
func TurnID(ticket, holder, email string) string {
	return ticket + "-" + publicid.Encoding.EncodeToString([]byte(email)) + "-" + strings.TrimPrefix(holder, HolderPrefix)
}

// ParseTurnID reverses TurnID.
func ParseTurnID(id string) (ticket, holder, email string, ok bool) {
	ticket, rest, _ := strings.Cut(id, "-")
	encoded, holder, ok := strings.Cut(rest, "-")
	address, err := publicid.Encoding.DecodeString(encoded)
	return ticket, HolderPrefix + holder, string(address), ok && err == nil
}

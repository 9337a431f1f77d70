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

// mac returns an HMAC that covers the purpose, so that a text of one kind is never valid as another. Only the last text may
// contain a zero byte.
func mac(key *[32]byte, purpose string, texts ...string) []byte {
	h := hmac.New(sha256.New, key[:])
	h.Write([]byte(purpose + "\x00" + strings.Join(texts, "\x00")))
	return h.Sum(nil)
}

func signature(key *[32]byte, purpose string, texts ...string) string {
	return publicid.Encoding.EncodeToString(mac(key, purpose, texts...)[:20])
}

func equal(a, b string) bool { return hmac.Equal([]byte(a), []byte(b)) }

// seal returns VALUE.EXPIRES.SIGNATURE. The value must have no dots, and expires is in Unix seconds. The signature also covers
// scope, such as a venue, which the result does not contain.
func seal(key *[32]byte, purpose, value string, expires int64, scope ...string) string {
	text := value + "." + strconv.FormatInt(expires, 10)
	return text + "." + signature(key, purpose, strings.Join(scope, "\x00"), text)
}

// unseal returns the sealed value, or "" if the text is forged or has expired. It accepts no other spelling of the expiry: wrong
// guesses of a code are counted by the text of its challenge, so each spelling would allow more guesses.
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

func RefreshToken(s *directory.GuestSecret, now time.Time, venue, holder string) string {
	return seal(&s.Signing, "refresh", holder, now.Add(refreshLife).Unix(), venue)
}

func RefreshedHolder(s *directory.GuestSecret, now time.Time, venue, token string) (holder string, ok bool) {
	ok = anyKey(s, now, func(key *[32]byte) bool {
		holder = unseal(key, now, "refresh", token, venue)
		return holder != ""
	})
	return holder, ok
}

// Link returns the token of a mailed link to a booking, an offer of a waiting list, or a [TurnID]. The signature covers the
// address, so the link stops working when that is corrected or erased.
func Link(key *[32]byte, id, email string) string {
	return id + "." + signature(key, "link", id, strings.ToLower(email))
}

// OrderSubject returns the email argument for a Link to a booking, so that a reissue of its tickets invalidates the link too.
func OrderSubject(email string, reissues uint32) string {
	if email == "" || reissues == 0 {
		return email
	}
	return email + "\x00" + strconv.FormatUint(uint64(reissues), 10)
}

func IsLink(s *directory.GuestSecret, now time.Time, link, id, email string) bool {
	return email != "" && anyKey(s, now, func(key *[32]byte) bool { return equal(link, Link(key, id, email)) })
}

// TurnID returns the id for a Link to a guest's admission. It contains the holder id and the address, because the waiting room
// forgets both when the admission ends.
func TurnID(ticket, holder, email string) string {
	return ticket + "-" + publicid.Encoding.EncodeToString([]byte(email)) + "-" + strings.TrimPrefix(holder, HolderPrefix)
}

func ParseTurnID(id string) (ticket, holder, email string, ok bool) {
	ticket, rest, _ := strings.Cut(id, "-")
	encoded, holder, ok := strings.Cut(rest, "-")
	address, err := publicid.Encoding.DecodeString(encoded)
	return ticket, HolderPrefix + holder, string(address), ok && err == nil
}

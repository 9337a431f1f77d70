package access

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"hash"
	"maps"
	"strings"
	"sync"
	"sync/atomic"
	"time"
	"unicode/utf8"

	"github.com/golang-jwt/jwt/v5"

	"github.com/usherhq/usher/raftfsm/directory"
)

// In an on-sale most tokens are seen once or twice, so a cache does not help, and the JWT library takes longer than the seat
// claim itself. The fast path accepts tokens of the usual form, and leaves all others to the library. FuzzFastPath checks that
// the library accepts all that is accepted here.

// signer is a verified JWT header. All tokens of a shop have the same one, byte for byte.
type signer struct {
	keyID, signing string
	verifiers      sync.Pool
}

type verifier struct {
	mac       hash.Hash
	token     [MaxToken]byte
	payload   [MaxToken]byte
	sum       [sha256.Size]byte
	signature [(sha256.Size*8 + 5) / 6]byte // sum in base64
}

// signers is copied for each change, so that readers need no lock.
type signers struct {
	byHeader atomic.Pointer[map[string]*signer]
}

// signersKept bounds the memory for a shop that gives each token another header.
const signersKept = 256

func (s *signers) get(header string) *signer {
	if all := s.byHeader.Load(); all != nil {
		return (*all)[header]
	}
	return nil
}

// learn notes a verified token's header. Of two concurrent calls one may be lost, until the next token with that header.
func (s *signers) learn(token string, k *directory.Key) {
	header, _, _ := strings.Cut(token, ".")
	if known := s.get(header); known != nil && known.signing == k.Signing {
		return
	}
	all := map[string]*signer{}
	if old := s.byHeader.Load(); old != nil && len(*old) < signersKept {
		all = maps.Clone(*old)
	}
	learned := &signer{keyID: k.ID, signing: k.Signing}
	learned.verifiers.New = func() any { return &verifier{mac: hmac.New(sha256.New, []byte(learned.signing))} }
	all[strings.Clone(header)] = learned
	s.byHeader.Store(&all)
}

// verifyFast returns nil if verify must decide.
func (a *service) verifyFast(token string) *Identity {
	header, _, _ := strings.Cut(token, ".")
	s := a.signers.get(header)
	if s == nil || len(token) > MaxToken {
		return nil
	}
	ring, _ := a.currentKeys() // verify reports errors
	key := ring.byID[s.keyID]
	if key == nil || key.Signing != s.signing {
		return nil
	}

	// A bad signature gives an empty payload, which fails to parse.
	var parsed claims
	reader := payload{text: s.signedPayload(token, len(header))}
	exp, nbf, ok := reader.read(&parsed)
	now := a.now()
	if !ok || now.Before(nbf.Add(-clockSkew)) {
		return nil
	}
	parsed.ExpiresAt = &jwt.NumericDate{Time: exp}
	identity, _ := parsed.identity(ring, key, a.audience, now)
	return identity
}

// signedPayload returns "" if the signature is not valid.
func (s *signer) signedPayload(token string, headerLen int) string {
	v := s.verifiers.Get().(*verifier)
	defer s.verifiers.Put(v)
	text := append(v.token[:0], token...)

	dot := len(token) - len(v.signature) - 1
	if dot <= headerLen || text[dot] != '.' {
		return ""
	}
	v.mac.Reset()
	_, _ = v.mac.Write(text[:dot])
	base64.RawURLEncoding.Encode(v.signature[:], v.mac.Sum(v.sum[:0]))
	if !hmac.Equal(v.signature[:], text[dot+1:]) {
		return ""
	}
	n, err := base64.RawURLEncoding.Decode(v.payload[:], text[headerLen+1:dot])
	if err != nil {
		return ""
	}
	return string(v.payload[:n])
}

// payload reads the JSON that JWT libraries write for a buyer: a flat object of strings without escapes, lists of them, whole
// numbers, booleans and null. On anything else a method empties text, the remaining input, so that all further steps fail.
type payload struct{ text string }

func (p *payload) read(c *claims) (exp, nbf time.Time, ok bool) {
	if !utf8.ValidString(p.text) || !p.skip("{") {
		return exp, nbf, false
	}
	for more := true; more; more = p.skip(",") {
		name := p.string()
		p.need(":")
		switch name { // for a duplicate claim the last one wins, as in encoding/json
		case "sub":
			c.Subject = p.subject()
		case "events":
			c.Events = p.texts()
		case "venues":
			c.Venues = p.texts()
		case "channels":
			c.Channels = p.texts()
		case "tier":
			c.Tier = p.stringOr(c.Tier)
		case "origin":
			c.Origin = p.stringOr(c.Origin)
		case "usher_booking":
			c.Booking = p.stringOr(c.Booking)
		case "usher_email":
			c.Email = p.stringOr(c.Email)
		case "exp":
			exp = p.time()
		case "nbf":
			nbf = p.time()
		case "iat":
			p.time()
		case "iss", "jti":
			p.stringOr("")
		case "aud":
			c.Audience = p.texts()
		default:
			p.skipUnknown(name)
		}
	}
	return exp, nbf, p.skip("}") && p.text == "" && !exp.IsZero()
}

func (p *payload) skipUnknown(name string) {
	switch {
	case strings.ContainsFunc(name, isUpperOrNonASCII):
		p.text = "" // encoding/json ignores case, so it may take this for a known claim
	case p.skip("true") || p.skip("false"):
	case p.atDigit():
		p.digits()
	default:
		p.texts()
	}
}

func isUpperOrNonASCII(c rune) bool {
	isUpper := 'A' <= c && c <= 'Z'
	return isUpper || c >= utf8.RuneSelf
}

func (p *payload) skip(token string) (found bool) {
	p.skipSpaces()
	p.text, found = strings.CutPrefix(p.text, token)
	return found
}

func (p *payload) skipSpaces() {
	for p.text != "" && p.text[0] == ' ' {
		p.text = p.text[1:]
	}
}

func (p *payload) need(token string) {
	if !p.skip(token) {
		p.text = ""
	}
}

func (p *payload) string() string {
	p.need(`"`)
	end := 0
	for end < len(p.text) && isPlainInString(p.text[end]) {
		end++
	}
	if end == len(p.text) || p.text[end] != '"' {
		p.text = ""
		return ""
	}
	s := p.text[:end]
	p.text = p.text[end+1:]
	return s
}

func isPlainInString(c byte) bool { return c >= ' ' && c != '"' && c != '\\' }

// stringOr returns old for null, as encoding/json does.
func (p *payload) stringOr(old string) string {
	if p.skip("null") {
		return old
	}
	return p.string()
}

func (p *payload) subject() subject {
	if p.atDigit() {
		return subject(p.digits())
	}
	return subject(p.string())
}

func (p *payload) texts() texts {
	if !p.skip("[") {
		if p.skip("null") {
			return nil
		}
		return texts{p.string()}
	}
	list := texts{}
	if p.skip("]") {
		return list
	}
	for more := true; more; more = p.skip(",") {
		list = append(list, p.string())
	}
	p.need("]")
	return list
}

func (p *payload) atDigit() bool {
	p.skipSpaces()
	return p.text != "" && isDigit(p.text[0])
}

func isDigit(c byte) bool { return '0' <= c && c <= '9' }

func (p *payload) digits() string {
	p.skipSpaces()
	end := 0
	for end < len(p.text) && isDigit(p.text[end]) {
		end++
	}
	s := p.text[:end]
	p.text = p.text[end:]
	hasLeadingZero := end > 1 && s[0] == '0' // invalid JSON
	if end == 0 || hasLeadingZero {
		p.text = ""
	}
	return s
}

// time reads unix seconds of at most 15 digits, which the library's float64 holds exactly.
func (p *payload) time() time.Time {
	digits := p.digits()
	if len(digits) > 15 {
		p.text = ""
	}
	var seconds int64
	for i := range len(digits) {
		seconds = 10*seconds + int64(digits[i]-'0')
	}
	return time.Unix(seconds, 0).Truncate(jwt.TimePrecision)
}

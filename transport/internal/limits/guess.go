package limits

import (
	"hash/maphash"
	"strconv"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
)

// Guess counts a buyer's n voucher codes or channel keys before they are checked, so that guesses sent together cannot exceed the
// limit. The caller must then call decided, which gives the tokens back unless wrong is true. There is no limit per event or per
// code, because one guesser would then lock out all buyers.
func (l *Limiter) Guess(c engine.Caller, n int) (decided func(wrong bool), err error) {
	if n == 0 || !l.Limits(c) || c.Identity.Role != access.Buyer {
		return func(bool) {}, nil
	}

	tokens, err := l.take(c, HolderGuesses, AddressGuesses)
	if err != nil {
		return nil, err
	}
	rest, err := l.Guess(c, n-1)
	if err != nil {
		l.giveBack(tokens)
		return nil, err
	}
	return func(wrong bool) {
		rest(wrong)
		if !wrong {
			l.giveBack(tokens)
		}
	}, nil
}

// Code counts a confirmation code before it is checked, for every caller. Call refund if it was right. Only the client that has
// asked for the code knows the challenge, so nobody else can use up its tries.
func (l *Limiter) Code(c engine.Caller, challenge string) (refund func(), err error) {
	if l == nil {
		return func() {}, nil
	}

	// The challenge gets a bucket by posing as a buyer. It is hashed because rejected callers are logged.
	hash := strconv.FormatUint(maphash.String(l.seed, challenge), 36)
	c.Identity = &access.Identity{Role: access.Buyer, Name: "challenge", Holder: hash}
	s, err := l.take(c, ChallengeCodes, AddressCodes)
	return func() { l.giveBack(s) }, err
}

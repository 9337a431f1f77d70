package limits

import (
	"hash/maphash"
	"strconv"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
)

// This file rate-limits the guessing of secrets: voucher codes, the keys that unlock a sales channel such as a presale, and mailed
// confirmation codes. Each attempt takes a token from the caller's bucket and from the bucket of their address. The tokens are given back
// if the secret was right.

// Guess counts a request with n voucher codes or channel keys. It counts them before they are checked, so that guesses sent together
// cannot exceed the limit. The caller must then call decided. If wrong is false, the tokens are given back. Only buyers are limited.
// There is no limit per event or per code, because one guesser would then lock out all buyers.
func (l *Limiter) Guess(c engine.Caller, n int) (decided func(wrong bool), err error) {
	if n == 0 || !l.Limits(c) || c.Identity.Role != access.Buyer {
		return func(bool) {}, nil
	}

	// Count one guess here, and the remaining n-1 by recursion.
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

// Code counts a confirmation code before it is checked, for every caller. Call refund if it was right. The tries are counted per
// challenge, the string that identifies one request for a code. Only the client that has asked for the code knows the challenge, so
// nobody else can use up the tries.
func (l *Limiter) Code(c engine.Caller, challenge string) (refund func(), err error) {
	if l == nil {
		return func() {}, nil
	}

	// Count the challenge as if it were a buyer, so that it gets its own bucket. It is hashed because rejected callers are logged.
	hash := strconv.FormatUint(maphash.String(l.seed, challenge), 36)
	c.Identity = &access.Identity{Role: access.Buyer, Name: "challenge", Holder: hash}
	s, err := l.take(c, ChallengeCodes, AddressCodes)
	return func() { l.giveBack(s) }, err
}

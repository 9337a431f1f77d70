package limits

import (
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
)

// Guess counts a request with n voucher codes or channel keys, before they are checked, so that guesses sent together
// cannot pass the limit. The caller must call decided with whether they may have been wrong: only then do they count.
//
// Nothing is counted for the event or for the code, because one guesser would then lock out all buyers.
func (l *Limiter) Guess(c engine.Caller, n int) (decided func(wrong bool), err error) {
	if n == 0 || !l.Limits(c) || c.Identity.Role != access.Buyer {
		return func(bool) {}, nil
	}
	s, err := l.take(c, HolderGuesses, AddressGuesses)
	if err != nil {
		return nil, err
	}
	rest, err := l.Guess(c, n-1)
	if err != nil {
		l.giveBack(s)
		return nil, err
	}
	return func(wrong bool) {
		if rest(wrong); !wrong {
			l.giveBack(s)
		}
	}, nil
}

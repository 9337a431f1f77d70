package guests

import (
	"context"
	"errors"
	"time"

	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/mail"
	"github.com/usherhq/usher/raftfsm/directory"
)

var ErrRefreshToken = errors.New("the refresh_token is invalid, has expired, or is for another venue")

// Returning verifies a refresh token, and catches up before it returns ErrRefreshToken. The address may be empty.
func Returning(ctx context.Context, set *replicas.Set, now time.Time, venue, text string) (holder, address string, _ error) {
	refreshToken, address, wellFormed := CutAddress(text)
	_, err := Verify(ctx, set, ErrRefreshToken, func(s *directory.GuestSecret) (ok bool) {
		holder, ok = RefreshedHolder(s, now, venue, refreshToken)
		if !ok || !wellFormed {
			return false
		}
		// The address is not signed, but it must be the one from which the holder id is derived.
		return address == "" || holder == ConfirmedHolder(s, venue, mail.Mailbox(address))
	})
	return holder, address, err
}

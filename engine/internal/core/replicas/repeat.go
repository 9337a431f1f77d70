package replicas

import "context"

type repeatKey struct{}

// WithRepeat marks the attempt of a request whose earlier attempt has taken effect.
func WithRepeat(ctx context.Context) context.Context {
	return context.WithValue(ctx, repeatKey{}, true)
}

// IsRepeat reports whether the request has already taken effect. A write whose commands have no idempotency key must then propose
// none, or it would undo what other requests have done since.
func IsRepeat(ctx context.Context) bool { return ctx.Value(repeatKey{}) != nil }

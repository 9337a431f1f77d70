package access

import "context"

// The two ways to verify a token, which tests compare.

func VerifyFast(a *Access, token string) *Identity { return serviceOf(a).verifyFast(token) }

func VerifyLibrary(a *Access, ctx context.Context, token string) (*Identity, error) {
	return serviceOf(a).verify(ctx, token)
}

package access

import "context"

// The two ways to verify a token, which tests compare.

func VerifyFast(a *Access, token string) *Identity { return a.impl.(*service).verifyFast(token) }

func VerifyLibrary(a *Access, ctx context.Context, token string) (*Identity, error) {
	return a.impl.(*service).verify(ctx, token)
}

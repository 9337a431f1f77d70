package access

// The two ways to verify a token, which tests compare.
var (
	VerifyFast    = (*Access).verifyFast
	VerifyLibrary = (*Access).verify
)

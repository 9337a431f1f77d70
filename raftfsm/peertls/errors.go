package peertls

import "errors"

// The errors for an invalid certificate, whether this node's or a peer's.
var (
	ErrPeerName  = errors.New("the certificate does not name the node")
	ErrUntrusted = errors.New("the certificate is not signed by the CA")
	ErrExpired   = errors.New("the certificate has expired")
	ErrNotYet    = errors.New("the certificate is not valid yet")
	ErrUsage     = errors.New("the certificate is not for this use")
	ErrKey       = errors.New("the private key does not match the certificate")
	ErrExists    = errors.New("the file exists")
)

package peertls

import "time"

// Life is how long the certificate in use is valid: until the earlier of both times.
type Life struct {
	NotAfter   time.Time // of the node's certificate
	CANotAfter time.Time // of the CA's certificate, or of an intermediate one that expires earlier
}

// Life returns when the certificates in use expire. It checks the files first, if a check is due.
func (s *Security) Life() Life {
	m := s.current()
	return Life{NotAfter: m.leaf.NotAfter, CANotAfter: m.caEnd}
}

package raftfsm

import (
	"time"
)

// Certificate is the validity of the TLS certificate that a node shows to other nodes, as reported by that node.
type Certificate struct {
	NotAfter   time.Time `json:"not_after"`
	CANotAfter time.Time `json:"ca_not_after"` // after this, a new certificate from the same CA does not help
	// State follows the earlier of the two expiry times, as of the request.
	State CertificateState `json:"state"`
}

// CertificateState says how urgently a certificate must be renewed.
type CertificateState string

// The states in the order in which a certificate passes through them.
const (
	CertificateGood    CertificateState = "good"
	CertificateSoon    CertificateState = "ends_soon" // in 14 days or less: renew it
	CertificateNow     CertificateState = "ends_now"  // in 2 days or less
	CertificateExpired CertificateState = "expired"   // open connections continue, but a restarted node cannot connect
)

const (
	renewSoon = 14 * 24 * time.Hour
	renewNow  = 2 * 24 * time.Hour
)

func certificateState(end, now time.Time) CertificateState {
	switch left := end.Sub(now); {
	case left <= 0:
		return CertificateExpired
	case left <= renewNow:
		return CertificateNow
	case left <= renewSoon:
		return CertificateSoon
	}
	return CertificateGood
}

// End returns the earlier of the two expiry times.
func (c *Certificate) End() time.Time {
	if c.CANotAfter.Before(c.NotAfter) {
		return c.CANotAfter
	}
	return c.NotAfter
}

// AsOf returns a copy whose State is computed for the time now. It returns nil if c is nil.
func (c *Certificate) AsOf(now time.Time) *Certificate {
	if c == nil {
		return nil
	}
	return &Certificate{NotAfter: c.NotAfter, CANotAfter: c.CANotAfter, State: certificateState(c.End(), now)}
}

// Problem returns what an operator has to do, as a text for Node.Warnings, or "" if there is nothing to do.
func (c *Certificate) Problem() string {
	if c == nil || c.State == CertificateGood {
		return ""
	}
	what := "This node's peer certificate"
	then := "Renew it."
	if !c.CANotAfter.After(c.NotAfter) {
		what = "The CA of this node's peer certificate"
		then = "Replace the CA: a new certificate from the same CA would expire with it."
	}
	end := c.End().UTC().Format(time.RFC3339)
	if c.State == CertificateExpired {
		return what + " expired on " + end + ": after a restart or a lost connection, no other node accepts this node. " + then
	}
	return what + " expires on " + end + ". " + then
}

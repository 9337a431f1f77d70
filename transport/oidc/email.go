package oidc

import (
	"errors"
	"slices"
	"strconv"
	"strings"
)

// This file decides whether the e-mail address that an identity provider reports can be trusted to give a person a role. Claims,
// here, are the fields that the provider states about the person.

const googleIssuer = "https://accounts.google.com"

var errUnverified = errors.New("has an e-mail address that the identity provider does not mark as verified")

// emailMarks are the claims that say whether the address is verified. Microsoft Entra sends only xms_edov, and only on request.
var emailMarks = []string{"email_verified", "xms_edov"}

// marksEmail reports whether some claim marks the address as verified (if verified is true) or as unverified (if it is false). A
// provider may do neither.
func (c claims) marksEmail(verified bool) bool {
	return slices.ContainsFunc(emailMarks, func(name string) bool { return c[name] == verified || c[name] == strconv.FormatBool(verified) })
}

func (c claims) dropEmailMarks() {
	for _, name := range emailMarks {
		delete(c, name)
	}
}

// checkEmail returns an error unless the person's address may give them a role.
func (p *Provider) checkEmail(c claims) error {
	saysVerified := c.marksEmail(true)
	saysUnverified := c.marksEmail(false)
	if !saysVerified || saysUnverified {
		return errUnverified
	}
	// A private Google account can have any address, which stays marked as verified after its owner has lost the mailbox.
	_, domain, _ := strings.Cut(c.text("email"), "@")
	inWorkspace := c.text("hd") != "" // the hosted domain, which only the accounts of a Google Workspace have
	isGmail := domain == "gmail.com" || domain == "googlemail.com"
	if p.cfg.Issuer == googleIssuer && !inWorkspace && !isGmail {
		return errors.New("has an e-mail address of neither Gmail nor a Google Workspace, so Google cannot vouch for it")
	}
	return nil
}

// sameAddress ignores the case of ASCII letters only. With Unicode's rules, an address with a Kelvin sign would pass for one with a K.
func sameAddress(a, b string) bool {
	lower := func(r rune) rune {
		if 'A' <= r && r <= 'Z' {
			return r - 'A' + 'a'
		}
		return r
	}
	return strings.Map(lower, a) == strings.Map(lower, b)
}

package oidc

import (
	"errors"
	"slices"
	"strconv"
	"strings"
)

const googleIssuer = "https://accounts.google.com"

var errUnverified = errors.New("has an e-mail address that the identity provider does not mark as verified")

// emailMarks are the claims that say whether the address is verified. Microsoft Entra sends only xms_edov, and only on request.
var emailMarks = []string{"email_verified", "xms_edov"}

func (c claims) saysVerified() bool { return c.hasEmailMark(true) }

// saysUnverified is not the opposite of saysVerified: a provider may say neither, or both.
func (c claims) saysUnverified() bool { return c.hasEmailMark(false) }

func (c claims) hasEmailMark(value bool) bool {
	return slices.ContainsFunc(emailMarks, func(name string) bool { return c[name] == value || c[name] == strconv.FormatBool(value) })
}

func (c claims) dropEmailMarks() {
	for _, name := range emailMarks {
		delete(c, name)
	}
}

func (p *Provider) checkEmail(c claims) error {
	if !c.saysVerified() || c.saysUnverified() {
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

package oidc

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	gooidc "github.com/coreos/go-oidc/v3/oidc"
	"golang.org/x/oauth2"

	"github.com/usherhq/usher/engine/access"
)

func (p *Provider) personOf(subject string, c claims) (access.Person, error) {
	person := access.Person{Name: p.nameOf(subject, c), Subject: subject}
	own, err := p.groupsOf(c)
	if err != nil {
		p.cfg.Logger.Warn("usher: a person gets no role from the identity provider", "subject", subject, "why", err)
		return person, fmt.Errorf("%w: %s %w", access.ErrForbidden, person.Name, err)
	}

	// Unite the venues of the groups with the strongest role. No venues mean all venues.
	person.Role = slices.MaxFunc(own, func(a, b Group) int { return slices.Index(roles, a.Role) - slices.Index(roles, b.Role) }).Role
	for _, g := range own {
		if g.Role != person.Role {
			continue
		}
		if len(g.Venues) == 0 {
			person.Venues = nil
			break
		}
		person.Venues = append(person.Venues, g.Venues...)
	}
	slices.Sort(person.Venues)
	person.Venues = slices.Compact(person.Venues)
	return person, nil
}

// Group gives the members of one of the provider's groups a role. A person in several groups gets the strongest of their roles, for
// the venues of the groups with that role.
type Group struct {
	Name   string
	Role   access.Role
	Venues []string // empty: all
}

// ParseGroup parses "GROUP=ROLE" or "GROUP=ROLE:VENUE,VENUE". The group's name may have any characters, as an LDAP name does.
func ParseGroup(text string) (Group, error) {
	at := strings.LastIndexByte(text, '=')
	if at < 0 {
		return Group{}, errors.New("want GROUP=ROLE or GROUP=ROLE:VENUE,VENUE")
	}
	role, venues, limited := strings.Cut(text[at+1:], ":")
	g := Group{Name: strings.TrimSpace(text[:at]), Role: access.Role(strings.TrimSpace(role))}
	if limited {
		g.Venues = strings.Split(venues, ",")
	}
	return g, g.validate()
}

// roles are those that a person can have, from the weakest to the strongest.
var roles = access.RolesWith(access.ReadDoor)

func (g Group) validate() error {
	if g.Name == "" {
		return errors.New("the group has no name")
	}
	if !slices.Contains(roles, g.Role) {
		return fmt.Errorf("the role %q is not one of %s", g.Role, roles)
	}
	var invalid *access.FieldError
	if errors.As(access.Person{Name: "somebody", Role: g.Role, Venues: g.Venues}.Validate(), &invalid) {
		return errors.New(invalid.Field + " " + invalid.Problem)
	}
	return nil
}

// claims are what the provider says about a person.
type claims map[string]any

// at returns a claim, or nil. It tries the whole name before it follows dots into nested objects, because some providers use URLs
// as names.
func (c claims) at(name string) any {
	if value, ok := c[name]; ok {
		return value
	}
	outer, rest, _ := strings.Cut(name, ".")
	if inner, ok := c[outer].(map[string]any); ok {
		return claims(inner).at(rest)
	}
	return nil
}

func (c claims) text(name string) string {
	text, _ := c.at(name).(string)
	return strings.TrimSpace(text)
}

func (c claims) has(name, text string) bool {
	list, _ := c.at(name).([]any)
	return c.at(name) == any(text) || slices.Contains(list, any(text))
}

// complete adds the claims from the UserInfo endpoint that the ID token lacks.
func (c claims) complete(ctx context.Context, provider *gooidc.Provider, tokens *oauth2.Token, subject string) error {
	var more claims
	info, err := provider.UserInfo(ctx, oauth2.StaticTokenSource(tokens))
	if err == nil {
		err = info.Claims(&more)
	}
	if err != nil {
		return fmt.Errorf("the user's claims could not be read: %.300s", err.Error())
	}
	if info.Subject != subject {
		return fmt.Errorf("%w: the identity provider has described another user", access.ErrUnauthenticated)
	}

	// After the merge, one source's mark of verification must not vouch for a different address from the other.
	tokenHasStrayMark := c["email"] == nil && !c.saysUnverified() // a mark that says unverified is kept, to be safe
	if tokenHasStrayMark {
		c.dropEmailMarks()
	} else if !sameAddress(c.text("email"), more.text("email")) {
		more.dropEmailMarks()
	}
	for name, value := range more {
		if c[name] == nil {
			c[name] = value
		}
	}
	return nil
}

func (p *Provider) lacksClaims(c claims) bool {
	name, _ := p.nameIn(c)
	lacksGroups := c.at(p.cfg.GroupsClaim) == nil
	lacksVerification := p.cfg.GroupsClaim == "email" && !c.saysVerified()
	return lacksGroups || name == "" || lacksVerification
}

// nameIn prefers the e-mail address to the username, which is neither unique nor verified.
func (p *Provider) nameIn(c claims) (name string, trusted bool) {
	if p.cfg.NameClaim != "" {
		return c.text(p.cfg.NameClaim), true
	}
	if !c.saysUnverified() && c.text("email") != "" {
		return c.text("email"), true
	}
	return c.text("preferred_username"), false
}

const (
	maxName    = 64 // characters of a person's name. It also has at most twice as many bytes
	subjectEnd = 8  // characters of the subject that follow a username. Subjects often begin alike
)

// nameOf returns the name for the audit log. A username is not unique, so it gets the end of the subject, as in "ada (3f9c21b7)".
func (p *Provider) nameOf(subject string, c claims) string {
	text, trusted := p.nameIn(c)
	var suffix []rune
	if text != "" && !trusted {
		all := []rune(subject)
		end := all[max(len(all)-subjectEnd, 0):]
		suffix = []rune(" (" + string(end) + ")")
	}

	name := []rune(cmp.Or(text, subject))
	name = name[:min(len(name), maxName-len(suffix))]
	for len(string(name)+string(suffix)) > 2*maxName {
		name = name[:len(name)-1]
	}
	return string(name) + string(suffix)
}

// groupsOf returns the person's configured groups, or an error if there are none. The error's text continues a sentence that
// begins with the person's name, which is left out so that the error can be logged.
func (p *Provider) groupsOf(c claims) (own []Group, _ error) {
	claim := p.cfg.GroupsClaim
	if c.at(claim) == nil {
		if c.at("_claim_names."+claim) != nil {
			return nil, fmt.Errorf("has only a link in place of the claim %q, as Entra sends above 200 groups: ask an admin to use app roles", claim)
		}
		return nil, fmt.Errorf("has no claim %q from the identity provider: ask an admin to give you a group or role there, or to check which claim has them", claim)
	}

	// With the claim "email", a group's name is one person's address.
	if claim == "email" {
		if err := p.checkEmail(c); err != nil {
			return nil, err
		}
	}

	why := errors.New("is in no group that may use the console: ask an admin to add you to one")
	for _, g := range p.cfg.Groups {
		namesAddress := sameAddress(g.Name, c.text("email"))
		switch {
		case namesAddress && c.saysUnverified():
			// An unverified address gives no role, even if another claim, such as the username, repeats it.
			why = errUnverified
		case namesAddress && claim == "email":
			own = append(own, g)
		case c.has(claim, g.Name):
			own = append(own, g)
		}
	}
	if len(own) == 0 {
		return nil, why
	}
	return own, nil
}

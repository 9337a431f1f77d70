package commands

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/client"
	"github.com/usherhq/usher/engine/venue"
)

type venueShowCmd struct {
	venueArg
	client.ReadFlags
}

func (c *venueShowCmd) Run(ctx context.Context, t *cli.Term) error {
	return client.Show(ctx, t, c, client.Get(c.path("")), printVenueProfile)
}

func printVenueProfile(t *cli.Term, p *venue.Profile) {
	if *p == (venue.Profile{VenueID: p.VenueID}) {
		t.Line("Venue %s has no profile. Give it one with usher venue set.", p.VenueID)
		return
	}
	t.Line("Venue %s", p.VenueID)
	t.Field("name", p.Name)
	t.Field("address", strings.ReplaceAll(p.Address, "\n", ", "))
	t.Field("contact", p.ContactEmail)
	t.Field("terms", p.TermsURL)
	t.Field("privacy", p.PrivacyURL)
	t.Field("language", p.Language)
	if p.LogoSHA256 != "" {
		t.Field("logo", "sha256 "+p.LogoSHA256)
	}
}

type venueSetCmd struct {
	venueArg
	Name         *string  `env:"-" placeholder:"NAME" help:"The name that buyers see."`
	Address      []string `env:"-" sep:"none" placeholder:"LINE" help:"The postal address. Repeat it for each line."`
	ContactEmail *string  `env:"-" placeholder:"ADDRESS" help:"Where buyers' replies go."`
	TermsURL     *string  `env:"-" name:"terms-url" placeholder:"URL" help:"The terms of sale."`
	PrivacyURL   *string  `env:"-" name:"privacy-url" placeholder:"URL" help:"The privacy notice."`
	Language     *string  `env:"-" placeholder:"TAG" help:"The language of mail to buyers whose own is unknown, such as de."`
	Logo         *string  `env:"-" placeholder:"FILE" help:"A PNG or JPEG file of at most 60 KiB."`
	client.WriteFlags
}

func (c *venueSetCmd) Help() string {
	return `Only what you give is changed. An empty value, such as --logo "", removes it.`
}

// Run is idempotent.
func (c *venueSetCmd) Run(ctx context.Context, t *cli.Term) error {
	// Applying the flags to an empty profile tells whether any flag besides --logo is given.
	var profile venue.Profile
	hasDetails := c.applyTo(&profile)
	if !hasDetails && c.Logo == nil {
		return errors.New("nothing to change: give a flag such as --name or --logo")
	}
	if err := c.changeLogo(ctx, t); err != nil {
		return err
	}

	// The API replaces the whole profile, so start from the leader's latest version.
	latest := client.Get(c.path("?consistency=leader"))
	if !hasDetails {
		return client.Show(ctx, t, c, latest, printVenueProfile)
	}
	_, err := client.Send(ctx, c.ServerFlag, latest, &profile)
	if err == nil {
		c.applyTo(&profile)
		err = client.Show(ctx, t, c, client.Put(c.path(""), profile), printVenueProfile)
	}
	if err != nil && c.Logo != nil {
		return fmt.Errorf("the logo was changed, but then: %w", err)
	}
	return err
}

// applyTo copies the given flags other than --logo, and reports whether there are any.
func (c *venueSetCmd) applyTo(p *venue.Profile) (given bool) {
	if len(c.Address) > 0 {
		p.Address = strings.Join(c.Address, "\n")
		given = true
	}
	set := func(field, flag *string) {
		if flag != nil {
			*field = *flag
			given = true
		}
	}
	set(&p.Name, c.Name)
	set(&p.ContactEmail, c.ContactEmail)
	set(&p.TermsURL, c.TermsURL)
	set(&p.PrivacyURL, c.PrivacyURL)
	set(&p.Language, c.Language)
	return given
}

func (c *venueSetCmd) changeLogo(ctx context.Context, t *cli.Term) error {
	if c.Logo == nil {
		return nil
	}
	r := client.Delete(c.path("/logo"))
	if *c.Logo != "" {
		file, err := cli.File(*c.Logo).Read(t)
		if err != nil {
			return err
		}
		r = client.Put(r.Path, file)
	}
	_, err := client.Send(ctx, c, r, nil)
	return err
}

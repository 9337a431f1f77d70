package server

import (
	"cmp"
	"errors"
	"fmt"
	"strings"

	"github.com/usherhq/usher/transport"
)

// PeopleFlags configure bot protection.
type PeopleFlags struct {
	CheckPeople     []string `placeholder:"join,hold" help:"Bot protection: require a challenge before buyers join queues, hold seats, or both. The challenge is a proof of work in the browser, or the one that --check-url verifies."`
	CheckURL        string   `name:"check-url" placeholder:"URL" help:"The verification endpoint of Turnstile, hCaptcha, reCAPTCHA or a compatible service."`
	CheckName       string   `placeholder:"NAME" help:"Name of that service for pages, such as turnstile."`
	CheckSiteKey    string   `placeholder:"KEY" help:"Its public key, for pages."`
	CheckSecretFile string   `placeholder:"FILE" help:"File with its secret."`
	CheckMinScore   *float64 `placeholder:"0.5" help:"The lowest score that passes, from 0 for a bot to 1 for a person, if the service sends one (0.5)."`
	CheckAction     string   `placeholder:"NAME" help:"The action that its widget must have been given, if the service reports one. Default: any."`
	CheckHostname   []string `placeholder:"HOST" help:"A host whose pages may show its widget, such as shop.example. Repeatable. Default: any."`
}

func (f *PeopleFlags) People(secrets *Secrets) (check transport.PeopleCheck, err error) {
	for _, given := range f.CheckPeople {
		switch strings.ToLower(strings.TrimSpace(given)) {
		case "join":
			check.Join = true
		case "hold":
			check.Hold = true
		default:
			return check, fmt.Errorf("--check-people %s: want join, hold or both", given)
		}
	}

	serviceFlags := f.CheckURL + f.CheckName + f.CheckSiteKey + f.CheckSecretFile + f.CheckAction + strings.Join(f.CheckHostname, "")
	switch {
	case serviceFlags == "" && f.CheckMinScore == nil:
		return check, nil
	case !check.Join && !check.Hold:
		return check, errors.New("--check-url needs --check-people, which says which actions are protected")
	case f.CheckURL == "" || f.CheckSecretFile == "":
		return check, errors.New("--check-url and --check-secret-file need each other")
	}
	check.Verifier = transport.Verifier{URL: f.CheckURL, Name: f.CheckName, SiteKey: f.CheckSiteKey, Action: f.CheckAction}
	if score := f.CheckMinScore; score != nil {
		if !(*score >= 0 && *score <= 1) { // this form also rejects NaN
			return check, fmt.Errorf("--check-min-score %g: want a number from 0 to 1", *score)
		}
		check.Verifier.MinScore = cmp.Or(*score, -1) // -1 accepts any score; 0 would select the default
	}
	for _, given := range f.CheckHostname {
		host := strings.TrimSpace(given)
		if host == "" || strings.ContainsAny(host, "/:*") {
			return check, fmt.Errorf("--check-hostname %s: want a host without scheme, port or wildcard, such as shop.example", given)
		}
		check.Verifier.Hostnames = append(check.Verifier.Hostnames, host)
	}

	check.Verifier.Secret, err = secrets.current("--check-secret-file", f.CheckSecretFile)
	if err != nil {
		return check, err
	}
	return check, nil
}

package transport

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/url"
	"slices"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/backend"
	"github.com/usherhq/usher/transport/internal/botcheck"
)

// CheckHeader is the header in which a client sends the solution to a challenge.
const CheckHeader = botcheck.Header // "Usher-Check"

// PeopleCheck configures bot protection for joining a queue and holding seats. The buyer's browser either does a proof of work, or
// passes a verification service chosen by the operator.
//
// Callers with a shop's API key are exempt. If the application authenticates callers itself (Config.Callers), callers to whom it gives
// full access are exempt too.
type PeopleCheck struct {
	// Join and Hold select the operations that require a challenge.
	Join, Hold bool
	// Verifier is the verification service. Without one, browsers do a proof of work.
	Verifier Verifier
}

// Verifier is a service such as Turnstile, hCaptcha or reCAPTCHA. While it is unreachable or rejects the keys, browsers
// do a proof of work instead.
type Verifier struct {
	// URL is the service's verification endpoint. It receives a form with secret, response and remoteip, and returns
	// {"success":true}.
	URL string
	// Name and SiteKey are sent to the buyer's page, which shows the service's widget.
	Name, SiteKey string
	// Secret returns the shop's secret for the service. It is called for each verification.
	Secret func() string

	// The remaining fields are compared with the response, if the service sends such a field.

	// MinScore is the lowest score that passes, from 0 for a bot to 1 for a person. 0 means 0.5, and a negative value
	// lets every score pass. hCaptcha reports a risk instead, so 1 minus its score counts if Name or URL contains "hcaptcha".
	MinScore float64
	// Action is the action that the widget must have been given; "" allows any. It is sent to the buyer's page.
	Action string
	// Hostnames are those of the pages that may show the widget; empty allows any.
	Hostnames []string
}

func (p PeopleCheck) validate() error {
	v := p.Verifier
	if v.URL != "" {
		if !isWebURL(v.URL) {
			return fmt.Errorf("transport: Config.People.Verifier.URL is not an address such as https://verifier.example/siteverify: %q", v.URL)
		}
		if !(v.MinScore <= 1) { // true for NaN too
			return fmt.Errorf("transport: Config.People.Verifier.MinScore is %g, but scores end at 1", v.MinScore)
		}
		if v.Secret == nil {
			return errors.New("transport: Config.People.Verifier.Secret is missing")
		}
	}
	return nil
}

func isWebURL(text string) bool {
	u, err := url.Parse(text)
	if err != nil || u.Host == "" {
		return false
	}
	return u.Scheme == "https" || u.Scheme == "http"
}

// newBotChecker registers the checker's metric even if bot protection is disabled.
func newBotChecker(cfg *Config, b *backend.Backend, log *slog.Logger) (*botcheck.Checker, error) {
	people := cfg.People
	exempt := map[botcheck.Action]bool{botcheck.Join: !people.Join, botcheck.Hold: !people.Hold}
	challenged := slices.DeleteFunc(slices.Clone(botcheck.Actions), func(action botcheck.Action) bool { return exempt[action] })

	var verifier *botcheck.Verifier
	if v := people.Verifier; v.URL != "" {
		verifier = &botcheck.Verifier{
			Name: v.Name, URL: v.URL, SiteKey: v.SiteKey, Secret: v.Secret, Log: log,
			MinScore: v.MinScore, Action: v.Action, Hostnames: v.Hostnames,
		}
	}

	secrets := func(ctx context.Context, eventID, purpose string) ([32]byte, bool, error) {
		if _, err := b.Published(ctx, eventID); errors.Is(err, engine.ErrUnknownEvent) {
			return [32]byte{}, false, nil // a challenge would tell that an unpublished event exists
		}
		return b.Keys.EventSecret(ctx, eventID, purpose)
	}
	return botcheck.New(challenged, cfg.Callers != nil, secrets, verifier, cfg.Registerer)
}

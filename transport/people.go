package transport

import (
	"errors"
	"fmt"
	"log/slog"
	"net/url"
	"slices"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/people"
)

// CheckHeader is the header in which a client sends the answer to a check.
const CheckHeader = people.Header // "Usher-Check"

// PeopleCheck makes buyers prove that they are no program before they join a queue or hold seats. Their browsers do some
// work for that, or a service that the operator names decides. Callers with a shop's key are not asked, and with
// Config.Callers neither are those without an Identity. It needs the engine of [View].
type PeopleCheck struct {
	// Join and Hold say for what callers are asked.
	Join, Hold bool
	// Verifier is the service. Without one, browsers work.
	Verifier Verifier
}

// Verifier is a service such as Turnstile, hCaptcha or reCAPTCHA. While it does not answer, browsers work instead.
type Verifier struct {
	// URL is where the service checks answers. It gets a form with secret, response and remoteip, and answers {"success":true}.
	URL string
	// Name and SiteKey are told to the buyer's page, which shows the service's widget.
	Name, SiteKey string
	// Secret returns what proves to the service that the shop asks. It is called for each answer.
	Secret func() string
}

func (p PeopleCheck) validate(hasKeys bool) error {
	v := p.Verifier
	if v.URL != "" {
		u, err := url.Parse(v.URL)
		if err != nil || u.Host == "" || u.Scheme != "https" && u.Scheme != "http" {
			return fmt.Errorf("transport: Config.People.Verifier.URL is not an address such as https://verifier.example/siteverify: %q", v.URL)
		}
		if v.Secret == nil {
			return errors.New("transport: Config.People.Verifier.Secret is missing")
		}
	}
	if !hasKeys && (p.Join || p.Hold) {
		return errors.New("transport: Config.People needs an engine that View has made")
	}
	return nil
}

// newPeople returns what asks callers. Its metric exists also if nobody is asked.
func newPeople(cfg *Config, keys *access.Access, log *slog.Logger) (*people.Checker, error) {
	p := cfg.People
	asks := slices.DeleteFunc(slices.Clone(people.Actions), func(a people.Action) bool {
		return a == people.Join && !p.Join || a == people.Hold && !p.Hold
	})
	var v *people.Verifier
	if p.Verifier.URL != "" {
		v = &people.Verifier{Name: p.Verifier.Name, URL: p.Verifier.URL, SiteKey: p.Verifier.SiteKey, Secret: p.Verifier.Secret, Log: log}
	}
	return people.New(asks, cfg.Callers != nil, keys.EventSecret, v, cfg.Registerer)
}

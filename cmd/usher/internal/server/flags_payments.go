package server

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/payment/signed"
	"github.com/usherhq/usher/engine/payment/stripe"
)

const (
	methodSandbox  = "sandbox"
	methodExternal = "external"
	methodCash     = "cash"
	methodCard     = "card"
	methodStripe   = "stripe"
	maxStripeRate  = 10_000 // requests per second, the limit of stripe.Config.Rate
)

const (
	oneSecret       = 1
	oldAndNewSecret = 2 // during a rotation
)

// PaymentFlags take secrets only from files, because every user of the machine can see command lines.
type PaymentFlags struct {
	Payments                  []string      `placeholder:"NAME" help:"Payment methods, separated by commas: sandbox (charges nothing), external (the shop collects the payment), cash and card (at a counter), stripe. Default: cash, card, and sandbox for direct callers on this machine. If you name any, the others are off."`
	PaymentGrace              time.Duration `default:"30s" placeholder:"D" help:"How long a hold is kept after it expires while its payment is in progress (30s), at most 1h; 0: not at all."`
	StripeKeyFile             string        `placeholder:"FILE" help:"File with Stripe's secret key, sk_… or rk_…. It is read again when it changes, like all secret files."`
	StripePublishableKey      string        `placeholder:"KEY" help:"Stripe's publishable key, pk_…. With it, buyers pay by card on Usher's own page; without, in the sandbox."`
	StripeMethod              []string      `placeholder:"NAME" help:"Stripe's payment methods to accept besides cards, separated by commas: bancontact, eps, ideal, klarna, p24, paypal, twint. Activate them at Stripe first."`
	StripeWebhookSecretFile   string        `placeholder:"FILE" help:"File with Stripe's signing secret for the endpoint /v1/webhooks/stripe, whsec_…. Two lines while the secret is being rotated."`
	StripeRate                int           `placeholder:"N" help:"How many requests a second all nodes together send to Stripe, at most 10000. Give the same number on every node. Default: 80, or 20 with a test key."`
	StripeURL                 string        `name:"stripe-url" hidden:"" placeholder:"URL" help:"Address of Stripe's API; for tests."`
	ExternalWebhookSecretFile string        `placeholder:"FILE" help:"File with the secret that signs provider webhooks for the method external, whsec_…. Two lines while the secret is being rotated."`
	SandboxWebhookSecretFile  string        `placeholder:"FILE" help:"The same for the method sandbox."`
	Hook                      []string      `group:"Webhooks" secret:"" sep:"none" placeholder:"URL" help:"Webhook URL that booking changes are posted to, signed by Standard Webhooks. It must be https, or http on loopback. Repeatable. Give the same URLs on every node."`
	HookSecretFile            []string      `group:"Webhooks" sep:"none" placeholder:"FILE" help:"File with the secret that signs messages to a --hook, whsec_…. Give one file for each --hook in the same order, or one for all. Two lines while the secret is being rotated."`
	HookPrivate               bool          `group:"Webhooks" help:"Allow a --hook at a private address."`
	HookNews                  bool          `group:"Webhooks" help:"Also post event notifications: changes to events, and waiting-list offers."`
	HookImported              bool          `group:"Webhooks" help:"Also post bookings when they are imported from another system."`
	HookVenue                 []string      `group:"Webhooks" placeholder:"ID" help:"Post only the bookings and events of this venue to a --hook. Repeatable. Default: all venues."`
	WebhookNetwork            []string      `group:"Webhooks" placeholder:"CIDR" help:"Private network that the webhooks of venues may reach, such as 10.1.0.0/16. Repeatable. Default: only public addresses. See usher venue webhook."`
	PauseVenueWebhooks        bool          `group:"Webhooks" help:"Send nothing to the webhooks of venues. Use it for a copy that was restored from another server's backup."`
	HookSetAsideAfter         time.Duration `group:"Webhooks" default:"10m" placeholder:"D" help:"How long a message that the receiver refuses is retried before it is dead-lettered (10m); 0: forever. Later messages wait until then. See usher hooks."`
}

func (f *PaymentFlags) Fill(cfg *engine.Config, secrets *Secrets) (err error) {
	cfg.PaymentGrace = f.PaymentGrace
	if f.PaymentGrace == 0 {
		cfg.PaymentGrace = -1 // no grace; 0 would select the engine's default
	}
	if f.PaymentGrace < 0 {
		return fmt.Errorf("--payment-grace %v is negative", f.PaymentGrace)
	}
	cfg.Payments, err = f.providers(secrets)
	if err != nil {
		return err
	}
	cfg.LocalSandbox = len(f.Payments) == 0
	cfg.WebhookNetworks, err = networks("--webhook-network", f.WebhookNetwork, "that lets every organizer send requests to every private address")
	if err != nil {
		return err
	}
	cfg.PauseVenueWebhooks = f.PauseVenueWebhooks
	cfg.Hooks, err = f.hooks(secrets)
	return err
}

func (f *PaymentFlags) providers(secrets *Secrets) (map[string]payment.Provider, error) {
	names := f.Payments
	if len(names) == 0 {
		names = []string{methodSandbox, methodCash, methodCard}
	}

	rate := ""
	if f.StripeRate != 0 {
		rate = strconv.Itoa(f.StripeRate)
	}
	for _, option := range []struct{ flag, value, method string }{
		{"--stripe-key-file", f.StripeKeyFile, methodStripe},
		{"--stripe-webhook-secret-file", f.StripeWebhookSecretFile, methodStripe},
		{"--stripe-publishable-key", f.StripePublishableKey, methodStripe},
		{"--stripe-method", strings.Join(f.StripeMethod, ""), methodStripe},
		{"--stripe-rate", rate, methodStripe},
		{"--stripe-url", f.StripeURL, methodStripe},
		{"--external-webhook-secret-file", f.ExternalWebhookSecretFile, methodExternal},
		{"--sandbox-webhook-secret-file", f.SandboxWebhookSecretFile, methodSandbox},
	} {
		if option.value != "" && !slices.Contains(names, option.method) {
			return nil, fmt.Errorf("%s needs --payments %s", option.flag, option.method)
		}
	}

	all := make(map[string]payment.Provider)
	for _, name := range names {
		if _, twice := all[name]; twice {
			return nil, fmt.Errorf("--payments names %q twice", name)
		}
		p, err := f.provider(name, secrets)
		if err != nil {
			return nil, err
		}
		all[name] = p
	}
	return all, nil
}

func (f *PaymentFlags) provider(name string, secrets *Secrets) (payment.Provider, error) {
	switch name {
	case methodSandbox:
		p := payment.NewSandbox(0)
		return p, takeNotices(p, "--sandbox-webhook-secret-file", f.SandboxWebhookSecretFile, secrets)
	case methodExternal:
		p, err := payment.NewExternal()
		if err != nil {
			return nil, err
		}
		return p, takeNotices(p, "--external-webhook-secret-file", f.ExternalWebhookSecretFile, secrets)
	case methodCash, methodCard:
		return payment.NewCounter(name), nil
	case methodStripe:
		return f.stripe(secrets)
	}
	return nil, fmt.Errorf("--payments: %q is not %s, %s, %s, %s or %s", name, methodSandbox, methodExternal, methodCash, methodCard, methodStripe)
}

func takeNotices(p interface{ TakeNotices(...signed.Secret) error }, flag, path string, secrets *Secrets) error {
	if path == "" {
		return nil
	}
	use := func(lines []string, _ *engine.Engine) error {
		all, err := webhookSecrets(flag, path, lines)
		if err != nil {
			return err
		}
		return p.TakeNotices(all...)
	}
	lines, err := secrets.read(flag, path, oldAndNewSecret, use)
	if err != nil {
		return err
	}
	return use(lines, nil)
}

func (f *PaymentFlags) stripe(secrets *Secrets) (payment.Provider, error) {
	if f.StripeKeyFile == "" {
		return nil, errors.New("--payments stripe needs --stripe-key-file")
	}

	// The functions that reload the secrets use p, which is assigned before any file is polled.
	var p *stripe.Provider
	keys, err := secrets.read("--stripe-key-file", f.StripeKeyFile, oneSecret, func(lines []string, _ *engine.Engine) error {
		return inFile("--stripe-key-file", f.StripeKeyFile, p.UseAPIKey(lines[0]))
	})
	if err != nil {
		return nil, err
	}
	if f.StripeRate < 0 || f.StripeRate > maxStripeRate {
		return nil, fmt.Errorf("--stripe-rate %d is not between 1 and %d", f.StripeRate, maxStripeRate)
	}
	cfg := stripe.Config{APIKey: keys[0], BaseURL: f.StripeURL, Rate: f.StripeRate}
	cfg.Methods, err = stripeMethods(f.StripeMethod)
	if err != nil {
		return nil, err
	}
	if f.StripeWebhookSecretFile != "" {
		const flag = "--stripe-webhook-secret-file"
		cfg.WebhookSecrets, err = secrets.read(flag, f.StripeWebhookSecretFile, oldAndNewSecret, func(lines []string, _ *engine.Engine) error {
			return inFile(flag, f.StripeWebhookSecretFile, p.TakeNotices(lines...))
		})
		if err != nil {
			return nil, err
		}
	}
	p, err = stripe.New(cfg)
	if err != nil {
		return nil, fmt.Errorf("--payments stripe: %w", err)
	}
	return p, nil
}

func stripeMethods(names []string) ([]string, error) {
	types, err := stripe.ParseMethods(names)
	if err != nil {
		return nil, fmt.Errorf("--stripe-method: %w", err)
	}
	return types, nil
}

func inFile(flag, path string, err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("%s: %s: %s", flag, path, strings.TrimPrefix(err.Error(), "stripe: "))
}

func (f *PaymentFlags) hooks(secrets *Secrets) ([]engine.Hook, error) {
	urls := cli.URLList(f.Hook)
	files := cli.PathList(f.HookSecretFile)
	oneForEach := len(files) == len(urls)
	oneForAll := len(files) == 1 && len(urls) > 0
	if !oneForEach && !oneForAll {
		return nil, fmt.Errorf("--hook and --hook-secret-file do not match (%d and %d): give one file for each --hook, or one for all", len(urls), len(files))
	}
	for _, option := range []struct {
		flag string
		set  bool
	}{{"--hook-private", f.HookPrivate}, {"--hook-news", f.HookNews}, {"--hook-imported", f.HookImported}, {"--hook-venue", len(f.HookVenue) > 0}} {
		if option.set && len(urls) == 0 {
			return nil, fmt.Errorf("%s needs --hook", option.flag)
		}
	}
	if f.HookSetAsideAfter < 0 {
		return nil, fmt.Errorf("--hook-set-aside-after %v is negative", f.HookSetAsideAfter)
	}

	secretsByFile := make(map[string][]signed.Secret)
	var all []engine.Hook
	for i, u := range urls {
		if j := slices.Index(urls[:i], u); j >= 0 {
			return nil, fmt.Errorf("--hook number %d has the same URL as number %d", i+1, j+1)
		}
		path := secretFileOf(i, files)
		if secretsByFile[path] == nil {
			var err error
			secretsByFile[path], err = hookSecrets(path, urlsOf(path, urls, files), secrets)
			if err != nil {
				return nil, err
			}
		}
		h := engine.Hook{URL: u, Secrets: secretsByFile[path], Private: f.HookPrivate, SetAsideAfter: f.HookSetAsideAfter, News: f.HookNews, Imported: f.HookImported, Venues: f.HookVenue}
		if f.HookSetAsideAfter == 0 {
			h.SetAsideAfter = -1 // retry forever; 0 would select the engine's default
		}
		if err := h.Check(); err != nil {
			return nil, fmt.Errorf("--hook number %d: %w", i+1, err)
		}
		all = append(all, h)
	}
	return all, nil
}

func secretFileOf(hook int, files []string) string { return files[min(hook, len(files)-1)] }

func urlsOf(path string, urls, files []string) (all []string) {
	for i, u := range urls {
		if secretFileOf(i, files) == path {
			all = append(all, u)
		}
	}
	return all
}

func hookSecrets(path string, urls []string, secrets *Secrets) ([]signed.Secret, error) {
	const flag = "--hook-secret-file"
	lines, err := secrets.read(flag, path, oldAndNewSecret, func(lines []string, e *engine.Engine) error {
		all, err := webhookSecrets(flag, path, lines)
		if err != nil {
			return err
		}
		for _, u := range urls {
			if err := e.ReplaceHookSecrets(u, all...); err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	return webhookSecrets(flag, path, lines)
}

func webhookSecrets(flag, path string, lines []string) (secrets []signed.Secret, err error) {
	secrets = make([]signed.Secret, len(lines))
	for i, line := range lines {
		secrets[i], err = signed.ParseSecret(line)
		if err != nil {
			return nil, fmt.Errorf("%s %s, secret %d: %s", flag, path, i+1, strings.TrimPrefix(err.Error(), "signed: "))
		}
	}
	return secrets, nil
}

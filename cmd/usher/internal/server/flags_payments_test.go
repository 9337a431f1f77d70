package server

import (
	"bytes"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/payment"
)

// secretFile writes a file of secrets with the given mode.
func secretFile(t *testing.T, mode os.FileMode, lines ...string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "secret")
	if err := os.WriteFile(path, []byte(strings.Join(lines, "\n")+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := os.Chmod(path, mode); err != nil {
		t.Fatal(err)
	}
	return path
}

var (
	oldSecret  = "whsec_" + strings.Repeat("b2xk", 8)
	nextSecret = "whsec_" + strings.Repeat("bmV4", 8)
)

func TestSlowStripeMethodIsRefused(t *testing.T) {
	f := PaymentFlags{Payments: []string{"stripe"}, StripeKeyFile: secretFile(t, 0o600, "sk_test_1234567890"), StripeMethod: []string{"ideal", "sepa_debit"}}
	_, atGateway := page("pk_test_1", f.StripeMethod)
	for _, err := range []error{f.Fill(&engine.Config{}, NewSecrets(slog.New(slog.DiscardHandler))), atGateway} {
		if err == nil || !strings.Contains(err.Error(), "--stripe-method: sepa_debit") {
			t.Error(err)
		}
	}
}

func TestPaymentFlags(t *testing.T) {
	var said bytes.Buffer
	log := slog.New(slog.NewTextHandler(&said, nil))
	one, two := secretFile(t, 0o600, oldSecret), secretFile(t, 0o640, "", nextSecret, oldSecret, "")
	key := secretFile(t, 0o600, "sk_test_1234567890")
	for _, c := range []struct {
		what    string
		flags   PaymentFlags
		methods string
		hooks   int
	}{
		{"nothing", PaymentFlags{}, "card cash sandbox", 0},
		{"external", PaymentFlags{Payments: []string{"external"}, ExternalWebhookSecretFile: two}, "external", 0},
		{"stripe alone", PaymentFlags{Payments: []string{"stripe"}, StripeKeyFile: key, StripeWebhookSecretFile: two, StripeURL: "http://127.0.0.1:1"}, "stripe", 0},
		{"all", PaymentFlags{Payments: []string{"stripe", "sandbox", "external"}, StripeKeyFile: key, SandboxWebhookSecretFile: one}, "external sandbox stripe", 0},
		{"hooks that share a secret", PaymentFlags{Hook: []string{"https://a.example", "http://127.0.0.1:1/x,y"}, HookSecretFile: []string{two}}, "card cash sandbox", 2},
		{"hooks of an environment variable", PaymentFlags{Hook: []string{"https://a.example\r\nhttps://b.example/x y\n\n"}, HookSecretFile: []string{one + "\n" + two}}, "card cash sandbox", 2},
		{"hooks with one each", PaymentFlags{Hook: []string{"https://a.example", "https://b.example"}, HookSecretFile: []string{one, two}, HookPrivate: true}, "card cash sandbox", 2},
	} {
		var cfg engine.Config
		if err := c.flags.Fill(&cfg, NewSecrets(log)); err != nil {
			t.Errorf("%s: %v", c.what, err)
			continue
		}
		if got := strings.Join(sortedMethods(cfg.Payments), " "); got != c.methods || len(cfg.Hooks) != c.hooks || cfg.PaymentGrace != -1 {
			t.Errorf("%s: methods %s, %d hooks, grace %v", c.what, got, len(cfg.Hooks), cfg.PaymentGrace)
		}
	}
	var cfg engine.Config
	flags := PaymentFlags{Hook: []string{"https://a.example", "https://b.example"}, HookSecretFile: []string{one, two}, PaymentGrace: time.Minute}
	if err := flags.Fill(&cfg, NewSecrets(log)); err != nil || len(cfg.Hooks[0].Secrets) != 1 || len(cfg.Hooks[1].Secrets) != 2 || cfg.PaymentGrace != time.Minute {
		t.Errorf("%d and %d secrets, grace %v, %v", len(cfg.Hooks[0].Secrets), len(cfg.Hooks[1].Secrets), cfg.PaymentGrace, err)
	}
	if after := cfg.Hooks[0].SetAsideAfter; after >= 0 {
		t.Errorf("--hook-set-aside-after 0 is %v, want forever", after)
	}
	flags.HookSetAsideAfter = time.Hour
	if err := flags.Fill(&cfg, NewSecrets(log)); err != nil || cfg.Hooks[1].SetAsideAfter != time.Hour {
		t.Errorf("--hook-set-aside-after 1h is %v, %v", cfg.Hooks[1].SetAsideAfter, err)
	}
	if said.Len() > 0 {
		t.Errorf("it complained: %s", said.String())
	}
}

func sortedMethods(m map[string]payment.Provider) (names []string) {
	for n := range m {
		names = append(names, n)
	}
	slices.Sort(names)
	return names
}

func TestPaymentFlagsRefuse(t *testing.T) {
	good, key := secretFile(t, 0o600, oldSecret), secretFile(t, 0o600, "sk_test_1234567890")
	hook := []string{"https://a.example"}
	for want, flags := range map[string]PaymentFlags{
		`--payments: "paypal" is not`:                  {Payments: []string{"paypal"}},
		`--payments names "sandbox" twice`:             {Payments: []string{"sandbox", "sandbox"}},
		"--payments stripe needs --stripe-key-file":    {Payments: []string{"stripe"}},
		"--stripe-key-file needs --payments stripe":    {StripeKeyFile: key},
		"--sandbox-webhook-secret-file needs":          {Payments: []string{"external"}, SandboxWebhookSecretFile: good},
		syscall.ENOENT.Error():                         {Payments: []string{"stripe"}, StripeKeyFile: key + "x"},
		"must begin with \"sk_\"":                      {Payments: []string{"stripe"}, StripeKeyFile: good},
		"must begin with \"whsec_\"":                   {SandboxWebhookSecretFile: key},
		"has 3 secrets":                                {SandboxWebhookSecretFile: secretFile(t, 0o600, oldSecret, nextSecret, oldSecret)},
		"has 0 secrets":                                {SandboxWebhookSecretFile: secretFile(t, 0o600, "")},
		"want one line":                                {Payments: []string{"stripe"}, StripeKeyFile: secretFile(t, 0o600, "sk_test_1", "sk_test_2")},
		"is a directory":                               {SandboxWebhookSecretFile: t.TempDir()},
		"more than 4096 bytes":                         {SandboxWebhookSecretFile: secretFile(t, 0o600, strings.Repeat("x", 5000))},
		"--hook-secret-file do not match (1 and 0)":    {Hook: hook},
		"--hook-secret-file do not match (0 and 1)":    {HookSecretFile: []string{good}},
		"--hook-secret-file do not match (3 and 2)":    {Hook: []string{"https://a", "https://b", "https://c"}, HookSecretFile: []string{good, good}},
		"--hook-private needs --hook":                  {HookPrivate: true},
		"--hook number 3 has the same URL as number 1": {Hook: []string{"https://a", "https://b", "https://a"}, HookSecretFile: []string{good}},
		"--hook number 1: http to shop.example":        {Hook: []string{"http://shop.example"}, HookSecretFile: []string{good}},
		"--payment-grace -1s is negative":              {PaymentGrace: -time.Second},
		"--hook-set-aside-after -1s is negative":       {HookSetAsideAfter: -time.Second},
		"--stripe-url needs --payments stripe":         {StripeURL: "http://127.0.0.1:1"},
		"--stripe-webhook-secret-file needs":           {StripeWebhookSecretFile: good},
		"--stripe-rate needs --payments stripe":        {StripeRate: 5},
		"--stripe-rate -1 is not between 1 and 10000":  {Payments: []string{"stripe"}, StripeKeyFile: key, StripeRate: -1},
		"--external-webhook-secret-file needs --pay":   {ExternalWebhookSecretFile: good},
	} {
		var cfg engine.Config
		err := flags.Fill(&cfg, NewSecrets(slog.New(slog.DiscardHandler)))
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want one that says %q", err, want)
		}
		if err != nil && (strings.Contains(err.Error(), "sk_test") || strings.Contains(err.Error(), oldSecret)) {
			t.Errorf("it tells the secret: %v", err)
		}
	}
}

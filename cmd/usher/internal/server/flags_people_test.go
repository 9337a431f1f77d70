package server

import (
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/usherhq/usher/transport"
)

func TestPeopleFlags(t *testing.T) {
	f := LimitFlags{Limit: []string{"holder-calls=50", "Address-Holds = OFF"}}
	l, err := f.Limits()
	if err != nil || l.HolderCalls != 50 || l.AddressHolds != -1 || !slices.Equal(f.LimitsOff(), []string{"address-holds"}) {
		t.Error(l, err, f.LimitsOff())
	}
	for _, wrong := range []string{"holder-calls", "holder-calls=", "holder-calls=0", "holder-calls=-1", "holder-calls=many", "calls=5"} {
		if _, err := (&LimitFlags{Limit: []string{wrong}}).Limits(); err == nil || !strings.Contains(err.Error(), "--limit "+wrong) {
			t.Errorf("%s: %v", wrong, err)
		}
	}
	file := filepath.Join(t.TempDir(), "secret")
	if err := os.WriteFile(file, []byte("s3cret\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	secrets := NewSecrets(slog.New(slog.DiscardHandler))
	p, err := (&PeopleFlags{CheckPeople: []string{"join", "Hold"}, CheckURL: "https://verifier.example", CheckSecretFile: file}).People(secrets)
	if err != nil || !p.Join || !p.Hold || p.Verifier.Secret() != "s3cret" {
		t.Error(p, err)
	}
	for _, wrong := range []PeopleFlags{{CheckPeople: []string{"buy"}}, {CheckURL: "https://verifier.example"}, {CheckPeople: []string{"hold"}, CheckURL: "https://verifier.example"}} {
		if _, err := wrong.People(secrets); err == nil {
			t.Errorf("%+v was taken", wrong)
		}
	}
}

func TestFlagsForTheVerdict(t *testing.T) {
	secret := filepath.Join(t.TempDir(), "secret")
	if err := os.WriteFile(secret, []byte("s3cret"), 0o600); err != nil {
		t.Fatal(err)
	}
	verifier := func(score float64, host string) (transport.Verifier, error) {
		f := PeopleFlags{CheckPeople: []string{"hold"}, CheckURL: "https://verifier.example", CheckSecretFile: secret, CheckMinScore: &score, CheckAction: "buy", CheckHostname: []string{host}}
		p, err := f.People(NewSecrets(slog.New(slog.DiscardHandler)))
		return p.Verifier, err
	}
	if v, err := verifier(0, " shop.example"); err != nil || v.MinScore >= 0 || v.Action != "buy" || !slices.Equal(v.Hostnames, []string{"shop.example"}) {
		t.Errorf("%+v, %v", v, err)
	}
	for flag, score := range map[string]float64{"--check-min-score": 50, "--check-hostname": 0.5} {
		if _, err := verifier(score, "https://shop.example"); err == nil || !strings.HasPrefix(err.Error(), flag) {
			t.Errorf("a wrong %s: %v", flag, err)
		}
	}
}

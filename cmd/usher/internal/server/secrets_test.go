package server

import (
	"log/slog"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/text/encoding/unicode"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/payment/signed"
	"github.com/usherhq/usher/raftfsm/testkit"
)

// watchedShop is an engine whose external provider has its secrets from a file that is watched.
type watchedShop struct {
	t       *testing.T
	path    string
	log     *testkit.Text
	engine  *engine.Engine
	shop    payment.Notifier
	secrets *Secrets
}

// newShop returns a shop whose file is read only by poll.
func newShop(t *testing.T, path string) *watchedShop {
	t.Helper()
	s := &watchedShop{t: t, path: path, log: &testkit.Text{}}
	s.secrets = NewSecrets(slog.New(slog.NewTextHandler(s.log, nil)))
	flags := PaymentFlags{Payments: []string{"external"}, ExternalWebhookSecretFile: path}
	var cfg engine.Config
	if err := flags.Fill(&cfg, s.secrets); err != nil {
		t.Fatal(err)
	}
	s.shop = cfg.Payments["external"].(payment.Notifier)
	s.engine = enginetest.Open(t)
	return s
}

// poll reads the file as often as it takes for a change to count, and a few times more.
func (s *watchedShop) poll() {
	for range 5 {
		for _, f := range s.secrets.files {
			s.secrets.poll(f, s.engine)
		}
	}
}

// watchShop returns a shop whose file is watched in the background.
func watchShop(t *testing.T, path string) *watchedShop {
	t.Helper()
	s := newShop(t, path)
	s.secrets.every = 5 * time.Millisecond
	ended := make(chan struct{})
	ctx := t.Context()
	go func() { defer close(ended); s.secrets.Watch(ctx, s.engine) }()
	t.Cleanup(func() { <-ended }) // t's context ends before
	return s
}

// takes reports whether a notice signed with a secret is believed.
func (s *watchedShop) takes(text string) bool {
	secret, err := signed.ParseSecret(text)
	if err != nil {
		s.t.Fatal(err)
	}
	body := []byte(`{"type":"payment.captured","hold_id":"hold_1","reference":"r1","amount":{"amount":1,"currency":"EUR"}}`)
	now := time.Now()
	_, err = s.shop.ReadNotice(signed.Sign([]signed.Secret{secret}, "msg_1", now, body), body, now)
	return err == nil
}

// takesOnly waits until exactly the old secret, the next one, or both are believed.
func (s *watchedShop) takesOnly(old, next bool) {
	s.t.Helper()
	enginetest.Eventually(s.t, "which secrets are believed", func() bool { return s.takes(oldSecret) == old && s.takes(nextSecret) == next })
}

func must(t *testing.T, errs ...error) {
	t.Helper()
	for _, err := range errs {
		if err != nil {
			t.Fatal(err)
		}
	}
}

// A secret is replaced in the ways in which people and programs change a file.
func TestNewSecretsAreUsed(t *testing.T) {
	t.Run("edited in place, over two lines", func(t *testing.T) {
		s := watchShop(t, secretFile(t, 0o600, oldSecret))
		s.takesOnly(true, false)
		must(t, os.WriteFile(s.path, []byte(oldSecret+"\r\n"+nextSecret), 0o600))
		s.takesOnly(true, true)
		must(t, os.WriteFile(s.path, []byte("\ufeff"+nextSecret+"\n\n"), 0o600))
		s.takesOnly(false, true)
	})
	t.Run("written by Windows PowerShell", func(t *testing.T) {
		s := watchShop(t, secretFile(t, 0o600, oldSecret))
		text, err := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(nextSecret + "\r\n")
		must(t, err, os.WriteFile(s.path, []byte(text), 0o600))
		s.takesOnly(false, true)
	})
	t.Run("renamed over", func(t *testing.T) {
		s := watchShop(t, secretFile(t, 0o600, oldSecret))
		next := secretFile(t, 0o600, nextSecret)
		// Windows refuses while a poll has the file open.
		enginetest.Eventually(t, "it is renamed", func() bool { return os.Rename(next, s.path) == nil })
		s.takesOnly(false, true)
	})
	t.Run("a volume of Kubernetes", func(t *testing.T) {
		if runtime.GOOS == "windows" {
			t.Skip("Windows cannot rename over a link to a directory")
		}
		// The file is a link to ..data/secret, and ..data a link to a directory, which the kubelet replaces at once.
		dir := t.TempDir()
		for version, text := range map[string]string{"..1": oldSecret, "..2": nextSecret} {
			must(t, os.Mkdir(filepath.Join(dir, version), 0o700), os.WriteFile(filepath.Join(dir, version, "secret"), []byte(text), 0o600))
		}
		must(t, os.Symlink("..1", filepath.Join(dir, "..data")), os.Symlink("..data/secret", filepath.Join(dir, "secret")))
		s := watchShop(t, filepath.Join(dir, "secret"))
		s.takesOnly(true, false)
		must(t, os.Symlink("..2", filepath.Join(dir, "..tmp")), os.Rename(filepath.Join(dir, "..tmp"), filepath.Join(dir, "..data")), os.RemoveAll(filepath.Join(dir, "..1")))
		s.takesOnly(false, true)
		enginetest.Eventually(t, "the log says so", func() bool { return strings.Contains(s.log.String(), "a secret was replaced") })
	})
}

// While a file cannot be used, its old secret goes on, the log has the cause once, and the engine has a warning.
func TestUnusableFileKeepsTheOldSecret(t *testing.T) {
	s := newShop(t, secretFile(t, 0o600, oldSecret))
	s.survives(t, map[string]func() error{
		syscall.ENOENT.Error(): func() error { return os.Remove(s.path) },
		"has 0 secrets":        func() error { return os.WriteFile(s.path, nil, 0o600) },
		"has 3 secrets":        func() error { return os.WriteFile(s.path, []byte(strings.Repeat(nextSecret+"\n", 3)), 0o600) },
		"must begin with":      func() error { return os.WriteFile(s.path, []byte("hunter2hunter2"), 0o600) },
		"is a directory":       func() error { _ = os.Remove(s.path); return os.Mkdir(s.path, 0o700) },
		"more than 4096 byte":  func() error { return os.WriteFile(s.path, []byte(strings.Repeat(nextSecret, 200)), 0o600) },
	})
}

// survives spoils the shop's file in each way, and repairs it. The keys are the causes that the node must report.
func (s *watchedShop) survives(t *testing.T, faults map[string]func() error) {
	for cause, spoil := range faults {
		earlier := len(s.log.String())
		must(t, spoil())
		s.poll()
		if w := s.engine.Admin().Warnings(); len(w) != 1 || !strings.Contains(w[0], cause) || !strings.Contains(w[0], s.path) {
			t.Errorf("%s: warnings %q", cause, w)
		}
		if n := strings.Count(s.log.String()[earlier:], cause); n != 1 {
			t.Errorf("%s: %d lines in the log:\n%s", cause, n, s.log)
		}
		if !s.takes(oldSecret) || s.takes(nextSecret) {
			t.Errorf("%s: the old secret is not in use any more", cause)
		}
		must(t, os.RemoveAll(s.path), os.WriteFile(s.path, []byte(oldSecret), 0o600))
		s.poll()
		if w := s.engine.Admin().Warnings(); len(w) > 0 {
			t.Errorf("%s: warnings after the file was fixed: %q", cause, w)
		}
	}
	for _, secret := range []string{oldSecret, nextSecret, "hunter2"} {
		if strings.Contains(s.log.String(), secret) {
			t.Errorf("the log has a secret:\n%s", s.log)
		}
	}
}

// Hooks that share a file get the new secrets together.
func TestHooksShareAFile(t *testing.T) {
	shared, own := secretFile(t, 0o600, oldSecret), secretFile(t, 0o600, oldSecret)
	secrets := NewSecrets(slog.New(slog.DiscardHandler))
	urls := []string{"http://127.0.0.1:1/a", "http://127.0.0.1:1/b", "http://127.0.0.1:1/c"}
	flags := PaymentFlags{Hook: urls, HookSecretFile: []string{shared, own, shared}}
	var all engine.Config
	must(t, flags.Fill(&all, secrets))
	if len(secrets.files) != 2 {
		t.Fatalf("%d files are watched, want two", len(secrets.files))
	}
	for _, c := range []struct {
		has  []int
		good bool
	}{{[]int{0, 1, 2}, true}, {[]int{0, 2}, true}, {[]int{0, 1}, false}} {
		cfg := engine.Config{}
		for _, i := range c.has {
			cfg.Hooks = append(cfg.Hooks, all.Hooks[i])
		}
		err := secrets.files[0].use([]string{nextSecret}, enginetest.Open(t, enginetest.WithConfig(cfg)))
		if (err == nil) != c.good {
			t.Errorf("the file of hooks 0 and 2, in an engine with %v: %v", c.has, err)
		}
	}
}

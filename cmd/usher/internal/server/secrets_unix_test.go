//go:build unix

package server

import (
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/usherhq/usher/engine"
)

// Windows has neither modes nor pipes among its files.

func TestModesOfSecretFiles(t *testing.T) {
	var said strings.Builder
	fill := func(mode os.FileMode) error {
		flags := PaymentFlags{Payments: []string{"external"}, ExternalWebhookSecretFile: secretFile(t, mode, oldSecret)}
		return flags.Fill(new(engine.Config), NewSecrets(slog.New(slog.NewTextHandler(&said, nil))))
	}
	if err := fill(0o644); err != nil || !strings.Contains(said.String(), "mode=0644") || strings.Contains(said.String(), oldSecret) {
		t.Errorf("a secret that anybody can read: %v, said %q", err, said.String())
	}
	if err := fill(0o602); err == nil || !strings.Contains(err.Error(), "everybody can write") || strings.Contains(err.Error(), oldSecret) {
		t.Errorf("a secret that anybody can write: %v", err)
	}
}

func TestOpenOrReplacedFileKeepsTheOldSecret(t *testing.T) {
	s := newShop(t, secretFile(t, 0o600, oldSecret))
	s.survives(t, map[string]func() error{
		"everybody can write": func() error { return os.Chmod(s.path, 0o666) },
		"not a regular file":  func() error { _ = os.Remove(s.path); return syscall.Mkfifo(s.path, 0o600) },
	})
}

// A secret from a pipe can be read only once, so that it is not watched.
func TestSecretFromAPipe(t *testing.T) {
	path := filepath.Join(t.TempDir(), "pipe")
	must(t, syscall.Mkfifo(path, 0o600))
	go func() { _ = os.WriteFile(path, []byte(oldSecret), 0o600) }() // the reader checks what comes
	s := newShop(t, path)
	s.poll()
	if w := s.engine.Admin().Warnings(); !s.takes(oldSecret) || len(w) > 0 {
		t.Errorf("warnings %q", w)
	}
}

//go:build slow

package https

import (
	"context"
	"crypto/x509"
	"log/slog"
	"strings"
	"testing"
	"time"
)

// TestRunWarnsOnce checks that operators learn of a problem once, and of its end.
func TestRunWarnsOnce(t *testing.T) {
	ca := issue(t, "ca", nil)
	dir := t.TempDir()
	c := issue(t, "shop.example", ca, func(c *x509.Certificate) {
		c.NotAfter = time.Now().Add(24 * time.Hour)
		c.NotBefore = c.NotAfter.Add(-90 * 24 * time.Hour)
	})
	cert, key := write(t, dir+"/cert", c.text), write(t, dir+"/key", c.pem)
	f, err := OpenFiles(cert, key, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(t.Context())
	warned := make(chan string, 10)
	ended := make(chan bool)
	go func() {
		f.Run(ctx, func(text string) { warned <- text })
		close(ended)
	}()
	if text := <-warned; !strings.Contains(text, "shop.example expires on") {
		t.Errorf("warned %q", text)
	}
	write(t, key, "")
	if text := <-warned; !strings.Contains(text, "cannot be used") {
		t.Errorf("warned %q", text)
	}
	c = issue(t, "shop.example", ca)
	write(t, cert, c.text)
	write(t, key, c.pem)
	if text := <-warned; text != "" {
		t.Errorf("warned %q", text)
	}
	stop()
	<-ended
	if len(warned) > 0 {
		t.Errorf("warned again: %q", <-warned)
	}
}

package mailer

import (
	"errors"
	"fmt"
	"strings"
	"testing"
)

func TestServerURLs(t *testing.T) {
	for url, want := range map[string]string{
		" SMTPS://Mail.Example/ ": "mail.example 465 false", "smtp://bücher.example": "xn--bcher-kva.example 587 false",
		"smtp://[::1]:25": "::1 25 true", "smtp://localhost:1025": "localhost 1025 true", "smtp://localhost.example": "localhost.example 587 false",
	} {
		s := must(New(config(url))).out.(*pool).server
		if got := fmt.Sprintf("%s %s %t", s.host, s.port, s.loopback); got != want {
			t.Errorf("%s: %s", url, got)
		}
	}
}

func TestInvalidConfig(t *testing.T) {
	check := func(field string, change func(*Config)) {
		c := config("smtp://u:hunter2@mail.example")
		change(&c)
		_, err := New(c)
		if invalid, ok := errors.AsType[*ConfigError](err); !ok || invalid.Field != field || strings.Contains(err.Error(), "hunter2") {
			t.Errorf("%+v: %v", c, err)
		}
	}
	for _, url := range []string{
		"", "mail.example", "file://", "smtp://", "https://mail.example", "smtp://mail.example:465", "smtp://mail.example:99999",
		"smtp://u:hunter2/x@mail.example", "smtp://u:12#hunter2@mail.example", "smtp://u:hunter2%@mail.example", "smtp://:hunter2@mail.example",
	} {
		check("URL", func(c *Config) { c.URL = url })
	}
	check("Password", func(c *Config) { c.URL = "smtp://u@mail.example" })
	check("Password", func(c *Config) { c.Password = func() string { return "other" } })
	check("From", func(c *Config) { c.From = "a@shop.example, b@shop.example" })
	check("PublicURL", func(c *Config) { c.PublicURL = "tickets.example" })
	check("ConsoleURL", func(c *Config) { c.ConsoleURL = "https://office.example/#x" })
	check("Connections", func(c *Config) { c.Connections = -1 })
}

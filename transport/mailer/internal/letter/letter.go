// Package letter writes what a message says: its subject, text, HTML, images and calendar entry.
//
// content.go and order.go choose the sentences for each kind of message, from texts_*.go. The two templates lay them out.
package letter

import (
	_ "embed"
	"encoding/base64"
	"errors"
	htmltemplate "html/template"
	"net/url"
	"strings"
	"sync"
	"text/template"
	"time"

	"github.com/usherhq/usher/engine/mail"
)

const (
	// maxTickets is how many tickets a message shows. Its link leads to all.
	maxTickets = 20
	// maxHTML is in bytes of quoted-printable. Gmail clips a message at about 102 KB.
	maxHTML = 90_000
)

// Site holds the base URLs of links, without a final slash.
type Site struct {
	Public, Console string
}

// eventURL returns the page of an event. A token goes into the fragment, which reaches no server's log.
func (s Site) eventURL(eventID, key, token string) string {
	address := s.Public + "/?event=" + strings.ReplaceAll(url.QueryEscape(eventID), "%3A", ":")
	if token != "" {
		address += "#" + key + "=" + url.QueryEscape(token)
	}
	return address
}

type Letter struct {
	Language            string
	Subject, Text, HTML string
	Images              []*Image // which HTML refers to with cid:
}

var (
	//go:embed letter.html.tmpl
	htmlSource string
	//go:embed letter.txt.tmpl
	textSource string

	htmlLayout = sync.OnceValue(func() *htmltemplate.Template { return htmltemplate.Must(htmltemplate.New("").Parse(htmlSource)) })
	textLayout = sync.OnceValue(func() *template.Template { return template.Must(template.New("").Parse(textSource)) })
)

// Write writes a message in its reader's language. It fails if the kind is unknown, or the message lacks what its kind needs.
func Write(m *mail.Message, site Site, now time.Time) (*Letter, error) {
	for tickets := maxTickets; ; tickets /= 2 {
		w := &writer{locale: localeOf(m), msg: m, site: site, now: now, ticketsLeft: tickets}
		if err := w.write(); err != nil {
			return nil, err
		}
		var text, html strings.Builder
		if err := errors.Join(textLayout().Execute(&text, &w.content), htmlLayout().Execute(&html, &w.content)); err != nil {
			return nil, err
		}
		if tickets == 0 || encodedSize(html.String()) <= maxHTML {
			return &Letter{Language: w.Language, Subject: w.Subject, Text: text.String(), HTML: html.String(), Images: w.images}, nil
		}
	}
}

func encodedSize(text string) int {
	size := len(text)
	for _, b := range []byte(text) {
		if b == '=' || b > '~' {
			size += 2
		}
	}
	return size
}

func (l *Letter) StandaloneHTML() string {
	var pairs []string
	for _, image := range l.Images {
		pairs = append(pairs, `src="`+string(image.Source()), `src="data:`+image.Type+";base64,"+base64.StdEncoding.EncodeToString(image.Data))
	}
	return strings.NewReplacer(pairs...).Replace(l.HTML)
}

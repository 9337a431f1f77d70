package build

import (
	"fmt"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/usherhq/usher/transport/apidocs/internal/site"
)

type channels struct {
	Info struct {
		Title, Description string
	}
	Operations Map[struct {
		Action, Title, Description string
		Messages                   []struct {
			Ref string `yaml:"$ref"`
		}
	}]
	Components struct {
		Messages Map[message]
		Schemas  Map[*schema]
	}
}

type message struct {
	Title, Summary, Description string
	Payload                     *schema
	Examples                    []struct {
		Name    string
		Payload yaml.Node
	}
}

func (b *book) livePage(live *yaml.Node) (string, error) {
	var description channels
	if err := live.Decode(&description); err != nil {
		return "", fmt.Errorf("asyncapi.yaml: %w", err)
	}
	links := liveLinker{b, description.Components.Schemas}

	var out strings.Builder
	intro, sections, _ := strings.Cut(strings.TrimSpace(description.Info.Description), "\n## ")
	out.WriteString(generatedHeader + "# " + description.Info.Title + "\n\n" + intro + "\n")
	description.list(&out)
	out.WriteString("\n## " + sections + "\n")
	for _, op := range description.Operations {
		fmt.Fprintf(&out, "\n## %s\n\n%s\n", op.Value.Title, strings.TrimSpace(op.Value.Description))
		for _, ref := range op.Value.Messages {
			name := nameOf(ref.Ref)
			m, ok := description.Components.Messages.Get(name)
			if !ok {
				return "", fmt.Errorf("asyncapi.yaml: there is no message %s", name)
			}
			b.message(&out, m, links)
		}
	}

	first := true
	for _, s := range description.Components.Schemas {
		if _, elsewhere := b.schemaURLs[s.Name]; elsewhere || len(s.Value.Properties) == 0 {
			continue
		}
		if first {
			out.WriteString("\n## Objects\n")
			first = false
		}
		fmt.Fprintf(&out, "\n### %s\n\n%s\n", s.Name, strings.TrimSpace(s.Value.Description))
		s.Value.table(&out, links)
	}
	return out.String(), nil
}

func (d *channels) list(out *strings.Builder) {
	out.WriteString("\n| → sent, ← received | |\n|---|---|\n")
	for _, op := range d.Operations {
		way := "←"
		if op.Value.Action == "receive" { // the server receives what the reader sends
			way = "→"
		}
		for _, ref := range op.Value.Messages {
			m, _ := d.Components.Messages.Get(nameOf(ref.Ref))
			fmt.Fprintf(out, "| %s %s | [%s](#%s) |\n", way, m.member(), m.Title, site.Anchor(m.Title))
		}
	}
}

// member returns the field that distinguishes this frame from others.
func (m message) member() string {
	if m.Payload != nil {
		for _, p := range m.Payload.Properties {
			if p.Name != "id" {
				return "`" + p.Name + "`"
			}
		}
	}
	return "binary"
}

func (b *book) message(out *strings.Builder, m message, l linker) {
	fmt.Fprintf(out, "\n### %s\n\n%s\n", m.Title, strings.TrimSpace(m.Summary))
	for _, e := range m.Examples {
		fmt.Fprintf(out, "\n```json\n%s\n```\n", b.json(&e.Payload))
	}
	if m.Payload != nil {
		m.Payload.table(out, l)
	}
	if text := strings.TrimSpace(m.Description); text != "" {
		out.WriteString("\n" + text + "\n")
	}
}

// liveLinker links to the schemas of the AsyncAPI description, and leaves the others to the book.
type liveLinker struct {
	*book
	schemas Map[*schema]
}

func (l liveLinker) link(name string) string {
	if s, own := l.schemas.Get(name); own && l.schemaURLs[name] == "" {
		if len(s.Properties) == 0 {
			return s.words(l)
		}
		return fmt.Sprintf("[%s](#%s)", name, site.Anchor(name))
	}
	return l.book.link(name)
}

func (l liveLinker) about(name string) string {
	if s, own := l.schemas.Get(name); own && l.schemaURLs[name] == "" {
		return s.Description
	}
	return l.book.about(name)
}

package build

import (
	"fmt"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/usherhq/usher/transport/apidocs/internal/site"
)

// This file writes the Markdown page about the websocket, from its AsyncAPI description. The page has a table of all frames, a
// section for each operation with its messages, and the objects that are not described on another page.

// channels is the part of the AsyncAPI description that its page shows.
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

// livePage returns the websocket page, with a section per operation and a subsection per message. A book writes all pages of the API
// reference, and b.schemaURLs has the schemas that the pages of the HTTP API describe.
func (b *book) livePage(live *yaml.Node) (string, error) {
	var description channels
	if err := live.Decode(&description); err != nil {
		return "", fmt.Errorf("asyncapi.yaml: %w", err)
	}
	links := liveLinker{b, description.Components.Schemas}

	// Write the introduction, the table of frames, the description's own sections, and the operations.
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

	// List the objects that have no section on another page.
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

// list writes a table of all frames, like the table of operations on the other pages.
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

// member returns the field that distinguishes this frame from others, which is its first field other than id. For a frame without such
// a field it returns "binary".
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

// message writes a message's subsection: its summary, examples, fields and description.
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

// liveLinker links to the schemas of the AsyncAPI description, and leaves the others to the book, which knows the pages of the HTTP
// API.
type liveLinker struct {
	*book
	schemas Map[*schema]
}

// link returns a link to a schema's section, or the schema's type in words if it has no fields.
func (l liveLinker) link(name string) string {
	if s, own := l.schemas.Get(name); own && l.schemaURLs[name] == "" {
		if len(s.Properties) == 0 {
			return s.words(l)
		}
		return fmt.Sprintf("[%s](#%s)", name, site.Anchor(name))
	}
	return l.book.link(name)
}

// about returns the text that describes a field of this schema, if the field has no description of its own.
func (l liveLinker) about(name string) string {
	if s, own := l.schemas.Get(name); own && l.schemaURLs[name] == "" {
		return s.Description
	}
	return l.book.about(name)
}

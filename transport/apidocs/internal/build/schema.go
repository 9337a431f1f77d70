package build

import (
	"fmt"
	"strings"

	"github.com/dustin/go-humanize"
	"go.yaml.in/yaml/v4"
)

// schema is the subset of JSON Schema that the descriptions use.
type schema struct {
	Ref         string `yaml:"$ref"`
	Type        string
	Format      string
	Title       string
	Description string
	Enum        []string
	Const       yaml.Node
	Default     yaml.Node
	Minimum     *float64
	Maximum     *float64
	MinLength   int64 `yaml:"minLength"`
	MaxLength   int64 `yaml:"maxLength"`
	MinItems    int64 `yaml:"minItems"`
	MaxItems    int64 `yaml:"maxItems"`
	Items       *schema
	PrefixItems []*schema `yaml:"prefixItems"`
	OneOf       []*schema `yaml:"oneOf"`
	Properties  Map[*schema]
	Required    []string
	Additional  yaml.Node            `yaml:"additionalProperties"` // false, or the schema of all members
	More        struct{ URL string } `yaml:"externalDocs"`
}

// members returns the schema of a map's values, or nil if the object has fixed fields.
func (s *schema) members() *schema {
	var of schema
	if s.Additional.Kind != yaml.MappingNode || s.Additional.Decode(&of) != nil {
		return nil
	}
	return &of
}

type linker interface {
	// link returns a link to a schema's section, or an inline description of its type.
	link(schema string) string
	// about returns the description of a schema that has no section, "" for others.
	about(schema string) string
}

// words describes the type and constraints of a value.
func (s *schema) words(l linker) string {
	text := s.kind(l)
	if s.Default.Kind == yaml.ScalarNode {
		text += ", default `" + s.Default.Value + "`"
	}
	return text
}

func (s *schema) kind(l linker) string {
	switch {
	case s.Ref != "":
		return l.link(nameOf(s.Ref))
	case s.Const.Kind == yaml.ScalarNode:
		return "`" + s.Const.Value + "`"
	case len(s.Enum) > 0:
		return "`" + strings.Join(s.Enum, "`, `") + "`"
	case len(s.OneOf) > 0:
		var kinds []string
		for _, one := range s.OneOf {
			kinds = append(kinds, one.words(l))
		}
		return strings.Join(kinds, ", or ")
	case len(s.PrefixItems) > 0:
		var kinds []string
		for _, item := range s.PrefixItems {
			kinds = append(kinds, item.words(l))
		}
		return "[" + strings.Join(kinds, ", ") + "]"
	}
	switch s.Type {
	case "string":
		return s.textKind()
	case "integer", "number":
		return s.numberKind()
	case "boolean":
		return "boolean"
	case "array":
		if s.Items == nil {
			return "list"
		}
		return "list of " + count(s.MinItems, s.MaxItems) + plural(s.Items.words(l))
	case "object":
		if s.More.URL != "" {
			return "[" + s.Title + "](" + s.More.URL + ")"
		}
		if s.Title != "" {
			return s.Title
		}
		if of := s.members(); of != nil && len(s.Properties) == 0 {
			return "map of " + plural(of.words(l))
		}
		return "object"
	}
	return "any JSON"
}

func (s *schema) textKind() string {
	switch s.Format {
	case "date-time":
		return "time"
	case "date":
		return "date"
	case "uri", "uri-reference":
		return "URL"
	}
	if length := count(s.MinLength, s.MaxLength); length != "" {
		return "string of " + length + "characters"
	}
	return "string"
}

func (s *schema) numberKind() string {
	kind := "number"
	if s.Type == "integer" {
		kind = "integer"
	}
	switch {
	case s.Minimum != nil && s.Maximum != nil:
		return fmt.Sprintf("%s, %s to %s", kind, humanize.Commaf(*s.Minimum), humanize.Commaf(*s.Maximum))
	case s.Minimum != nil && *s.Minimum != 0:
		return fmt.Sprintf("%s, at least %s", kind, humanize.Commaf(*s.Minimum))
	}
	return kind
}

// count describes the length bounds of a string or list, with a trailing space. 0 means unbounded, and a minimum of 1
// is not mentioned.
func count(min, max int64) string {
	switch {
	case max != 0 && min == max:
		return humanize.Comma(max) + " "
	case max != 0 && min > 1:
		return humanize.Comma(min) + " to " + humanize.Comma(max) + " "
	case max != 0:
		return "up to " + humanize.Comma(max) + " "
	}
	return ""
}

func plural(kind string) string {
	for _, one := range []string{"string", "boolean", "integer", "number", "object", "list", "map", "time", "date", "URL"} {
		if rest, ok := strings.CutPrefix(kind, one); ok {
			return one + "s" + rest
		}
	}
	return kind
}

type row struct {
	Name, Kind, Description string
}

// rows puts path before each field's name, as in "seats[].".
func (s *schema) rows(path string, l linker) (all []row) {
	required := map[string]bool{}
	for _, name := range s.Required {
		required[name] = true
	}
	for _, p := range s.Properties {
		mark := "?"
		if required[p.Name] {
			mark = ""
		}
		what := p.Value.Description
		if what == "" && p.Value.Ref != "" {
			what = l.about(nameOf(p.Value.Ref))
		}

		// The rows of its own fields say everything about a required object without a description.
		hasOwnFields := p.Value.Type == "object" && len(p.Value.Properties) > 0
		ownFieldsSuffice := hasOwnFields && required[p.Name] && what == ""
		if !ownFieldsSuffice {
			all = append(all, row{"`" + path + p.Name + mark + "`", p.Value.words(l), inLine(what)})
		}
		all = append(all, p.Value.innerRows(path+p.Name, l)...)
	}
	return all
}

func (s *schema) innerRows(path string, l linker) []row {
	inner := s
	for inner.Type == "array" && inner.Items != nil {
		inner = inner.Items
		path += "[]"
	}
	if of := inner.members(); of != nil && len(inner.Properties) == 0 {
		inner = of
		path += ".…"
	}
	if inner.Ref != "" {
		return nil // a named schema is described elsewhere
	}
	return inner.rows(path+".", l)
}

func nameOf(ref string) string { return ref[strings.LastIndex(ref, "/")+1:] }

func (s *schema) table(out *strings.Builder, l linker) {
	rows := s.rows("", l)
	if len(rows) == 0 {
		return
	}
	out.WriteString("\n| field | | |\n|---|---|---|\n")
	for _, r := range rows {
		fmt.Fprintf(out, "| %s | %s | %s |\n", r.Name, r.Kind, r.Description)
	}
}

// inLine reformats Markdown to fit in a table cell.
func inLine(description string) string {
	return strings.ReplaceAll(strings.Join(strings.Fields(description), " "), "|", `\|`)
}

package build

import (
	"fmt"
	"path"
	"regexp"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/apidocs/internal/site"
)

func (out *Output) writePages(api, live *yaml.Node, pages []source, errors Map[problem]) error {
	b := &book{errors: errors, schemaURLs: map[string]string{}}
	if err := api.Decode(&b.api); err != nil {
		return err
	}

	// Note first where each schema will be, so that any page can link to it.
	own := make([]document, len(pages))
	for i, page := range pages {
		if err := page.own.Decode(&own[i]); err != nil {
			return fmt.Errorf("%s.yaml: %w", page.name, err)
		}
		if len(own[i].Tags) != 1 {
			return fmt.Errorf("%s.yaml needs one tag", page.name)
		}
		for _, s := range own[i].Components.Schemas {
			b.schemaURLs[s.Name] = "/docs/api/" + page.name + "#" + site.Anchor(s.Name)
		}
	}

	var index strings.Builder
	intro, conventions, _ := strings.Cut(b.api.Info.Description, "\n## ")
	index.WriteString(generatedHeader + "# " + b.api.Info.Title + "\n\n" + intro + "\n")
	for i, page := range pages {
		out.Pages[page.name+".md"] = generatedHeader + b.page(&own[i])
		if i == len(pages)-1 {
			index.WriteString(otherPages) // the last page, the API for operators, stays at the end of the index
		}
		fmt.Fprintf(&index, "\n## [%s](/docs/api/%s)\n\n| request | |\n|---|---|\n", own[i].Tags[0].Name, page.name)
		b.eachCall(&own[i], func(method, address string, op *operation) {
			fmt.Fprintf(&index, "| `%s %s` | [%s](/docs/api/%s#%s) |\n", method, address, op.Summary, page.name, site.Anchor(op.Summary))
		})
	}
	index.WriteString("\n## " + conventions)
	out.Pages["README.md"] = index.String()

	out.Pages["errors.md"] = b.errorsPage()
	text, err := b.livePage(live)
	if err != nil {
		return err
	}
	out.Pages["live.md"] = text
	for name, page := range out.Pages {
		out.Pages[name] = tidy(inRepository(name, page))
	}
	if len(b.errs) > 0 {
		return b.errs[0]
	}
	return nil
}

const generatedHeader = "<!-- Generated from transport/apidocs/source by `.ci/run generate`. Edit the source. -->\n\n"

// book writes the pages of docs/api.
type book struct {
	api        document
	errors     Map[problem]
	schemaURLs map[string]string // by schema name
	errs       []error
}

type document struct {
	Info struct {
		Title, Version, Description string
	}
	Tags       []struct{ Name, Description string }
	Paths      Map[Map[operation]]
	Webhooks   Map[Map[operation]]
	Components struct {
		Parameters Map[parameter]
		Headers    Map[parameter]
		Responses  Map[response]
		Schemas    Map[*schema]
		Examples   Map[struct {
			Summary, Description string
			Value                yaml.Node
		}]
	}
}

type operation struct {
	Summary, Description string
	Parameters           []parameter
	RequestBody          struct {
		Description string
		Content     Map[media]
	} `yaml:"requestBody"`
	Responses Map[response]
	Servers   []struct{ URL, Description string }
	Right     access.Right `yaml:"x-right"`
}

// body returns the request body's first media type. Other types encode the same content, and the description lists
// them.
func (op *operation) body() (m media, ok bool) {
	if len(op.RequestBody.Content) == 0 {
		return m, false
	}
	return op.RequestBody.Content[0].Value, true
}

type parameter struct {
	Ref         string `yaml:"$ref"`
	Name, In    string
	Required    bool
	Description string
	Schema      *schema
	Example     yaml.Node
}

type media struct {
	Schema  *schema
	Example yaml.Node
}

type response struct {
	Ref         string `yaml:"$ref"`
	Description string
	Headers     Map[parameter]
	Content     Map[media]
}

const otherPages = `
## [Live updates](/docs/api/live)

Real-time changes to seats, holds and waiting room places, over a websocket.

## [Errors](/docs/api/errors)

Every error code, with its cause and what to do about it.
`

const yourAddress = "<your URL>"

func (b *book) eachCall(d *document, do func(method, address string, op *operation)) {
	for _, p := range d.Paths {
		for i := range p.Value {
			do(strings.ToUpper(p.Value[i].Name), p.Name, &p.Value[i].Value)
		}
	}
	for _, p := range d.Webhooks {
		for i := range p.Value {
			do(strings.ToUpper(p.Value[i].Name), yourAddress, &p.Value[i].Value)
		}
	}
}

func (b *book) page(d *document) string {
	var out strings.Builder
	words, sections, _ := strings.Cut("\n"+strings.TrimSpace(d.Tags[0].Description)+"\n", "\n## ")
	fmt.Fprintf(&out, "# %s\n%s\n| request | |\n|---|---|\n", d.Tags[0].Name, words)
	b.eachCall(d, func(method, address string, op *operation) {
		fmt.Fprintf(&out, "| `%s %s` | [%s](#%s) |\n", method, address, op.Summary, site.Anchor(op.Summary))
	})
	if sections != "" {
		out.WriteString("\n## " + sections)
	}
	bodies := map[string]bool{} // schemas shown inline as a request body
	b.eachCall(d, func(method, address string, op *operation) {
		b.call(&out, method, address, op, bodies)
	})

	first := true
	for _, s := range d.Components.Schemas {
		if bodies[s.Name] && !strings.Contains(out.String(), "]("+b.schemaURLs[s.Name]+")") { // shown as a request body, and nothing links to it
			continue
		}
		if first {
			out.WriteString("\n## Objects\n")
			first = false
		}
		fmt.Fprintf(&out, "\n### %s\n\n", s.Name)
		b.object(&out, s.Value)
	}
	return out.String()
}

func (b *book) object(out *strings.Builder, s *schema) {
	if d := strings.TrimSpace(s.Description); d != "" {
		out.WriteString(d + "\n")
	}
	if len(s.Properties) == 0 {
		fmt.Fprintf(out, "\n%s.\n", upperFirst(s.words(b)))
	}
	s.table(out, b)
}

func upperFirst(s string) string {
	if s == "" || s[0] < 'a' || s[0] > 'z' {
		return s
	}
	return strings.ToUpper(s[:1]) + s[1:]
}

// call writes the section of one operation, and records its body's schema in bodies.
func (b *book) call(out *strings.Builder, method, address string, op *operation, bodies map[string]bool) {
	fmt.Fprintf(out, "\n## %s\n\n`%s %s`", op.Summary, method, address)
	for _, s := range op.Servers {
		fmt.Fprintf(out, " on %s", s.Description)
	}
	out.WriteString("\n")
	if who := callers(op.Right); who != "" {
		fmt.Fprintf(out, "\n[Allowed for](/docs/operations/security#roles-and-permissions): %s.\n", who)
	}
	if d := strings.TrimSpace(op.Description); d != "" {
		out.WriteString("\n" + d + "\n")
	}
	b.parameters(out, op)
	if body, ok := op.body(); ok {
		s := body.Schema
		if name, ok := strings.CutPrefix(s.Ref, "#/components/schemas/"); ok {
			bodies[name] = true
			s = b.schema(name)
		}
		out.WriteString("\n**Body.** " + strings.TrimSpace(op.RequestBody.Description) + "\n")
		b.object(out, s)
	}
	b.responses(out, op)
	b.example(out, method, address, op)
}

func (b *book) parameters(out *strings.Builder, op *operation) {
	locations := map[string]string{"header": "header", "query": "query parameter"}
	first := true
	for _, p := range op.Parameters {
		p = b.parameter(p)
		if locations[p.In] == "" {
			continue // path parameters need no explanation
		}
		if first {
			out.WriteString("\n| | | |\n|---|---|---|\n")
			first = false
		}
		mark := "?"
		if p.Required {
			mark = ""
		}
		fmt.Fprintf(out, "| %s `%s%s` | %s | %s |\n", locations[p.In], p.Name, mark, p.Schema.words(b), inLine(p.Description))
	}
}

func (b *book) responses(out *strings.Builder, op *operation) {
	out.WriteString("\n| response | | |\n|---|---|---|\n")
	var errors strings.Builder
	for _, r := range op.Responses {
		if isError(r.Value) {
			b.errorRow(&errors, r.Name, r.Value)
		} else {
			b.successRow(out, r.Name, r.Value)
		}
	}
	out.WriteString(errors.String())
}

// errorRow takes the codes from the response's description.
func (b *book) errorRow(out *strings.Builder, status string, r response) {
	var codes []string
	for code := range strings.SplitSeq(strings.Trim(r.Description, "`"), "`, `") {
		if p, _ := b.errors.Get(code); p.Of != "" {
			continue // common errors are listed once, on the errors page
		}
		codes = append(codes, fmt.Sprintf("[`%s`](/docs/api/errors#%s)", code, code))
	}
	if len(codes) > 0 {
		fmt.Fprintf(out, "| %s | error | %s |\n", status, strings.Join(codes, ", "))
	}
}

func (b *book) successRow(out *strings.Builder, status string, r response) {
	what := strings.TrimSuffix(inLine(r.Description), ".") + "."
	if status != "304" { // a 304 has the same headers as the 200
		for _, h := range r.Headers {
			what += fmt.Sprintf("<br>`%s`: %s", h.Name, inLine(b.parameter(h.Value).Description))
		}
	}
	var bodies []string
	for _, m := range r.Content {
		if m.Name == "application/json" {
			bodies = append(bodies, m.Value.Schema.words(b))
		} else {
			bodies = append(bodies, "`"+m.Name+"`")
		}
	}
	fmt.Fprintf(out, "| %s | %s | %s |\n", status, strings.Join(bodies, ", or "), what)
}

func isError(r response) bool {
	_, ok := r.Content.Get("application/problem+json")
	return ok
}

// example writes a request that the reader can edit and send, and its response.
func (b *book) example(out *strings.Builder, method, address string, op *operation) {
	var query []string
	headers := ""
	for _, p := range op.Parameters {
		p = b.parameter(p)
		if p.Example.Kind != yaml.ScalarNode {
			continue
		}
		switch p.In {
		case "path":
			address = strings.Replace(address, "{"+p.Name+"}", p.Example.Value, 1)
		case "query":
			query = append(query, p.Name+"="+p.Example.Value)
		case "header":
			headers += p.Name + ": " + p.Example.Value + "\n"
		}
	}
	if len(query) > 0 {
		address += "?" + strings.Join(query, "&")
	}

	fmt.Fprintf(out, "\n```http\n%s %s\n%s", method, address, headers)
	if body, ok := op.body(); ok && body.Example.Kind == yaml.ScalarNode { // a file
		out.WriteString("Content-Type: text/csv\n\n" + body.Example.Value)
	} else if ok && body.Example.Kind != 0 {
		out.WriteString("\n" + b.json(&body.Example) + "\n")
	}
	out.WriteString("```\n")

	for _, r := range op.Responses {
		for _, m := range r.Value.Content {
			if m.Value.Example.Kind == yaml.MappingNode || m.Value.Example.Kind == yaml.SequenceNode {
				fmt.Fprintf(out, "\n```json\n%s\n```\n", b.json(&m.Value.Example))
				return
			}
		}
	}
}

func (b *book) json(n *yaml.Node) string {
	text, err := wideJSON(n, "")
	if err != nil {
		b.errs = append(b.errs, err)
	}
	return text
}

func (b *book) errorsPage() string {
	var out strings.Builder
	out.WriteString(generatedHeader + "# Errors\n\n")
	problem := b.schema("Problem")
	out.WriteString(strings.TrimSpace(problem.Description) + "\n")
	problem.table(&out, b)
	group := ""
	for _, example := range b.api.Components.Examples {
		described, _ := b.errors.Get(example.Name)
		if described.Group != group {
			group = described.Group
			out.WriteString("\n## " + group + "\n")
		}
		returnedBy := map[string]string{"every": ", from any request", "body": ", from any request with a body", "write": ", from any write"}[described.Of]
		fmt.Fprintf(&out, "\n### `%s`\n\n%s%s. %s\n\n%s\n", example.Name, member(&example.Value.Value, "status").Value, returnedBy, example.Value.Summary, example.Value.Description)
	}
	return out.String()
}

func (b *book) about(name string) string {
	if b.schemaURLs[name] != "" {
		return ""
	}
	return b.schema(name).Description
}

func (b *book) link(name string) string {
	location, ok := b.schemaURLs[name]
	if !ok {
		return b.schema(name).words(b) // the small shared schemas in openapi.yaml are described inline
	}
	return fmt.Sprintf("[%s](%s)", name, location)
}

func (b *book) schema(name string) *schema {
	s, ok := b.api.Components.Schemas.Get(name)
	if !ok {
		b.errs = append(b.errs, fmt.Errorf("there is no schema %s", name))
		return &schema{}
	}
	return s
}

func (b *book) parameter(p parameter) parameter {
	if p.Ref == "" {
		return p
	}
	name := nameOf(p.Ref)
	list := b.api.Components.Parameters
	if strings.Contains(p.Ref, "/headers/") {
		list = b.api.Components.Headers
	}
	found, ok := list.Get(name)
	if !ok {
		b.errs = append(b.errs, fmt.Errorf("there is no %s", p.Ref))
		found.Schema = &schema{}
	}
	return found
}

func tidy(page string) string {
	return emptyLines.ReplaceAllString(spacesAtEnd.ReplaceAllString(page, ""), "\n\n")
}

var (
	spacesAtEnd = regexp.MustCompile(`(?m) +$`)
	emptyLines  = regexp.MustCompile(`\n{3,}`)

	descriptions = regexp.MustCompile(`\]\(/(openapi\.json|asyncapi\.json)\)`)
	linked       = regexp.MustCompile(`\]\(/docs/([^)#]*)(#[^)]*)?\)`)
)

// inRepository converts a page's links from server URLs to repository paths: /docs/api/events#x becomes events.md#x, or
// #x on that page itself.
func inRepository(page, text string) string {
	text = descriptions.ReplaceAllString(text, "](../../transport/apidocs/$1)")
	return linked.ReplaceAllStringFunc(text, func(link string) string {
		groups := linked.FindStringSubmatch(link)
		name := groups[1]
		if name == "" || strings.HasSuffix(name, "/") {
			name += "README"
		}
		name += ".md"
		switch rest, inAPI := strings.CutPrefix(name, "api/"); {
		case !inAPI:
			name = path.Join("..", name)
		case rest == page && groups[2] != "":
			name = ""
		default:
			name = rest
		}
		return "](" + name + groups[2] + ")"
	})
}

// Package build generates the API reference from the YAML files in transport/apidocs/source: openapi.json,
// asyncapi.json, and one page in docs/api per file.
//
// The sources use some shorthands, which Build expands:
//
//   - openapi.yaml lists the other files in x-pages. Each has a tag, operations and schemas, and becomes a page.
//   - An operation lists its error codes in x-errors. errors.yaml describes each code.
//   - An operation names its required permission in x-right. Package engine/access maps permissions to roles.
//   - A schema with x-extends inherits the fields of the named schema, except for the optional fields listed in
//     x-without. Client generators handle this better than allOf.
//   - Links between pages use the running server's URLs: /docs/api/events#read-an-event.
package build

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io/fs"
	"strings"

	"go.yaml.in/yaml/v4"
)

type Output struct {
	OpenAPI, AsyncAPI []byte
	Pages             map[string]string // Markdown, keyed by file name in docs/api
}

func Build(sources fs.FS) (*Output, error) {
	errors, err := readErrors(sources)
	if err != nil {
		return nil, err
	}
	api, pages, err := readOpenAPI(sources, errors)
	if err != nil {
		return nil, err
	}
	live, err := readYAML(sources, "asyncapi.yaml")
	if err != nil {
		return nil, err
	}
	if err := borrowSchemas(live, api); err != nil {
		return nil, err
	}

	out := &Output{Pages: map[string]string{}}
	out.OpenAPI, err = fileOf(api)
	if err != nil {
		return nil, err
	}
	out.AsyncAPI, err = fileOf(withoutSiblings(copyOf(live)))
	if err != nil {
		return nil, err
	}
	return out, out.writePages(api, live, pages, Map[problem](errors))
}

var pageNames = map[string]string{"openapi.yaml": "", "asyncapi.yaml": "live"}

func readYAML(sources fs.FS, name string) (*yaml.Node, error) {
	raw, err := fs.ReadFile(sources, name)
	if err != nil {
		return nil, err
	}
	// Make links within a page absolute, since the text also appears outside that page.
	page, renamed := pageNames[name]
	if !renamed {
		page = strings.TrimSuffix(name, ".yaml")
	}
	raw = bytes.ReplaceAll(raw, []byte("](#"), []byte("](/docs/api/"+page+"#"))
	var doc yaml.Node
	if err := yaml.Unmarshal(raw, &doc); err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	if len(doc.Content) != 1 || doc.Content[0].Kind != yaml.MappingNode {
		return nil, fmt.Errorf("%s: not a mapping", name)
	}
	return copyOf(doc.Content[0]), nil
}

type source struct {
	name string     // of the file and its page, without extension
	own  *yaml.Node // this file's own content, before merging
}

func readOpenAPI(sources fs.FS, errors problems) (*yaml.Node, []source, error) {
	api, err := readYAML(sources, "openapi.yaml")
	if err != nil {
		return nil, nil, err
	}
	var names []string
	if list := remove(api, "x-pages"); list == nil || list.Decode(&names) != nil {
		return nil, nil, fmt.Errorf("openapi.yaml: x-pages must list the other files")
	}
	if err := errors.writeOut(api); err != nil {
		return nil, nil, fmt.Errorf("openapi.yaml: %w", err)
	}

	var pages []source
	for _, name := range names {
		own, err := readYAML(sources, name+".yaml")
		if err != nil {
			return nil, nil, err
		}
		if err := errors.writeOut(own); err != nil {
			return nil, nil, fmt.Errorf("%s.yaml: %w", name, err)
		}
		pages = append(pages, source{name, own})
	}

	// Merge copies of the files, so that each page keeps its own content.
	for _, page := range pages {
		if err := merge(api, copyOf(page.own), ""); err != nil {
			return nil, nil, fmt.Errorf("%s.yaml: %w", page.name, err)
		}
	}

	schemas := member(member(api, "components"), "schemas")
	if err := extend(schemas, schemas); err != nil {
		return nil, nil, err
	}
	for _, page := range pages {
		if err := extend(member(member(page.own, "components"), "schemas"), schemas); err != nil {
			return nil, nil, fmt.Errorf("%s.yaml: %w", page.name, err)
		}
	}

	if err := rights(api); err != nil {
		return nil, nil, err
	}
	return api, pages, merge(api, object("components", object("examples", errors.examples())), "")
}

func extend(schemas, all *yaml.Node) error {
	if schemas == nil {
		return nil
	}

	for i := 1; i < len(schemas.Content); i += 2 {
		derived := schemas.Content[i]
		name := remove(derived, "x-extends")
		if name == nil {
			continue
		}
		base := member(all, name.Value)
		if base == nil || member(base, "x-extends") != nil {
			return fmt.Errorf("line %d: cannot extend %s: it is unknown, or itself extends a schema", name.Line, name.Value)
		}
		var without []string
		if list := remove(derived, "x-without"); list != nil {
			if err := list.Decode(&without); err != nil {
				return err
			}
		}

		if err := inherit(derived, base, name.Value, without); err != nil {
			return err
		}
	}
	return nil
}

func inherit(derived, base *yaml.Node, baseName string, without []string) error {
	for _, list := range []string{"properties", "required"} {
		own := remove(derived, list)
		if inherited := member(base, list); inherited != nil {
			inherited = copyOf(inherited)
			for _, field := range without {
				remove(inherited, field)
			}
			set(derived, list, inherited)
		}
		if own == nil {
			continue
		}
		if err := merge(derived, object(list, own), baseName); err != nil {
			return err
		}
	}
	return nil
}

// copyOf returns a deep copy, with aliases expanded.
func copyOf(n *yaml.Node) *yaml.Node {
	if n.Kind == yaml.AliasNode {
		n = n.Alias
	}
	c := *n
	c.Content = make([]*yaml.Node, len(n.Content))
	for i, inner := range n.Content {
		c.Content[i] = copyOf(inner)
	}
	return &c
}

// borrowSchemas copies the OpenAPI schemas that live refers to as `openapi.yaml#/components/schemas/Hold`, along with
// their dependencies.
func borrowSchemas(live, api *yaml.Node) error {
	const local = "#/components/schemas/"
	apiSchemas := member(member(api, "components"), "schemas")
	liveSchemas := member(member(live, "components"), "schemas")
	if liveSchemas == nil {
		return fmt.Errorf("asyncapi.yaml: components/schemas is missing")
	}
	if err := extend(liveSchemas, apiSchemas); err != nil {
		return err
	}

	// A copied schema is walked too, since it may refer to further schemas.
	var borrow func(n *yaml.Node) error
	borrow = func(n *yaml.Node) error {
		if ref := member(n, "$ref"); ref != nil {
			name, foreign := strings.CutPrefix(ref.Value, "openapi.yaml"+local)
			if !foreign {
				name, _ = strings.CutPrefix(ref.Value, local)
			}
			found := member(apiSchemas, name)
			if foreign && found == nil {
				return fmt.Errorf("asyncapi.yaml: line %d: no schema %s", ref.Line, name)
			}
			ref.Value = strings.TrimPrefix(ref.Value, "openapi.yaml")
			if found != nil && member(liveSchemas, name) == nil {
				taken := copyOf(found)
				set(liveSchemas, name, taken)
				if err := borrow(taken); err != nil {
					return err
				}
			}
		}
		for _, inner := range n.Content {
			if err := borrow(inner); err != nil {
				return err
			}
		}
		return nil
	}
	return borrow(live)
}

// withoutSiblings removes the siblings of each $ref, which AsyncAPI does not allow. The Markdown page keeps them.
func withoutSiblings(n *yaml.Node) *yaml.Node {
	if ref := member(n, "$ref"); ref != nil && len(n.Content) > 2 {
		return object("$ref", ref)
	}
	for i, inner := range n.Content {
		n.Content[i] = withoutSiblings(inner)
	}
	return n
}

// fileOf indents the JSON, to keep diffs readable.
func fileOf(n *yaml.Node) ([]byte, error) {
	flat, err := appendJSON(nil, n, "")
	if err != nil {
		return nil, err
	}
	var out bytes.Buffer
	if err := json.Indent(&out, flat, "", " "); err != nil {
		return nil, err
	}
	out.WriteByte('\n')
	return out.Bytes(), nil
}

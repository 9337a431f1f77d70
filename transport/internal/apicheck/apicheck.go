// Package apicheck checks network traffic against the API descriptions in package apidocs. The tests of package transport send
// everything through it: responses and accepted requests may have only what is described. [Checker.Unseen] reports what is
// described but was never sent.
package apicheck

import (
	"bytes"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/santhosh-tekuri/jsonschema/v6"
)

// description is a JSON document with schemas, addressed by JSON pointers. Its object schemas are closed to undescribed members.
// The published schemas are open, because later servers may send more.
type description struct {
	name    string
	root    map[string]any
	schemas *jsonschema.Compiler
	found   sync.Map

	mu       sync.Mutex
	compiled map[string]*jsonschema.Schema // by pointer
	seen     map[string]bool               // pointers that have occurred in an exchange
}

func newDescription(name string, text []byte) (*description, error) {
	doc, err := jsonschema.UnmarshalJSON(bytes.NewReader(text))
	if err != nil {
		return nil, err
	}
	root, ok := doc.(map[string]any)
	if !ok {
		return nil, fmt.Errorf("%s is not an object", name)
	}
	closeObjects(root)
	d := &description{name: name, root: root, schemas: jsonschema.NewCompiler(), compiled: map[string]*jsonschema.Schema{}, seen: map[string]bool{}}
	d.schemas.AssertFormat()
	return d, d.schemas.AddResource(name, doc)
}

// valueKeywords are the keywords that hold plain values, which may look like schemas.
var valueKeywords = []string{"example", "examples", "default", "enum"}

func closeObjects(v any) {
	switch v := v.(type) {
	case []any:
		for _, element := range v {
			closeObjects(element)
		}
	case map[string]any:
		_, open := v["additionalProperties"]
		if _, isSchema := v["properties"].(map[string]any); isSchema && !open && v["type"] == "object" {
			v["additionalProperties"] = false
		}
		for name, member := range v {
			if !slices.Contains(valueKeywords, name) {
				closeObjects(member)
			}
		}
	}
}

func (d *description) at(pointer string) map[string]any {
	if m, ok := d.found.Load(pointer); ok {
		return m.(map[string]any)
	}
	var v any = d.root
	for segment := range strings.SplitSeq(strings.TrimPrefix(pointer, "#/"), "/") {
		if list, ok := v.([]any); ok {
			if i, err := strconv.Atoi(segment); err == nil && i < len(list) {
				v = list[i]
				continue
			}
		}
		m, _ := v.(map[string]any)
		v = m[unescape.Replace(segment)]
	}
	m, _ := v.(map[string]any)
	d.found.Store(pointer, m)
	return m
}

var (
	escape   = strings.NewReplacer("~", "~0", "/", "~1")
	unescape = strings.NewReplacer("~1", "/", "~0", "~")
)

func below(pointer string, names ...string) string {
	for _, name := range names {
		pointer += "/" + escape.Replace(name)
	}
	return pointer
}

func (d *description) resolve(pointer string) (string, map[string]any) {
	schema := d.at(pointer)
	for schema != nil {
		ref, ok := schema["$ref"].(string)
		if !ok {
			break
		}
		pointer = ref
		schema = d.at(ref)
	}
	return pointer, schema
}

func (d *description) validate(pointer string, value any) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	schema := d.compiled[pointer]
	if schema == nil {
		var err error
		schema, err = d.schemas.Compile(d.name + pointer)
		if err != nil {
			return err
		}
		d.compiled[pointer] = schema
	}
	if err := schema.Validate(value); err != nil {
		return err
	}
	d.note(pointer, value)
	return nil
}

func (d *description) validateText(pointer string, text []byte) error {
	value, err := jsonschema.UnmarshalJSON(bytes.NewReader(text))
	if err != nil {
		return err
	}
	return d.validate(pointer, value)
}

// note marks the described members that occur in value as seen, recursively. The caller must hold d.mu.
func (d *description) note(pointer string, value any) {
	pointer, schema := d.resolve(pointer)
	switch value := value.(type) {
	case []any:
		if _, ok := schema["items"]; ok {
			for _, element := range value[:min(len(value), 100)] {
				d.note(below(pointer, "items"), element)
			}
		}
	case map[string]any:
		properties, _ := schema["properties"].(map[string]any)
		for name, member := range value {
			if _, ok := properties[name]; ok {
				at := below(pointer, "properties", name)
				d.seen[at] = true
				d.note(at, member)
			} else if _, ok := schema["additionalProperties"].(map[string]any); ok {
				d.note(below(pointer, "additionalProperties"), member)
			}
		}
	}
	choices, _ := schema["oneOf"].([]any)
	for i := range choices {
		at := below(pointer, "oneOf", fmt.Sprint(i))
		if c, err := d.schemas.Compile(d.name + at); err == nil && c.Validate(value) == nil {
			d.note(at, value)
		}
	}
}

// members records the pointers of a schema and its inner schemas in into. The value is true only for members of objects, which
// have to occur in an exchange.
func (d *description) members(pointer string, into map[string]bool) {
	pointer, schema := d.resolve(pointer)
	if schema == nil || into[pointer] {
		return
	}
	into[pointer] = false
	properties, _ := schema["properties"].(map[string]any)
	for name := range properties {
		at := below(pointer, "properties", name)
		d.members(at, into)
		into[at] = true
	}
	for _, inner := range []string{"items", "additionalProperties"} {
		if _, ok := schema[inner].(map[string]any); ok {
			d.members(below(pointer, inner), into)
		}
	}
	choices, _ := schema["oneOf"].([]any)
	for i := range choices {
		d.members(below(pointer, "oneOf", fmt.Sprint(i)), into)
	}
}

func (d *description) unseen(all map[string]bool) (missing []string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, pointer := range slices.Sorted(maps.Keys(all)) {
		if all[pointer] && !d.seen[pointer] {
			missing = append(missing, pointer)
		}
	}
	return missing
}

func (d *description) see(pointer string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.seen[pointer] = true
}

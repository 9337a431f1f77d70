// Package apicheck checks what goes over the network against the descriptions of the API in package apidocs. The tests of
// package transport send everything through it: a request that succeeds and a response may have only what is described.
// [Checker.Unseen] names what is described and was never sent, so that the descriptions promise nothing that does not
// exist.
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

// description is a JSON document with schemas, such as the OpenAPI document, together with a record of which of its elements have
// occurred in traffic. A location in the document is named by a JSON pointer. The schemas of objects are closed here: an object
// may have only the members that are described. The published schemas are open, because later servers may send more.
type description struct {
	name    string
	root    map[string]any
	schemas *jsonschema.Compiler
	found   sync.Map // results of at, by pointer

	mu       sync.Mutex
	compiled map[string]*jsonschema.Schema // by pointer
	seen     map[string]bool               // the pointers of everything that has been seen in an exchange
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

// closeObjects forbids members that are not described, in all schemas below v.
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

// at returns what a pointer such as "#/components/schemas/Hold" names, nil if there is nothing.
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

// below returns the pointer to a member.
func below(pointer string, names ...string) string {
	for _, name := range names {
		pointer += "/" + escape.Replace(name)
	}
	return pointer
}

// resolve follows "$ref" from a pointer, and returns the final pointer and the object there, which is nil if there is none.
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

// validate checks a value against the schema at a pointer, and notes which members it has.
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

// validateText is validate for JSON text.
func (d *description) validateText(pointer string, text []byte) error {
	value, err := jsonschema.UnmarshalJSON(bytes.NewReader(text))
	if err != nil {
		return err
	}
	return d.validate(pointer, value)
}

// note marks as seen the described members that occur in value, also in inner objects. It examines only the first 100 elements of
// a list. The caller must hold d.mu.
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

// members walks a schema and its inner schemas, and records their pointers in into. The value is true for a member of an object,
// and false for any other schema. Only the members have to occur in an exchange.
func (d *description) members(pointer string, into map[string]bool) {
	pointer, schema := d.resolve(pointer)
	if schema == nil || into[pointer] {
		return
	}
	into[pointer] = false // visited, but not itself a member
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

// unseen returns, sorted, the pointers that are true in all and have not been seen in any exchange.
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

// see marks a pointer as having occurred in an exchange.
func (d *description) see(pointer string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.seen[pointer] = true
}

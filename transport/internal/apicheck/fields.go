package apicheck

import (
	"maps"
	"slices"
	"strconv"
	"strings"
)

// Fields returns the parameters, the JSON body and the nested fields of a call such as "POST /v1/bookings".
func (c *Checker) Fields(call string) (all []Field) {
	method, path, _ := strings.Cut(call, " ")
	item := below("#/paths", path)
	operation := below(item, strings.ToLower(method))

	for _, owner := range []string{item, operation} {
		list, _ := c.at(owner)["parameters"].([]any)
		for i := range list {
			pointer, p := c.resolve(below(owner, "parameters", strconv.Itoa(i)))
			all = append(all, Field{p["in"].(string), []Step{{p["name"].(string), c.schema(below(pointer, "schema"))}}})
		}
	}

	var walk func([]Step, Schema)
	walk = func(path []Step, s Schema) {
		all = append(all, Field{"body", path})
		for _, step := range s.inner() {
			walk(append(slices.Clip(path), step), step.Schema)
		}
	}
	if body := c.Body(call); body.m != nil {
		walk(nil, body)
	}
	return all
}

// Body returns the schema of a call's JSON body. Its Type is "" if there is none.
func (c *Checker) Body(call string) Schema {
	method, path, _ := strings.Cut(call, " ")
	body, _ := c.resolve(below("#/paths", path, strings.ToLower(method), "requestBody"))
	for _, media := range []string{"application/json", "application/merge-patch+json"} {
		if s := c.schema(below(body, "content", media, "schema")); s.m != nil {
			return s
		}
	}
	return Schema{}
}

// A Field is a location in a request that a client may fill.
type Field struct {
	In string // path, query, header or body
	// A parameter has one step, and the body itself none.
	Path []Step
}

// A Step is a parameter, a member of an object, or the first element of a list.
type Step struct {
	Name   string // "" for an element; "*" for a member whose name the sender chooses
	Schema Schema
}

// Schema is a JSON schema, without references.
type Schema struct {
	d       *description
	pointer string
	m       map[string]any
}

// Type returns the schema's type, or the first of several; "" if any value is valid.
func (s Schema) Type() string {
	if list, ok := s.m["type"].([]any); ok {
		return list[0].(string)
	}
	name, _ := s.m["type"].(string)
	return name
}

func (s Schema) Keyword(name string) any { return s.m[name] }

func (s Schema) Required() (members []Step) {
	names, _ := s.m["required"].([]any)
	for _, name := range names {
		members = append(members, Step{name.(string), s.d.schema(below(s.pointer, "properties", name.(string)))})
	}
	return members
}

func (s Schema) Element() Schema { return s.d.schema(below(s.pointer, "items")) }

func (d *description) schema(pointer string) Schema {
	pointer, m := d.resolve(pointer)
	return Schema{d, pointer, m}
}

func (s Schema) variants() []Schema {
	all := []Schema{s}
	for _, keyword := range []string{"allOf", "anyOf", "oneOf"} {
		list, _ := s.m[keyword].([]any)
		for i := range list {
			all = append(all, s.d.schema(below(s.pointer, keyword, strconv.Itoa(i))).variants()...)
		}
	}
	return all
}

func (s Schema) inner() (steps []Step) {
	for _, v := range s.variants() {
		members, _ := v.m["properties"].(map[string]any)
		for _, name := range slices.Sorted(maps.Keys(members)) {
			steps = append(steps, Step{name, s.d.schema(below(v.pointer, "properties", name))})
		}
		if _, open := v.m["additionalProperties"].(map[string]any); open {
			steps = append(steps, Step{"*", s.d.schema(below(v.pointer, "additionalProperties"))})
		}
		if v.m["items"] != nil {
			steps = append(steps, Step{"", v.Element()})
		}
	}
	return steps
}

func (f Field) String() string {
	text := f.In
	for _, step := range f.Path {
		text += "/" + step.Name
	}
	return text
}

package build

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strconv"

	"go.yaml.in/yaml/v4"
)

// The descriptions are edited as yaml.Nodes, because Go maps would lose the order of the source. A mapping's Content alternates
// keys and values.

// Map is a YAML mapping in the order of its source.
type Map[T any] []Entry[T]

type Entry[T any] struct {
	Name  string
	Value T
}

func (m *Map[T]) UnmarshalYAML(n *yaml.Node) error {
	if n.Kind != yaml.MappingNode {
		return fmt.Errorf("line %d: not a mapping", n.Line)
	}
	for i := 0; i < len(n.Content); i += 2 {
		e := Entry[T]{Name: n.Content[i].Value}
		if err := n.Content[i+1].Decode(&e.Value); err != nil {
			return err
		}
		*m = append(*m, e)
	}
	return nil
}

func (m Map[T]) Get(name string) (v T, ok bool) {
	for _, e := range m {
		if e.Name == name {
			return e.Value, true
		}
	}
	return v, false
}

func member(n *yaml.Node, key string) *yaml.Node {
	if n == nil || n.Kind != yaml.MappingNode {
		return nil
	}
	for i := 0; i < len(n.Content); i += 2 {
		if n.Content[i].Value == key {
			return n.Content[i+1]
		}
	}
	return nil
}

func set(n *yaml.Node, key string, value *yaml.Node) {
	for i := 0; i < len(n.Content); i += 2 {
		if n.Content[i].Value == key {
			n.Content[i+1] = value
			return
		}
	}
	n.Content = append(n.Content, text(key), value)
}

func remove(n *yaml.Node, key string) *yaml.Node {
	for i := 0; i < len(n.Content); i += 2 {
		if n.Content[i].Value == key {
			value := n.Content[i+1]
			n.Content = append(n.Content[:i:i], n.Content[i+2:]...)
			return value
		}
	}
	return nil
}

func text(s string) *yaml.Node { return &yaml.Node{Kind: yaml.ScalarNode, Tag: "!!str", Value: s} }

// object builds a mapping from alternating keys and values. A value is a string or a *yaml.Node.
func object(members ...any) *yaml.Node {
	n := &yaml.Node{Kind: yaml.MappingNode}
	for i := 0; i < len(members); i += 2 {
		value, ok := members[i+1].(*yaml.Node)
		if !ok {
			value = text(members[i+1].(string))
		}
		n.Content = append(n.Content, text(members[i].(string)), value)
	}
	return n
}

// merge adds the members of from to into. Mappings are merged and lists concatenated. Any other value may appear in
// only one of them.
func merge(into, from *yaml.Node, path string) error {
	for i := 0; i < len(from.Content); i += 2 {
		key := from.Content[i].Value
		value := from.Content[i+1]
		had := member(into, key)
		switch {
		case had == nil:
			set(into, key, value)
		case had.Kind == yaml.MappingNode && value.Kind == yaml.MappingNode:
			if err := merge(had, value, path+"/"+key); err != nil {
				return err
			}
		case had.Kind == yaml.SequenceNode && value.Kind == yaml.SequenceNode:
			had.Content = append(had.Content, value.Content...)
		default:
			return fmt.Errorf("line %d: %s/%s is defined twice", value.Line, path, key)
		}
	}
	return nil
}

// appendJSON appends a node as single-line JSON, with the text in space after each colon and comma. Dates are strings, as everywhere
// in the API.
func appendJSON(to []byte, n *yaml.Node, space string) ([]byte, error) {
	var err error
	switch n.Kind {
	case yaml.AliasNode:
		return appendJSON(to, n.Alias, space)
	case yaml.MappingNode:
		to = append(to, '{')
		for i := 0; i < len(n.Content); i += 2 {
			if i > 0 {
				to = append(append(to, ','), space...)
			}
			to = append(append(appendText(to, n.Content[i].Value), ':'), space...)
			to, err = appendJSON(to, n.Content[i+1], space)
			if err != nil {
				return nil, err
			}
		}
		return append(to, '}'), nil
	case yaml.SequenceNode:
		to = append(to, '[')
		for i, element := range n.Content {
			if i > 0 {
				to = append(append(to, ','), space...)
			}
			to, err = appendJSON(to, element, space)
			if err != nil {
				return nil, err
			}
		}
		return append(to, ']'), nil
	}
	switch n.Tag {
	case "!!int", "!!float", "!!bool":
		if !json.Valid([]byte(n.Value)) {
			return nil, fmt.Errorf("line %d: %s is not valid JSON: use JSON syntax, or quote it", n.Line, n.Value)
		}
		return append(to, n.Value...), nil
	case "!!null":
		return append(to, "null"...), nil
	}
	return appendText(to, n.Value), nil
}

func appendText(to []byte, s string) []byte {
	var out bytes.Buffer
	e := json.NewEncoder(&out)
	e.SetEscapeHTML(false)
	if err := e.Encode(s); err != nil { // cannot fail
		return strconv.AppendQuote(to, s)
	}
	return append(to, bytes.TrimSuffix(out.Bytes(), []byte("\n"))...)
}

// lineWidth is the width, in characters, of the example column on a running server's pages.
const lineWidth = 66

// wideJSON formats a node as readable JSON, keeping values on one line if they fit. On a running server, pretty in
// code.js formats responses in the same way.
func wideJSON(n *yaml.Node, indent string) (string, error) {
	flat, err := appendJSON(nil, n, " ")
	if err != nil {
		return "", err
	}
	isMapping := n.Kind == yaml.MappingNode
	canBreak := isMapping || n.Kind == yaml.SequenceNode
	if !canBreak || len(flat)+len(indent) <= lineWidth {
		return string(flat), nil
	}

	var out bytes.Buffer
	inner := indent + "  "
	open := "["
	end := "]"
	nodesPerElement := 1
	if isMapping {
		open = "{"
		end = "}"
		nodesPerElement = 2
	}
	out.WriteString(open)
	for i := 0; i < len(n.Content); i += nodesPerElement {
		if i > 0 {
			out.WriteByte(',')
		}
		out.WriteString("\n" + inner)
		element := n.Content[i]
		if isMapping {
			out.Write(appendText(nil, n.Content[i].Value))
			out.WriteString(": ")
			element = n.Content[i+1]
		}
		value, err := wideJSON(element, inner)
		if err != nil {
			return "", err
		}
		out.WriteString(value)
	}
	out.WriteString("\n" + indent + end)
	return out.String(), nil
}

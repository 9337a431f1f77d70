package build

import (
	"fmt"
	"io/fs"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v4"
)

// This file expands the error codes in the OpenAPI sources. errors.yaml describes each code once. An operation lists its codes under
// x-errors, and gets one response for each HTTP status that they have. The description is a tree of yaml.Nodes, in which a mapping's
// Content alternates keys and values.

// problem is one code of errors.yaml.
type problem struct {
	Status    int
	Title     string
	Retryable bool
	Group     string    // its section heading on the errors page
	Cause     string    // what has happened
	Do        string    // what the caller can do
	Of        string    // which operations can return it without listing it: "every", "write" or "body" (those with a body)
	Fields    yaml.Node // example values for the fields specific to this problem
}

// problems holds all codes of errors.yaml, in the order of that file.
type problems Map[problem]

func readErrors(sources fs.FS) (problems, error) {
	raw, err := fs.ReadFile(sources, "errors.yaml")
	if err != nil {
		return nil, err
	}
	var all Map[problem]
	if err := yaml.Unmarshal(raw, &all); err != nil {
		return nil, fmt.Errorf("errors.yaml: %w", err)
	}
	for _, p := range all {
		if p.Value.Status == 0 || p.Value.Title == "" || p.Value.Cause == "" || p.Value.Do == "" {
			return nil, fmt.Errorf("errors.yaml: %s needs status, title, cause and do", p.Name)
		}
	}
	return problems(all), nil
}

// noErrors is the x-errors value of operations that never return problem documents.
const noErrors = "none"

// writeOut expands the x-errors of all operations into responses.
func (all problems) writeOut(own *yaml.Node) error {
	// member returns the value of a key in a mapping. The outer loop visits the paths, and the inner loop visits each path's
	// operations.
	paths := member(own, "paths")
	if paths == nil {
		return nil
	}
	for i := 1; i < len(paths.Content); i += 2 {
		path := paths.Content[i-1].Value
		operations := paths.Content[i].Content
		for j := 1; j < len(operations); j += 2 {
			operation := operations[j]
			var codes []listed
			if list := remove(operation, "x-errors"); list != nil {
				if list.Value == noErrors {
					continue
				}
				if err := list.Decode(&codes); err != nil {
					return err
				}
			}
			method := operations[j-1].Value
			if err := all.respond(method != "get", operation, codes); err != nil {
				return fmt.Errorf("%s %s: %w", method, path, err)
			}
		}
	}
	return nil
}

// listed is a code in x-errors: unknown_event, or {internal: 503} to override the status in errors.yaml.
type listed struct {
	code   string
	status int // 0 means the status in errors.yaml
}

func (l *listed) UnmarshalYAML(n *yaml.Node) error {
	if n.Kind != yaml.MappingNode || len(n.Content) != 2 {
		return n.Decode(&l.code)
	}
	l.code = n.Content[0].Value
	return n.Content[1].Decode(&l.status)
}

// respond adds a response for each status that the operation's errors have. write says whether the operation changes something, and
// codes is its x-errors list.
func (all problems) respond(write bool, operation *yaml.Node, codes []listed) error {
	for _, entry := range codes {
		if _, ok := Map[problem](all).Get(entry.code); !ok {
			return fmt.Errorf("errors.yaml has no %s", entry.code)
		}
	}

	// Group the operation's codes by status. Its codes are those in its x-errors, and the common ones, which need no listing. A code
	// normally appears under the status that errors.yaml gives it. An entry such as {internal: 503} puts it under that other status.
	// If the code is also common, or is listed again without a status, it appears under both.
	byStatus := map[int][]string{}
	for _, p := range all {
		for _, entry := range codes {
			if entry.code == p.Name && entry.status != 0 {
				byStatus[entry.status] = append(byStatus[entry.status], p.Name)
			}
		}
		isCommon := all.common(p.Value.Of, write, member(operation, "requestBody") != nil)
		isListedWithoutStatus := slices.Contains(codes, listed{code: p.Name})
		if isCommon || isListedWithoutStatus {
			byStatus[p.Value.Status] = append(byStatus[p.Value.Status], p.Name)
		}
	}

	// Add a response for each status, in ascending order.
	responses := member(operation, "responses")
	if responses == nil {
		return fmt.Errorf("it has no responses")
	}
	statuses := make([]int, 0, len(byStatus))
	for status := range byStatus {
		statuses = append(statuses, status)
	}
	slices.Sort(statuses)
	for _, status := range statuses {
		key := strconv.Itoa(status)
		if member(responses, key) != nil {
			return fmt.Errorf("its response %s is written by hand: list the code in x-errors", key)
		}
		set(responses, key, responseOf(status, byStatus[status]))
	}
	return nil
}

// common reports whether an operation of this kind can return an error without listing it. of is the error's problem.Of.
func (problems) common(of string, write, body bool) bool {
	switch of {
	case "every":
		return true
	case "write":
		return write
	case "body":
		return body
	}
	return false
}

// responseOf returns the OpenAPI response for a status, with an example for each of its error codes.
func responseOf(status int, codes []string) *yaml.Node {
	examples := object()
	for _, code := range codes {
		set(examples, code, object("$ref", "#/components/examples/"+code))
	}
	response := object("description", "`"+strings.Join(codes, "`, `")+"`")
	switch status {
	case 405:
		set(response, "headers", object("Allow", object("$ref", "#/components/headers/Allow")))
	case 429, 503:
		set(response, "headers", object("Retry-After", object("$ref", "#/components/headers/RetryAfter")))
	}
	set(response, "content", object("application/problem+json",
		object("schema", object("$ref", "#/components/schemas/Problem"), "examples", examples)))
	return response
}

// examples returns the problem document of each code.
func (all problems) examples() *yaml.Node {
	list := object()
	for _, p := range all {
		scalar := func(tag, value string) *yaml.Node {
			return &yaml.Node{Kind: yaml.ScalarNode, Tag: tag, Value: value}
		}
		value := object("type", "about:blank", "title", p.Value.Title, "status", scalar("!!int", strconv.Itoa(p.Value.Status)),
			"detail", strings.TrimSpace(p.Value.Cause), "code", p.Name,
			"retryable", scalar("!!bool", strconv.FormatBool(p.Value.Retryable)), "help", HelpOf(p.Name))
		if p.Value.Fields.Kind == yaml.MappingNode {
			value.Content = append(value.Content, p.Value.Fields.Content...)
		}
		set(list, p.Name, object("summary", strings.TrimSpace(p.Value.Cause), "description", strings.TrimSpace(p.Value.Do), "value", value))
	}
	return list
}

// HelpOf returns the URL of an error's documentation on a running server.
func HelpOf(code string) string { return "/docs/api/errors#" + code }

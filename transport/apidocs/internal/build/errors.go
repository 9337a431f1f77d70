package build

import (
	"fmt"
	"io/fs"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v4"
)

// problem is one code of errors.yaml.
type problem struct {
	Status    int
	Title     string
	Retryable bool
	Group     string
	Cause     string
	Do        string
	Of        string    // which operations can return it without listing it: "every", "write" or "body" (those with a body)
	Fields    yaml.Node // example values for the fields specific to this problem
}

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

func (all problems) respond(write bool, operation *yaml.Node, codes []listed) error {
	for _, entry := range codes {
		if _, ok := Map[problem](all).Get(entry.code); !ok {
			return fmt.Errorf("errors.yaml has no %s", entry.code)
		}
	}

	// A code appears under two statuses if it is listed with an override, and is also common or listed plainly.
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

func HelpOf(code string) string { return "/docs/api/errors#" + code }

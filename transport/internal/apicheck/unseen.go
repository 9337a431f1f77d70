package apicheck

import (
	"strconv"
	"strings"
)

// Unseen returns what is described but was in no exchange.
func (c *Checker) Unseen() []string {
	all := map[string]bool{}
	for code := range c.at("#/components/examples") {
		all["#/components/examples/"+code] = true
	}
	for name := range c.at("#/webhooks") {
		c.requestElements(below("#/webhooks", name, "post"), all)
	}
	for _, call := range c.Calls() {
		method, path, _ := strings.Cut(call, " ")
		at := below("#/paths", path, strings.ToLower(method))
		c.requestElements(at, all)
		responses, _ := c.at(at)["responses"].(map[string]any)
		for status, response := range responses {
			if status < "400" { // errors are counted by their codes instead
				c.responseElements(below(at, "responses", status), response.(map[string]any), all)
			}
		}
	}
	c.members("#/components/schemas/Problem", all)
	return c.unseen(all)
}

func (c *Checker) responseElements(at string, response map[string]any, into map[string]bool) {
	into[at] = true
	headers, _ := response["headers"].(map[string]any)
	for name := range headers {
		into[below(at, "headers", name)] = true
	}
	content, _ := response["content"].(map[string]any)
	for kind := range content {
		into[below(at, "content", kind)] = true
		c.members(below(at, "content", kind, "schema"), into)
	}
}

func (c *Checker) requestElements(at string, into map[string]bool) {
	described := c.at(at)
	list, _ := described["parameters"].([]any)
	for i := range list {
		pointer := below(at, "parameters", strconv.Itoa(i))
		if ref, ok := list[i].(map[string]any)["$ref"].(string); ok {
			pointer = ref
		}
		if c.at(pointer)["in"] != "path" {
			into[pointer] = true
		}
	}
	if body, ok := described["requestBody"].(map[string]any); ok {
		for kind := range body["content"].(map[string]any) {
			c.members(below(at, "requestBody", "content", kind, "schema"), into)
		}
	}
}

// SeeError notes an error code that was not sent in an HTTP response. It returns false if the code is not described.
func (c *Checker) SeeError(code string) bool {
	at := below("#/components/examples", code)
	if c.at(at) == nil {
		return false
	}
	c.see(at)
	return true
}

package build

import (
	"fmt"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/usherhq/usher/engine/access"
)

// rights adds OpenAPI's security requirements to each operation. An operation names its required permission in x-right. An operation
// without x-right authenticates its caller in some other way.
func rights(api *yaml.Node) error {
	bearer := object("bearer", &yaml.Node{Kind: yaml.SequenceNode})
	paths := member(api, "paths")

	for i := 1; i < len(paths.Content); i += 2 {
		for j := 1; j < len(paths.Content[i].Content); j += 2 {
			operation := paths.Content[i].Content[j]
			security := &yaml.Node{Kind: yaml.SequenceNode}
			if right := member(operation, "x-right"); right != nil {
				roles := access.RolesWith(access.Right(right.Value))
				if len(roles) == 0 {
					return fmt.Errorf("line %d: unknown permission %q", right.Line, right.Value)
				}
				if slices.Contains(roles, access.Nobody) {
					security.Content = append(security.Content, object()) // anonymous access is allowed
				}
				security.Content = append(security.Content, bearer)
			}
			set(operation, "security", security)
		}
	}
	return merge(api, object("components", object("securitySchemes", object("bearer", object(
		"type", "http", "scheme", "bearer",
		"description", "An API key's secret, or a token that a shop has signed for its buyer. Neither is required until the first key is created.",
	)))), "")
}

// callers lists the roles that have a permission, or returns "" if the operation does not use keys.
func callers(right access.Right) string {
	var names []string
	for _, role := range access.RolesWith(right) {
		switch role {
		case access.Nobody:
			return "everyone"
		case access.Buyer:
			names = append(names, "buyer (own data only)")
		default:
			names = append(names, string(role))
		}
	}
	return strings.Join(names, ", ")
}

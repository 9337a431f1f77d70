package transport

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/usherhq/usher/transport/apidocs"
)

// describedQueries returns the names of each call's query parameters.
func describedQueries() map[string][]string {
	type parameter struct {
		Name, In, Style string
		Ref             string `json:"$ref"`
	}
	var api struct {
		Paths      map[string]map[string]struct{ Parameters []parameter }
		Components struct{ Parameters map[string]parameter }
	}
	check(json.Unmarshal(apidocs.OpenAPI(), &api))
	all := map[string][]string{}
	for path, methods := range api.Paths {
		for method, operation := range methods {
			call := strings.ToUpper(method) + " " + path
			for _, p := range operation.Parameters {
				if name, shared := strings.CutPrefix(p.Ref, "#/components/parameters/"); shared {
					p = api.Components.Parameters[name]
				}
				if p.Style == "deepObject" {
					p.Name += "[hall:2099-12-31]"
				}
				if p.In == "query" {
					all[call] = append(all[call], p.Name)
				}
			}
		}
	}
	return all
}

// TestEveryDescribedParameterIsAccepted adds each query parameter to the valid requests of its call. Every request also has an unknown
// parameter that sorts last, so its response names the first parameter that the route has not read.
func TestEveryDescribedParameterIsAccepted(t *testing.T) {
	w := newRightsWorld(t)
	h := newServer(t, onEngine(w.e))
	ops := h.serve(h.node.OpsHandler())
	for call, unread := range describedQueries() {
		if !isServed(call) {
			continue
		}
		method, path, _ := strings.Cut(call, " ")
		var last reply
		for _, r := range w.validRequests(call) {
			isUnknown := func(name string) bool {
				r := r
				r.path = withParameter(withParameter(r.path, name), "zzz")
				if strings.HasPrefix(path, "/v1/") {
					last = w.overHTTP(w.as("admin"), method, r)
				} else {
					last = must(ops.try(method, r.path, nil, asOperator))
				}
				return last.status == 400 && last.str("field") == name && strings.Contains(last.str("detail"), "not a known parameter")
			}
			// Any other error of the request would hide that of a parameter. A few routes ignore unknown parameters: they succeed, or
			// refuse to change a cluster that this node does not have.
			if isUnknown("zzz") || last.status < 300 || last.status == 409 && strings.HasPrefix(path, "/cluster/") {
				unread = slices.DeleteFunc(unread, func(name string) bool { return !isUnknown(name) })
			}
		}
		if len(unread) > 0 {
			t.Errorf("%s does not accept %q; its last response was %d %s", call, unread, last.status, last.body)
		}
	}
}

func withParameter(path, name string) string {
	switch {
	case strings.Contains(path, "?"+name+"="), strings.Contains(path, "&"+name+"="):
		return path
	case strings.Contains(path, "?"):
		return path + "&" + name + "=1"
	}
	return path + "?" + name + "=1"
}

// validRequests returns the forms of a call. Some parameters belong only to the form that uploads a file.
func (w *rightsWorld) validRequests(call string) (all []asked) {
	if _, path, _ := strings.Cut(call, " "); !strings.HasPrefix(path, "/v1/") {
		required := map[string]string{
			"/cluster/transfer": "?group=1&to=none", "/cluster/skip": "?group=1&entry=1&command=1", "/payments/mismatches": "?since=2027-05-01T18:30:00Z",
		}
		return []asked{{path: strings.ReplaceAll(path, "{node_id}", "none") + required[path]}}
	}
	for _, row := range rights {
		if row.call == call {
			w.nextHolder()
			r := row.ask(w)
			all = append(all, r, asked{path: r.path, body: "code\nSPRING27\n", headers: []string{"Content-Type: text/csv"}})
		}
	}
	return all
}

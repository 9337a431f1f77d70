//go:build slow

package transport

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/transport/internal/apicheck"
)

// The extreme values, as JSON.
var (
	extremeTimes = []string{
		`"9999-12-31"`, `"9999-12-30"`, `"0000-01-01"`, `"0001-01-01"`, `"1969-12-31"`, `"10000-01-01"`, `"9999-12-31T23:59:59Z"`, `"9999-12-31T23:59:59.999999999Z"`,
		`"9999-12-31T23:59:59-23:59"`, `"9999-12-31 23:59"`, `"0000-01-01T00:00:00+23:59"`, `"0001-01-01T00:00:00Z"`, `"1970-01-01T00:00:00Z"`, `"2262-04-12T00:00:00Z"`,
		`"2030-01-01T00:00:00+24:00"`, `"23:59"`, `"24:00"`, `"Etc/GMT+12"`, `"Pacific/Kiritimati"`,
	}
	extremeNumbers = []string{
		`0`, `-1`, `-0`, `0.5`, `1e-999`, `1e308`, `-1e999`, `2147483648`, `4294967296`, `1000000000000`, `9007199254740991`, `9223372036854775807`, `18446744073709551616`,
	}
	extremeTexts = []string{
		`""`, `" "`, `"\u0000"`, `"a\r\nb"`, `"\ud800"`, "\"a\xffb\"", `"\u202e\ufeff😀\u2028"`, `"=1+\"<&>\\%/../"`, `"NaN"`,
		`"` + strings.Repeat("ﷺ", 60) + `"`, `"` + strings.Repeat("x", 128) + `"`, `"` + strings.Repeat("x", 70_000) + `"`,
	}
	extremeShapes = []string{`null`, `[]`, `{}`, `[[]]`, strings.Repeat(`{"a":`, 25) + `1e999` + strings.Repeat(`}`, 25), strings.Repeat(`[`, 9000) + strings.Repeat(`]`, 9000)}

	namesATime = regexp.MustCompile(`date|time|_at$|since|from|to$|until`)
)

// TestExtremeValues takes every field of every described call, and sends extreme values in it. No response may be a 500 or
// unreadable, a write that says not_applied must have changed nothing, and all reads must work afterwards.
func TestExtremeValues(t *testing.T) {
	t.Parallel()
	for _, call := range servedCalls() {
		if fields := described().Fields(call); len(fields) > 0 && !strings.HasPrefix(call, "GET ") {
			t.Run(call, func(t *testing.T) { newExtremes(t, len(fields)).sendAll(call) })
		}
	}
	t.Run("reads", func(t *testing.T) {
		x := newExtremes(t, 1) // reads use up no seats
		for _, call := range servedCalls() {
			if strings.HasPrefix(call, "GET ") {
				x.sendAll(call)
			}
		}
	})
}

// extremes is a server that gets extreme values.
type extremes struct {
	*rightsWorld
	reads []asked // one or more for each GET route, made before any extreme value could close a sale
}

// newExtremes returns a server with enough seats for a call with so many fields: each has up to 40 values, and a request that is
// applied uses a few seats. Every read of the hall costs in proportion.
func newExtremes(t *testing.T, fields int) *extremes {
	x := &extremes{rightsWorld: newRightsWorldOf(t, 1000+100*fields)}
	for _, row := range rights {
		if strings.HasPrefix(row.call, "GET ") && row.call != "GET /v1/live" && row.call != "GET /v1/relay" { // websockets
			x.nextHolder()
			x.reads = append(x.reads, row.ask(x.rightsWorld))
		}
	}
	for _, list := range []string{"/v1/events?limit=1000", "/v1/feed?news=true&limit=1000", "/v1/audit?limit=1000", "/payments/open", "/hooks/failed"} {
		x.reads = append(x.reads, asked{path: list})
	}
	return x
}

// sendAll sends the extreme values of all fields of a call, each in a request that is otherwise valid.
func (x *extremes) sendAll(call string) {
	method, pattern, _ := strings.Cut(call, " ")
	valid := x.valid(call)
	before := ""
	for _, field := range described().Fields(call) {
		for _, value := range x.valuesOf(field) {
			if before == "" && method != "GET" {
				enginetest.Drain(x, x.e)
				before = x.snapshot()
			}
			r := x.with(valid, pattern, field, value)
			name := fmt.Sprintf("%s with %s = %.60q", call, field, value)
			a := x.send(name, method, r, 100*time.Millisecond)
			if method == "GET" {
				continue
			}
			if a.at("outcome") == "not_applied" {
				if now := x.snapshot(); now != before {
					x.Errorf("%s: %s, but something has changed", name, a.body)
					before = now
				}
				continue
			}
			onlyListed := strings.HasPrefix(a.location(), "/v1/keys/") || strings.HasPrefix(a.location(), "/v1/sessions/") || strings.HasPrefix(a.location(), "/v1/staff/")
			if a.status < 300 && strings.HasPrefix(a.location(), "/v1/") && !onlyListed {
				x.read(name, asked{path: a.location()})
			}
			if method == "PATCH" && a.status < 300 && slices.Contains(described().Calls(), "GET "+pattern) { // the next change may overwrite the value
				x.read(name, asked{path: valid.path})
			}
			valid = x.valid(call)
			before = ""
		}
	}
	if method != "GET" {
		for _, r := range x.reads {
			x.read("all of "+call, r)
		}
	}
}

// snapshot returns all that a request can change.
func (x *extremes) snapshot() string {
	var out strings.Builder
	for _, e := range must(x.e.Events(x.Context(), engine.EventFilter{Limit: 1000})).Items {
		fmt.Fprintln(&out, e.EventID, e.SettingsVersion, e.Version, e.Status)
	}
	return out.String() + x.state()
}

// read checks that a read works. Its object may be gone, because the set-up of a request can remove that of an earlier one.
func (x *extremes) read(after string, r asked) {
	if a := x.send("GET "+r.path+" after "+after, "GET", r, 0); a.status != 200 && a.status != 404 {
		x.Errorf("GET %s after %s: %d %.300s", r.path, after, a.status, a.body)
	}
}

// send makes a request as an admin, and checks that its response is readable. A read that waits for a change ends after timeout,
// unless that is 0.
func (x *extremes) send(name, method string, r asked, timeout time.Duration) reply {
	ctx := x.Context()
	if method == "GET" && timeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, timeout)
		defer cancel()
	}
	req := httptest.NewRequestWithContext(ctx, method, r.path, strings.NewReader(r.body))
	w := httptest.NewRecorder()
	req.Header = headerOf(append([]string{x.as("admin"), asOperator}, r.headers...))
	handler := x.h.server.Handler()
	if !strings.HasPrefix(r.path, "/v1/") {
		handler = x.h.node.OpsHandler()
	}
	handler.ServeHTTP(w, req)
	a := reply{t: x.T, about: name, status: w.Code, header: w.Header(), body: w.Body.Bytes()}
	switch kind := a.header.Get("Content-Type"); {
	case a.status == http.StatusInternalServerError || strings.Contains(string(a.body), `"code":"internal"`):
		x.Errorf("%s: %d %.300s", name, a.status, a.body)
	case strings.HasSuffix(kind, "json") && !strings.HasSuffix(kind, "ndjson"):
		if err := json.Unmarshal(a.body, new(any)); err != nil || !utf8.Valid(a.body) {
			x.Fatalf("%s: the response is unreadable: %v", name, err)
		}
		a.parse()
	}
	return a
}

// valid returns a request that would succeed, with new objects. For the operations listener it is only well formed.
func (x *extremes) valid(call string) asked {
	x.nextHolder()
	if i := slices.IndexFunc(rights, func(row right) bool { return row.call == call }); i >= 0 {
		return rights[i].ask(x.rightsWorld)
	}
	_, pattern, _ := strings.Cut(call, " ")
	r := asked{path: regexp.MustCompile(`\{\w+\}`).ReplaceAllString(pattern, x.queued)}
	if body := described().Body(call); body.Type() != "" {
		r.body = jsonOf(x.sample(apicheck.Step{Schema: body}))
	}
	return r
}

// valuesOf returns the extreme values for a field: those of its type, and its own bounds.
func (x *extremes) valuesOf(f apicheck.Field) []string {
	if len(f.Path) == 0 {
		return extremeShapes
	}
	last := f.Path[len(f.Path)-1]
	values := []string{`null`}
	switch last.Schema.Type() {
	case "string":
		values = append(values, extremeTexts...)
		if namesATime.MatchString(last.Name) || last.Schema.Keyword("format") != nil {
			values = append(values, extremeTimes...)
		}
	case "integer", "number":
		values = append(values, extremeNumbers...)
		if most := last.Schema.Keyword("maximum"); most != nil && !strings.Contains(f.String(), "/payment/") { // the sandbox would take that long
			values = append(values, fmt.Sprint(most))
		}
	case "boolean":
		values = append(values, `true`, `false`, `2`)
	case "array":
		element := jsonOf(x.sample(apicheck.Step{Name: last.Name, Schema: last.Schema.Element()}))
		for _, n := range []int{1, 1000, 60_000 / len(element)} {
			values = append(values, "["+strings.Repeat(element+",", n)+element+"]")
		}
		values = append(values, extremeShapes[1:]...)
	case "object":
		values = append(values, extremeShapes[1:]...)
	default:
		values = slices.Concat(extremeShapes, extremeNumbers, extremeTexts)
	}
	if last.Name == "*" { // the name is a value too
		for _, name := range extremeTexts {
			values = append(values, extremeName+name)
		}
	}
	return values
}

// extremeName begins a value that is for the name of a member.
const extremeName = "name "

// with returns a request that has a value in one field.
func (x *extremes) with(r asked, pattern string, f apicheck.Field, value string) asked {
	if f.In == "body" {
		var body any
		_ = json.Unmarshal([]byte(r.body), &body) // a body that is not JSON is replaced
		r.body = jsonOf(x.put(body, f.Path, value))
		return r
	}
	text := strings.Trim(value, `"`)
	name := f.Path[0].Name
	if utf8.ValidString(value) {
		_ = json.Unmarshal([]byte(value), &text) // any other value stays as it is written
	}
	path, rawQuery, _ := strings.Cut(r.path, "?")
	query := must(url.ParseQuery(rawQuery))
	switch f.In {
	case "header":
		r.headers = append(slices.Clip(r.headers), name+": "+text)
	case "query":
		query.Set(name, text)
	case "path":
		segments := strings.Split(path, "/")
		segments[slices.Index(strings.Split(pattern, "/"), "{"+name+"}")] = url.PathEscape(text)
		path = strings.Join(segments, "/")
	}
	r.path = strings.TrimSuffix(path+"?"+query.Encode(), "?")
	return r
}

// verbatim is JSON text that need not be valid.
type verbatim string

// put sets the value at a path in a decoded document. It adds what leads there, with the required members.
func (x *extremes) put(doc any, path []apicheck.Step, value string) any {
	if len(path) == 0 {
		return verbatim(value)
	}
	step := path[0]
	if step.Name == "" {
		list, _ := doc.([]any)
		if len(list) == 0 {
			list = []any{x.sample(step)}
		}
		list[0] = x.put(list[0], path[1:], value)
		return list
	}
	object, ok := doc.(map[string]any)
	if !ok {
		object = map[string]any{}
	}
	name := step.Name
	if name == "*" {
		name = cmp.Or(append(slices.Sorted(maps.Keys(object)), "gold")...)
		if odd, isName := strings.CutPrefix(value, extremeName); isName && len(path) == 1 {
			return verbatim(`{` + odd + `:` + jsonOf(x.sample(step)) + `}`)
		}
	}
	if object[name] == nil {
		object[name] = x.sample(step)
	}
	if name == "best" || name == "seats" && object["seat_ids"] != nil || name == "items" && object["event_id"] != nil {
		delete(object, "seat_ids") // each of these excludes it
		if name == "items" {
			delete(object, "event_id")
		}
	}
	object[name] = x.put(object[name], path[1:], value)
	return object
}

// sample returns a value that is likely to be accepted, so that an extreme one beside it reaches the engine.
func (x *extremes) sample(s apicheck.Step) any {
	if known, ok := map[string]any{"event_id": x.event, "currency": "EUR", "category": "gold"}[s.Name]; ok {
		return known
	}
	if list, ok := s.Schema.Keyword("enum").([]any); ok {
		return list[0]
	}
	switch s.Schema.Type() {
	case "object":
		object := map[string]any{}
		for _, member := range s.Schema.Required() {
			object[member.Name] = x.sample(member)
		}
		return object
	case "array":
		return []any{x.sample(apicheck.Step{Name: s.Name, Schema: s.Schema.Element()})}
	case "integer", "number":
		return 1
	case "boolean":
		return true
	}
	if strings.HasPrefix(s.Name, "seat_id") {
		return x.seat()
	}
	return "gold"
}

// jsonOf is like json.Marshal, but lets verbatim values through.
func jsonOf(v any) string {
	var parts []string
	switch v := v.(type) {
	case verbatim:
		return string(v)
	case []any:
		for _, element := range v {
			parts = append(parts, jsonOf(element))
		}
		return "[" + strings.Join(parts, ",") + "]"
	case map[string]any:
		for _, name := range slices.Sorted(maps.Keys(v)) {
			parts = append(parts, jsonOf(name)+":"+jsonOf(v[name]))
		}
		return "{" + strings.Join(parts, ",") + "}"
	}
	return string(must(json.Marshal(v)))
}

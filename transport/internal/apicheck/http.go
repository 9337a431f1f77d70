package apicheck

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"fmt"
	"io"
	"mime"
	"net/http"
	"net/http/httptest"
	"net/url"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/usherhq/usher/transport/apidocs"
)

type Checker struct {
	*description
	calls *http.ServeMux // finds the call of a request; its handlers are not called
}

func New() (*Checker, error) {
	d, err := newDescription("openapi.json", apidocs.OpenAPI())
	if err != nil {
		return nil, err
	}
	c := &Checker{d, http.NewServeMux()}
	for _, call := range c.Calls() {
		c.calls.Handle(call, http.NotFoundHandler())
	}
	return c, nil
}

var methods = []string{"get", "put", "post", "delete", "patch"}

// Calls returns the described calls as patterns of [http.ServeMux].
func (c *Checker) Calls() (list []string) {
	for path, methodsOf := range c.at("#/paths") {
		for _, method := range methods {
			if _, ok := methodsOf.(map[string]any)[method]; ok {
				list = append(list, strings.ToUpper(method)+" "+path)
			}
		}
	}
	slices.Sort(list)
	return list
}

type Exchange struct {
	Request *http.Request
	Sent    []byte // the request's body
	Status  int
	Header  http.Header
	Body    []byte
}

// Check returns an error if anything in the exchange is not described. The content of a rejected request is not checked.
func (c *Checker) Check(x *Exchange) error {
	method := x.Request.Method
	if method == http.MethodHead {
		method = http.MethodGet
	}
	_, call := c.calls.Handler(httptest.NewRequest(method, (&url.URL{Path: x.Request.URL.Path}).String(), nil))
	if call == "" {
		return c.undescribed(method, x)
	}
	method, path, _ := strings.Cut(call, " ")
	at := below("#/paths", path, strings.ToLower(method))
	if path == "/v1/batch" && x.Status == http.StatusOK {
		if err := c.batch(x); err != nil {
			return fmt.Errorf("in a batch: %w", err)
		}
	}

	if err := c.response(at, x); err != nil {
		return fmt.Errorf("%s: response %d: %w\n%.1000s", call, x.Status, err, x.Body)
	}
	if x.Status >= http.StatusBadRequest {
		return nil
	}
	if err := c.request(at, x); err != nil {
		return fmt.Errorf("%s: the request was accepted, but: %w\n%.1000s", call, err, x.Sent)
	}
	return nil
}

// undescribed checks a request that matches no call.
func (c *Checker) undescribed(method string, x *Exchange) error {
	turnedAway := x.Status == http.StatusNotFound || x.Status == http.StatusMethodNotAllowed
	if turnedAway || method == http.MethodOptions {
		if x.Header.Get("Content-Type") != problemType || len(x.Body) == 0 {
			return nil
		}
		_, err := c.problem(x.Body)
		return err
	}
	if isPageOrFile(x.Request.URL.Path) {
		return nil
	}
	return fmt.Errorf("%s %s is not described, and the response is %d", method, x.Request.URL.Path, x.Status)
}

func isPageOrFile(address string) bool {
	isFile := !strings.HasPrefix(address, "/v1/") && path.Ext(address) != ""
	return address == "/" || isFile
}

const problemType = "application/problem+json"

func (c *Checker) problem(body []byte) (code string, err error) {
	var p struct{ Code string }
	if err := json.Unmarshal(body, &p); err != nil {
		return "", err
	}
	c.see("#/components/examples/" + p.Code)
	return p.Code, c.validateText("#/components/schemas/Problem", body)
}

// plainHeaders are the headers of HTTP itself, and the request id and the cluster, which are described once for all calls.
var plainHeaders = []string{"Content-Type", "Content-Length", "Content-Encoding", "Date", "Vary", "Cache-Control", "Cdn-Cache-Control", "Connection", "Upgrade", "Www-Authenticate",
	"X-Content-Type-Options", "Access-Control-Allow-Origin", "Access-Control-Expose-Headers", "X-Request-Id", "Usher-Cluster"}

func (c *Checker) response(at string, x *Exchange) error {
	at = below(at, "responses", strconv.Itoa(x.Status))
	described := c.at(at)
	if described == nil {
		return fmt.Errorf("this status is not described")
	}
	c.see(at)

	headers := map[string]string{} // maps net/http's spelling (Etag) to the document's (ETag)
	list, _ := described["headers"].(map[string]any)
	for name := range list {
		headers[http.CanonicalHeaderKey(name)] = name
	}
	for name := range x.Header {
		if headers[name] == "" && !slices.Contains(plainHeaders, name) {
			return fmt.Errorf("the header %s is not described", name)
		}
		c.see(below(at, "headers", headers[name]))
	}

	kind, _, _ := mime.ParseMediaType(x.Header.Get("Content-Type"))
	content, _ := described["content"].(map[string]any)
	if len(x.Body) == 0 {
		return nil // as for HEAD, or 304
	}
	media, _ := content[kind].(map[string]any)
	if media == nil {
		return fmt.Errorf("the type %q is not described", kind)
	}
	at = below(at, "content", kind)
	c.see(at)
	return c.body(at, kind, media, x)
}

func (c *Checker) body(at, kind string, media map[string]any, x *Exchange) error {
	body := x.Body
	switch x.Header.Get("Content-Encoding") {
	case "":
	case "gzip":
		r, err := gzip.NewReader(bytes.NewReader(body))
		if err != nil {
			return err
		}
		body, err = io.ReadAll(r)
		if err != nil {
			return err
		}
	default:
		return nil // other tests check the same body uncompressed
	}
	schema := below(at, "schema")
	switch {
	case kind == problemType:
		code, err := c.problem(body)
		if codes, _ := media["examples"].(map[string]any); err == nil && codes[code] == nil {
			err = fmt.Errorf("the code %s is not described for this call", code)
		}
		return err
	case strings.HasSuffix(kind, "ndjson"): // the schema is that of a line
		for line := range bytes.Lines(body) {
			if err := c.validateText(schema, line); err != nil {
				return err
			}
		}
	case strings.HasSuffix(kind, "json"):
		return c.validateText(schema, body)
	}
	return nil
}

func (c *Checker) request(at string, x *Exchange) error {
	known := c.parameterPointers(at)
	if err := c.requestQuery(known, x); err != nil {
		return err
	}
	if err := c.requestHeaders(known, x); err != nil {
		return err
	}
	return c.requestBody(at, x)
}

// parameterPointers returns a map with keys such as "query limit".
func (c *Checker) parameterPointers(at string) map[string]string {
	known := map[string]string{}
	list, _ := c.at(at)["parameters"].([]any)
	for i := range list {
		pointer := below(at, "parameters", strconv.Itoa(i))
		if ref, ok := list[i].(map[string]any)["$ref"].(string); ok {
			pointer = ref
		}
		p := c.at(pointer)
		known[fmt.Sprint(p["in"], " ", p["name"])] = pointer
	}
	return known
}

func (c *Checker) requestQuery(known map[string]string, x *Exchange) error {
	for name, values := range x.Request.URL.Query() {
		plain, _, _ := strings.Cut(name, "[") // an object's member, as fencing_tokens[hall:2027-05-01]
		pointer := known["query "+plain]
		if pointer == "" {
			return fmt.Errorf("the query parameter %s is not described", name)
		}
		c.see(pointer)
		if plain == name && values[0] != "" {
			if err := c.validate(below(pointer, "schema"), valueOf(c, pointer, values[0])); err != nil {
				return err
			}
		}
	}
	return nil
}

func (c *Checker) requestHeaders(known map[string]string, x *Exchange) error {
	for name := range x.Request.Header {
		pointer := known["header "+name]
		if pointer != "" {
			c.see(pointer)
		} else if mustBeDescribed(name) {
			return fmt.Errorf("the header %s is not described", name)
		}
	}
	return nil
}

func (c *Checker) requestBody(at string, x *Exchange) error {
	if len(x.Sent) == 0 {
		return nil
	}
	content, _ := c.at(at)["requestBody"].(map[string]any)["content"].(map[string]any)
	kind, _, _ := mime.ParseMediaType(x.Request.Header.Get("Content-Type"))
	if content["*/*"] != nil {
		return nil
	}
	if content[kind] == nil && content["application/octet-stream"] != nil {
		return nil // a file, whose type does not matter
	}
	if content[kind] == nil {
		kind = "application/json" // the server assumes JSON if it gets no type, or that of curl -d
	}
	if content[kind] == nil {
		return fmt.Errorf("a body of type %s is not described", kind)
	}
	if !strings.HasSuffix(kind, "json") {
		return nil
	}
	return c.validateText(below(at, "requestBody", "content", kind, "schema"), x.Sent)
}

func mustBeDescribed(header string) bool {
	switch header {
	case "Idempotency-Key", "Admission-Token", "If-None-Match":
		return true
	case "Usher-Holder", "Usher-Reason", "Usher-Session", "Usher-Cluster":
		// A proxy sends Usher-Holder with all calls, even with calls that do not need it. Usher-Reason is described once for all
		// changes by operators, and Usher-Session and Usher-Cluster once for all calls.
		return false
	}
	return strings.HasPrefix(header, "Usher-")
}

func valueOf(c *Checker, parameter, text string) any {
	_, s := c.resolve(below(parameter, "schema"))
	switch s["type"] {
	case "integer", "number":
		return json.Number(text)
	case "array": // the parameter is repeated for each element
		return []any{text}
	case "boolean":
		if v, err := strconv.ParseBool(text); err == nil {
			return v
		}
	}
	return text
}

// Webhook checks a request that the server made against the description of the named webhook.
func (c *Checker) Webhook(name string, r *http.Request, sent []byte) error {
	return c.request(below("#/webhooks", name, "post"), &Exchange{Request: r, Sent: sent})
}

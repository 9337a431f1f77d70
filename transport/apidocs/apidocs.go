// Package apidocs provides the API descriptions: openapi.json for HTTP and asyncapi.json for the websocket. Both are
// generated from the YAML files in source, as are the pages in docs/api. After changing a source, run
//
//	.ci/run generate
//
// The tests of package transport check the server against the descriptions, and fail on any undocumented field, status
// or error.
package apidocs

import (
	_ "embed" // for the descriptions
	"net/http"
	"strings"
	"sync"

	"github.com/usherhq/usher/docs"
	"github.com/usherhq/usher/transport/apidocs/internal/site"
)

//go:generate go test -run TestDescriptionsAreMade -update .

//go:embed openapi.json
var openAPI []byte

//go:embed asyncapi.json
var asyncAPI []byte

// OpenAPI returns the OpenAPI 3.1 description of the HTTP API, as JSON. The caller must not modify it.
func OpenAPI() []byte { return openAPI }

// AsyncAPI returns the AsyncAPI 3 description of the websocket, as JSON. The caller must not modify it.
func AsyncAPI() []byte { return asyncAPI }

// Handler serves the documentation as web pages under /docs, and the descriptions at /openapi.json and /asyncapi.json,
// which allow cross-origin reads. The examples on the pages send requests to the host that served them. All other paths
// return 404.
//
// A transport.Server whose Config has no Page already serves all this, and so does package web. An application with its
// own page can mount Handler next to it.
func Handler() http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		isPage := r.URL.Path == "/docs" || strings.HasPrefix(r.URL.Path, "/docs/")
		isDescription := r.URL.Path == "/openapi.json" || r.URL.Path == "/asyncapi.json"
		if !isPage && !isDescription {
			http.NotFound(w, r)
			return
		}
		pages().ServeHTTP(w, r)
	})
}

// pages is built on the first request, since most servers never need it.
var pages = sync.OnceValue(func() http.Handler {
	return site.New(docs.Files, map[string][]byte{"/openapi.json": openAPI, "/asyncapi.json": asyncAPI})
})

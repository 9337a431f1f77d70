// Command bundle builds ../dist from ../static, so that browsers load a few small files instead of one per module.
// `go generate ./transport/web` runs it. It is a separate Go module, so that applications that embed Usher do not need
// esbuild.
//
//	app.js       the page with everything that it imports
//	elements.js  the web components with everything that they import, for a <script>
//	package/*.js the web components and those for React, for a shop's bundler. They import the client, so that a shop has one copy of it
//	texts/*.js   the languages. All but English are loaded on demand
//	onsale.js    waiting rooms and presales, loaded on demand
//	season.js    a run's calendar, and the sale and tickets of packages, loaded on demand
//	usher.js     the client with everything that it imports
//	client/*.js  the client's modules, which package/*.js import. They re-export what usher.js has, so that a class
//	             is the same one whichever file it was imported from
//	style.css
//	tickets-worker.js  the page's service worker
//	sources.sum  the sources' checksum, by which a test checks that dist is up to date
package main

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/evanw/esbuild/pkg/api"
)

func main() {
	out := "../dist"
	if len(os.Args) > 1 {
		out = os.Args[1]
	}
	if err := run("../static", out); err != nil {
		fmt.Fprintln(os.Stderr, "bundle:", err)
		os.Exit(1)
	}
}

func run(sources, out string) error {
	if err := os.RemoveAll(out); err != nil {
		return err
	}
	files, err := components(sources)
	if err != nil {
		return err
	}

	// Each of the client's modules becomes a stub that re-exports its names from their aliases in usher.js.
	exports, err := clientExports(sources)
	if err != nil {
		return err
	}
	client, err := build(api.BuildOptions{
		Stdin:  &api.StdinOptions{Contents: clientEntry(exports), ResolveDir: sources, Sourcefile: "client.js"},
		Banner: map[string]string{"js": clientBanner},
	})
	if err != nil {
		return err
	}
	files["usher.js"] = client[0].Contents
	for module, names := range exports {
		files["client/"+module+".js"] = []byte(handedOn(module, names))
	}

	sum, err := sourcesSum(sources)
	if err != nil {
		return err
	}
	files["sources.sum"] = []byte(sum + "\n")
	for name, content := range files {
		path := filepath.Join(out, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			return err
		}
		if err := os.WriteFile(path, content, 0o644); err != nil {
			return err
		}
	}
	return nil
}

const clientBanner = `/* Usher's client for browsers and Node 26 or later. See docs/reference/components.md in Usher's source. */`

// build targets the browsers that have been current since 2022.
func build(o api.BuildOptions) ([]api.OutputFile, error) {
	o.Bundle = true
	o.Format = api.FormatESModule
	o.Target = api.ES2022
	o.Charset = api.CharsetUTF8
	o.MinifyWhitespace = true
	o.MinifySyntax = true
	o.MinifyIdentifiers = true
	o.Outdir = "out"
	o.LogLevel = api.LogLevelWarning
	made := api.Build(o)
	if len(made.Errors) > 0 {
		return nil, errors.New(made.Errors[0].Text)
	}
	return made.OutputFiles, nil
}

func clientExports(sources string) (map[string][]string, error) {
	paths, err := filepath.Glob(sources + "/client/*.js")
	if err != nil || len(paths) == 0 {
		return nil, fmt.Errorf("no modules in %s/client: %v", sources, err)
	}
	exports := map[string][]string{}
	for _, path := range paths {
		text, err := os.ReadFile(path)
		if err != nil {
			return nil, err
		}
		module := strings.TrimSuffix(filepath.Base(path), ".js")
		for line := range strings.Lines(string(text)) {
			if name := exported(line); name != "" {
				exports[module] = append(exports[module], name)
			}
		}
	}
	return exports, nil
}

// exported returns the name that a line exports, or "". The client's modules export in no other way.
func exported(line string) string {
	words := strings.FieldsFunc(strings.Replace(line, "async ", "", 1), func(r rune) bool { return strings.ContainsRune(" (=;\n{", r) })
	if len(words) < 3 || words[0] != "export" {
		return ""
	}
	return words[2]
}

func clientEntry(exports map[string][]string) string {
	entry := "export * from './usher.js';\n"
	for _, module := range slices.Sorted(maps.Keys(exports)) {
		for _, name := range exports[module] {
			entry += fmt.Sprintf("export { %s as %s } from './client/%s.js';\n", name, alias(module, name), module)
		}
	}
	return entry
}

func handedOn(module string, names []string) string {
	var list []string
	for _, name := range names {
		list = append(list, alias(module, name)+" as "+name)
	}
	return "export { " + strings.Join(list, ", ") + " } from '../usher.js';\n"
}

func alias(module, name string) string { return "$" + module + "_" + name }

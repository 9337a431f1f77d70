package main

import (
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"path/filepath"
	"strings"

	"github.com/evanw/esbuild/pkg/api"
)

const elementsBanner = `/* Usher's web components. See docs/reference/components.md in Usher's source. */`

func components(sources string) (map[string][]byte, error) {
	sources, err := filepath.Abs(sources)
	if err != nil {
		return nil, err
	}
	languages, err := filepath.Glob(sources + "/texts/??.js")
	if err != nil {
		return nil, err
	}
	type bundle struct {
		name, source, banner string
		plugins              []api.Plugin
	}
	files := map[string][]byte{}
	versions := map[string]string{}

	// Bundle the modules that are loaded on demand first, because the other bundles refer to them by version.
	for _, folder := range []string{"onsale", "season"} {
		name := folder + ".js"
		made, err := build(api.BuildOptions{EntryPoints: []string{filepath.Join(sources, folder, name)}, Plugins: []api.Plugin{stylesAsText}})
		if err != nil {
			return nil, err
		}

		// The version is the hash that content.File computes. With it in the URL, browsers can cache the file, and never mix releases.
		sum := sha256.Sum256(made[0].Contents)
		files[name] = made[0].Contents
		versions[name] = "?v=" + base64.RawURLEncoding.EncodeToString(sum[:16])
	}

	whole := []api.Plugin{stylesAsText, onDemand("./", versions)}
	bundles := []bundle{
		{"style.css", "style.css", "", nil},
		{"app.js", "app.js", "", whole},
		{"tickets-worker.js", "page/worker.js", "", nil},
		{"elements.js", "elements.js", elementsBanner, whole},
		{"package/elements.js", "elements.js", elementsBanner, []api.Plugin{stylesAsText, onDemand("../", nil), clientApart(sources)}},
		{"package/react.js", "react.js", `"use client";`, []api.Plugin{importsApart}},
	}
	for _, path := range languages {
		name := "texts/" + filepath.Base(path)
		bundles = append(bundles, bundle{name: name, source: name})
	}
	for _, b := range bundles {
		made, err := build(api.BuildOptions{EntryPoints: []string{sources + "/" + b.source}, Plugins: b.plugins, Banner: map[string]string{"js": b.banner}})
		if err != nil {
			return nil, err
		}
		files[b.name] = made[0].Contents
	}
	return files, nil
}

// stylesAsText lets a module import a stylesheet as minified text, for its shadow root.
var stylesAsText = api.Plugin{Name: "styles as text", Setup: func(b api.PluginBuild) {
	b.OnLoad(api.OnLoadOptions{Filter: `\.css$`}, func(file api.OnLoadArgs) (api.OnLoadResult, error) {
		made, err := build(api.BuildOptions{EntryPoints: []string{file.Path}})
		if err != nil {
			return api.OnLoadResult{}, err
		}
		text, err := json.Marshal(strings.TrimSpace(string(made[0].Contents)))
		module := "export default " + string(text)
		return api.OnLoadResult{Contents: &module, Loader: api.LoaderJS}, err
	})
}}

// onDemand leaves dynamic imports out of the bundle, to be loaded from below root. queries has the query string for each file,
// and may be nil.
func onDemand(root string, queries map[string]string) api.Plugin {
	return apart(func(i api.OnResolveArgs) string {
		if i.Kind != api.ResolveJSDynamicImport {
			return ""
		}

		name, retry, _ := strings.Cut(filepath.Base(i.Path), "?")
		if filepath.Base(i.ResolveDir) == "texts" {
			return root + "texts/" + name
		}

		// A browser does not fetch a URL again once its import has failed, so the sources retry with the parameter retry. The npm
		// package's files have no query at all, because a shop's bundler needs plain file names.
		query := queries[name]
		if query != "" && retry != "" {
			return root + name + query + "&retry=" + retry
		}
		return root + name + query
	})
}

// clientApart leaves the client out of a bundle in dist/package.
func clientApart(sources string) api.Plugin {
	return apart(func(i api.OnResolveArgs) string {
		module := strings.TrimPrefix(filepath.ToSlash(filepath.Join(i.ResolveDir, i.Path)), filepath.ToSlash(sources)+"/")
		if module != "usher.js" && !strings.HasPrefix(module, "client/") {
			return ""
		}
		return "../" + module
	})
}

var importsApart = apart(func(i api.OnResolveArgs) string { return i.Path })

// apart returns a plugin that imports a module from the path that pathOf returns, or bundles it if that is "".
func apart(pathOf func(api.OnResolveArgs) string) api.Plugin {
	return api.Plugin{Name: "apart", Setup: func(b api.PluginBuild) {
		b.OnResolve(api.OnResolveOptions{Filter: "."}, func(i api.OnResolveArgs) (api.OnResolveResult, error) {
			if i.Kind == api.ResolveEntryPoint {
				return api.OnResolveResult{}, nil
			}
			path := pathOf(i)
			return api.OnResolveResult{Path: path, External: path != ""}, nil
		})
	}}
}

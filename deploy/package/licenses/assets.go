package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
)

const (
	// consoleLicenses is written by transport/console/app/build.js, from the files that went into the console's bundles.
	consoleLicenses = "transport/console/dist/licenses.txt"

	// altchaDir holds the only library in the bundles of transport/web, which are built without npm.
	altchaDir = "transport/web/static/altcha"
)

var (
	npmHeading    = regexp.MustCompile(`^(\S+) (\d\S*) \(.*\)$`)               // preact 10.29.8 (MIT)
	sourceHeading = regexp.MustCompile(`^(\S+), (https://[^\s,]+),.* \(.*\)$`) // zxing-cpp, https://…, in decoder.wasm (Apache-2.0)
	altchaBanner  = regexp.MustCompile(`^/\*! ALTCHA (\d\S*) `)

	// foreignAsset matches the kinds of file that Usher does not make itself, and that no bundler accounts for.
	foreignAsset = regexp.MustCompile(`(?i)\.(woff2?|ttf|otf|eot|wasm|csv)$`)
)

// coveredAssets are the matches of foreignAsset for which assetComponents returns a component.
var coveredAssets = map[string]bool{
	"transport/console/dist/decoder.wasm":  true, // zxing-cpp
	"transport/charts/sample/metalist.csv": true,
}

func assetComponents(repository string, packages []goPackage) ([]*component, error) {
	text, err := os.ReadFile(filepath.Join(repository, consoleLicenses))
	if err != nil {
		return nil, err
	}
	all, err := consoleComponents(string(text))
	if err != nil {
		return nil, err
	}
	solver, err := altcha(filepath.Join(repository, altchaDir))
	if err != nil {
		return nil, err
	}
	stadium := &component{
		name: "metalist", version: "deb3af7", source: "https://github.com/robotkoruslan/metalist",
		purl: "pkg:github/robotkoruslan/metalist@deb3af7", licenses: []document{{"the sample stadium", metalistLicense}},
	}
	return append(all, solver, stadium), checkEmbedded(packages)
}

func consoleComponents(licenses string) (all []*component, err error) {
	for section := range strings.SplitSeq(licenses, "\n----\n\n") {
		heading, text, _ := strings.Cut(section, "\n")
		var c *component
		if m := npmHeading.FindStringSubmatch(heading); m != nil {
			c = npmComponent(m[1], m[2])
		} else if m := sourceHeading.FindStringSubmatch(heading); m != nil {
			c = &component{name: m[1], source: m[2], purl: "pkg:generic/" + m[1]}
		} else {
			return nil, fmt.Errorf("%s: %q names no library", consoleLicenses, heading)
		}

		if strings.TrimSpace(text) != "" {
			c.licenses = []document{{"its licence", text}}
		} else if d, ok := licensesElsewhere[c.String()]; ok {
			c.licenses = []document{d}
		}
		all = append(all, c)
	}
	return all, nil
}

// npmComponent returns a component without its licences. A package URL escapes the @ of a scope.
func npmComponent(name, version string) *component {
	return &component{
		name: name, version: version, source: "npm pack " + name + "@" + version,
		purl: "pkg:npm/" + strings.Replace(name, "@", "%40", 1) + "@" + version,
	}
}

func altcha(dir string) (*component, error) {
	script, err := os.ReadFile(filepath.Join(dir, "altcha.js"))
	if err != nil {
		return nil, err
	}
	banner := altchaBanner.FindSubmatch(script)
	if banner == nil {
		return nil, fmt.Errorf("%s/altcha.js does not begin with its version", altchaDir)
	}
	c := npmComponent("altcha-lib", string(banner[1]))
	return c, c.addDocuments(dir, dir)
}

func checkEmbedded(packages []goPackage) (err error) {
	reported := map[string]bool{}
	for _, p := range packages {
		if p.Module == nil || !p.Module.Main {
			continue
		}
		for _, file := range p.EmbedFiles {
			path := strings.TrimPrefix(filepath.ToSlash(filepath.Join(p.Dir, file)), filepath.ToSlash(p.Module.Dir)+"/")
			if foreignAsset.MatchString(path) && !coveredAssets[path] && !reported[path] {
				reported[path] = true
				err = errors.Join(err, fmt.Errorf("%s is embedded and has no licence: add it to deploy/package/licenses/assets.go", path))
			}
		}
	}
	return err
}

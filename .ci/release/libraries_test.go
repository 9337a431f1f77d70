package release

import (
	"fmt"
	"os"
	"strings"
	"testing"
)

// TestNPMPackage installs the tarball into an empty project, and imports what needs no browser.
func TestNPMPackage(t *testing.T) {
	tarball := dist("usherhq-usher-" + version + ".tgz")
	packed := unpack(t, tarball)
	manifest := decode[struct {
		Version string
		Exports map[string]any
	}](t, packed["package/package.json"].text)
	if manifest.Version != version {
		t.Errorf("the package has the version %s", manifest.Version)
	}
	want := []string{"./LICENSE", "./README.md", "./static/altcha/LICENSE.txt"}
	for _, export := range manifest.Exports {
		conditions, _ := export.(map[string]any) // the others are plain paths of files that these name too
		for _, path := range conditions {
			want = append(want, strings.Replace(path.(string), "*", "en", 1))
		}
	}
	for _, path := range want {
		if packed["package"+path[1:]].text == "" {
			t.Errorf("the package lacks %s", path)
		}
	}
	out := run(t, t.TempDir(), `echo {} >package.json
npm install --offline --no-audit --no-fund --no-update-notifier --cache cache `+tarball+`
node --input-type=module -e 'for (const name of ["", "/backend", "/designer"]) console.log(Object.keys(await import("@usherhq/usher" + name)).length > 0)'`)
	contains(t, "the imports", out, "true\ntrue\ntrue\n")
}

// TestChart: the packaged chart runs the image that the workflow pushes for the tag.
func TestChart(t *testing.T) {
	const image = "ghcr.io/usherhq/usher"
	chart := dist("usher-" + version + ".tgz")
	contains(t, "the chart", run(t, t.TempDir(), "helm show chart "+chart), "\nversion: "+version+"\n")
	contains(t, "the manifests", run(t, t.TempDir(), "helm template usher "+chart), "kind: StatefulSet", image+":"+version)
	contains(t, "the workflow", source(t, ".github/workflows/release.yaml"), "IMAGE: "+image+"\n")
}

// TestModules has Go make the zip files of both modules from their tags, which fails if one is invalid. Go silently leaves out
// symbolic links and nested modules, so a pattern of go:embed could match fewer files there than in the repository.
func TestModules(t *testing.T) {
	t.Setenv("GIT_CONFIG_COUNT", "1")
	t.Setenv("GIT_CONFIG_KEY_0", "url.file://"+*repository+".insteadOf")
	t.Setenv("GIT_CONFIG_VALUE_0", "https://"+module)
	download := func(path string) (all files, prefix string) {
		name := path + "@v" + version
		dir := t.TempDir()
		out := run(t, dir, fmt.Sprintf("GOMODCACHE=$PWD/cache GOFLAGS=-modcacherw GOPROXY=off GOPRIVATE=%s go mod download -json %s", module, name))
		return unpack(t, decode[struct{ Zip string }](t, out).Zip), name + "/"
	}

	zipped, prefix := download(module)
	embedded := strings.Fields(run(t, *repository, `go list -buildvcs=false -f '{{range .EmbedFiles}}{{$.ImportPath}}/{{.}} {{end}}' ./...`))
	if len(embedded) < 100 {
		t.Errorf("only %d files are embedded", len(embedded))
	}
	for _, path := range append(embedded, module+"/LICENSE") {
		path = strings.TrimPrefix(path, module+"/")
		if zipped[prefix+path].text != source(t, path) {
			t.Errorf("the module lacks %s, or has another text", path)
		}
	}

	zipped, prefix = download(module + "/transport/client")
	contains(t, "the client's go.mod", zipped[prefix+"go.mod"].text, "module "+module+"/transport/client\n")
	contains(t, "the client's licence", zipped[prefix+"LICENSE"].text, "Apache License")
}

// TestVersionStaysOutOfModuleCache: the user's cache must not take the copy's tag for the real release.
func TestVersionStaysOutOfModuleCache(t *testing.T) {
	commit := strings.TrimSpace(run(t, *repository, "git rev-parse HEAD"))
	path := strings.TrimSpace(run(t, *repository, "go env GOMODCACHE")) + "/cache/download/" + module + "/@v/v" + version + ".info"
	if info, _ := os.ReadFile(path); strings.Contains(string(info), commit) { // usually there is no such file
		t.Errorf("%s is of the tagged copy: %s", path, info)
	}
}

// TestSourceArchive: a build from git archive, as the image's is, knows its version. Git prefers annotated tags, so the client's tag
// would win if it were not excluded.
func TestSourceArchive(t *testing.T) {
	out := run(t, copyRepository(t), `git tag --force --message client transport/client/v`+version+` >/dev/null
git archive HEAD cmd/usher/internal/cli/archived.txt | tar -xO`)
	contains(t, "archived.txt", out, " v"+version+"\n")
}

package release

import (
	"os/exec"
	"regexp"
	"strings"
	"testing"
)

// copyRepository returns a clone of the tagged repository, which a test may change.
func copyRepository(t *testing.T) string {
	dir := t.TempDir()
	run(t, dir, "git clone --quiet --shared "+*repository+" .; git config user.name CI; git config user.email ci@example.com")
	return dir
}

func TestReleaseNotes(t *testing.T) {
	notes := source(t, "dist/notes.md")
	_, section, _ := strings.Cut(source(t, "CHANGELOG.md"), "\n## "+version+"\n")
	section, _, _ = strings.Cut(section, "\n## ")
	link := regexp.MustCompile(`\]\((.*?)\)`)
	if got, want := link.ReplaceAllString(notes, ""), link.ReplaceAllString(section, ""); strings.TrimSpace(got) != strings.TrimSpace(want) {
		t.Errorf("the notes are\n%s\nwant\n%s", got, want)
	}
	for _, m := range link.FindAllStringSubmatch(notes, -1) {
		if !strings.HasPrefix(m[1], "https://") {
			t.Errorf("the link %s does not work on the page of a release", m[1])
		}
	}
}

// TestRefusals: the command stops before it builds a release whose parts disagree.
func TestRefusals(t *testing.T) {
	dir := copyRepository(t)
	tag := "v" + version
	commit := strings.TrimSpace(run(t, dir, "git rev-parse HEAD"))
	retag := "; git tag --force " + tag + "; git tag --force transport/client/" + tag
	committed := func(change string) string { return change + "; git commit --quiet --all --message change" + retag }
	for _, c := range []struct{ change, want string }{
		{"git tag --delete " + tag, "this commit has no tag"},
		{"git tag --delete transport/client/" + tag, "needs the tag transport/client/" + tag},
		{"echo >>README.md", "uncommitted changes"},
		{committed(`sed -i 's/"version": ".*"/"version": "0.0.1"/' transport/web/package.json`), "package.json is 0.0.1"},
		{committed("sed -i 's/^version:.*/version: 0.0.1/' deploy/helm/usher/Chart.yaml"), "the version in deploy/helm/usher/Chart.yaml is 0.0.1"},
		{committed("sed -i 's/^appVersion:.*/appVersion: 0.0.1/' deploy/helm/usher/Chart.yaml"), "appVersion in deploy/helm/usher/Chart.yaml is 0.0.1"},
		{committed("sed -i 's/^## " + version + "$/## Unreleased/' CHANGELOG.md"), "CHANGELOG.md has no section"},
		{committed("echo All rights reserved. >transport/web/static/altcha/LICENSE.txt"), "is not a known licence"},
	} {
		run(t, dir, "git reset --quiet --hard "+commit+retag+"; "+c.change)
		if out, err := exec.Command(dir + "/deploy/package/release").CombinedOutput(); err == nil || !strings.Contains(string(out), c.want) {
			t.Errorf("after %s: %v, want %q in\n%s", c.change, err, c.want, out)
		}
	}
}

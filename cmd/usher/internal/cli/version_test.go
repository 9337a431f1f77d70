package cli

import (
	"runtime/debug"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
)

func TestBuildIsNamed(t *testing.T) {
	t.Parallel()
	const commit = "0123456789abcdef0123456789abcdef01234567"
	vcs := []debug.BuildSetting{{Key: "vcs.revision", Value: commit}}
	repository := "$Format:%H %(describe:tags=true,match=v[0-9]*)$\n"
	for name, c := range map[string]struct {
		module            string
		settings          []debug.BuildSetting
		release, archived string
		want              string
	}{
		"go install of a release": {"v1.2.3", nil, "", repository, "usher v1.2.3, go1.26"},
		"go build in a clone":     {"v1.2.4-0.20260401120000-0123456789ab", vcs, "", repository, "usher v1.2.4-0.20260401120000-0123456789ab, commit 0123456789ab, go1.26"},
		"an archive of a release": {"(devel)", nil, "", commit + " v1.2.3\n", "usher v1.2.3, commit 0123456789ab, go1.26"},
		"an archive without tags": {"(devel)", nil, "", commit + " \n", "usher (unknown version), commit 0123456789ab, go1.26"},
		"as the builder says":     {"(devel)", nil, "v1.2.3-shop.1", commit + " v1.2.3\n", "usher v1.2.3-shop.1, commit 0123456789ab, go1.26"},
		"nothing is known":        {"(devel)", nil, "", repository, "usher (unknown version), go1.26"},
	} {
		info := &debug.BuildInfo{GoVersion: "go1.26", Main: debug.Module{Version: c.module}, Settings: c.settings}
		if got := buildOf(info, c.release, c.archived).String(); got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

// TestEveryBuildHasRevision: the test's binary has no commit, so its checksum takes that place.
func TestEveryBuildHasRevision(t *testing.T) {
	t.Parallel()
	b := ThisBuild()
	if b.revision == "" || b.version == "" || !strings.HasPrefix(b.goVersion, "go1.") {
		t.Errorf("%+v", b)
	}
	reg := prometheus.NewRegistry()
	reg.MustRegister(b.Metric())
	got, err := reg.Gather()
	if err != nil || len(got) != 1 || got[0].GetName() != "usher_build_info" || len(got[0].Metric[0].Label) != 3 || got[0].Metric[0].GetGauge().GetValue() != 1 {
		t.Errorf("%v, %v", got, err)
	}
}

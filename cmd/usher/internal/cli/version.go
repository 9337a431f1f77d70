package cli

import (
	"crypto/sha256"
	_ "embed"
	"encoding/hex"
	"fmt"
	"io"
	"os"
	"runtime/debug"
	"strings"
	"sync"

	"github.com/prometheus/client_golang/prometheus"
)

// Release is the version that the builder set. main copies it here before anything calls ThisBuild.
var Release string

// archived holds the commit and tag for builds from a source archive, which has no .git directory. git archive fills them in (see
// .gitattributes); in a checkout the file has only placeholders. Tags of the module transport/client are excluded.
//
//go:embed archived.txt
var archived string

type Build struct{ version, revision, goVersion string }

const unknownVersion = "(unknown version)"

// ThisBuild returns the running build. If its commit is unknown, the checksum of the binary takes its
// place, so that two builds can always be told apart.
var ThisBuild = sync.OnceValue(func() Build {
	b := Build{version: unknownVersion, goVersion: "unknown Go"}
	if info, ok := debug.ReadBuildInfo(); ok {
		b = buildOf(info, Release, archived)
	}
	if b.revision == "" {
		b.revision = binarySum()
	}
	return b
})

// buildOf prefers release to Go's build information, and that to archived.
func buildOf(info *debug.BuildInfo, release, archived string) Build {
	b := Build{version: release, goVersion: info.GoVersion}
	if v := info.Main.Version; b.version == "" && v != "(devel)" {
		b.version = v
	}
	for _, s := range info.Settings {
		if s.Key == "vcs.revision" {
			b.revision = s.Value
		}
	}
	isFromArchive := !strings.Contains(archived, "$Format")
	if isFromArchive {
		commit, tag, _ := strings.Cut(strings.TrimSpace(archived), " ")
		if b.version == "" {
			b.version = tag
		}
		if b.revision == "" {
			b.revision = commit
		}
	}
	if b.version == "" {
		b.version = unknownVersion
	}
	return b
}

func binarySum() string {
	path, err := os.Executable()
	if err != nil {
		return ""
	}
	f, err := os.Open(path)
	if err != nil {
		return ""
	}
	defer f.Close()
	sum := sha256.New()
	if _, err := io.Copy(sum, f); err != nil {
		return ""
	}
	return "sha256:" + hex.EncodeToString(sum.Sum(nil))
}

func (b Build) Version() string { return b.version }

func (b Build) String() string {
	what := ""
	if sum, ok := strings.CutPrefix(b.revision, "sha256:"); ok {
		what = ", binary with SHA-256 " + sum[:12]
	} else if b.revision != "" {
		what = ", commit " + b.revision[:min(12, len(b.revision))]
	}
	return fmt.Sprintf("usher %s%s, %s", b.version, what, b.goVersion)
}

func (b Build) Metric() prometheus.Collector {
	return prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Namespace: "usher", Name: "build_info", Help: "Always 1; the labels identify the build.",
		ConstLabels: prometheus.Labels{"version": b.version, "revision": b.revision, "go_version": b.goVersion},
	}, func() float64 { return 1 })
}

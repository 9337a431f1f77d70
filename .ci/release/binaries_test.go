package release

import (
	"debug/buildinfo"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

const thirdParty = "LICENSE-THIRD-PARTY.txt"

// TestChecksums checks that the list has all files of the release, and that dist has no others that look like them.
func TestChecksums(t *testing.T) {
	want := []string{"usher-" + version + ".tgz", "usherhq-usher-" + version + ".tgz"}
	for _, p := range platforms {
		want = append(want, p.archive(), p.name()+".spdx.json")
		if p.system == "linux" {
			want = append(want, p.name()+".deb", p.name()+".rpm")
		}
	}
	slices.Sort(want)
	for _, script := range []string{"sha256sum --check --strict checksums.txt | sed 's/: OK$//'", "find . -maxdepth 1 -type f -name 'usher*' -printf '%f\n'"} {
		if got := slices.Sorted(strings.FieldsSeq(run(t, dist(""), script))); !slices.Equal(got, want) {
			t.Errorf("%s:\n%q, want\n%q", script, got, want)
		}
	}
}

// eachArchive runs a subtest with the files of each platform's archive, and with what Go has recorded in its binary.
func eachArchive(t *testing.T, test func(*testing.T, platform, files, *buildinfo.BuildInfo)) {
	for _, p := range platforms {
		t.Run(p.system+"_"+p.architecture, func(t *testing.T) {
			archive := p.unpack(t)
			info, err := buildinfo.Read(strings.NewReader(archive[p.binary()].text))
			check(t, err)
			if len(info.Deps) == 0 {
				t.Fatal("the binary names no modules")
			}
			test(t, p, archive, info)
		})
	}
}

func TestArchives(t *testing.T) {
	commit := strings.TrimSpace(run(t, *repository, "git rev-parse HEAD"))
	eachArchive(t, func(t *testing.T, p platform, archive files, info *buildinfo.BuildInfo) {
		archive.are(t, p.binary(), "LICENSE", thirdParty, "CHANGELOG.md", "usher.service",
			"completions/usher.bash", "completions/usher.zsh", "completions/usher.fish", "completions/usher.ps1")
		if mode := archive[p.binary()].mode; mode != 0o755 {
			t.Errorf("the binary has the mode %v", mode)
		}
		contains(t, "the binary's build information", info.String(), "\t"+module+"\tv"+version+"\t", "vcs.revision="+commit, "vcs.modified=false",
			"GOOS="+p.system, "GOARCH="+p.architecture, "CGO_ENABLED=0", "-trimpath=true")
		for _, path := range []string{"LICENSE", "CHANGELOG.md", "deploy/usher.service"} {
			if archive[filepath.Base(path)].text != source(t, path) {
				t.Errorf("%s differs from the repository's", path)
			}
		}
		contains(t, "the completions for PowerShell", archive["completions/usher.ps1"].text, "Register-ArgumentCompleter")
	})
}

// consoleLibraries returns "name version" of the packages that the console's package.json asks for.
func consoleLibraries(t *testing.T) (all []string) {
	for name, version := range decode[struct{ Dependencies map[string]string }](t, source(t, "transport/console/app/package.json")).Dependencies {
		all = append(all, name+" "+version)
	}
	if len(all) == 0 {
		t.Fatal("the console has no libraries")
	}
	return all
}

// TestLicenses compares the licences with the binaries: they must cover each module that is linked, and no other.
func TestLicenses(t *testing.T) {
	var notices string
	linked := map[string]bool{}
	eachArchive(t, func(t *testing.T, _ platform, archive files, info *buildinfo.BuildInfo) {
		notices = archive[thirdParty].text
		for _, m := range info.Deps {
			linked[m.Path+"@"+m.Version] = true
			contains(t, thirdParty, notices, "\nSource: go mod download "+m.Path+"@"+m.Version+"\n\n--- ")
		}
		for _, library := range append(consoleLibraries(t), "Go "+info.GoVersion, "zxing-cpp", "metalist deb3af7") {
			contains(t, thirdParty, notices, "=\n"+library+" (")
		}
		contains(t, thirdParty, notices, source(t, "transport/web/static/altcha/LICENSE.txt"), "Mozilla Public License")
	})
	for _, m := range regexp.MustCompile(`(?m)^Source: go mod download (.*)$`).FindAllStringSubmatch(notices, -1) {
		if !linked[m[1]] {
			t.Errorf("%s has %s, which is in no binary", thirdParty, m[1])
		}
	}
}

func TestSBOMs(t *testing.T) {
	eachArchive(t, func(t *testing.T, p platform, _ files, info *buildinfo.BuildInfo) {
		sbom := decode[struct {
			SPDXVersion string
			Packages    []struct{ Name, VersionInfo, LicenseDeclared, LicenseConcluded string }
		}](t, source(t, "dist/"+p.name()+".spdx.json"))
		contains(t, "the SBOM's format", sbom.SPDXVersion, "SPDX-2.")
		licenses := map[string]string{}
		for _, p := range sbom.Packages {
			licenses[p.Name+" "+p.VersionInfo] = p.LicenseDeclared + " " + p.LicenseConcluded
		}
		want := append(consoleLibraries(t), module+" v"+version, "stdlib "+info.GoVersion, "metalist deb3af7")
		for _, m := range info.Deps {
			want = append(want, m.Path+" "+m.Version)
		}
		for _, name := range want {
			if licenses[name] == "" {
				t.Errorf("the SBOM lacks %s", name)
			}
			if strings.HasPrefix(name, "github.com/hashicorp/raft ") {
				contains(t, "the licence of "+name, licenses[name], "MPL-2.0")
			} else if strings.HasPrefix(name, "preact ") {
				contains(t, "the licence of "+name, licenses[name], "MIT")
			}
		}
	})
}

// TestLinuxPackages checks that each package has the files of its platform's archive, and the unit of deploy/.
func TestLinuxPackages(t *testing.T) {
	_, unit, _ := strings.Cut(source(t, "deploy/usher.service"), "[Unit]")
	unit = "[Unit]" + strings.NewReplacer("/usr/local/bin/usher", "/usr/bin/usher", "#Environment=USHER_CONFIG", "Environment=USHER_CONFIG").Replace(unit)
	for architecture, inRPM := range map[string]string{"amd64": "x86_64", "arm64": "aarch64"} {
		p := platform{"linux", architecture}
		packageVersion := strings.Replace(version, "-", "~", 1) // sorts a prerelease before its release
		for format, c := range map[string]struct{ tar, zsh, describe, description string }{
			"deb": {
				"dpkg-deb --fsys-tarfile $f", "vendor-completions",
				"dpkg-deb --show --showformat '${Package} ${Version} ${Architecture}\n' $f; dpkg-deb --info $f conffiles",
				"usher " + packageVersion + " " + architecture + "\n/etc/usher/usher.yaml\n",
			},
			"rpm": {
				"rpm2archive --nocompression - <$f", "site-functions",
				"rpm --query --queryformat '%{NAME} %{VERSION} %{ARCH} %{LICENSE}\n' $f; rpm --query --queryformat '[%{FILEFLAGS:fflags} %{FILENAMES}\n]' $f | grep ^c",
				"usher " + packageVersion + " " + inRPM + " Apache-2.0\ncn /etc/usher/usher.yaml\n", // cn: config(noreplace)
			},
		} {
			t.Run(format+"_"+architecture, func(t *testing.T) {
				archive := p.unpack(t)
				set := "f=" + p.name() + "." + format + "; "
				contains(t, "the description", run(t, dist(""), set+c.describe), c.description)
				want := files{
					"usr/bin/usher":                                  archive["usher"],
					"etc/usher/usher.yaml":                           {source(t, "deploy/package/usher.yaml"), 0o640},
					"usr/lib/systemd/system/usher.service":           {unit, 0o644},
					"usr/share/bash-completion/completions/usher":    {archive["completions/usher.bash"].text, 0o644},
					"usr/share/fish/vendor_completions.d/usher.fish": {archive["completions/usher.fish"].text, 0o644},
					"usr/share/zsh/" + c.zsh + "/_usher":             {archive["completions/usher.zsh"].text, 0o644},
				}
				for _, name := range []string{"LICENSE", thirdParty, "CHANGELOG.md"} {
					want["usr/share/doc/usher/"+name] = file{archive[name].text, 0o644}
				}
				got := untar(t, strings.NewReader(run(t, dist(""), set+c.tar)))
				got.are(t, slices.Collect(maps.Keys(want))...)
				for name, f := range want {
					if got[name].text != f.text || got[name].mode.Perm() != f.mode {
						t.Errorf("%s has the mode %v and\n%.300q, want %v and\n%.300q", name, got[name].mode, got[name].text, f.mode, f.text)
					}
				}
			})
		}
	}
}

package deploylint

import (
	"os"
	"regexp"
	"strings"
	"testing"
)

func deployFile(name string) string { return string(must(os.ReadFile("../../deploy/" + name))) }

// Usher ignores a variable that it does not know, so no recipe fails on one.
func TestVariablesExist(t *testing.T) {
	var help string
	for _, command := range []string{"serve", "gateway", "restore", "key create"} {
		help += run(t, "usher", append(strings.Fields(command), "--help")...)
	}
	for _, name := range strings.Fields(run(t, "grep", "-rhoE", `\bUSHER_[A-Z0-9_]*[A-Z0-9]`, "../../deploy")) {
		if !strings.Contains(help, "$"+name+")") {
			t.Errorf("deploy/ mentions %s, which usher does not read", name)
		}
	}
}

// The chart has the flag only for the value nodes.trustCallers. The plain manifests show that it is off by default.
func TestNoFileTrustsCallers(t *testing.T) {
	trusts := regexp.MustCompile(`trust-callers|TRUST_CALLERS|trustCallers(: |=)true`)
	for _, path := range strings.Fields(run(t, "find", "../../deploy", "../../.goreleaser.yaml", "-type", "f", "-not", "-path", "*/templates/*")) {
		if trusts.Match(must(os.ReadFile(path))) {
			t.Errorf("%s gives callers without a key full access", path)
		}
	}
}

// The operations listener has no TLS, so an admin's key could be read on its way there.
func TestOperationsListenerStaysOnLoopback(t *testing.T) {
	compose := deployFile("compose.yaml")
	if all, local := regexp.MustCompile(`\d:9090`), regexp.MustCompile(`127\.0\.0\.1:\d+:9090`); all.MatchString(local.ReplaceAllString(compose, "")) {
		t.Error("compose.yaml publishes it")
	}
	if strings.Contains(deployFile("usher.service"), "--admin-listen") {
		t.Error("usher.service moves it")
	}
}

func TestImageIsNotRoot(t *testing.T) {
	if !regexp.MustCompile(`(?m)^USER [1-9]`).MatchString(deployFile("Containerfile")) {
		t.Error("the Containerfile sets no numeric user other than root")
	}
}

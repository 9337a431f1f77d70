package recipes

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/usherhq/usher/proptest/product/guides"
)

const (
	backupPage     = "docs/operations/backup.md"
	clusterPage    = "docs/operations/cluster.md"
	installPage    = "docs/operations/install.md"
	kubernetesPage = "docs/operations/kubernetes.md"
	securityPage   = "docs/operations/security.md"
	serverPage     = "docs/operations/server.md"
	upgradePage    = "docs/operations/upgrade.md"
	deployPage     = "deploy/README.md"
)

// elsewhere has the sections whose blocks other tests run.
var elsewhere = map[string]string{
	clusterPage + ": Try it on one machine":                   "TestManualCluster in proptest/product/guides",
	clusterPage + ": Renew certificates":                      "TestClusterCertificatesRenewed in proptest/cluster",
	clusterPage + ": Change the CA":                           "TestClusterCertificatesRenewed in proptest/cluster",
	backupPage + ": Continuous backup":                        "TestRunbook in proptest/cluster/disaster",
	backupPage + ": Restore to a moment":                      "TestRunbook in proptest/cluster/disaster",
	backupPage + ": Rehearse with an isolated copy":           "TestRunbook in proptest/cluster/disaster",
	backupPage + ": Move a sale to another region":            "TestRunbook in proptest/cluster/disaster",
	backupPage + ": Buyers whose sales were lost":             "TestRunbook in proptest/cluster/disaster",
	installPage + ": Download and verify":                     "TestInstallArchive, in the step release",
	installPage + ": From an archive":                         "TestInstallArchive, in the step release",
	installPage + ": Shell completions":                       "TestInstallArchive, in the step release",
	installPage + ": From a package":                          "TestInstallDeb and TestInstallRPM, in the step release",
	installPage + ": Upgrade a package":                       "TestInstallDeb and TestInstallRPM, in the step release",
	installPage + ": Remove a package":                        "TestInstallDeb and TestInstallRPM, in the step release",
	installPage + ": With Go":                                 "TestInstallWithGo, in the step release",
	serverPage + ": With Let's Encrypt":                       ".ci/acme, with Pebble as the authority",
	"docs/operations/gateways.md: Try it on one machine":      "TestGatewayGuide in proptest/product/guides",
	"docs/operations/monitoring.md: Explain a slow call":      "TestSlowCallGuide in proptest/product/guides",
	"docs/operations/troubleshooting.md: Find the command":    "TestClusterPanic in proptest/cluster",
	"docs/operations/troubleshooting.md: Skip the command":    "TestClusterPanic in proptest/cluster",
	"docs/operations/payments.md: Chargebacks":                "bookings.txtar in cmd/usher",
	"docs/operations/payments.md: Resolve a payment manually": "payments.txtar in cmd/usher, which has a refund that fails",
}

// taken has the blocks that tests have asked for, by page and line.
var taken sync.Map

// recipe returns the blocks under a heading. There must be n, so that a new one does not go untested.
func recipe(t *testing.T, page, heading string, n int) (texts []string) {
	t.Helper()
	for _, b := range guides.Blocks(file(page)) {
		if b.Heading == heading {
			texts = append(texts, commands(b))
			taken.Store(fmt.Sprint(page, ":", b.Line), true)
		}
	}
	if len(texts) != n {
		t.Fatalf("%s has %d blocks under %q, but this test runs %d", page, len(texts), heading, n)
	}
	return texts
}

// commands returns a block's text without the prompts and the output of a console.
func commands(b guides.Block) string {
	if b.Language != "console" {
		return b.Text
	}
	var typed strings.Builder
	for line := range strings.Lines(b.Text) {
		if command, ok := strings.CutPrefix(line, "$ "); ok || strings.HasSuffix(typed.String(), "\\\n") {
			typed.WriteString(command)
		}
	}
	return typed.String()
}

// checkAllRan returns an error for each block of the operators' pages that no test runs.
func checkAllRan() (err error) {
	for _, path := range append(must(filepath.Glob(repository+"/docs/operations/*.md")), filepath.Join(repository, deployPage)) {
		page := must(filepath.Rel(repository, path))
		for _, b := range guides.Blocks(file(page)) {
			if _, ran := taken.Load(fmt.Sprint(page, ":", b.Line)); !ran && elsewhere[page+": "+b.Heading] == "" {
				err = errors.Join(err, fmt.Errorf("%s:%d: no test runs this block", page, b.Line))
			}
		}
	}
	return err
}

// file returns a file of the repository.
func file(path string) string { return string(must(os.ReadFile(filepath.Join(repository, path)))) }

// with replaces texts that a reader replaces too, or that the test has a stand-in for. Each must be there.
func with(t *testing.T, text string, pairs ...string) string {
	t.Helper()
	for i := 0; i < len(pairs); i += 2 {
		if err := lacks("the recipe", text, pairs[i]); err != nil {
			t.Fatal(err)
		}
	}
	return strings.NewReplacer(pairs...).Replace(text)
}

// firstLine splits a script whose first line starts a server.
func firstLine(script string) (first, rest string) {
	first, rest, _ = strings.Cut(script, "\n")
	return first, rest
}

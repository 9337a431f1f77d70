// Command licenses collects the licences of everything that the usher binary bundles. It fails if a licence is missing, is not
// recognised, or is not in [allowed]. It reads only the repository, Go's installation and the module cache.
//
//	go -C deploy/package/licenses run . -notices FILE [-sbom FILE]
//
// It is a module of its own, so that applications that embed Usher do not depend on the classifier.
package main

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"slices"
)

func main() {
	repository := flag.String("repository", "../../..", "Usher's `directory`")
	notices := flag.String("notices", "", "the `file` to write the licences to")
	sbom := flag.String("sbom", "", "a `file` for what is not Go code, in CycloneDX: scanners cannot see that in the binary")
	flag.Parse()
	if *notices == "" || flag.NArg() > 0 {
		flag.Usage()
		os.Exit(2)
	}
	if err := run(*repository, *notices, *sbom); err != nil {
		fmt.Fprintln(os.Stderr, "licenses:", err)
		os.Exit(1)
	}
}

func run(repository, noticesFile, sbomFile string) error {
	packages, err := linkedPackages(repository)
	if err != nil {
		return err
	}
	code, codeErr := goComponents(repository, packages)
	assets, assetsErr := assetComponents(repository, packages)
	if err := errors.Join(codeErr, assetsErr); err != nil {
		return err
	}

	// One run reports the problems of all components.
	all := slices.Concat(code, assets)
	for _, c := range all {
		err = errors.Join(err, c.identify())
	}
	if err != nil {
		return err
	}

	// The bill of materials lists only the assets, because scanners find the Go modules in the binary.
	if err := os.WriteFile(noticesFile, notices(all), 0o644); err != nil {
		return err
	}
	if sbomFile == "" {
		return nil
	}
	sbom, err := cycloneDX(assets)
	if err != nil {
		return err
	}
	return os.WriteFile(sbomFile, sbom, 0o644)
}

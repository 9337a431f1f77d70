package main

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	cdx "github.com/CycloneDX/cyclonedx-go"
)

// This file writes the two results of the command: the notices file with all licence texts, and a software bill of materials in the
// CycloneDX format. A component is one third-party work in the usher binary.

const preface = `Usher is under the Apache License 2.0, which is in the file LICENSE. Its binary
contains the works below, on at least one of the systems that it is built for.
Each entry says how to get the work's source.

`

// notices returns a list of the components, and then their documents.
func notices(all []*component) []byte {
	b := bytes.NewBufferString(preface)
	for _, c := range all {
		fmt.Fprintf(b, "  %s (%s)\n", c, c.expression())
	}
	for _, c := range all {
		fmt.Fprintf(b, "\n%s\n%s (%s)\nSource: %s\n", strings.Repeat("=", 80), c, c.expression(), c.source)
		for _, d := range slices.Concat(c.licenses, c.notices) {
			fmt.Fprintf(b, "\n--- %s ---\n\n%s\n", d.name, strings.Trim(strings.ReplaceAll(d.text, "\r", ""), "\n"))
		}
	}
	return b.Bytes()
}

// cycloneDX returns the bill of materials for the components, as JSON.
func cycloneDX(all []*component) ([]byte, error) {
	var list []cdx.Component
	for _, c := range all {
		list = append(list, cdx.Component{
			Type: cdx.ComponentTypeLibrary, Name: c.name, Version: c.version, PackageURL: c.purl,
			Licenses: &cdx.Licenses{{Expression: c.expression()}},
		})
	}
	bom := cdx.NewBOM()
	bom.Components = &list
	var b bytes.Buffer
	err := cdx.NewBOMEncoder(&b, cdx.BOMFileFormatJSON).EncodeVersion(bom, cdx.SpecVersion1_6) // syft must know the version
	return b.Bytes(), err
}

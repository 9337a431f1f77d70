package main

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	cdx "github.com/CycloneDX/cyclonedx-go"
)

const preface = `Usher is under the Apache License 2.0, which is in the file LICENSE. Its binary
contains the works below, on at least one of the systems that it is built for.
Each entry says how to get the work's source.

`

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

package main

import (
	"archive/tar"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// subjectsFile has the line "commit ID", and then "checksum path" for each file of the latest release that is the subject of a step.
const subjectsFile = ".ci/released/subjects"

// printTouched prints the steps whose subjects differ from those of the release, and explains each choice. Without the release's
// checksums, all files count as new.
func printTouched(out, reasons io.Writer, root string) error {
	declared, err := readRules(root)
	if err != nil {
		return err
	}
	changed, err := changedSubjects(root, declared)
	if err != nil {
		return err
	}
	for _, step := range declared.steps("subject") {
		files := slices.DeleteFunc(slices.Clone(changed), func(name string) bool { return !declared.has("subject "+step, name) })
		if len(files) == 0 {
			continue
		}
		if more := len(files) - 3; more > 0 {
			files = append(files[:3], fmt.Sprintf("and %d more", more))
		}
		fmt.Fprintln(out, step)
		fmt.Fprintf(reasons, "%s runs too, for changes since the release: %s\n", step, strings.Join(files, ", "))
	}
	return nil
}

// changedSubjects returns the files that are new, changed or deleted.
func changedSubjects(root string, declared rules) (changed []string, err error) {
	list, err := os.ReadFile(filepath.Join(root, subjectsFile))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	released := map[string]string{}
	for line := range strings.Lines(string(list)) {
		if sum, name, _ := strings.Cut(strings.TrimSpace(line), " "); sum != "commit" {
			released[name] = sum
		}
	}

	names, err := (&tree{Root: root}).listFiles()
	if err != nil {
		return nil, err
	}
	for _, name := range sortedSet(slices.AppendSeq(names, maps.Keys(released))) {
		if !declared.isSubject(name) {
			continue
		}
		text, err := os.ReadFile(filepath.Join(root, name))
		if err != nil || subjectSum(name, string(text)) != released[name] {
			changed = append(changed, name)
		}
	}
	return changed, nil
}

// writeSubjects writes the contents of subjectsFile for the output of git archive.
func writeSubjects(out io.Writer, root string, archive io.Reader) error {
	declared, err := readRules(root)
	if err != nil {
		return err
	}
	files := tar.NewReader(archive)
	for {
		header, err := files.Next()
		switch {
		case err == io.EOF:
			_, err := io.Copy(io.Discard, archive) // git fails if it cannot write the padding
			return err
		case err != nil:
			return err
		case header.Typeflag == tar.TypeXGlobalHeader:
			fmt.Fprintln(out, "commit", header.PAXRecords["comment"])
		case header.Typeflag == tar.TypeReg && declared.isSubject(header.Name):
			text, err := io.ReadAll(files)
			if err != nil {
				return err
			}
			fmt.Fprintln(out, subjectSum(header.Name, string(text)), header.Name)
		}
	}
}

// subjectSum returns a file's checksum. That of a page covers only what a step runs: its code blocks, and the heading of each.
func subjectSum(name, text string) string {
	if !strings.HasSuffix(name, ".md") {
		return hash(text)
	}
	var code []string
	heading := ""
	inBlock := false
	for line := range strings.Lines(text) {
		switch {
		case strings.HasPrefix(strings.TrimSpace(line), "```"):
			inBlock = !inBlock
			code = append(code, heading, line)
		case inBlock:
			code = append(code, line)
		case strings.HasPrefix(line, "#"):
			heading = line
		}
	}
	return hash(code...)
}

func (r rules) isSubject(name string) bool {
	return slices.ContainsFunc(r.steps("subject"), func(step string) bool { return r.has("subject "+step, name) })
}

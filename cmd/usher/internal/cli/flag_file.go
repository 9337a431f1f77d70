package cli

import (
	"errors"
	"fmt"
	"io"
	"mime"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/mozillazg/go-unidecode"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/transport/charts"
	"github.com/usherhq/usher/transport/unclear"
)

// File is the path of an input file, such as a seat map, or - for standard input.
type File string

type CharsetFlag struct {
	Charset string `json:"-" env:"-" placeholder:"NAME" help:"The encoding of a text file without a byte order mark, such as windows-1252, windows-1250 or utf-16le. Default: UTF-8."`
}

// ContentType names the charset, or is "" without one. Readers take the format from the file's content.
func (f CharsetFlag) ContentType() string {
	if f.Charset == "" {
		return ""
	}
	return mime.FormatMediaType("text/csv", map[string]string{"charset": f.Charset})
}

func (f File) ChartID() string {
	name := filepath.Base(string(f))
	name = strings.ToLower(unidecode.Unidecode(strings.TrimSuffix(name, filepath.Ext(name))))
	id := strings.Trim(notInID.ReplaceAllString(name, "-"), "-.")
	id = id[:min(len(id), chart.MaxID)]
	if id == "" {
		return "hall"
	}
	return id
}

var notInID = regexp.MustCompile(`[^a-z0-9._]+`)

func (f File) Name() string {
	if f == "-" {
		return "standard input"
	}
	return string(f)
}

func (f File) Problem(p chart.Problem) string {
	where := ": " + OnScreen(p.Where)
	if p.Where == "chart" { // the whole file
		where = ""
	}
	return f.Name() + where + ": " + OnScreen(p.Problem)
}

func (f File) Question(q unclear.Question) string {
	return f.Problem(chart.Problem{Where: q.Where, Problem: q.Problem + sheetHint(q)})
}

// Explain returns an error about the file, with the flag that settles the importer's question. If there are several questions,
// Explain prints them, and the error only counts them.
func (f File) Explain(t *Term, questions []unclear.Question, err error) error {
	switch len(questions) {
	case 0:
		return fmt.Errorf("%s: %w", f.Name(), err)
	case 1:
		if questions[0].Option == "charset" { // a server's error would advise a header too
			return errors.New(f.Question(questions[0]))
		}
		return fmt.Errorf("%s: %w%s", f.Name(), err, sheetHint(questions[0]))
	}
	for _, q := range questions {
		fmt.Fprintln(t.Err, f.Question(q))
	}
	return fmt.Errorf("%s: %s, nothing was stored", f.Name(), Counted(len(questions), "problem"))
}

// maxInputFile is the size of the largest upload that servers accept.
const maxInputFile = 32 << 20

// Read returns the whole file, so that it can be sent again while a server is starting.
func (f File) Read(t *Term) ([]byte, error) {
	in := t.In
	if f != "-" {
		file, err := os.Open(string(f))
		if err != nil {
			return nil, err
		}
		defer file.Close()
		if info, err := file.Stat(); err == nil && info.IsDir() {
			return nil, fmt.Errorf("%s is a directory", string(f))
		}
		in = file
	}
	data, err := io.ReadAll(io.LimitReader(in, maxInputFile+1))
	if err == nil && len(data) > maxInputFile {
		err = fmt.Errorf("%s is larger than %d MiB, the limit for an upload", f.Name(), maxInputFile>>20)
	}
	return data, err
}

func (f File) Chart(t *Term, charset CharsetFlag) (*chart.Chart, error) {
	data, err := f.Read(t)
	if err != nil {
		return nil, err
	}
	c, err := charts.Import(data, "", charset.ContentType())
	if e, ok := errors.AsType[*unclear.Error](err); ok {
		return nil, f.Explain(t, e.Questions, err)
	}
	var bad *chart.BadChart
	if errors.As(err, &bad) {
		first := f.Problem(bad.Problems[0])
		if more := len(bad.Problems) - 1; more > 0 {
			first += fmt.Sprintf(" (and %d more: usher chart import %s --dry-run)", more, ShellQuoted(string(f)))
		}
		return nil, errors.New(first)
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", f.Name(), err)
	}
	return c, nil
}

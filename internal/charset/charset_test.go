package charset

import (
	"errors"
	"io"
	"strings"
	"testing"
)

func TestDecode(t *testing.T) {
	long := strings.Repeat("Loża\n", 3000) // longer than the buffers of package transform
	for name, in := range map[string]struct{ data, charset, want string }{
		"empty":                           {"", "", ""},
		"UTF-8":                           {long, "", long},
		"UTF-8 with a BOM":                {"\ufeff" + long, "", long},
		"UTF-16LE with a BOM":             {"\xff\xfeL\x00o\x00\x7c\x01a\x00", "", "Loża"},
		"UTF-16BE with a BOM":             {"\xfe\xff\x00L\x00o\x01\x7c\x00a", "", "Loża"},
		"named UTF-16":                    {"L\x00o\x00\x7c\x01a\x00", "UTF-16LE", "Loża"},
		"Windows-1250":                    {"Lo\xbfa", "windows-1250", "Loża"},
		"an alias":                        {"Lo\xbfa", "CP1250", "Loża"},
		"Mac OS Roman":                    {"R\x8ange", "macintosh", "Ränge"},
		"Shift JIS":                       {"\x90\xc8", "shift_jis", "席"},
		"a BOM overrides the name":        {"\ufeffLoża", "windows-1252", "Loża"},
		"by chance also valid UTF-8":      {"P\xd3\xa3NOC", "windows-1250", "PÓŁNOC"},
		"the file's own U+FFFD":           {"Lo\ufffda", "", "Lo\ufffda"},
		"its own U+FFFD, after a BOM":     {"\ufeffLo\ufffda", "", "Lo\ufffda"},
		"its own U+FFFD, and named UTF-8": {"Lo\ufffda", "utf-8", "Lo\ufffda"},
	} {
		if got, err := Decode([]byte(in.data), in.charset); err != nil || string(got) != in.want {
			t.Errorf("%s: %.40q, %v", name, got, err)
		}
	}
}

func TestDecodeRefuses(t *testing.T) {
	for name, in := range map[string]struct {
		data, charset string
		line          int
		cause         string
	}{
		"unnamed Windows-1250":     {"a\r\nLo\xbfa\r\n", "", 2, "not UTF-8"},
		"lines that end in CR":     {"a\rb\rR\x8ange\r", "", 3, "not UTF-8"},
		"a late accent":            {strings.Repeat("seat\n", 3000) + "Lo\xbfa", "", 3001, "not UTF-8"},
		"invalid after a BOM":      {"\ufeff" + strings.Repeat("seat\n", 3000) + "Lo\xbfa", "", 3001, "not UTF-8"},
		"cut within a character":   {"Lo\xc5", "", 1, "not UTF-8"},
		"wrongly named UTF-8":      {"a\nLo\xbfa", "utf-8", 2, "not valid in its charset"},
		"an undefined byte":        {"a\n\x81", "windows-1250", 2, "not valid in its charset"},
		"Windows-1250 as Latin-2":  {"\x8crodek", "iso-8859-2", 1, "not valid in its charset"},
		"half a surrogate pair":    {"\xff\xfe\n\x00\x3d\xd8a\x00", "", 2, "not valid in its charset"},
		"UTF-16 of an odd length":  {"\xff\xfea\x00b", "", 1, "not valid in its charset"},
		"UTF-16 without a BOM":     {"a\x00\n\x00", "", 1, "UTF-16 without a byte order mark"},
		"the same, with an accent": {"\xc4\x00\n\x00", "", 1, "UTF-16 without a byte order mark"},
		"the same, misnamed":       {"a\x00\n\x00", "windows-1252", 1, "UTF-16 without a byte order mark"},
		"UTF-32":                   {"\xff\xfe\x00\x00a\x00\x00\x00", "", 1, "UTF-32"},
		"an unknown name":          {"a", "polish", 0, `"polish" is unknown`},
	} {
		text, err := Decode([]byte(in.data), in.charset)
		if e, ok := errors.AsType[*Error](err); !ok || text != nil || e.Line != in.line || !strings.Contains(e.Cause, in.cause) {
			t.Errorf("%s: %.40q, %#v", name, text, err)
		}
	}
}

func TestReaderSurvivesAMisreadBarcode(t *testing.T) {
	const scans = "\xbf\x00\nticket\n"
	if got, err := io.ReadAll(NewReader(strings.NewReader("\ufeff" + scans))); err != nil || string(got) != scans {
		t.Errorf("%q, %v", got, err)
	}
}

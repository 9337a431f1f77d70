package spreadsheet

import (
	"errors"
	"fmt"

	"github.com/usherhq/usher/internal/charset"
)

// Decode returns a workbook as it is, and any other file as UTF-8. charsetName may be empty. The error is an *UnclearError.
func Decode(file []byte, charsetName string) ([]byte, error) {
	if IsZip(file) {
		return file, nil
	}
	text, err := charset.Decode(file, charsetName)
	bad, isBad := errors.AsType[*charset.Error](err)
	if !isBad {
		return text, err
	}
	q := Question{Where: "file", Option: "charset"}
	if bad.Line > 0 {
		q.Where = fmt.Sprintf("line %d", bad.Line)
	}
	q.Problem = bad.Cause + ": save the file as UTF-8 or .xlsx, or name the charset that it was saved in, such as windows-1252, windows-1250 or utf-16le"
	return nil, &UnclearError{Questions: []Question{q}}
}

package bookinglist

import "github.com/usherhq/usher/transport/internal/boxoffice/spreadsheet"

// isReadableExport detects the human-readable form of Usher's exports. It has display names in place of ids, so an import would
// have to guess.
func isReadableExport(s *spreadsheet.Sheet) bool {
	missing := map[string]bool{"Order": true, "To pay out": true, "Of which kept": true}
	for _, c := range s.Columns {
		delete(missing, c.Header)
	}
	return len(missing) == 0
}

func errReadableExport(s *spreadsheet.Sheet) error {
	return &UnclearError{Questions: []Question{{
		Where:   s.Location(s.Header.Number),
		Problem: "this is Usher's readable export, which does not identify events and seats exactly. Export the orders again in the format for programs, and import that file",
	}}}
}

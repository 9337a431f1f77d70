package spreadsheet

import (
	"errors"
	"path"
	"strings"
)

var (
	errNoWorkbook = errors.New("is a ZIP archive, but not a workbook")
	errBinary     = errors.New("is a binary workbook (.xlsb), which is not read: save it as .xlsx")
)

// A workbook is an .xlsx file (ECMA-376, part 1, chapter 18).
type workbook struct {
	archive
	strings []string
	formats []cellFormat // by the cells' style numbers
	date0   int          // days from 1899-12-30 to the workbook's day 0: 1462 in the 1904 date system, otherwise 0
	buffer  []byte
}

type sheetRef struct {
	Name  string `xml:"name,attr"`
	State string `xml:"state,attr"`
	Rel   string `xml:"id,attr"`
}

func openWorkbook(a archive) ([]unreadSheet, error) {
	w := &workbook{archive: a}

	main := ""
	relations, err := w.relations("")
	if err != nil {
		return nil, err
	}
	for _, r := range relations {
		if strings.HasSuffix(r.Type, "/officeDocument") {
			main = r.Target
		}
	}
	switch {
	case strings.HasSuffix(main, ".bin"):
		return nil, errBinary
	case !strings.Contains(main, "workbook"):
		return nil, errNoWorkbook
	}

	var doc struct {
		Properties struct {
			Date1904 string `xml:"date1904,attr"`
		} `xml:"workbookPr"`
		Sheets []sheetRef `xml:"sheets>sheet"`
	}
	if err := w.decode(main, &doc); err != nil {
		return nil, err
	}
	if err := w.sheets.take(len(doc.Sheets)); err != nil {
		return nil, err
	}
	if v := doc.Properties.Date1904; v == "1" || v == "true" {
		w.date0 = 1462
	}
	return w.link(main, doc.Sheets)
}

func (w *workbook) link(main string, sheets []sheetRef) ([]unreadSheet, error) {
	targets := map[string]string{}
	relations, err := w.relations(main)
	if err != nil {
		return nil, err
	}
	for _, r := range relations {
		targets[r.ID] = r.Target
		switch {
		case strings.HasSuffix(r.Type, "/sharedStrings"):
			err = w.readStrings(r.Target)
		case strings.HasSuffix(r.Type, "/styles"):
			err = w.readStyles(r.Target)
		}
		if err != nil {
			return nil, err
		}
	}
	var all []unreadSheet
	for _, s := range sheets {
		if entry := targets[s.Rel]; strings.Contains(entry, "worksheets/") { // leaves out sheets that are diagrams
			all = append(all, unreadSheet{name: s.Name, hidden: s.State != "" && s.State != "visible", read: func() (*grid, error) { return w.read(entry) }})
		}
	}
	return all, nil
}

type relation struct {
	ID     string `xml:"Id,attr"`
	Type   string `xml:"Type,attr"`
	Target string `xml:"Target,attr"`
}

// relations returns the relationships of an entry, or of the whole archive if entry is "". Targets are paths from the
// archive's root.
func (w *workbook) relations(entry string) ([]relation, error) {
	folder, name := path.Split(entry)
	var doc struct {
		All []relation `xml:"Relationship"`
	}
	err := w.decode(folder+"_rels/"+name+".rels", &doc)
	if _, limited := errors.AsType[limitError](err); limited {
		return nil, err
	}
	if err != nil || len(folder) > maxName { // a long folder name would be copied into every target
		return nil, nil // the code that needs a missing entry reports it
	}
	for i, r := range doc.All {
		if rest, absolute := strings.CutPrefix(r.Target, "/"); absolute {
			doc.All[i].Target = rest
		} else {
			doc.All[i].Target = path.Join(folder, r.Target)
		}
	}
	return doc.All, nil
}

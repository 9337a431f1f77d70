package chart

import (
	"fmt"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"
)

// DuplicateAdvice ends the problem of a seat that a chart has twice.
const DuplicateAdvice = "Two buyers would get that seat: correct one of them, or set allow_duplicate_seats"

// CheckDuplicates returns a *BadChart if two seats have the same floor, section, row and number by their [Look], unless
// AllowDuplicateSeats is set. Seats without a number are all different. name is as for ValidateNaming.
//
// It is no part of Validate, which also checks the charts that are stored already.
func (c *Chart) CheckDuplicates(name func(Place) string) error {
	if c.AllowDuplicateSeats {
		return nil
	}
	v := &checker{name: name}
	for _, rows := range c.rowsByLook() {
		first := map[string]Place{}
		for _, p := range rows {
			section := &c.Sections[p.I]
			row := &section.Rows[p.J]
			for k := range row.Seats {
				number := row.Seats[k].Number
				look := Look(number)
				seat := Place{Kind: ASeat, I: p.I, J: p.J, K: k, Field: "number"}
				if earlier, taken := first[look]; taken && number != "" {
					label := fmt.Sprintf("section %q, row %q, seat %q", section.Name, row.Name, number)
					v.note(seat, "names the same seat as %s: %s. %s", name(earlier), label, DuplicateAdvice)
				} else {
					first[look] = seat
				}
			}
		}
	}
	return bad(v.problems)
}

// rowsByLook groups the rows that a ticket does not tell apart.
func (c *Chart) rowsByLook() (groups [][]Place) {
	type label struct{ floor, section, row string }
	groupOf := map[label]int{}
	for i := range c.Sections {
		section := &c.Sections[i]
		key := label{floor: Look(section.Floor), section: Look(section.Name)}
		for j := range section.Rows {
			key.row = Look(section.Rows[j].Name)
			group, known := groupOf[key]
			if !known {
				group = len(groups)
				groupOf[key] = group
				groups = append(groups, nil)
			}
			groups[group] = append(groups[group], Place{Kind: ARow, I: i, J: j})
		}
	}
	return groups
}

// Look returns the same text for names that differ only in white space, letter case, Unicode form or punctuation at the end.
func Look(name string) string {
	if isOwnLook(name) {
		return name
	}
	trimmed := strings.TrimRight(norm.NFKC.String(name), nameEndings)
	return strings.ToLower(strings.Join(strings.Fields(trimmed), " "))
}

const nameEndings = " \u00a0.,;:"

// isOwnLook spares most seat numbers the conversion.
func isOwnLook(name string) bool {
	if name != "" && strings.IndexByte(nameEndings, name[len(name)-1]) >= 0 {
		return false
	}
	for i := range len(name) {
		c := name[i]
		upperCase := 'A' <= c && c <= 'Z'
		if c <= ' ' || c >= utf8.RuneSelf || upperCase {
			return false
		}
	}
	return true
}

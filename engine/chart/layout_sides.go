package chart

import (
	"slices"
	"strings"
	"unicode"
)

// This file decides whether a chart without coordinates is a stadium, and assigns each of its sections to a side of the pitch and to a
// tier. It goes by the sections' names. A block is a section whose width and depth have been measured.

// side is a side of the pitch. The sides are numbered clockwise.
type side int

const (
	north side = iota
	east
	south
	west
)

// compass lists the words for the sides in section names. Single letters are left out, because block "E" is more often the fifth block.
var compass = map[string]side{
	"north": north, "nord": north, "norte": north, "noord": north,
	"east": east, "est": east, "ost": east, "este": east, "oost": east,
	"south": south, "sud": south, "süd": south, "sur": south, "zuid": south,
	"west": west, "ouest": west, "oeste": west, "ovest": west,
}

// A stand is the sections on one side of the pitch: tiers from the front to the back, and the sections of each tier clockwise.
type stand struct {
	tiers [][]*block
	names []string // the name of each tier
}

// A stadium holds the stand of each side.
type stadium [4]stand

// sides assigns a stadium's sections to the sides of the pitch, clockwise in chart order. around is nil if the sections are not a stadium. They are one if
//
//   - the names begin with points of the compass ("west-1", "North Stand 12") for two opposite sides; beside then lists the sections with other names, or
//   - there are at least 12 sections and 5,000 seats: these stand around the pitch in chart order, beginning at the top left.
//
// The rest of a name after the side gives the tier: see tierOf.
func sides(sections []*Section) (around *stadium, beside []*Section) {
	around = new(stadium)
	seats := 0
	for _, s := range sections {
		seats += s.seats()
		if at, tail, ok := sideOf(s.Name); ok {
			around[at].add(tierOf(tail), measure(s))
		} else {
			beside = append(beside, s)
		}
	}
	if around.named() {
		return around, beside
	}
	if len(sections) >= 12 && seats >= 5000 {
		return spreadOverSides(sections), nil
	}
	return nil, sections
}

// named reports whether two opposite sides have sections.
func (around *stadium) named() bool {
	hasSections := func(s side) bool { return len(around[s].tiers) > 0 }
	northAndSouth := hasSections(north) && hasSections(south)
	eastAndWest := hasSections(east) && hasSections(west)
	return northAndSouth || eastAndWest
}

// sideOf returns the side that the first word of a section's name stands for, and the rest of the name. A corner ("north-east 3") belongs to the side named first.
func sideOf(name string) (side, string, bool) {
	first, rest := firstWord(name)
	at, ok := compass[first]
	second, afterSecond := firstWord(rest)
	if _, isCorner := compass[second]; ok && isCorner {
		rest = afterSecond
	}
	return at, rest, ok
}

// firstWord splits a name into its first word, in lower case, and the rest.
func firstWord(name string) (first, rest string) {
	name = strings.TrimLeft(name, "-_ ./")
	if i := strings.IndexAny(name, "-_ ./"); i >= 0 {
		return strings.ToLower(name[:i]), name[i:]
	}
	return strings.ToLower(name), ""
}

// tierOf returns the name of a section's tier. tail is the section's name without its side. There are three cases:
//
// If tail begins with a word of at least two letters, as in "VIP_B" or "upper-3", that word is the tier. Words such as "block" and
// "left" do not count. If tail is a number of three digits, its first digit is the tier: "214" is on tier 2. All other sections are
// on the first tier, whose name is "".
func tierOf(tail string) string {
	tail = strings.ToLower(strings.TrimLeft(tail, "-_ ./"))
	letters := 0
	for letters < len(tail) && 'a' <= tail[letters] && tail[letters] <= 'z' {
		letters++
	}
	word := tail[:letters]
	isThreeDigits := len(tail) == 3 && !strings.ContainsFunc(tail, func(r rune) bool { return !unicode.IsDigit(r) })
	switch {
	case slices.Contains(wordsForSection, word):
		return ""
	case sideways[word]: // a word such as "left" tells sections apart that stand side by side
		return ""
	case len(word) >= 2:
		return word
	case isThreeDigits:
		return tail[:1]
	}
	return ""
}

// wordsForSection lists words that merely mean "section", and so do not name a tier.
var wordsForSection = []string{"block", "section", "sector", "stand", "tribune", "sektor", "bloc", "secteur", "bloque"}

// add appends a section to a tier. The tier without a name is the front one. The others follow in the order in which they first occur.
func (s *stand) add(tier string, b *block) {
	if i := slices.Index(s.names, tier); i >= 0 {
		s.tiers[i] = append(s.tiers[i], b)
		return
	}
	if tier == "" {
		s.names = append([]string{""}, s.names...)
		s.tiers = append([][]*block{{b}}, s.tiers...)
		return
	}
	s.names = append(s.names, tier)
	s.tiers = append(s.tiers, []*block{b})
}

// isCode reports whether stem looks like a section's own short name and not a tier's: two letters ("AA" after "Z") or a Roman number.
func isCode(stem string) bool { return len(stem) == 2 || strings.Trim(stem, "ivxl") == "" }

// spreadOverSides distributes each tier's sections over the four sides in chart order. The top and bottom sides get 30% of the width each, the others 20%.
func spreadOverSides(sections []*Section) *stadium {
	// Sort the sections into tiers, on one long stand. A short code such as "AA" or "IV" that only one section has is that section's
	// own name, so the section stays on the first tier.
	all := new(stand)
	around := new(stadium)
	sectionsOfTier := map[string]int{}
	for _, s := range sections {
		sectionsOfTier[tierOf(s.Name)]++
	}
	for _, s := range sections {
		tier := tierOf(s.Name)
		if isCode(tier) && sectionsOfTier[tier] == 1 {
			tier = ""
		}
		all.add(tier, measure(s))
	}

	// Each section goes to the side where its middle falls, measured by the widths of the sections before it.
	for i, tier := range all.tiers {
		total := 0
		widthBefore := 0
		for _, section := range tier {
			total += section.width
		}
		for _, section := range tier {
			middle := float64(2*widthBefore+section.width) / float64(2*total) // as a fraction of the tier
			around[sideAt(middle)].add(all.names[i], section)
			widthBefore += section.width
		}
	}
	return around
}

// sideAt returns the side of a section whose middle lies at this fraction of the way around the pitch.
func sideAt(fraction float64) side {
	switch {
	case fraction < 0.3:
		return north
	case fraction < 0.5:
		return east
	case fraction < 0.8:
		return south
	}
	return west
}

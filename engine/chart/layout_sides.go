package chart

import (
	"slices"
	"strings"
	"unicode"
)

// side is a side of the pitch, numbered clockwise.
type side int

const (
	north side = iota
	east
	south
	west
)

// compass leaves out single letters, because block "E" is more often the fifth block.
var compass = map[string]side{
	"north": north, "nord": north, "norte": north, "noord": north,
	"east": east, "est": east, "ost": east, "este": east, "oost": east,
	"south": south, "sud": south, "süd": south, "sur": south, "zuid": south,
	"west": west, "ouest": west, "oeste": west, "ovest": west,
}

// A stand is the sections on one side of the pitch: tiers from the front to the back, and the sections of each tier clockwise.
type stand struct {
	tiers [][]*block
	names []string
}

type stadium [4]stand

// sides assigns sections to the sides of a stadium. around is nil unless the names cover two opposite points of the compass, or
// there are at least 12 sections and 5,000 seats. beside lists the sections whose names fit no side.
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

func (around *stadium) named() bool {
	hasSections := func(s side) bool { return len(around[s].tiers) > 0 }
	northAndSouth := hasSections(north) && hasSections(south)
	eastAndWest := hasSections(east) && hasSections(west)
	return northAndSouth || eastAndWest
}

// sideOf returns the side that begins a section's name, and the rest. A corner ("north-east 3") belongs to the side named first.
func sideOf(name string) (side, string, bool) {
	first, rest := firstWord(name)
	at, ok := compass[first]
	second, afterSecond := firstWord(rest)
	if _, isCorner := compass[second]; ok && isCorner {
		rest = afterSecond
	}
	return at, rest, ok
}

func firstWord(name string) (first, rest string) {
	name = strings.TrimLeft(name, "-_ ./")
	if i := strings.IndexAny(name, "-_ ./"); i >= 0 {
		return strings.ToLower(name[:i]), name[i:]
	}
	return strings.ToLower(name), ""
}

// tierOf finds the tier in a section's name without its side: the leading word of "VIP_B" or "upper-3", or the first digit of
// "214". The first tier is "".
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
	case sideways[word]:
		return ""
	case len(word) >= 2:
		return word
	case isThreeDigits:
		return tail[:1]
	}
	return ""
}

var wordsForSection = []string{"block", "section", "sector", "stand", "tribune", "sektor", "bloc", "secteur", "bloque"}

// add keeps the unnamed tier in front, and the others in order of appearance.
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

// spreadOverSides distributes each tier's sections over the sides in chart order, from the top left.
func spreadOverSides(sections []*Section) *stadium {
	// A code such as "AA" or "IV" that only one section has is its own name, not a tier's.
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

	for i, tier := range all.tiers {
		total := 0
		widthBefore := 0
		for _, section := range tier {
			total += section.width
		}
		for _, section := range tier {
			middle := float64(2*widthBefore+section.width) / float64(2*total)
			around[sideAt(middle)].add(all.names[i], section)
			widthBefore += section.width
		}
	}
	return around
}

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

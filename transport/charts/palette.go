package charts

import "regexp"

// palette begins with Okabe and Ito's seven colours (without black), which people with any common colour blindness can
// distinguish. The others are Paul Tol's muted ones.
var palette = []string{
	"#0072b2", "#e69f00", "#009e73", "#cc79a7", "#56b4e9", "#d55e00", "#f0e442",
	"#332288", "#117733", "#882255", "#999933", "#aa4499",
}

func colorOf(i int) string { return palette[i%len(palette)] }

var hexColor = regexp.MustCompile(`^#([0-9a-fA-F]{3}|[0-9a-fA-F]{6})$`)

// colorOr replaces a colour that is not hexadecimal with one of the palette. Other notations ("rgb(…)", names) are not worth
// refusing a chart for.
func colorOr(color string, i int) string {
	if hexColor.MatchString(color) {
		return color
	}
	return colorOf(i)
}

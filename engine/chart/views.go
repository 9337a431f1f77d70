package chart

import (
	"errors"
	"fmt"
	"net/url"
	"strings"
	"unicode"
	"unicode/utf8"
)

// MaxView is the maximum length of a view's URL, in bytes.
const MaxView = 512

// A View identifies an image of the view from a section, row or seat: 1 is the first URL in the chart's Views, and 0 means none.
// A seat's view overrides its row's, which overrides its section's. It is a number because that fits into the padding of Seat and
// Row.
type View uint32

// AddView adds an image URL to c.Views and returns its number, which can be shared.
func (c *Chart) AddView(address string) View {
	c.Views = append(c.Views, address)
	return View(len(c.Views))
}

// Address returns the URL of a view, or "" if the chart has no such view.
func (c *Chart) Address(v View) string {
	if v == 0 || int(v) > len(c.Views) {
		return ""
	}
	return c.Views[v-1]
}

// CheckView validates a view's URL: https://, http://, or a path on the origin of the page that shows the chart. Only browsers
// fetch it.
func CheckView(address string) error {
	if len(address) > MaxView {
		return fmt.Errorf("has %d bytes; at most %d are allowed", len(address), MaxView)
	}
	// Browsers read a backslash as a slash and skip tabs, so they would not treat "/\host" as a path.
	plain := utf8.ValidString(address) && !strings.ContainsFunc(address, func(r rune) bool { return r == '\\' || unicode.IsControl(r) })
	if u, err := url.Parse(address); plain && err == nil {
		if u.User != nil {
			return errors.New("contains a user name or password, which every buyer could read")
		}
		hasWebScheme := u.Scheme == "https" || u.Scheme == "http"
		isAbsolute := hasWebScheme && u.Hostname() != ""
		isPath := strings.HasPrefix(address, "/") && !strings.HasPrefix(address, "//")
		if isAbsolute || isPath {
			return nil
		}
	}
	return fmt.Errorf("%s is not an image URL: write it as https://example.com/stalls.jpg or /stalls.jpg", quoteShort(address))
}

// view checks a URL only where it is first used, because thousands of seats may share it.
func (v *checker) view(p Place, n View) {
	switch {
	case n == 0:
	case int(n) > len(v.views):
		v.note(p.of("view"), "view %d is not one of the chart's %d", n, len(v.views))
	case !v.viewChecked[n-1]:
		v.viewChecked[n-1] = true
		if err := CheckView(v.views[n-1]); err != nil {
			v.note(p.of("view"), "view %v", err)
		}
	}
}

package localtime

import (
	"fmt"
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"
	"unicode"
)

// All nodes must agree on which zones exist, whatever their operating systems, so new events accept only the proper names of the
// IANA database.

// zoneName matches the names of the tz database. A machine's zoneinfo directory has more files, such as posix/Europe/Berlin and
// localtime, which other machines and browsers do not know.
var zoneName = regexp.MustCompile(`^[A-Z][\w+-]*(/[A-Z][\w+-]*)*$`)

// zones caches the zones by name, because time.LoadLocation reads a file each time.
var zones sync.Map

func CheckZone(name string) error {
	if _, ok := load(name); ok && isZoneName(name) {
		return nil
	}
	return fmt.Errorf("%q is not an IANA time zone such as %s", name, suggestZone(name))
}

func isZoneName(name string) bool {
	return zoneName.MatchString(name) && name != "Local" && name != "Factory"
}

// Zone returns the time zone of a stored event, or UTC if this machine does not know it.
func Zone(name string) *time.Location {
	zone, _ := load(name)
	return zone
}

// load returns a zone, or UTC and false. It accepts names such as posix/Europe/Berlin, which earlier releases allowed and stored
// events may still have.
func load(name string) (*time.Location, bool) {
	name = trimZonePrefix(name)
	if zone, ok := zones.Load(name); ok {
		return zone.(*time.Location), true
	}
	zone, err := time.LoadLocation(name)
	if err != nil || name == "Local" || isMiscased(systemZones, name) {
		return time.UTC, false
	}
	if isZoneName(name) { // other paths to the same file, which are unlimited, must not fill the cache
		zones.Store(name, zone)
	}
	return zone, true
}

// systemZones is where time.LoadLocation looks first on macOS.
var systemZones = os.DirFS("/usr/share/zoneinfo")

// isMiscased reports whether dir has a file whose path differs from name only in case. The file system of macOS would open
// Europe/BERLIN, which is no time zone on any other node.
func isMiscased(dir fs.FS, name string) bool {
	at := "."
	for segment := range strings.SplitSeq(name, "/") {
		entries, _ := fs.ReadDir(dir, at) // if this fails, the zone was not loaded from dir
		if !slices.ContainsFunc(entries, func(e fs.DirEntry) bool { return e.Name() == segment }) {
			return slices.ContainsFunc(entries, func(e fs.DirEntry) bool { return strings.EqualFold(e.Name(), segment) })
		}
		at = path.Join(at, segment)
	}
	return false
}

func trimZonePrefix(name string) string {
	return strings.TrimPrefix(strings.TrimPrefix(name, "posix/"), "right/")
}

// suggestZone returns the IANA name that was probably meant, or else an example.
func suggestZone(name string) string {
	start := true
	name = strings.Map(func(r rune) rune {
		if r == ' ' {
			r = '_'
		}
		if start {
			r = unicode.ToUpper(r)
		} else {
			r = unicode.ToLower(r)
		}
		start = r == '_' || r == '/'
		return r
	}, trimZonePrefix(strings.TrimSpace(name)))

	for _, area := range []string{"", "Europe/", "America/", "Asia/", "Africa/", "Australia/", "Pacific/", "Atlantic/", "Indian/"} {
		if _, ok := load(area + name); ok && isZoneName(area+name) {
			return area + name
		}
	}
	return "Europe/Berlin"
}

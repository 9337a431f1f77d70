package ops

import (
	"bytes"
	"cmp"
	"fmt"
	"html"
	"io"
	"net/http"
	"net/url"
	"runtime"
	"runtime/pprof"
	"runtime/trace"
	"strconv"
	"strings"
	"time"

	"github.com/google/pprof/profile"
)

// profileRoutes reimplements net/http/pprof, because importing that package would publish its routes on the http.DefaultServeMux
// of every application that embeds Usher.
func profileRoutes(mux *Mux) {
	for name, h := range map[string]http.HandlerFunc{
		"": namedProfile, "cmdline": commandLine, "symbol": symbols,
		"profile": recording("profile", 30, pprof.StartCPUProfile, pprof.StopCPUProfile),
		"trace":   recording("trace", 1, trace.Start, trace.Stop),
	} {
		mux.HandleFunc(profilesPath+name, func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("X-Content-Type-Options", "nosniff")
			w.Header().Set("Content-Type", "text/plain; charset=utf-8")
			h(w, r)
		})
	}
}

const profilesPath = "/debug/pprof/"

func namedProfile(w http.ResponseWriter, r *http.Request) {
	name := strings.TrimPrefix(r.URL.Path, profilesPath)
	number := func(parameter string) int {
		n, _ := strconv.Atoi(r.FormValue(parameter))
		return n
	}
	named := pprof.Lookup(name)
	debug := number("debug")
	seconds := number("seconds")

	switch {
	case name == "":
		listProfiles(w)
	case named == nil:
		profileError(w, http.StatusNotFound, "unknown profile")
	case r.FormValue("seconds") == "":
		if name == "heap" && number("gc") > 0 {
			runtime.GC()
		}
		if debug == 0 {
			asDownload(w, name)
		}
		_ = named.WriteTo(w, debug)
	case seconds <= 0 || debug != 0:
		profileError(w, http.StatusBadRequest, "seconds must be a positive integer, and cannot be combined with debug")
	default:
		change, err := changeOf(named, waiter(w, r, float64(seconds)))
		if err = cmp.Or(err, r.Context().Err()); err != nil {
			profileError(w, http.StatusInternalServerError, err.Error())
			return
		}
		asDownload(w, name+"-delta")
		_ = change.Write(w)
	}
}

func listProfiles(w http.ResponseWriter) {
	page := []byte("<!doctype html>\n<title>" + profilesPath + "</title>\n<ul>\n")
	for _, p := range pprof.Profiles() {
		page = fmt.Appendf(page, "<li><a href=\"./%s?debug=1\">%s</a> (%d)\n", url.PathEscape(p.Name()), html.EscapeString(p.Name()), p.Count())
	}
	for _, link := range []string{"goroutine?debug=2", "profile?seconds=30", "trace?seconds=1", "cmdline", "symbol"} {
		page = fmt.Appendf(page, "<li><a href=%q>%[1]s</a>\n", link)
	}
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	_, _ = w.Write(append(page, "</ul>\n"...))
}

func changeOf(p *pprof.Profile, wait func()) (*profile.Profile, error) {
	start := time.Now()
	before, err := parsed(p)
	if err != nil {
		return nil, err
	}
	wait()
	end := time.Now()
	after, err := parsed(p)
	if err != nil {
		return nil, err
	}

	before.Scale(-1)
	change, err := profile.Merge([]*profile.Profile{before, after})
	if err == nil {
		change.TimeNanos = end.UnixNano()
		change.DurationNanos = int64(end.Sub(start))
	}
	return change, err
}

func parsed(p *pprof.Profile) (*profile.Profile, error) {
	var data bytes.Buffer
	if err := p.WriteTo(&data, 0); err != nil {
		return nil, err
	}
	return profile.Parse(&data)
}

func recording(name string, usualSeconds float64, start func(io.Writer) error, stop func()) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		seconds, err := strconv.ParseFloat(r.FormValue("seconds"), 64)
		if err != nil || seconds <= 0 {
			seconds = usualSeconds
		}
		wait := waiter(w, r, seconds)
		asDownload(w, name) // from start on, another goroutine writes to w
		if err := start(w); err != nil {
			profileError(w, http.StatusInternalServerError, err.Error())
			return
		}
		defer stop()
		wait()
	}
}

// waiter extends the write deadline by seconds, and returns a function that waits as long.
func waiter(w http.ResponseWriter, r *http.Request, seconds float64) func() {
	d := time.Duration(seconds * float64(time.Second))
	if s, ok := r.Context().Value(http.ServerContextKey).(*http.Server); ok && s.WriteTimeout > 0 {
		_ = http.NewResponseController(w).SetWriteDeadline(time.Now().Add(d + s.WriteTimeout)) // a middleware may hide the connection
	}
	return func() {
		select {
		case <-time.After(d):
		case <-r.Context().Done():
		}
	}
}

// maxSymbolBytes has room for more addresses than a binary has call sites.
const maxSymbolBytes = 32 << 20

func symbols(w http.ResponseWriter, r *http.Request) {
	addresses := r.URL.RawQuery
	if r.Method == http.MethodPost {
		body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, maxSymbolBytes))
		if err != nil {
			profileError(w, http.StatusBadRequest, err.Error())
			return
		}
		addresses = string(body)
	}
	_, _ = io.WriteString(w, "num_symbols: 1\n") // pprof asks only whether there are any
	for address := range strings.SplitSeq(addresses, "+") {
		pc, _ := strconv.ParseUint(address, 0, 64) // no function is at 0
		if f := runtime.FuncForPC(uintptr(pc)); f != nil {
			_, _ = fmt.Fprintf(w, "%#x %s\n", pc, f.Name())
		}
	}
}

func asDownload(w http.ResponseWriter, name string) {
	w.Header().Set("Content-Type", "application/octet-stream")
	w.Header().Set("Content-Disposition", fmt.Sprintf("attachment; filename=%q", name))
}

func profileError(w http.ResponseWriter, status int, text string) {
	w.Header().Del("Content-Disposition")
	w.Header().Set("X-Go-Pprof", "1") // go tool pprof then prints the text
	http.Error(w, text, status)
}

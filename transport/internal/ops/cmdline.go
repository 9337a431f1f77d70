package ops

import (
	"net/http"
	"os"
	"regexp"
	"strings"
)

// urlSecrets matches a URL's user and all behind the host, where shops often put a token.
var urlSecrets = regexp.MustCompile(`(?i)(https?://)(?:[^/?#\s]*@)?([^/?#\s]*)[/?#][^\s]+`)

// urlUser matches the user in a URL that has nothing behind the host.
var urlUser = regexp.MustCompile(`(://)[^/?#\s]*@`)

// commandLine is pprof.Cmdline without the secrets in URLs.
func commandLine(w http.ResponseWriter, _ *http.Request) {
	w.Header().Set("Content-Type", "text/plain; charset=utf-8")
	shown := make([]string, len(os.Args))
	for i, arg := range os.Args {
		shown[i] = shownArgument(arg)
	}
	_, _ = w.Write([]byte(strings.Join(shown, "\x00")))
}

func shownArgument(arg string) string {
	return urlUser.ReplaceAllString(urlSecrets.ReplaceAllString(arg, "${1}${2}/[hidden]"), "$1")
}

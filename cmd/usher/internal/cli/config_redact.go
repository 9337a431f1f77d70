package cli

import (
	"net/url"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/alecthomas/kong"
)

// redacted is printed instead of a secret. A configuration file that contains it is refused, so that no node starts with it as its
// secret.
const redacted = "<redacted>"

// redact returns one value of a flag without secrets. A path is shown, unless it names no file and looks like a secret that was
// given by accident. A URL loses only its secret components.
func redact(flag *kong.Flag, text string) string {
	switch {
	case text == "":
		return ""
	case IsPath(flag):
		if isSecretAsPath(flag, text) && !exists(text) {
			return redacted
		}
		return text
	case flag.PlaceHolder == "URL" || strings.Contains(text, "://"):
		text = redactURL(text, isSecret(flag))
	case isSecret(flag):
		return redacted
	}
	if secretForm.MatchString(text) {
		return redacted
	}
	return text
}

func isRedacted(text string) bool { return strings.Contains(text, redacted) }

func isSecret(flag *kong.Flag) bool { return flag.Tag.Has("secret") }

// secretForm matches secrets with a known prefix: those of Stripe, Standard Webhooks, Usher, age, and PEM files.
var secretForm = regexp.MustCompile(`\b((sk|rk)_(test|live)_\S|whsec_\S|(usk|usig)_\w{16})|AGE-SECRET-KEY-|-----BEGIN `)

// tokenForm matches a long word. If such a word has digits and no file extension, it is probably the secret of an identity
// provider or a CAPTCHA service, and not the name of a file.
var tokenForm = regexp.MustCompile(`^[\w+=~.-]{20,}$`)

// looksSecret reports whether text has a known prefix, or looks like a random token.
func looksSecret(text string) bool {
	dot := strings.LastIndexByte(text, '.')
	hasExtension := dot >= 0 && len(text)-dot <= len(".secret")
	looksLikeToken := tokenForm.MatchString(text) && strings.ContainsAny(text, "0123456789") && !hasExtension
	return secretForm.MatchString(text) || looksLikeToken
}

// isSecretAsPath reports whether a secret seems to be given instead of the name of its file. The caller also checks that no such
// file exists.
func isSecretAsPath(flag *kong.Flag, name string) bool {
	if at := secretForm.FindStringIndex(name); at != nil {
		return strings.TrimSpace(name[:at[0]]) == "" // only if the value begins with the secret
	}
	return flag.PlaceHolder == "FILE" && looksSecret(name)
}

var (
	// urlComponents matches a URL's scheme, user, host, path, query and fragment, also where url.Parse would fail. The user ends
	// at the last @, since people do not escape a / or a # in a password.
	urlComponents = regexp.MustCompile(`(?s)^(\s*[a-zA-Z][\w+.-]*://)?(.*@)?([^/?#]*)([^?#]*)(?:\?([^#]*))?(#.*)?$`)

	// harmlessPaths are the same for everybody, so they are shown even in a URL that is a secret.
	harmlessPaths = []string{"", "/", "/v1/traces", "/directory"}

	// harmlessParameters lists the query parameters of --backup-to, in lower case and without separators. Any other parameter may
	// be a token.
	harmlessParameters = []string{"endpoint", "region", "pathstyle", "forcepathstyle", "usepathstyle"}
)

// redactURL removes the user, the fragment, and all but the harmless query parameters. With secretPath, as for a webhook, it also
// removes the path and the whole query.
func redactURL(text string, secretPath bool) string {
	m := urlComponents.FindStringSubmatch(text)
	scheme := m[1]
	user := m[2]
	host := m[3]
	path := m[4]
	query := m[5]
	fragment := m[6]
	switch {
	case strings.EqualFold(scheme, "file://") || filepath.IsAbs(text):
		return text
	case strings.ContainsAny(user, "/?#"): // the @ may be in the path or query, so what looks like the host may be secret
		return scheme + redacted
	case user != "":
		user = redacted + "@"
	}
	if secretPath && !slices.Contains(harmlessPaths, path) {
		path = "/" + redacted
	}
	if query != "" && secretPath {
		query = "?" + redacted
	} else if query != "" {
		query = "?" + redactQuery(query)
	}
	if fragment != "" {
		fragment = "#" + redacted
	}
	return scheme + user + host + path + query + fragment
}

func redactQuery(query string) string {
	parameters := strings.Split(query, "&")
	for i, p := range parameters {
		if !isHarmlessParameter(p) {
			parameters[i] = redacted
		}
	}
	return strings.Join(slices.Compact(parameters), "&")
}

func isHarmlessParameter(parameter string) bool {
	name, escaped, _ := strings.Cut(parameter, "=")
	if !slices.Contains(harmlessParameters, letters(name)) {
		return false
	}
	value, err := url.QueryUnescape(escaped)
	if err != nil {
		return false
	}

	// The value may itself be a URL with a secret.
	const secretPath = false
	return redactURL(value, secretPath) == value
}

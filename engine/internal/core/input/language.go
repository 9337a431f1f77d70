package input

import (
	"regexp"
	"strings"

	"github.com/usherhq/usher/shard/boxoffice"
)

var languageTag = regexp.MustCompile(`^[A-Za-z]{2,3}(-[A-Za-z0-9]{1,8})*$`)

// Language returns a BCP 47 tag, which may be empty. It accepts the form de_AT of Java and PHP too.
func Language(text string) (string, error) {
	tag := strings.ReplaceAll(strings.TrimSpace(text), "_", "-")
	if tag != "" && (len(tag) > boxoffice.MaxLanguage || !languageTag.MatchString(tag)) {
		return "", Invalid("language", "is not a language tag, such as en or de-AT")
	}
	return tag, nil
}

package client

import (
	"errors"
	"fmt"
	"io"
	"os"
	"regexp"
	"slices"
	"strings"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/internal/charset"
)

type KeyFlag struct {
	KeyFile string `placeholder:"FILE" help:"File with the secret of a key, as usher key create prints it. Required once the server has keys."`
}

const maxKeyFile = 64 << 10

var (
	secretForm  = regexp.MustCompile(`\busk_\w+`)
	signingForm = regexp.MustCompile(`\busig_\w+`)
)

func (f KeyFlag) authenticate(a *API) error {
	if f.KeyFile == "" {
		return nil
	}
	secret, err := ReadKey(f.KeyFile)
	if err != nil {
		return fmt.Errorf("--key-file: %w", err)
	}
	a.keyFile = f.KeyFile
	a.header.Set("Authorization", "Bearer "+secret)
	return nil
}

// ReadKey reads an API key's secret from a file, which may contain the whole output of usher key create. Errors never quote the
// file's text.
func ReadKey(path string) (string, error) {
	if secretForm.MatchString(path) {
		return "", errors.New("it takes the name of a file with the secret, not the secret itself")
	}
	file, err := os.Open(path)
	if err != nil {
		return "", err
	}
	defer file.Close()
	if info, err := file.Stat(); err == nil && info.IsDir() {
		return "", fmt.Errorf("%s is a directory", path)
	}
	raw, err := io.ReadAll(io.LimitReader(charset.NewReader(file), maxKeyFile))
	if err != nil {
		return "", err
	}

	text := strings.TrimSpace(string(raw))
	secrets := secretForm.FindAllString(text, -1)
	slices.Sort(secrets)
	secrets = slices.Compact(secrets)
	switch {
	case len(secrets) == 1:
		return secrets[0], nil
	case len(secrets) > 1:
		return "", fmt.Errorf("%s has the secrets of %d keys: want one", path, len(secrets))
	case text == "":
		return "", fmt.Errorf("%s is empty", path)
	case signingForm.MatchString(text):
		return "", fmt.Errorf("%s has only a signing_key, which signs buyers' tokens: want the secret, which begins with usk_", path)
	case strings.ContainsFunc(text, func(c rune) bool { return c <= ' ' || c > '~' }):
		return "", fmt.Errorf("%s contains no key secret, which begins with usk_", path)
	}

	// A single word that is not an API key may be a token of a buyer, or of the application that embeds Usher.
	return text, nil
}

// refusal is a server's rejection of the command's key, with a text that says what to do.
type refusal struct {
	text string
	*Problem
}

func (r *refusal) Error() string { return r.text }
func (r *refusal) Unwrap() error { return r.Problem }

func (a *API) explained(err error) error {
	var p *Problem
	if !errors.As(err, &p) {
		return err
	}
	if p.Code != "unauthenticated" && p.Code != "forbidden" {
		return err
	}

	standardBeginning := strings.TrimPrefix(access.ErrUnauthenticated.Error(), "usher: ") + ": "
	why := strings.TrimPrefix(p.Detail, "usher: ")
	why = strings.TrimPrefix(why, standardBeginning)

	text := ""
	switch {
	case strings.Contains(p.Detail, "usher key create"): // the server has no keys yet, and says what to do
		text = why
	case a.keyFile == "":
		text = a.Name() + " requires a key: use --key-file FILE, or set USHER_KEY_FILE. To create a key, run usher key create on the server's machine"
	case p.Code == "forbidden":
		text = fmt.Sprintf("the key in %s does not allow this: %s", a.keyFile, why)
	default:
		text = fmt.Sprintf("%s refuses the key in %s: %s. To create another key, run usher key create on the server's machine", a.Name(), a.keyFile, why)
	}
	return &refusal{fmt.Sprintf("%s (%d %s)", text, p.Status, p.Code), p}
}

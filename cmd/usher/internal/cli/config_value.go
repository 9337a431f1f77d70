package cli

import (
	"encoding"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/alecthomas/kong"
	"go.yaml.in/yaml/v4"
)

// textsOf returns n as it would be on the command line, one text for each use of the flag. The flag decides the type and YAML
// does not, so 0123, 1.10 and off stay as they are written. Relative paths start at dir.
func textsOf(n *yaml.Node, flag *kong.Flag, dir string) (texts []string, err error) {
	items := []*yaml.Node{n}
	n = unaliased(n)
	switch {
	case isNull(n):
		return nil, nil
	case n.Kind == yaml.SequenceNode && flag.IsSlice():
		items = n.Content
	case n.Kind == yaml.SequenceNode:
		return nil, errors.New("want one value, not a list")
	}
	for _, item := range items {
		text, err := scalar(unaliased(item), flag)
		if err != nil {
			return nil, err
		}
		if !IsPath(flag) {
			texts = append(texts, text)
			continue
		}
		paths, err := pathsOf(text, flag, dir)
		if err != nil {
			return nil, err
		}
		texts = append(texts, paths...)
	}
	return texts, nil
}

func unaliased(n *yaml.Node) *yaml.Node {
	if n.Kind == yaml.AliasNode {
		return n.Alias
	}
	return n
}

// variable matches a reference that a shell or a template would have replaced: ${NAME}, $(NAME), $NAME or %NAME%.
var variable = regexp.MustCompile(`\$\{\w+[^}]*\}|\$\(\w+\)|(^|[/:@=-])\$[A-Za-z_]|^%[A-Za-z_]\w*%`)

// scalar returns the text of a single value. It refuses what the user probably did not mean, such as an unexpanded variable.
func scalar(n *yaml.Node, flag *kong.Flag) (string, error) {
	text := strings.TrimSpace(n.Value)
	switch {
	case n.Kind != yaml.ScalarNode && flag.IsSlice():
		return "", fmt.Errorf("want a list of values, such as [%s]", flag.PlaceHolder)
	case n.Kind != yaml.ScalarNode:
		return "", errors.New("want one value, not a mapping")
	case isNull(n):
		return "", errors.New("an item of the list is empty")
	case n.Style&yaml.TaggedStyle != 0 && n.ShortTag() != "!!str":
		return "", errors.New("tags are not supported: put a value that begins with ! in quotes")
	case strings.ContainsFunc(text, func(r rune) bool { return unicode.In(r, unicode.Cc, unicode.Zl, unicode.Zp) }):
		if n.Style&yaml.DoubleQuotedStyle != 0 { // for example, the \n in "C:\new" is a line break
			return "", errors.New(`the value has a control character, because in double quotes a backslash begins an escape: use single quotes, or write \\`)
		}
		return "", errors.New("the value has a tab or more than one line")
	case strings.IndexAny(text, "“”„‘’") == 0:
		return "", errors.New(`the value is in typographic quotes: use " or '`)
	case variable.MatchString(text):
		return "", fmt.Errorf("variables are not expanded: write the value, or set %s", strings.Join(append(slices.Clone(flag.Envs), "--"+flag.Name), " or "))
	case !IsPath(flag) && !isSecret(flag) && secretForm.MatchString(text):
		return "", errors.New("the value is a secret, which this key does not take")
	}
	return text, nil
}

func IsPath(flag *kong.Flag) bool { return flag.PlaceHolder == "FILE" || flag.PlaceHolder == "DIR" }

// pathsOf returns absolute paths. It splits a list at commas, unless the whole text names an existing file.
func pathsOf(text string, flag *kong.Flag, dir string) (paths []string, err error) {
	absolute := func(name string) string {
		if name == "" || filepath.IsAbs(name) {
			return name
		}
		if os.IsPathSeparator(name[0]) { // on Windows, the root of the drive
			return filepath.VolumeName(dir) + filepath.FromSlash(name)
		}
		return filepath.Join(dir, name)
	}
	names := []string{text}
	if flag.IsSlice() && !exists(absolute(text)) {
		atEveryComma := func(string) bool { return true }
		names = ValueList(names, atEveryComma)
	}
	for _, name := range names {
		switch {
		case name == "~" || strings.HasPrefix(filepath.ToSlash(name), "~/"):
			return nil, errors.New("~ is not expanded: write the whole path")
		case isSecretAsPath(flag, name) && !exists(absolute(name)):
			return nil, errors.New("there is no such file, and the value looks like a secret: want the name of a file that has the secret")
		}
		paths = append(paths, absolute(name))
	}
	return paths, nil
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

// booleans are those of YAML 1.1 and of the command line, in lower case.
var booleans = map[string]bool{
	"true": true, "yes": true, "y": true, "on": true, "1": true,
	"false": false, "no": false, "n": false, "off": false, "0": false,
}

// leadingZero matches a number that is octal on the command line and in YAML 1.1, and decimal in YAML 1.2.
var leadingZero = regexp.MustCompile(`^[-+]?0\d`)

// decodeValue returns texts as kong expects them from a resolver: a bool, a string, a list, or nil for no values.
func decodeValue(texts []string, flag *kong.Flag) (any, error) {
	if len(texts) == 0 {
		return nil, nil
	}
	if flag.IsBool() {
		on, known := booleans[strings.ToLower(texts[0])]
		if !known {
			return nil, errors.New("want true or false")
		}
		return on, nil
	}

	target, err := decodeToScratch(texts, flag)
	if err != nil {
		return nil, err
	}

	// kong decodes a single value again from its text. A list is handed over as its items.
	if !flag.IsSlice() {
		if flag.Enum != "" && !flag.EnumMap()[fmt.Sprint(reflect.Indirect(target))] {
			return nil, fmt.Errorf("want one of %s", strings.ReplaceAll(strings.Trim(flag.Enum, ","), ",", ", "))
		}
		return texts[0], nil
	}
	if target.Len() == 0 { // an empty slice that is not nil would count as given
		return nil, nil
	}
	var list []any
	for _, item := range target.Seq2() {
		if item.Kind() == reflect.String { // in a file, people write a space after a comma
			item.SetString(strings.TrimSpace(item.String()))
		}
		list = append(list, item.Interface())
	}
	return list, nil
}

// decodeToScratch decodes texts without changing the flag, so that an error is found while the file is read, and can name its line.
func decodeToScratch(texts []string, flag *kong.Flag) (reflect.Value, error) {
	valueType := plainType(flag)
	target := reflect.New(flag.Target.Type()).Elem()
	if target.Kind() == reflect.Pointer {
		target.Set(reflect.New(valueType))
	}
	for _, text := range texts {
		if valueType == reflect.TypeFor[int]() && leadingZero.MatchString(text) {
			return reflect.Value{}, errors.New("want a whole number without a leading zero")
		}
		scan := kong.ScanFromTokens(kong.Token{Type: kong.FlagValueToken, Value: text})
		if err := flag.Mapper.Decode(&kong.DecodeContext{Value: flag.Value, Scan: scan}, target); err != nil {
			return reflect.Value{}, wanted(valueType, text, err)
		}
	}
	return target, nil
}

// plainType returns a flag's type, without the pointer of an optional flag.
func plainType(flag *kong.Flag) reflect.Type {
	valueType := flag.Target.Type()
	if valueType.Kind() == reflect.Pointer {
		return valueType.Elem()
	}
	return valueType
}

// wanted rewrites a decoder's error to say what the type accepts. It never quotes text, which may be a misplaced secret.
func wanted(valueType reflect.Type, text string, err error) error {
	switch zero := reflect.Zero(valueType); {
	case valueType == reflect.TypeFor[time.Duration]():
		return errors.New("want a time with its unit, s, m or h, e.g. 30s or 10m")
	case reflect.PointerTo(valueType).Implements(reflect.TypeFor[encoding.TextUnmarshaler]()):
		// Such a type's own message already says what it accepts.
	case zero.CanInt(), zero.CanUint():
		return errors.New("want a whole number")
	case zero.CanFloat():
		return errors.New("want a number")
	}
	return errors.New(strings.ReplaceAll(err.Error(), strconv.Quote(text), "the value"))
}

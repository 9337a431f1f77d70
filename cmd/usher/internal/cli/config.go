package cli

import (
	"errors"
	"fmt"
	"os"
	"reflect"
	"slices"

	"github.com/alecthomas/kong"
)

// The flag --config names a YAML file whose keys are the command's other flags. The command line wins over the environment, and
// the environment over the file.
//
// The keys are derived from kong's model, so a new flag is a new key. A placeholder FILE or DIR marks a path, which is relative
// to the file's directory, and the tag secret:"" keeps a value out of all output. Start reading at [Config.Option].

// ConfigFlag is embedded by the commands that take a configuration file.
type ConfigFlag struct {
	Config configPath `group:"Configuration file" placeholder:"FILE" help:"YAML file whose keys are these flags without the leading dashes, e.g. log-level: debug. Flags and variables win over it. Relative paths in it start at its directory."`
}

// configPath is the type by which the flag --config is found.
type configPath string

// Config is the configuration of one parsed command line. The zero value is ready for [Config.Option].
type Config struct {
	ctx     *kong.Context // the parsed command line; nil if the command has no flag --config
	file    string        // the value of --config, or "" if it is not set
	entries map[*kong.Flag]configEntry
}

type configEntry struct {
	line  int
	texts []string // as they would be on the command line, one for each use of the flag
	value any      // texts, decoded for kong; nil if the key has no value
}

func (c *Config) Option() kong.Option {
	return kong.WithBeforeResolve(func(ctx *kong.Context, step *kong.Path) error {
		// kong calls the hook for each element of the command line. Act only once, on the application itself.
		if step.App == nil {
			return nil
		}
		flag := configFlag(ctx.Flags())
		if flag == nil {
			return nil
		}
		c.file = string(ctx.FlagValue(flag).(configPath))
		c.ctx = ctx
		if c.file == "" {
			return nil
		}
		if err := c.load(); err != nil {
			return &ConfigError{err}
		}
		ctx.AddResolver(kong.ResolverFunc(c.resolve))
		return nil
	})
}

// ConfigError is an error in the file. Its text names the file and the line, and quotes no value.
type ConfigError struct{ error }

func configFlag(flags []*kong.Flag) *kong.Flag {
	for _, f := range flags {
		if f.Target.Type() == reflect.TypeFor[configPath]() {
			return f
		}
	}
	return nil
}

// ConfigKeys returns the flags of a command that a file can set, or nil if the command takes no file.
func ConfigKeys(command *kong.Node) []*kong.Flag {
	config := configFlag(command.Flags)
	if config == nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(command.Flags), func(f *kong.Flag) bool { return f == config })
}

// maxConfigProblems is how many problems one message lists. A file that is meant for another program has one in every line.
const maxConfigProblems = 5

// load reads the file and checks all its values, even those that a flag or a variable overrides.
func (c *Config) load() error {
	doc, err := readDocument(c.file)
	if err != nil {
		return err
	}
	c.entries = map[*kong.Flag]configEntry{}
	var problems []error
	for _, p := range doc.pairs {
		if err := c.add(p, doc.dir); err != nil {
			problems = append(problems, fmt.Errorf("%s:%d: %w", c.file, p.key.Line, err))
		}
	}
	if more := len(problems) - maxConfigProblems; more > 0 {
		problems = append(problems[:maxConfigProblems], fmt.Errorf("and %d more", more))
	}
	return errors.Join(problems...)
}

func (c *Config) add(p yamlPair, dir string) (err error) {
	flag, err := flagOf(p, c.ctx.Selected(), c.ctx.Model)
	if err != nil {
		return err
	}
	if first, twice := c.entries[flag]; twice {
		if flag.IsSlice() {
			return fmt.Errorf("%s is already set in line %d: write several values as a list, [a, b]", flag.Name, first.line)
		}
		return fmt.Errorf("%s is already set in line %d", flag.Name, first.line)
	}

	// Store the entry even if its value is invalid, so that a second use of the key is reported too.
	e := configEntry{line: p.key.Line}
	e.texts, err = textsOf(p.value, flag, dir)
	if err == nil {
		e.value, err = decodeValue(e.texts, flag)
	}
	c.entries[flag] = e
	switch {
	case err != nil:
		return fmt.Errorf("%s: %w", flag.Name, err)
	case slices.ContainsFunc(e.texts, isRedacted) && !c.overridden(flag):
		// The file is the output of usher config show, with a placeholder where the secret was.
		return fmt.Errorf("%s: usher config show has left out a secret: replace %s", flag.Name, redacted)
	}
	return nil
}

// resolve gives kong the file's value. It returns nil for an overridden flag, because kong would prefer the result to an
// environment variable.
func (c *Config) resolve(_ *kong.Context, _ *kong.Path, flag *kong.Flag) (any, error) {
	return c.inFile(flag).value, nil
}

// inFile returns an entry with a nil value if the file does not set the flag, or if it is overridden.
func (c *Config) inFile(flag *kong.Flag) configEntry {
	if e := c.entries[flag]; e.value != nil && !c.overridden(flag) {
		return e
	}
	return configEntry{}
}

// overridden reports whether the command line or the environment sets the flag, or one that cannot be combined with it. So a user
// can replace a choice in the file without editing it.
func (c *Config) overridden(flag *kong.Flag) bool {
	for _, other := range c.ctx.Flags() {
		if other != flag && !excludeEachOther(other, flag) {
			continue
		}
		if c.onCommandLine(other) != nil || variableOf(other) != "" {
			return true
		}
	}
	return false
}

func excludeEachOther(a, b *kong.Flag) bool {
	return slices.ContainsFunc(a.Xor, func(group string) bool { return slices.Contains(b.Xor, group) })
}

// variableOf returns the name of the variable that sets a flag, or "". For kong, an empty variable is a value too.
func variableOf(flag *kong.Flag) string {
	for _, name := range flag.Envs {
		if _, set := os.LookupEnv(name); set {
			return name
		}
	}
	return ""
}

// InFile returns the file's value for a key, whether or not it is overridden, or "". It works after a failed parse too.
func (c *Config) InFile(key string) string {
	for flag, e := range c.entries {
		if text, ok := e.value.(string); ok && flag.Name == key {
			return text
		}
	}
	return ""
}

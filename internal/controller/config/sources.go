package config

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"millrace/internal/controller/config/option"
)

// An optionSource supplies option values from flags, the environment or the config file.
type optionSource struct {
	precedence     int                      // the source with the highest precedence wins
	describeOption func(Row) string         // names the option's flag, variable or file field, for messages
	lookup         func(Row) (string, bool) // returns false if the option is not set
}

// An Origin pairs an option with the source of its value.
type Origin struct {
	Row

	From       string
	precedence int
}

// ByDefault is the origin of a value that no source sets.
const ByDefault = "default"

// Source precedences. A default has precedence 0.
const (
	filePrecedence = 1 + iota
	envPrecedence
	flagPrecedence
)

// AddFlags registers a flag for each option. Call Read after parsing to get the Config.
func AddFlags(flags *pflag.FlagSet) {
	flags.SortFlags = false
	for _, r := range new(Config).Rows() {
		shorthand := ""
		if len(r.Flag) == 1 {
			shorthand = r.Flag // a one-letter flag takes a single dash, such as -v=4
		}
		f := flags.VarPF(r.Value, r.Flag, shorthand, r.Help)
		f.Annotations = map[string][]string{EnvAnnotation: {r.Env}}
		if r.Value.Type() == "boolean" {
			f.NoOptDefVal = "true" // lets --leader-elect mean --leader-elect=true
		}
	}
}

// EnvAnnotation is the flag annotation that names the equivalent environment variable.
const EnvAnnotation = "env"

// Read merges the parsed flags, the environment and the config file, and validates the result. It
// also returns the origin of each option, in the order of Rows.
func Read(flags *pflag.FlagSet, getenv func(string) string) (Config, []Origin, error) {
	var c Config
	origins := make([]Origin, 0, len(c.Rows()))
	for _, r := range c.Rows() {
		origins = append(origins, Origin{Row: r, From: ByDefault})
	}
	commandLine, environment := flagSource(flags), environmentSource(getenv)
	if err := applySources(origins, environment, commandLine); err != nil { // this first pass finds the config file's path
		return c, nil, err
	}
	if c.File != "" {
		file, err := fileSource(c.File, origins)
		if err != nil {
			return c, nil, err
		}
		if err := applySources(origins, file, environment, commandLine); err != nil {
			return c, nil, err
		}
	}
	clearIfOverridden(origins, "tracing-traces-endpoint", "tracing-endpoint")
	return c, origins, c.validate()
}

// applySources sets the options from each source in turn, so later sources win.
func applySources(origins []Origin, sources ...optionSource) error {
	for _, src := range sources {
		for i, o := range origins {
			text, ok := src.lookup(o.Row)
			if !ok {
				continue
			}
			if err := o.Value.Set(text); err != nil {
				return fmt.Errorf("%s=%q: %w", src.describeOption(o.Row), text, err)
			}
			origins[i].From, origins[i].precedence = src.describeOption(o.Row), src.precedence
		}
	}
	return nil
}

// clearIfOverridden clears specificFlag if generalFlag came from a source with higher precedence.
// Otherwise specificFlag always wins, so a config file could override the command line.
func clearIfOverridden(origins []Origin, specificFlag, generalFlag string) {
	find := func(flag string) *Origin {
		return &origins[slices.IndexFunc(origins, func(o Origin) bool { return o.Flag == flag })]
	}
	overriding, other := find(specificFlag), find(generalFlag)
	if overriding.Value.String() != "" && overriding.precedence < other.precedence && overriding.Value.Set("") == nil {
		overriding.From, overriding.precedence = other.From, other.precedence
	}
}

func flagSource(flags *pflag.FlagSet) optionSource {
	given := map[string]string{}
	flags.Visit(func(f *pflag.Flag) { given[f.Name] = f.Value.String() })
	return optionSource{
		precedence:     flagPrecedence,
		describeOption: func(r Row) string { return "flag --" + r.Flag },
		lookup:         func(r Row) (string, bool) { text, ok := given[r.Flag]; return text, ok },
	}
}

func environmentSource(getenv func(string) string) optionSource {
	first := func(r Row) (name, text string) {
		for name := range strings.SplitSeq(r.Env, ", ") {
			if text := getenv(name); text != "" {
				return name, text
			}
		}
		return r.Env, ""
	}
	return optionSource{
		precedence:     envPrecedence,
		describeOption: func(r Row) string { name, _ := first(r); return "environment variable " + name },
		lookup:         func(r Row) (string, bool) { _, text := first(r); return text, text != "" },
	}
}

func fileSource(name string, origins []Origin) (optionSource, error) {
	given, err := readConfigFile(name, optionsByFileField(origins))
	return optionSource{
		precedence:     filePrecedence,
		describeOption: func(r Row) string { return "file " + name + ": " + r.Field },
		lookup:         func(r Row) (string, bool) { text, ok := given[r.Field]; return text, ok },
	}, err
}

func optionsByFileField(origins []Origin) map[string]option.Value {
	fields := map[string]option.Value{}
	for _, o := range origins {
		if o.Field != "" {
			fields[o.Field] = o.Value
		}
	}
	return fields
}

package config

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"millrace/internal/config/option"
)

// A source is where values of the table come from.
type source struct {
	strength int                      // what is given here beats what a weaker one gives
	name     func(Row) string         // of a row's value there, for people
	text     func(Row) (string, bool) // false: it is not given there
}

// An Origin is a row, with the name of the source that its value is from.
type Origin struct {
	Row

	From     string
	strength int // of that source
}

// ByDefault is the origin of a value that no source sets.
const ByDefault = "default"

// Strengths of sources; that of a default is 0.
const (
	inFile = 1 + iota
	inEnvironment
	inFlag
)

// Parse reads flags, environment and file. The error names the flag, the variable
// or the field, and the value.
func Parse(args []string, getenv func(string) string) (Config, error) {
	flags := pflag.NewFlagSet("millrace", pflag.ContinueOnError)
	AddFlags(flags)
	if err := flags.Parse(args); err != nil {
		return Config{}, err
	}
	c, _, err := Read(flags, getenv)
	return c, err
}

// AddFlags adds those of the table. What they are set to is checked then; it counts
// when all sources are known: see Read.
func AddFlags(flags *pflag.FlagSet) {
	flags.SortFlags = false
	for _, r := range new(Config).Rows() {
		shorthand := ""
		if len(r.Flag) == 1 {
			shorthand = r.Flag // -v=4, as in Kubernetes
		}
		f := flags.VarPF(r.Value, r.Flag, shorthand, r.Help)
		f.Annotations = map[string][]string{EnvAnnotation: {r.Env}}
		if r.Value.Type() == "boolean" {
			f.NoOptDefVal = "true" // --leader-elect stands without a value, likewise
		}
	}
}

// EnvAnnotation is of a flag: the environment variable that may stand in its place.
const EnvAnnotation = "env"

// Read puts together what flags that are parsed, the environment, and the file
// that one of them names, say; the origins are all rows in the order of the table.
func Read(flags *pflag.FlagSet, getenv func(string) string) (Config, []Origin, error) {
	var c Config
	origins := make([]Origin, 0, len(c.Rows()))
	for _, r := range c.Rows() {
		origins = append(origins, Origin{Row: r, From: ByDefault})
	}
	given, environment := fromFlags(flags), fromEnvironmentVariables(getenv)
	if err := take(origins, environment, given); err != nil { // to learn which file
		return c, nil, err
	}
	if c.File != "" {
		file, err := fromFile(c.File, origins)
		if err != nil {
			return c, nil, err
		}
		if err := take(origins, file, environment, given); err != nil {
			return c, nil, err
		}
	}
	yield(origins, "tracing-traces-endpoint", "tracing-endpoint")
	return c, origins, c.check()
}

// take sets what the sources give, where a later one beats those before it.
func take(origins []Origin, sources ...source) error {
	for _, from := range sources {
		for i, o := range origins {
			text, ok := from.text(o.Row)
			if !ok {
				continue
			}
			if err := o.Value.Set(text); err != nil {
				return fmt.Errorf("%s=%q: %w", from.name(o.Row), text, err)
			}
			origins[i].From, origins[i].strength = from.name(o.Row), from.strength
		}
	}
	return nil
}

// yield empties what would beat another flag's value and comes from a weaker source than
// that: the other one's source is then why it is empty.
func yield(origins []Origin, flag, to string) {
	find := func(flag string) *Origin {
		return &origins[slices.IndexFunc(origins, func(o Origin) bool { return o.Flag == flag })]
	}
	weak, strong := find(flag), find(to)
	if weak.Value.String() != "" && weak.strength < strong.strength && weak.Value.Set("") == nil {
		weak.From, weak.strength = strong.From, strong.strength
	}
}

func fromFlags(flags *pflag.FlagSet) source {
	given := map[string]string{}
	flags.Visit(func(f *pflag.Flag) { given[f.Name] = f.Value.String() })
	return source{
		strength: inFlag,
		name:     func(r Row) string { return "flag --" + r.Flag },
		text:     func(r Row) (string, bool) { text, ok := given[r.Flag]; return text, ok },
	}
}

func fromEnvironmentVariables(getenv func(string) string) source {
	first := func(r Row) (name, text string) {
		for name := range strings.SplitSeq(r.Env, ", ") {
			if text := getenv(name); text != "" {
				return name, text
			}
		}
		return r.Env, ""
	}
	return source{
		strength: inEnvironment,
		name:     func(r Row) string { name, _ := first(r); return "environment variable " + name },
		text:     func(r Row) (string, bool) { _, text := first(r); return text, text != "" },
	}
}

// fromFile reads the config file, of which every field must be a row's.
func fromFile(name string, origins []Origin) (source, error) {
	given, err := readConfigFile(name, fieldsOf(origins))
	return source{
		strength: inFile,
		name:     func(r Row) string { return "file " + name + ": " + r.Field },
		text:     func(r Row) (string, bool) { text, ok := given[r.Field]; return text, ok },
	}, err
}

func fieldsOf(origins []Origin) map[string]option.Value {
	fields := map[string]option.Value{}
	for _, o := range origins {
		if o.Field != "" {
			fields[o.Field] = o.Value
		}
	}
	return fields
}

// Package man renders a cobra command tree as one man(7) page.
//
// Cobra's own generator writes one page per command and omits environment variables.
package man

import (
	"cmp"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// Config holds the content that the commands do not provide.
type Config struct {
	// Variable returns a flag's environment variable, or "". It may be nil.
	Variable func(*pflag.Flag) string
	// Sections follow the commands.
	Sections []Section
}

// A Section is a heading and paragraphs.
type Section struct {
	Title      string
	Paragraphs []string
}

// Page returns the manual page of root and its subcommands.
func Page(root *cobra.Command, cfg Config) string {
	p := &page{variable: cfg.Variable}
	p.macro("TH", strings.ToUpper(root.Name()), "1", "", root.Name())
	p.macro("SH", "NAME")
	p.line(escape(root.Name()) + ` \- ` + escape(summary(root.Short, root.Name())))
	p.macro("SH", "SYNOPSIS")
	p.synopsis(root)
	p.macro("SH", "DESCRIPTION")
	p.line(escape(cmp.Or(root.Long, root.Short)))
	p.flags(root, nil)
	p.macro("SH", "COMMANDS")
	for _, c := range root.Commands() {
		p.macro("SS", c.Name())
		p.line(escape(cmp.Or(c.Long, c.Short)))
		p.flags(c, root)
	}
	for _, s := range cfg.Sections {
		p.macro("SH", s.Title)
		for i, paragraph := range s.Paragraphs {
			if i > 0 {
				p.macro("PP")
			}
			p.line(escape(paragraph))
		}
	}
	return p.String()
}

type page struct {
	strings.Builder

	variable func(*pflag.Flag) string
}

// macro writes a roff macro with quoted arguments.
func (p *page) macro(name string, args ...string) {
	p.WriteString("." + name)
	for _, arg := range args {
		p.WriteString(` "` + strings.ReplaceAll(escape(arg), `"`, `\(dq`) + `"`)
	}
	p.WriteString("\n")
}

func (p *page) line(text string) { p.WriteString(text + "\n") }

func (p *page) synopsis(root *cobra.Command) {
	for i, c := range append([]*cobra.Command{root}, root.Commands()...) {
		if i > 0 {
			p.macro("br")
		}
		p.line(`\fB` + escape(c.CommandPath()) + `\fR` + escape(strings.TrimPrefix(c.UseLine(), c.CommandPath())))
	}
}

// flags writes a command's flags, except those already documented for parent.
func (p *page) flags(c, parent *cobra.Command) {
	c.LocalFlags().VisitAll(func(f *pflag.Flag) {
		if f.Name == "help" || f.Hidden || parent != nil && hasSameFlag(parent, f) {
			return
		}
		p.macro("TP")
		p.line(flagHeading(f))
		p.line(escape(p.usage(f)))
	})
}

func flagHeading(f *pflag.Flag) string {
	name := `\fB` + escape("--"+f.Name) + `\fR`
	if len(f.Name) == 1 {
		name = `\fB` + escape("-"+f.Name) + `\fR`
	} else if f.Shorthand != "" {
		name = `\fB` + escape("-"+f.Shorthand) + `\fR, ` + name
	}
	if kind := f.Value.Type(); kind != "bool" && kind != "boolean" {
		name += ` \fI` + escape(kind) + `\fR`
	}
	return name
}

func (p *page) usage(f *pflag.Flag) string {
	usage := f.Usage
	if f.DefValue != "" && !strings.Contains(usage, "(default") {
		usage += " (default " + f.DefValue + ")"
	}
	if p.variable != nil {
		if v := p.variable(f); v != "" {
			usage += ". Variable: " + v
		}
	}
	return usage
}

// hasSameFlag reports whether parent has a flag with the same name and usage.
func hasSameFlag(parent *cobra.Command, f *pflag.Flag) bool {
	same := parent.Flags().Lookup(f.Name)
	return same != nil && same.Usage == f.Usage
}

// escape escapes backslashes, hyphens and leading control characters for roff.
func escape(s string) string {
	s = strings.NewReplacer(`\`, `\e`, "-", `\-`).Replace(s)
	lines := strings.Split(s, "\n")
	for i, line := range lines {
		if strings.HasPrefix(line, ".") || strings.HasPrefix(line, "'") {
			lines[i] = `\&` + line
		}
	}
	return strings.Join(lines, "\n")
}

// summary strips the leading command name and the final period from a short description.
func summary(short, name string) string {
	return strings.TrimSuffix(strings.TrimPrefix(short, name+" "), ".")
}

package man

import (
	"cmp"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"millrace/internal/controller/config"
)

// This file renders the command tree as one man(7) page. cobra/doc writes one page per command and omits environment variables.
// mango-cobra omits them too, as well as the long descriptions of subcommands; it also dates the page, and adds four modules.

// A section is a heading and paragraphs.
type section struct {
	Title      string
	Paragraphs []string
}

// page returns the manual page for root and its subcommands, with the given sections at the end.
func page(root *cobra.Command, sections []section) string {
	p := &pageWriter{}
	summary := strings.TrimSuffix(strings.TrimPrefix(root.Short, root.Name()+" "), ".")
	p.writeMacro("TH", strings.ToUpper(root.Name()), "1", "", root.Name())
	p.writeMacro("SH", "NAME")
	p.writeLine(escapeRoff(root.Name()) + ` \- ` + escapeRoff(summary))
	p.writeMacro("SH", "SYNOPSIS")
	p.writeSynopsis(root)
	p.writeMacro("SH", "DESCRIPTION")
	p.writeLine(escapeRoff(cmp.Or(root.Long, root.Short)))
	p.writeFlags(root, nil)
	p.writeMacro("SH", "COMMANDS")
	for _, c := range root.Commands() {
		p.writeMacro("SS", c.Name())
		p.writeLine(escapeRoff(cmp.Or(c.Long, c.Short)))
		p.writeExamples(c)
		p.writeFlags(c, root)
	}
	for _, s := range sections {
		p.writeMacro("SH", s.Title)
		for i, paragraph := range s.Paragraphs {
			if i > 0 {
				p.writeMacro("PP")
			}
			p.writeLine(escapeRoff(paragraph))
		}
	}
	return p.String()
}

type pageWriter struct{ strings.Builder }

// writeMacro writes a roff macro with quoted arguments.
func (p *pageWriter) writeMacro(name string, args ...string) {
	p.WriteString("." + name)
	for _, arg := range args {
		p.WriteString(` "` + strings.ReplaceAll(escapeRoff(arg), `"`, `\(dq`) + `"`)
	}
	p.WriteString("\n")
}

func (p *pageWriter) writeLine(text string) { p.WriteString(text + "\n") }

func (p *pageWriter) writeSynopsis(root *cobra.Command) {
	for i, c := range append([]*cobra.Command{root}, root.Commands()...) {
		if i > 0 {
			p.writeMacro("br")
		}
		p.writeLine(`\fB` + escapeRoff(c.CommandPath()) + `\fR` + escapeRoff(strings.TrimPrefix(c.UseLine(), c.CommandPath())))
	}
}

// writeExamples writes a command's examples without filling their lines.
func (p *pageWriter) writeExamples(c *cobra.Command) {
	if c.Example != "" {
		p.writeMacro("PP")
		p.writeMacro("nf")
		p.writeLine(escapeRoff(c.Example))
		p.writeMacro("fi")
	}
}

// writeFlags writes a command's flags, except those already documented for parent.
func (p *pageWriter) writeFlags(c, parent *cobra.Command) {
	c.LocalFlags().VisitAll(func(f *pflag.Flag) {
		isDocumented := parent != nil && hasSameFlag(parent, f)
		if f.Name == "help" || f.Hidden || isDocumented {
			return
		}
		p.writeMacro("TP")
		p.writeLine(flagHeading(f))
		p.writeLine(escapeRoff(flagUsage(f)))
	})
}

func flagHeading(f *pflag.Flag) string {
	name := `\fB` + escapeRoff("--"+f.Name) + `\fR`
	if len(f.Name) == 1 {
		name = `\fB` + escapeRoff("-"+f.Name) + `\fR`
	} else if f.Shorthand != "" {
		name = `\fB` + escapeRoff("-"+f.Shorthand) + `\fR, ` + name
	}
	if kind := f.Value.Type(); kind != "bool" && kind != "boolean" {
		name += ` \fI` + escapeRoff(kind) + `\fR`
	}
	return name
}

func flagUsage(f *pflag.Flag) string {
	usage := f.Usage
	if f.DefValue != "" && !strings.Contains(usage, "(default") {
		usage += " (default " + f.DefValue + ")"
	}
	if env := f.Annotations[config.EnvAnnotation]; len(env) > 0 && env[0] != "" {
		usage += ". Variable: " + env[0]
	}
	return usage
}

// hasSameFlag reports whether parent has a flag with the same name and usage.
func hasSameFlag(parent *cobra.Command, f *pflag.Flag) bool {
	same := parent.Flags().Lookup(f.Name)
	return same != nil && same.Usage == f.Usage
}

// escapeRoff escapes backslashes, hyphens and leading control characters for roff.
func escapeRoff(s string) string {
	s = strings.NewReplacer(`\`, `\e`, "-", `\-`, "\n.", "\n\\&.", "\n'", "\n\\&'").Replace("\n" + s)
	return s[1:] // drop the added newline, which let the "\n." and "\n'" patterns match on the first line
}

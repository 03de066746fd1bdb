package man

import (
	"testing"

	"github.com/spf13/cobra"

	"millrace/internal/controller/config"
)

// The page must also escape text that roff would read as a request or an escape sequence.
func TestPageListsEveryCommandAndFlag(t *testing.T) {
	root := &cobra.Command{Use: "mill [flags]", Short: "mill grinds.", Run: func(*cobra.Command, []string) {}}
	root.Flags().Int("stones", 2, "how many grind")
	root.Flags().BoolP("wet", "w", false, "with water")
	clean := &cobra.Command{Use: "clean NAME [flags]", Short: "clean a stone", Long: ".clean it\n'twas dirty: C:\\stone", Run: root.Run}
	clean.Flags().Int("stones", 2, "how many grind") // same as the root's flag, so the page lists it once
	clean.Flags().String("wet", "", `with what "water"`)
	root.AddCommand(clean)
	root.Flags().Lookup("stones").Annotations = map[string][]string{config.EnvAnnotation: {"STONES"}}
	want := `.TH "MILL" "1" "" "mill"
.SH "NAME"
mill \- grinds
.SH "SYNOPSIS"
\fBmill\fR [flags]
.br
\fBmill clean\fR NAME [flags]
.SH "DESCRIPTION"
mill grinds.
.TP
\fB\-\-stones\fR \fIint\fR
how many grind (default 2). Variable: STONES
.TP
\fB\-w\fR, \fB\-\-wet\fR
with water (default false)
.SH "COMMANDS"
.SS "clean"
\&.clean it
\&'twas dirty: C:\estone
.TP
\fB\-\-wet\fR \fIstring\fR
with what "water"
.SH "SEE ALSO"
baker(1)
.PP
a "miller"
`
	if got := page(root, []section{{"SEE ALSO", []string{"baker(1)", `a "miller"`}}}); got != want {
		t.Errorf("got:\n%s\nwant:\n%s", got, want)
	}
}

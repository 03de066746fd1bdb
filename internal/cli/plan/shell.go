package plan

import (
	"cmp"
	"path"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"mvdan.cc/sh/v3/syntax"

	"millrace/internal/base/collect"
)

// This file reads a step's shell script, to learn what the step does with git repositories. It reads the commands in order and ignores
// control flow. A command that it does not know counts as real work, so a step that has one is never left out on a guess.

const (
	maxVariableBytes = 1000      // stops assignments such as A=$A$A from growing without bound
	maxScriptBytes   = 256 << 10 // stops a variable that makes sh -c run itself

	unknownDir = "$DIR"
)

var tektonVariable = regexp.MustCompile(`^\$\(\w+[.\[]\S*\)$`)

//nolint:gochecknoglobals // constant tables
var (
	// housekeeping lists the commands that usually surround a clone, and that neither build nor test anything.
	housekeeping = strings.Fields("set unset umask exit true false : [ [[ test for echo printf cat ls tree pwd du head tail tee tr cut sed wc date " +
		"basename dirname mktemp mkdir touch chmod chown id whoami sleep shopt popd base64 ssh-keyscan ssh-agent ssh-add apk apt-get")
	// gitHousekeeping lists such subcommands of git.
	gitHousekeeping = strings.Fields("config rev-parse rev-list log show status branch describe submodule lfs sparse-checkout version ls-remote")
	// gitValueOptions lists the options of git and git clone whose value is the next word.
	gitValueOptions = strings.Fields("-b --branch --depth -o --origin -c --config --reference -j --jobs --filter --shallow-since")
)

// A script holds what the commands of one step do.
type script struct {
	clones     []gitClone
	suspected  []string // the directories that may get a clone in a way that the planner cannot replace
	checkedOut []string // the directories in which it may check out another commit
	deleted    []string
	resets     bool // it may replace the files of a work tree with those of a commit
	pushes     bool
	doesMore   bool // it has a command that is not housekeeping

	// The other fields are the state of the shell.
	dir          string
	variables    map[string]string
	remote       string // the URL in git remote add
	isNewGitRepo bool   // git init has run, so a fetch is a clone
	bytesRead    int
}

// A gitClone is one clone in a script. Each field is empty or contains a $ if its value is unknown.
type gitClone struct{ url, revision, dir string }

// read interprets the commands of a shell script. In any other language, it only looks for git's commands.
func (s *script) read(text string) {
	if s.bytesRead += len(text) + 1; s.bytesRead > maxScriptBytes {
		s.doesMore = true
		return
	}
	for _, language := range []syntax.LangVariant{syntax.LangBash, syntax.LangPOSIX} { // only the second accepts $(params["a"])
		if file, err := syntax.NewParser(syntax.Variant(language)).Parse(strings.NewReader(text), ""); err == nil {
			s.walk(text, file)
			return
		}
	}
	s.doesMore = true
	for line := range strings.Lines(text) {
		line, _, _ = strings.Cut(line, "#")
		s.unknownCommand(line)
	}
}

// walk interprets a node of the script source.
func (s *script) walk(source string, top syntax.Node) {
	syntax.Walk(top, func(node syntax.Node) bool {
		switch node := node.(type) {
		case *syntax.CallExpr:
			for _, assignment := range node.Assigns {
				s.walk(source, assignment)
			}
			s.command(collect.Map(node.Args, func(word *syntax.Word) string { return s.expand(source, word.Parts) }))
		case *syntax.Assign:
			if node.Name == nil || node.Value == nil {
				return true
			}
			s.variables[node.Name.Value] = s.expand(source, node.Value.Parts)
		case *syntax.Word:
			s.expand(source, node.Parts)
		case *syntax.Subshell:
			s.subshell(source, node.Stmts)
		default:
			return true
		}
		return false
	})
}

func (s *script) subshell(source string, statements []*syntax.Stmt) {
	defer func(dir string) { s.dir = dir }(s.dir)
	s.walk(source, &syntax.File{Stmts: statements})
}

// expand returns the value of a word, and interprets the commands in it. What is unknown stays as written.
func (s *script) expand(source string, parts []syntax.WordPart) string {
	return strings.Join(collect.Map(parts, func(part syntax.WordPart) string {
		end := min(int(part.End().Offset()), len(source))
		written := source[min(int(part.Pos().Offset()), end):end]
		switch part := part.(type) {
		case *syntax.Lit:
			return part.Value
		case *syntax.SglQuoted:
			return part.Value
		case *syntax.DblQuoted:
			return s.expand(source, part.Parts)
		case *syntax.ParamExp:
			return s.expandVariable(source, written, part)
		case *syntax.ProcSubst:
			s.subshell(source, part.Stmts)
		case *syntax.CmdSubst:
			if strings.HasPrefix(strings.TrimLeft(written, "$(` "), "mktemp") {
				return "/tmp/mktemp"
			} else if !tektonVariable.MatchString(written) {
				s.subshell(source, part.Stmts)
			}
		}
		return written
	}), "")
}

func (s *script) expandVariable(source, written string, v *syntax.ParamExp) string {
	name, operator, fallback := cmp.Or(v.Param, &syntax.Lit{}).Value, "", ""
	if v.Exp != nil {
		operator, fallback = strings.TrimPrefix(v.Exp.Op.String(), ":"), s.expand(source, cmp.Or(v.Exp.Word, &syntax.Word{}).Parts)
	}
	switch value, known := s.variables[name]; {
	case !known || len(value) > maxVariableBytes:
		return written
	case operator == "-":
		return cmp.Or(value, fallback)
	case operator == "?" || strings.Trim(written, "${}") == name:
		return value
	default:
		return written
	}
}

// resolve returns the path that name means in the current directory. A path that starts with a variable stays as it is.
func (s *script) resolve(name string) string {
	if path.IsAbs(name) || strings.HasPrefix(name, "$") || strings.HasPrefix(name, "~") {
		return path.Clean(name)
	}
	return path.Join(s.dir, name)
}

// command interprets one simple command.
func (s *script) command(words []string) {
	for len(words) > 0 && (words[0] == "exec" || words[0] == "sudo") {
		words = words[1:]
	}
	if len(words) == 0 {
		return
	}
	name, args := path.Base(words[0]), words[1:]
	operands := slices.DeleteFunc(slices.Clone(args), func(arg string) bool { return strings.HasPrefix(arg, "-") })
	switch {
	case slices.Contains([]string{"sh", "bash", "ash"}, name) && len(operands) > 0 && slices.ContainsFunc(args, isShellCommandOption):
		s.read(operands[0])
	case name == "export" || name == "local" || name == "readonly": // for POSIX, these are ordinary commands
		for _, operand := range operands {
			if variable, value, ok := strings.Cut(operand, "="); ok {
				s.variables[variable] = value
			}
		}
	case name == "git":
		s.git(args)
	case name == "git-init": // the program of the catalog's git-clone
		s.clones = append(s.clones, gitClone{option(args, "-url"), option(args, "-revision"), s.resolve(option(args, "-path"))})
	case name == "cd" || name == "pushd":
		s.dir = s.resolve(cmp.Or(strings.Join(operands, " "), "~"))
	case name == "rm":
		s.deleted = append(s.deleted, collect.Map(operands, s.resolve)...)
	case name == "find" && len(operands) > 0 && (slices.Contains(args, "-delete") || slices.Contains(args, "rm")):
		s.deleted = append(s.deleted, s.resolve(operands[0]))
	case name == "cp" || name == "mv":
		s.copy(operands)
	case name == "find" && !slices.Contains(args, "-exec"):
	case !slices.Contains(housekeeping, name):
		s.doesMore = true
		for line := range strings.FieldsFuncSeq(strings.Join(words, " "), func(r rune) bool { return strings.ContainsRune("\n;&", r) }) {
			s.unknownCommand(line)
		}
	}
}

// unknownCommand handles a command that may wrap git, as timeout and eval do, or may be another program that clones.
func (s *script) unknownCommand(line string) {
	words := strings.FieldsFunc(line, func(r rune) bool { return unicode.IsSpace(r) || strings.ContainsRune(`"'[](),;`, r) })
	i := slices.IndexFunc(words, func(word string) bool {
		return slices.Contains([]string{"git", "repo", "hg", "svn"}, word) || strings.HasPrefix(strings.TrimLeft(word, "${"), "GIT") ||
			strings.Contains(word, "-git")
	})
	if i < 0 || i == len(words)-1 {
		return
	} else if words[i] == "svn" && slices.Contains([]string{"co", "checkout", "export"}, words[i+1]) {
		words[i+1] = "clone"
	}
	wrapped := script{dir: s.dir}
	wrapped.git(words[i+1:])
	s.suspected = append(s.suspected, collect.Map(wrapped.clones, func(c gitClone) string { return c.dir })...)
}

func isShellCommandOption(arg string) bool {
	return strings.HasPrefix(arg, "-") && !strings.HasPrefix(arg, "--") && strings.Contains(arg, "c")
}

// option returns the value of an option that is written as NAME=VALUE or NAME VALUE.
func option(args []string, name string) string {
	for i, arg := range args {
		if value, ok := strings.CutPrefix(arg, name+"="); ok {
			return value
		} else if arg == name && i+1 < len(args) {
			return args[i+1]
		}
	}
	return ""
}

// copy follows a clone that cp or mv moves to another directory.
func (s *script) copy(operands []string) {
	if len(operands) < 2 || len(s.clones) == 0 {
		return
	}
	last, from := &s.clones[len(s.clones)-1], operands[0]
	switch {
	case strings.TrimSuffix(s.resolve(from), "/*") != last.dir:
	case strings.HasSuffix(from, "*") || strings.HasSuffix(from, "."):
		last.dir = s.resolve(operands[len(operands)-1])
	default:
		last.dir = unknownDir // the result depends on whether the destination exists
	}
}

func (s *script) git(args []string) {
	defer func(dir string) { s.dir = dir }(s.dir)
	var operands []string
	for i := 0; i < len(args); i++ {
		switch {
		case args[i] == "-C" && i+1 < len(args) && len(operands) == 0:
			i++
			s.dir = s.resolve(args[i])
		case slices.Contains(gitValueOptions, args[i]):
			i++
		case !strings.HasPrefix(args[i], "-"):
			operands = append(operands, args[i])
		}
	}
	operands = append(operands, "", "", "", "") // so that a missing operand is empty
	subcommand := operands[0]
	namesCommit := !slices.Contains([]string{"", ".", "HEAD"}, operands[1]) && !slices.Contains(args, "--")
	if subcommand == "pull" || namesCommit && slices.Contains([]string{"checkout", "switch", "reset"}, subcommand) {
		s.checkedOut = append(s.checkedOut, s.dir)
	}
	switch subcommand {
	case "clone":
		dir := cmp.Or(operands[2], strings.TrimSuffix(path.Base(operands[1]), ".git"))
		s.clones = append(s.clones, gitClone{operands[1], cmp.Or(option(args, "-b"), option(args, "--branch")), s.resolve(dir)})
	case "init":
		s.isNewGitRepo = true
	case "remote":
		s.remote = cmp.Or(operands[3], s.remote)
	case "fetch", "pull":
		if s.isNewGitRepo {
			s.clones, s.isNewGitRepo = append(s.clones, gitClone{cmp.Or(s.remote, operands[1]), operands[2], s.dir}), false
		}
		s.resets = s.resets || subcommand == "pull"
	case "checkout", "switch":
		s.resets = s.resets || operands[1] != "" && !slices.Contains(args, "--")
		if n := len(s.clones); n > 0 {
			s.clones[n-1].revision = cmp.Or(s.clones[n-1].revision, operands[1])
		}
	case "reset", "stash", "clean":
		s.resets = s.resets || subcommand != "reset" || slices.Contains(args, "--hard")
	default:
		s.pushes = s.pushes || subcommand == "push"
		s.doesMore = s.doesMore || subcommand != "" && !slices.Contains(gitHousekeeping, subcommand)
	}
}

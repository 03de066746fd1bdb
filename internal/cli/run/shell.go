package run

import (
	"cmp"
	"path"
	"regexp"
	"slices"
	"strings"
)

// This file reads a step's shell script, to learn what the step does with git repositories. It reads the commands in order and ignores
// control flow. A command that it does not know counts as real work, so a step that has one is never left out on a guess.

const (
	substitutionPattern = `\$\((?:[^()]|\([^()]*\))*\)`
	wordPattern         = `(?:` + substitutionPattern + `|"(?:` + substitutionPattern + `|\\.|[^"\\])*"|'[^']*'|\\.|[^\s;&|()<>])+`
	maxVariableBytes    = 1000      // stops assignments such as A=$A$A from growing without bound
	maxScriptBytes      = 256 << 10 // stops a variable that makes sh -c run itself
)

var (
	// shellToken matches a comment or redirection (group 1), the end of a command (group 2), or a word.
	shellToken          = regexp.MustCompile(`(#.*|\d?[<>]+&?[ \t]*` + wordPattern + `)|([;&|()\n])|` + wordPattern)
	commandSubstitution = regexp.MustCompile(substitutionPattern + "|`[^`]*`")
	tektonVariable      = regexp.MustCompile(`^\$\(\w+[.\[]\S*\)$`)
	shellVariable       = regexp.MustCompile(`\$\{(\w+)(?::?([-?])([^}]*))?\}|\$(\w+)`)
	shellAssignment     = regexp.MustCompile(`(?s)^(\w+)=(.*)$`)
)

//nolint:gochecknoglobals // constant tables
var (
	shellKeywords = strings.Fields("if then else elif fi while until do done ! { } export local readonly exec sudo time")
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
	clones       []gitClone
	deleted      []string // the paths that it deletes recursively
	resets       bool     // it replaces the files of a work tree with those of a commit
	pushes       bool
	doesMore     bool // it has a command that is not housekeeping
	dir          string
	variables    map[string]string
	remote       string // the URL in git remote add
	isNewGitRepo bool   // git init has run, so a fetch is a clone
	bytesRead    int
}

// A gitClone is one clone in a script. Each field is empty or contains a $ if its value is unknown.
type gitClone struct{ url, revision, dir string }

// read interprets the commands of a shell script.
func (s *script) read(text string) {
	if s.bytesRead += len(text) + 1; s.bytesRead > maxScriptBytes {
		s.doesMore = true
		return
	}
	var words []string
	for _, token := range shellToken.FindAllStringSubmatch(strings.ReplaceAll(text, "\\\n", " ")+"\n", -1) {
		switch {
		case token[1] != "":
		case token[2] != "":
			s.command(words)
			words = words[:0]
		default:
			for _, inner := range commandSubstitution.FindAllString(token[0], -1) {
				if dir := s.dir; !tektonVariable.MatchString(inner) {
					s.read(strings.TrimPrefix(inner[1:len(inner)-1], "("))
					s.dir = dir // a substitution runs in a subshell
				}
			}
			words = append(words, s.expand(strings.NewReplacer(`"`, "", "'", "").Replace(token[0])))
		}
	}
}

// expand replaces the shell variables whose values are known.
func (s *script) expand(word string) string {
	return shellVariable.ReplaceAllStringFunc(word, func(written string) string {
		m := shellVariable.FindStringSubmatch(written)
		switch value, known := s.variables[m[1]+m[4]]; {
		case !known || len(value) > maxVariableBytes:
			return written
		case m[2] == "-":
			return cmp.Or(value, m[3])
		default:
			return value
		}
	})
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
	for ; len(words) > 0; words = words[1:] {
		if m := shellAssignment.FindStringSubmatch(words[0]); m != nil {
			s.variables[m[1]] = m[2]
		} else if !slices.Contains(shellKeywords, words[0]) {
			break
		}
	}
	if len(words) == 0 {
		return
	}
	name, args := path.Base(words[0]), words[1:]
	operands := slices.DeleteFunc(slices.Clone(args), func(arg string) bool { return strings.HasPrefix(arg, "-") })
	switch {
	case slices.Contains([]string{"sh", "bash", "ash"}, name) && len(operands) > 0 && slices.ContainsFunc(args, isShellCommandOption):
		s.read(operands[0])
	case name == "git":
		s.git(args)
	case name == "git-init": // the program of the catalog's git-clone
		s.clones = append(s.clones, gitClone{option(args, "-url"), option(args, "-revision"), s.resolve(option(args, "-path"))})
	case name == "cd" || name == "pushd":
		s.dir = s.resolve(cmp.Or(strings.Join(operands, " "), "~"))
	case name == "rm":
		for _, operand := range operands {
			s.deleted = append(s.deleted, s.resolve(operand))
		}
	case name == "find" && len(operands) > 0 && (slices.Contains(args, "-delete") || slices.Contains(args, "rm")):
		s.deleted = append(s.deleted, s.resolve(operands[0]))
	case name == "cp" || name == "mv":
		s.copy(operands)
	case name == "find" && !slices.Contains(args, "-exec"):
	case !slices.Contains(housekeeping, name):
		s.doesMore = true
	}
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
		last.dir = "" // the result depends on whether the destination exists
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
	switch subcommand := operands[0]; subcommand {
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

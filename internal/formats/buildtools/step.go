package buildtools

import (
	"cmp"
	"errors"
	"io/fs"
	"os"
	"os/user"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
)

// A Step prepares the environment of the current process, which then starts a step's command. Only that process knows the image's
// variables and user.
type Step struct {
	Root string // see the constant Root
	// Lasting lists the directories whose files other tasks may see. They get no link to a cache, because it would lead nowhere there.
	Lasting []string
}

// Use adds the settings for the cache NAME=DIRECTORY. If Millrace has chosen the directory, Use also points its tool at it.
// The exception is a variable of the step that must keep its value. Use then returns that variable's name.
func (s Step) Use(name, dir string) (kept string, err error) {
	for _, t := range Tools() {
		i := slices.IndexFunc(t.Caches, func(c Cache) bool { return c.Name == name && s.Chose(dir) })
		if i >= 0 {
			if kept = s.adoptOwnDir(t.Caches[i], dir); kept != "" {
				return kept, nil
			}
			err = errors.Join(err, s.ensureHome(), t.Caches[i].point(s, dir))
		}
		if t.configure != nil && (i >= 0 || t.mayUse(name, dir)) {
			err = errors.Join(err, t.configure(dir))
		}
	}
	return "", err
}

// adoptOwnDir handles a step whose variable names a directory for the cache, because a script or another task may look for the
// files there. It replaces that directory with a link to dir. If that would hide files, it returns the variable's name instead.
func (s Step) adoptOwnDir(c Cache, dir string) (kept string) {
	hasOwn := slices.ContainsFunc(c.variables, func(name string) bool { return os.Getenv(name) != "" })
	if parent, _, _ := strings.Cut(os.Getenv(c.parent), ":"); !hasOwn && s.isLasting(parent) {
		return c.parent
	}
	for _, name := range c.variables {
		own := os.Getenv(name)
		if own == "" || isWithin(own, s.Root) {
			continue
		}
		if !filepath.IsAbs(own) || s.isLasting(own) {
			return name
		}
		place := filepath.Join(own, c.below)
		if link(dir, filepath.Dir(place), filepath.Base(place)) == nil {
			continue
		}
		if files, _ := os.ReadDir(place); len(files) > 0 || canCreate(place) { // otherwise the tool could not have used it
			return name
		}
	}
	return ""
}

func (s Step) isLasting(dir string) bool {
	return slices.ContainsFunc(s.Lasting, func(volume string) bool { return isWithin(dir, volume) })
}

func isWithin(dir, parent string) bool { return strings.HasPrefix(filepath.Clean(dir)+"/", parent+"/") }

// Chose reports whether Millrace has chosen a cache's directory.
func (s Step) Chose(dir string) bool { return filepath.Dir(dir) == s.Root }

// Share gives all users the owner's access to the files in dir. The next step, and the container that saves the files, may run as
// another user. A file that cannot be changed belongs to another user, whose step has already shared it.
func Share(dir string) {
	_ = filepath.WalkDir(dir, func(file string, entry fs.DirEntry, err error) error {
		if err != nil || entry.Type()&fs.ModeSymlink != 0 {
			return nil //nolint:nilerr // the save reports an unreadable directory
		}
		if info, err := entry.Info(); err == nil {
			if shared := info.Mode() | (info.Mode()&0o700>>6)*0o011; shared != info.Mode() {
				_ = os.Chmod(file, shared) //nolint:gosec // it has only the step's own permissions
			}
		}
		return nil
	})
}

// ownHome returns a directory for a tool's other files, which the current user can write to.
func (s Step) ownHome(tool string) string {
	return filepath.Join(s.Root, HomesDir, tool+"-"+strconv.Itoa(os.Geteuid()))
}

// ensureHome sets an empty HOME, without which npm and ccache do not start.
func (s Step) ensureHome() error {
	if os.Getenv("HOME") != "" {
		return nil
	}
	return os.Setenv("HOME", cmp.Or(homeInPasswd(), s.ownHome("home")))
}

func variable(name string) func(Step, string) error {
	return func(_ Step, dir string) error { return os.Setenv(name, dir) }
}

// pointGoModules also gives Go a GOPATH if it cannot create the default one, because it keeps the state of the checksum database there.
func pointGoModules(s Step, dir string) error {
	if os.Getenv("GOPATH") == "" && !canCreate(filepath.Join(os.Getenv("HOME"), "go")) {
		if err := os.Setenv("GOPATH", s.ownHome("go")); err != nil {
			return err
		}
	}
	return os.Setenv("GOMODCACHE", dir)
}

// pointMaven uses MAVEN_OPTS, which every version reads. If the step names a repository there, that one wins: it may hold the
// modules that an earlier task has installed.
func pointMaven(_ Step, dir string) error {
	return prependWords("MAVEN_OPTS", "-Dmaven.repo.local="+dir)
}

// pointNpm leaves the rest of npm's directory out of the cache, because npx does not check the commands that it keeps there.
func pointNpm(s Step, dir string) error {
	return errors.Join(link(dir, s.ownHome("npm"), "_cacache"), setNpmConfig("cache", s.ownHome("npm")))
}

// pointPnpm makes pnpm copy the packages, because through a link an edit of an installed file would change the cache. It also turns off
// the reuse of install scripts' outputs, which may suit only one image. pnpm 11 has changed its variables' prefix.
func pointPnpm(_ Step, dir string) (err error) {
	for key, value := range map[string]string{"store_dir": dir, "package_import_method": "clone-or-copy", "side_effects_cache": "false"} {
		err = errors.Join(err, setNpmConfig(key, value), os.Setenv("pnpm_config_"+key, value))
	}
	return err
}

// pointYarn covers both of Yarn's places. From version 2, it keeps packages in its global folder, beside lists of versions.
func pointYarn(s Step, dir string) error {
	home := s.ownHome("yarn")
	return errors.Join(link(dir, home, "cache"), os.Setenv("YARN_GLOBAL_FOLDER", home), os.Setenv("YARN_CACHE_FOLDER", dir))
}

// pointUV makes uv copy the packages, for the same reason as pnpm.
func pointUV(_ Step, dir string) error {
	return errors.Join(os.Setenv("UV_CACHE_DIR", dir), os.Setenv("UV_LINK_MODE", "copy"))
}

func pointCargo(s Step, dir string) error {
	return toolHome{
		tool: "cargo", variable: "CARGO_HOME", userHome: os.Getenv("HOME"), cache: "registry",
		files: []string{"config", "config.toml", "credentials", "credentials.toml"}, dirs: []string{"bin"},
	}.use(s, dir)
}

func pointGradle(s Step, dir string) error {
	return toolHome{
		tool: "gradle", variable: "GRADLE_USER_HOME", userHome: javaUserHome(), cache: "caches/modules-2",
		files: []string{"gradle.properties", "init.gradle", "init.gradle.kts"}, dirs: []string{"init.d", "jdks", "wrapper"},
	}.use(s, dir)
}

// A toolHome is a directory in which a tool keeps both its cache and the user's settings and passwords.
type toolHome struct {
	tool, variable string
	userHome       string   // holds the directory, as "." and the tool's name, unless the variable is set
	cache          string   // relative to the directory
	files, dirs    []string // the settings
}

// use puts a link to dir in the step's own directory, so that the tool also reads the settings that the command writes. If that is not
// possible, the tool gets another directory, with links to the settings.
func (h toolHome) use(s Step, dir string) error {
	home, own := os.Getenv(h.variable), s.ownHome(h.tool)
	isDefault := home == ""
	if isDefault {
		home = filepath.Join(h.userHome, "."+h.tool)
	}
	home, err := filepath.Abs(home)
	if err != nil {
		return err
	}
	if !s.isLasting(home) && link(dir, home, h.cache) == nil {
		return os.Setenv(h.variable, home)
	}
	if files, _ := os.ReadDir(h.userHome); isDefault && len(files) > 0 { // an empty directory must stay empty for git clone
		_ = os.Mkdir(home, 0o777) // so that the command can write through the links
	}
	err = link(dir, own, h.cache)
	for _, name := range slices.Concat(h.files, h.dirs) {
		mayBeWritten := isDefault && slices.Contains(h.files, name) && canCreate(home)
		if _, missing := os.Stat(filepath.Join(home, name)); missing == nil || mayBeWritten {
			_ = os.Symlink(filepath.Join(home, name), filepath.Join(own, name)) // it fails if an earlier step has put the setting there
		}
	}
	return errors.Join(err, os.Setenv(h.variable, own))
}

// link makes home/name a symlink to target. It replaces an empty directory, and fails unless the current user can write to home.
func link(target, home, name string) error {
	file := filepath.Join(home, name)
	mask := syscall.Umask(0) // steps with other users may share the directory
	err := os.MkdirAll(filepath.Dir(file), 0o777)
	syscall.Umask(mask)
	if err = cmp.Or(err, checkWritable(home), checkWritable(filepath.Dir(file))); err != nil {
		return err
	}
	if existing, _ := os.Readlink(file); existing == target {
		return nil
	}
	_ = syscall.Rmdir(file) // Symlink reports what remains
	return os.Symlink(target, file)
}

func checkWritable(dir string) error {
	const writeOK = 2
	return os.NewSyscallError("write to "+dir, syscall.Access(dir, writeOK))
}

// canCreate reports whether the current user can write to dir, or could create it.
func canCreate(dir string) bool {
	err := checkWritable(dir)
	if parent := filepath.Dir(dir); errors.Is(err, fs.ErrNotExist) && parent != dir {
		return canCreate(parent)
	}
	return err == nil
}

// javaUserHome returns Java's property user.home. Java prefers the user's entry in /etc/passwd to HOME.
func javaUserHome() string {
	home := cmp.Or(homeInPasswd(), os.Getenv("HOME"))
	for _, name := range []string{"JAVA_TOOL_OPTIONS", "JAVA_OPTS", "GRADLE_OPTS"} {
		for word := range strings.FieldsSeq(os.Getenv(name)) {
			if value, ok := strings.CutPrefix(strings.Trim(word, `"'`), "-Duser.home="); ok {
				home = strings.Trim(value, `"'`)
			}
		}
	}
	return home
}

func homeInPasswd() string {
	entry, err := user.LookupId(strconv.Itoa(os.Geteuid()))
	if err != nil {
		return ""
	}
	return entry.HomeDir
}

// prependWords adds the words that a variable lacks. They come first, so that the step's own options win.
func prependWords(name string, words ...string) error {
	own := os.Getenv(name)
	words = slices.DeleteFunc(words, func(word string) bool { return slices.Contains(strings.Fields(own), word) })
	return os.Setenv(name, strings.TrimSpace(strings.Join(words, " ")+" "+own))
}

// setNpmConfig also removes the variable's other spellings, because npm ignores case.
func setNpmConfig(key, value string) (err error) {
	for _, entry := range os.Environ() {
		if name, _, _ := strings.Cut(entry, "="); strings.EqualFold(name, "npm_config_"+key) {
			err = errors.Join(err, os.Unsetenv(name))
		}
	}
	return errors.Join(err, os.Setenv("npm_config_"+key, value))
}

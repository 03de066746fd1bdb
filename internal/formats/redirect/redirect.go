// Package redirect describes how git in a step of "millrace run" gets the user's commit instead of the server's.
//
//	git fetch URL ─▶ url.insteadOf makes it git://Host/PATH ─▶ core.gitProxy starts the helper program ─▶ git upload-pack in DIR/PATH
//
// DIR is a read-only volume that the command line has filled. A file:// URL would be simpler, but git refuses a repository of another
// user there, and refuses it for submodules. The helper also sees what git asks for, and refuses a push.
package redirect

import "strings"

// Host is in the URLs of the repositories in DIR. No name server resolves it, so a git without the proxy reaches nothing.
const Host = "millrace.invalid"

// Served starts the URLs of the repositories in DIR.
const Served = "git://" + Host + "/"

// StandInURL is the URL of a repository that has no remote.
const StandInURL = Served + "0"

// These files are at the top of DIR.
const (
	ConfigFile = "gitconfig" // has the rules for url.insteadOf, and the settings that keep git from the servers
	CommitFile = "commit"    // has a line with the ID of the user's commit, and one for each tag object that points to it
)

// These variables tell the helper program where DIR is, and which file to create when git asks for the user's commit.
const (
	DirVariable     = "MILLRACE_REPOSITORY"
	FetchedVariable = "MILLRACE_FETCHED"
)

// ParametersVariable is the variable that "git -c" sets. Every version of git reads it, and passes it on to submodules.
const ParametersVariable = "GIT_CONFIG_PARAMETERS"

// Environment returns the variables for a step. parameters is the step's own value of ParametersVariable.
func Environment(dir, helper, fetched, parameters string) map[string]string {
	own := "'include.path=" + dir + "/" + ConfigFile + "' 'core.gitProxy=" + helper + " for " + Host + "'"
	return map[string]string{DirVariable: dir, FetchedVariable: fetched, ParametersVariable: strings.TrimSpace(parameters + " " + own)}
}

package git

import (
	"net/url"
	"slices"
	"strings"
)

// This file has the settings that keep git in a step of "millrace run" from reaching a server. Git has no setting for a refusal with a
// message. It does print an invalid value, and exits before it connects, so each message is the value of a setting that git reads at that point.

// A Setting is one entry of git's configuration.
type Setting struct{ Key, Value string }

// NoPush returns the settings that reject a push over the network. A push to a directory or to the pod itself, as a test may make, still works.
//
// Git ignores url.pushInsteadOf for a remote that has a pushurl, so that setting cannot reject every push. An invalid push.negotiate does:
// git 2.33 and later read it just before they send objects. A local URL leads to a remote helper that sends them with a valid value.
func NoPush() (settings []Setting) {
	const (
		refusal = "millrace run does not let a step push; leave the task out with --skip, or pass --allow-push for a repository other than yours"
		allowed = "git -c push.negotiate=false "
		// toDirectory implements gitremote-helpers(7). It avoids "$(", which Kubernetes and Tekton would take for a variable.
		toDirectory = `!f() { url=$2; set --; while read -r command name value; do case $command:$name in ` +
			`capabilities:) printf 'push\noption\nobject-format\n\n';; ` +
			`option:dry-run|option:atomic) [ "$value" = false ] || set -- "$@" "--$name"; echo ok;; ` +
			`option:cas) set -- "$@" "--force-with-lease=$value"; echo ok;; ` +
			`option:push-option) value=${value#\"}; set -- "$@" "--push-option=${value%\"}"; echo ok;; ` +
			`option:object-format|option:force-if-includes) echo ok;; option:*) echo unsupported;; ` +
			`list:*) printf ':object-format '; git rev-parse --show-object-format; ` +
			`git ls-remote --refs "$url" | while read -r id ref; do echo "$id $ref"; done; echo;; ` +
			`push:*) set -- "$@" "$name"; pushes=yes;; ` +
			`:) [ -n "$pushes" ] || exit 0; ` + allowed + `send-pack --helper-status "$url" "$@" </dev/null; code=$?; echo; exit $code;; esac; done; }; f`
	)
	for _, start := range []string{"/", ".", "~", "file://"} {
		settings = append(settings, Setting{Key: "url.millrace-directory::" + start + ".pushInsteadOf", Value: start})
	}
	for _, start := range []string{"http://127.0.0.1:", "https://127.0.0.1:", "http://localhost:", "https://localhost:"} {
		settings = append(settings, Setting{Key: "url.millrace-loopback::" + start + ".pushInsteadOf", Value: start})
	}
	return append(settings,
		Setting{Key: "alias.remote-millrace-directory", Value: toDirectory},
		Setting{Key: "alias.remote-millrace-loopback", Value: "!" + allowed + "remote-http"},
		Setting{Key: "push.negotiate", Value: refusal},
		// These two stop most pushes before git connects, and in every version. The empty prefix matches every URL, and a longer one takes precedence.
		Setting{Key: "url.millrace-push::.pushInsteadOf"},
		Setting{Key: "protocol.millrace-push.allow", Value: refusal})
}

// NoHTTP returns the settings that reject every HTTP request for the repositories, which are results of WebURL. Unlike a rule for
// url.insteadOf, they match a URL with any login, and also a pushurl.
func NoHTTP(repositories []*url.URL) (settings []Setting) {
	for _, web := range repositories {
		for _, at := range []string{web.Path, strings.ToLower(web.Path)} {
			for _, address := range []string{"http://" + web.Host + at, "https://" + web.Host + at} {
				for _, suffix := range []string{"", ".git"} {
					s := Setting{Key: "http." + address + suffix + ".sslVerify", Value: "millrace run keeps git from the server of your repository; " +
						"to fetch your commit, use a URL without a login; to fetch from the server, pass --allow-clone"}
					if !slices.Contains(settings, s) {
						settings = append(settings, s)
					}
				}
			}
		}
	}
	return settings
}

// NoFetch returns the settings that reject every connection, except to the URLs that start with served, which has the scheme git.
func NoFetch(served string) (settings []Setting) {
	for _, protocol := range []string{"http", "https", "ssh"} {
		settings = append(settings, Setting{Key: "protocol." + protocol + ".allow", Value: "millrace run does not let git fetch, because that could " +
			"replace your uploaded files; name the clone of your repository with --clone-task, or else pass --allow-clone"})
	}
	// The protocol git must stay allowed, so any other URL with that scheme gets one that is rejected.
	return append(settings, Setting{Key: "url.ssh://.insteadOf", Value: "git://"}, Setting{Key: "url." + served + ".insteadOf", Value: served})
}

// Parameters returns settings in the syntax of the variable GIT_CONFIG_PARAMETERS, in the form that every version of git reads.
func Parameters(settings []Setting) string {
	words := make([]string, len(settings))
	for i, s := range settings {
		words[i] = "'" + strings.ReplaceAll(s.Key+"="+s.Value, "'", `'\''`) + "'"
	}
	return strings.Join(words, " ")
}

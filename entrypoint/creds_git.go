package main

import (
	"fmt"
	"net/url"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"unicode"
)

// addGitFiles adds .gitconfig and .git-credentials for basic authentication. Git uses the first
// login that matches, so host-wide logins are listed first. Logins for one repository follow, and
// git selects them through useHttpPath.
func (c *credentialConfig) addGitFiles(files credentialFiles) {
	var config, hosts, repositories strings.Builder
	seenURLs := map[string]bool{}
	for _, g := range c.basicGitSecrets {
		user, password, err := c.readBasicAuth(g.secret)
		login, ok := urlWithLogin(g.url, user, password)
		switch {
		case err != nil:
		case !ok:
			err = fmt.Errorf("annotation %q is not a URL; use a form such as https://github.com", g.url)
		case seenURLs[g.url]:
			err = fmt.Errorf("an earlier secret has a login for %q; remove one of them", g.url)
		}
		if err != nil {
			logSkippedSecret(g.secret, err)
			continue
		}
		seenURLs[g.url] = true
		fmt.Fprintf(&config, "[credential %s]\n\tusername = %s\n", gitQuote(g.url), escapeGitValue(user))
		if login.Path == "" || login.Path == "/" {
			fmt.Fprintln(&hosts, login)
			continue
		}
		config.WriteString("\tuseHttpPath = true\n")
		fmt.Fprintln(&repositories, login)
	}
	if len(seenURLs) > 0 {
		files[".gitconfig"] += "[credential]\n\thelper = store\n" + config.String()
		files[".git-credentials"] = hosts.String() + repositories.String()
	}
}

// urlWithLogin adds a user and password to a URL. It returns false if the URL does not preserve
// them.
func urlWithLogin(raw, user, password string) (*url.URL, bool) {
	parsed, err := url.Parse(raw)
	if err != nil || strings.ContainsFunc(raw, unicode.IsControl) {
		return nil, false
	}
	parsed.User = url.UserPassword(user, password)
	stored, err := url.Parse(parsed.String())
	return parsed, err == nil && stored.User.String() == parsed.User.String()
}

// gitQuote avoids strings.Replacer, which would make the binary larger.
func gitQuote(s string) string {
	return `"` + strings.ReplaceAll(strings.ReplaceAll(s, `\`, `\\`), `"`, `\"`) + `"`
}

// escapeGitValue escapes a value for a git config file, with quotes only where needed.
func escapeGitValue(s string) string {
	if strings.ContainsAny(s, `"#;`) || s != strings.TrimSpace(s) {
		return gitQuote(s)
	}
	return strings.ReplaceAll(s, `\`, `\\`)
}

// An sshTarget is a host, or one repository on it, with the secrets that hold its keys.
type sshTarget struct {
	host, port, repository string
	secrets                []string
}

// addSSHFiles adds the private keys, known_hosts and an ssh config. A key for one repository
// gets a host alias, and git is configured to rewrite that repository's URLs to it.
func (c *credentialConfig) addSSHFiles(files credentialFiles) {
	var knownHosts []string
	for _, t := range c.addSSHKeys(files) {
		alias := t.host
		if t.repository != "" {
			alias += "--" + strings.ReplaceAll(t.repository, "/", "--")
			files[".gitconfig"] += t.urlRewrites(alias)
		}
		files[".ssh/config"] += fmt.Sprintf("Host %s\n    HostName %s\n    Port %s\n", alias, t.host, t.port)
		for _, secret := range t.secrets {
			files[".ssh/config"] += "    IdentityFile " + filepath.Join(c.outputDir, sshKeyPath(secret)) + "\n"
			if hosts, err := c.readSecretKey(secret, "known_hosts"); err == nil && hosts != "" {
				knownHosts = append(knownHosts, hosts)
			}
		}
	}
	if len(knownHosts) > 0 {
		files[".ssh/known_hosts"] = strings.Join(knownHosts, "\n")
	}
}

func sshKeyPath(secret string) string { return ".ssh/id_" + secret }

// addSSHKeys adds the private keys to files. It returns the keys' targets, with whole hosts before
// single repositories.
func (c *credentialConfig) addSSHKeys(files credentialFiles) []*sshTarget {
	var hosts, repositories []*sshTarget
	byURL := map[string]*sshTarget{}
	for _, s := range c.sshGitSecrets {
		key, err := c.readSecretKey(s.secret, "ssh-privatekey")
		if err != nil {
			logSkippedSecret(s.secret, err)
			continue
		}
		files[sshKeyPath(s.secret)] = key
		address, repository, _ := strings.Cut(s.url, "/")
		host, port, ok := parseHostPort(address)
		t := &sshTarget{host: host, port: port, repository: repository}
		switch {
		case !ok || strings.ContainsFunc(repository, breaksSSHConfig):
			logSkippedSecret(s.secret, fmt.Errorf("annotation %q is not an SSH host; use host[:port][/repository], such as github.com", s.url))
			continue
		case byURL[s.url] != nil:
			t = byURL[s.url]
		case repository == "":
			hosts = append(hosts, t)
		default:
			repositories = append(repositories, t)
		}
		byURL[s.url] = t
		t.secrets = append(t.secrets, s.secret)
	}
	return slices.Concat(hosts, repositories)
}

// urlRewrites returns the git config that sends both URL forms of a repository to alias.
func (t sshTarget) urlRewrites(alias string) string {
	address, path := t.host, t.repository+".git"
	if t.port != "22" {
		address += ":" + t.port
	}
	rule := func(from, to string) string {
		return "[url " + gitQuote(to+path) + "]\n\tinsteadOf = " + escapeGitValue(from+path) + "\n"
	}
	return rule("git@"+t.host+":", "git@"+alias+":") + rule("ssh://"+address+"/", "ssh://"+alias+"/")
}

// parseHostPort parses host, host:port, [address]:port or address.
func parseHostPort(text string) (host, port string, ok bool) {
	host, port = text, "22"
	inside, after, bracketed := strings.Cut(strings.TrimPrefix(text, "["), "]")
	switch {
	case strings.HasPrefix(text, "[") && bracketed:
		host = inside
		if rest, hasPort := strings.CutPrefix(after, ":"); hasPort {
			port = rest
		} else if after != "" {
			return "", "", false
		}
	case strings.Count(text, ":") == 1:
		host, port, _ = strings.Cut(text, ":")
	}
	_, err := strconv.ParseUint(port, 10, 16)
	return host, port, err == nil && host != "" && !strings.ContainsFunc(host, breaksSSHConfig)
}

// breaksSSHConfig reports whether r would end a word or start a comment in an ssh config.
func breaksSSHConfig(r rune) bool {
	return unicode.IsSpace(r) || unicode.IsControl(r) || strings.ContainsRune("\"'\\#[]", r)
}

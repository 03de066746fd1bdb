package differential

import "strings"

// An account is a generated ServiceAccount.
type account struct {
	name              string // empty if the run uses the default account
	hasGit, hasDocker bool   // whether the account's Secrets give a step git config files and a Docker config, respectively
}

func (g *generator) account(c chooser) (a account) {
	if !c.chance("account", 65) {
		return a
	}
	c, fields := c.at("account"), object{}
	for _, kind := range c.some(30, "git", "repository", "ssh", "registry", "dockerconfigjson", "dockercfg", "opaque", "absent") {
		c, name := c.at(kind), kind
		if c.chance("longName", 15) {
			name += "." + strings.Repeat("long-", 30) + "name"
		}
		login := object{"username": "bot-" + kind, "password": pick(c, "password", "dummy", "p@ss/w:rd")}
		var secret object
		switch kind {
		case "git", "repository":
			url := map[string]string{"git": "https://git.example.com", "repository": "https://git.example.com/team/app"}[kind]
			a.hasGit, secret = true, object{"type": "kubernetes.io/basic-auth", "stringData": login, "annotations": object{"tekton.dev/git-0": url}}
		case "ssh":
			host, data := pick(c, "host", "git.example.com", "git.example.com:2222", "git.example.com/team/app"), object{"ssh-privatekey": "key"}
			if c.chance("knownHosts", 50) {
				data["known_hosts"] = "git.example.com ssh-ed25519 AAAA"
			}
			a.hasGit = a.hasGit || strings.Contains(host, "/")
			secret = object{"type": "kubernetes.io/ssh-auth", "stringData": data, "annotations": object{"tekton.dev/git-0": host}}
		case "registry":
			a.hasDocker = true
			secret = object{"type": "kubernetes.io/basic-auth", "stringData": login, "annotations": object{"tekton.dev/docker-0": "registry.example.com"}}
		case "dockerconfigjson", "dockercfg":
			config := `{"` + pick(c, "registry", "registry.example.com", "other.example.com") + `":{"username":"` + kind + `","auth":"eDp5"}}`
			if kind == "dockerconfigjson" {
				config = `{"auths":` + config + `}`
			}
			a.hasDocker, secret = true, object{"type": "kubernetes.io/" + kind, "stringData": object{"." + kind: config}}
		case "opaque":
			secret = object{"stringData": login, "annotations": object{"tekton.dev/git-0": "https://unused.example.com"}}
		}
		if secret != nil {
			g.createCore("Secret", name, secret)
		}
		fields.add("secrets", object{"name": name})
	}
	a.name = g.createCore("ServiceAccount", "builder", fields)
	return a
}

// addHome sometimes sets the HOME env variable. The chosen directory may not exist yet, and may or may not be shared between
// containers. If workspace is not "", it is the mount path of a writable workspace, and HOME may be placed there.
func (a account) addHome(c chooser, to object, workspace string, percent uint64) {
	if !c.chance("home", percent) {
		return
	}
	homes := []string{"/tekton/home", "/tmp", "/workspace", "/workspace/.home"}
	if workspace != "" {
		homes = append(homes, workspace, workspace+"/.home", workspace+"/.users/ci")
	}
	// The image lacks the directories below. Skip them for a ServiceAccount with only git credentials, where Tekton and Millrace are known to differ.
	if !a.hasGit || a.hasDocker {
		homes = append(homes, "/tmp/home", "/tekton/home/ci", "/data/home")
	}
	to.add("env", object{"name": "HOME", "value": pick(c, "homeDir", homes...)})
}

package initrepo

import (
	"embed"
	"fmt"
	"slices"
	"strings"

	"millrace/internal/base/collect"
)

// starters holds a complete file for each language. They differ only in the task "test".
//
//go:embed starters/*.yaml
var starters embed.FS

// A language has the starter of the same name.
type language struct {
	name       string
	runs       string   // its test command, for a message
	markers    []string // one of these files in the repository's root selects it
	otherTools []string // the lock files of package managers that the starter does not use
}

// languages ends with the one for a repository that has no marker.
func languages() []language {
	return []language{
		{"go", "go test", []string{"go.mod"}, nil},
		{"npm", "npm test", []string{"package.json"}, []string{"yarn.lock", "pnpm-lock.yaml", "bun.lock"}},
		{"maven", "mvn verify", []string{"pom.xml"}, nil},
		{"python", "pytest", []string{"pyproject.toml", "setup.py", "requirements.txt"}, []string{"uv.lock", "poetry.lock", "Pipfile.lock"}},
		{"cargo", "cargo test", []string{"Cargo.toml"}, nil},
		{"script", "test.sh", nil, nil},
	}
}

func (l language) starter() []byte {
	text, _ := starters.ReadFile("starters/" + l.name + ".yaml") // a test reads each one
	return text
}

func languageNames() []string {
	return collect.Map(languages(), func(l language) string { return l.name })
}

func listLanguages() string {
	names := languageNames()
	return strings.Join(names[:len(names)-1], ", ") + " or " + names[len(names)-1]
}

// chooseLanguage returns the language that args names, or else the only one whose marker the repository has.
func (r repository) chooseLanguage(args []string) (language, error) {
	all := languages()
	if len(args) > 0 {
		if i := slices.Index(languageNames(), strings.ToLower(args[0])); i >= 0 {
			return all[i], nil
		}
		return language{}, fmt.Errorf("there is no starter for %q; name %s", args[0], listLanguages())
	}
	chosen := all[len(all)-1]
	var markers, commands []string
	for _, l := range all {
		if i := slices.IndexFunc(l.markers, r.has); i >= 0 {
			chosen, markers, commands = l, append(markers, l.markers[i]), append(commands, "millrace init "+l.name)
		}
	}
	if len(markers) > 1 {
		return language{}, fmt.Errorf("the repository has %s; name the language to test: %s", strings.Join(markers, " and "), strings.Join(commands, ", or "))
	}
	return chosen, nil
}

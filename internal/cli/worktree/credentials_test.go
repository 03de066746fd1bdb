package worktree

import (
	"slices"
	"strings"
	"testing"

	"millrace/internal/files/uploads"
	"millrace/test/util/filetest"
)

func TestIgnoredDirectoryIsUploadedWithoutCredentials(t *testing.T) {
	key := "-----BEGIN PRIVATE KEY-----\n" + strings.Repeat("A", 64)
	secret := append(strings.Fields(`.env .ENV.production sub/prod.env .npmrc .netrc .git-credentials .docker/config.json .aws/config id_ed25519
		credentials.json secrets.yaml release.jks prod.tfvars terraform.tfstate kubeconfig deploy-token.txt settings.local.json signing.key`),
		`sub/config.json={"auths": {"r": {"auth": "Y2k6eA=="}}}`,
		"tls.pem="+key, "deploy="+key, `robot.json={"private_key": "`+strings.ReplaceAll(key, "\n", `\n`))
	output := append(strings.Fields(`app app.jar token.js env.js .env.example id_ed25519.pub lib/tokens.json secrets.html slides.key`),
		"ca.pem=-----BEGIN CERTIFICATE-----")
	files := []string{".gitignore=dist/\n*.jar\n*.js\n*-token.txt\n*.local.json\nsigning.key"}
	for _, file := range slices.Concat(secret, output) {
		files = append(files, "dist/"+file)
	}
	filetest.InNewDir(t, files...)
	shell(t, ".", "git init -q")
	for _, option := range []string{"", ",credentials=true"} {
		source, err := ParseSource("source", "./dist"+option)
		must(t, err)
		for _, file := range slices.Concat(secret, output) {
			name, _, _ := strings.Cut(file, "=")
			uploaded := slices.ContainsFunc(source.Tree.Entries, func(e uploads.Entry) bool { return e.Name == name })
			if want := option != "" || slices.Contains(output, file); uploaded != want {
				t.Errorf("./dist%s uploads %s: got %t", option, name, uploaded)
			}
		}
	}
}

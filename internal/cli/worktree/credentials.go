package worktree

import (
	"io"
	"io/fs"
	"os"
	"path"
	"regexp"
	"strings"

	"millrace/internal/formats/credfiles"
)

// dataExtension matches the extension of a file that holds settings rather than code, or no extension.
const dataExtension = `(\.(json|ya?ml|toml|ini|conf|cfg|properties|xml|txt|csv))?`

var (
	// credentialName matches the paths, in lower case, under which tools usually keep a login or a private key.
	credentialName = regexp.MustCompile(`(^|/)(` + strings.Join([]string{
		`\.env([._-][^/]*|rc)?`, `[^/]+\.env`, `\.dev\.vars`, `\.?(secrets?|credentials?)` + dataExtension, `\.secrets?/.*`,
		credfiles.Expression(credfiles.NotUploaded),
		`([^/]*\.)?kubeconfig(\.[^/]*)?`, `id_(rsa|dsa|ecdsa|ed25519)(_[^./]*)?`,
		`[^/]*\.(p12|pfx|jks|keystore|kdbx|ppk|keytab|tfvars(\.json)?|tfstate(\.backup)?)`, `master\.key`,
	}, "|") + `)$`)
	// suspectName matches the names that suggest a credential only if the user also has an ignore rule for the file.
	suspectName = regexp.MustCompile(`(secret|credential|token|passw(or)?d|auth|login|api[-_]?key|service[-_]?account|\.local)[^.]*` +
		dataExtension + `$|\.key$`)
	// publicName matches templates and public keys.
	publicName = regexp.MustCompile(`[._-](example|sample|template|dist|pub)$`)
	// privateKey matches a private key in PEM format, also inside a JSON string as in the key of a cloud account. It also
	// matches a login in Docker's config.
	privateKey = regexp.MustCompile(`-----BEGIN [A-Z ]*PRIVATE KEY( BLOCK)?-----(\s|\\[nr])+([A-Za-z0-9+/]{40}|Proc-Type:)|` +
		`"auths"\s*:(?s:.*)"(auth|password|identitytoken)"\s*:\s*"[^"]`)
	// keyExtension matches the names of the files whose content is searched for privateKey.
	keyExtension = regexp.MustCompile(`^\.?[^.]*$|\.(pem|key|p8|asc|json|ya?ml)$`)
)

// looksLikeCredential reports whether an untracked file may hold a login or a private key. file is its absolute path, and name its path in
// the upload. hasOwnRule means that the file may be ignored for its own sake, and not only because its directory is.
func looksLikeCredential(file, name string, entry fs.DirEntry, hasOwnRule bool) bool {
	name = strings.ToLower(name)
	switch base := path.Base(name); {
	case !entry.Type().IsRegular() || publicName.MatchString(base): // a symlink is uploaded without its target
		return false
	case credentialName.MatchString(name), hasOwnRule && suspectName.MatchString(base):
		return true
	default:
		return keyExtension.MatchString(base) && holdsPrivateKey(file)
	}
}

func holdsPrivateKey(file string) bool {
	const searched = 16 << 10 // enough for a key that follows a certificate chain
	opened, err := os.Open(file)
	if err != nil {
		return false // the upload reports it
	}
	defer opened.Close()
	start, _ := io.ReadAll(io.LimitReader(opened, searched)) // search whatever was read
	return privateKey.Match(start)
}

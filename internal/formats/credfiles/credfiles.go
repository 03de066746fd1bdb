// Package credfiles lists the files in which tools keep credentials, and says what Millrace does about each.
// To protect another file, add a row to the table in this file.
package credfiles

import (
	"strings"

	"millrace/internal/base/collect"
)

// A Use is something that Millrace does with a credential file. A row of the table combines several with |.
type Use int

const (
	// CopiedToHome makes the entrypoint copy the file or directory from /tekton/creds to a step's HOME, also if the user has mounted it there.
	CopiedToHome Use = 1 << iota
	// BlocksCache keeps a cache that holds the file from being saved, because pull requests restore what a branch saves.
	BlocksCache
	// NotDownloaded makes millrace run leave the file out of a download, unless the user names it. A step's HOME may be in a workspace.
	NotDownloaded
	// NotUploaded makes millrace run leave the file out of an upload, unless git tracks it.
	// Package worktree also recognizes credentials by the shape of a name, such as *.env, and by their content.
	NotUploaded
)

// A File is a credential file, or a directory of them.
type File struct {
	Path  string // relative to a home directory, in lower case; * stands for a part of one name
	IsDir bool   // the uses apply to everything below Path
	uses  Use
}

func table() []File {
	return []File{
		// The entrypoint writes these from the ServiceAccount's Secrets.
		{Path: ".docker", IsDir: true, uses: CopiedToHome},
		{Path: ".docker/config.json", uses: BlocksCache | NotDownloaded | NotUploaded},
		{Path: ".gitconfig", uses: CopiedToHome},
		{Path: ".git-credentials", uses: CopiedToHome | BlocksCache | NotDownloaded | NotUploaded},
		{Path: ".ssh", IsDir: true, uses: CopiedToHome | NotUploaded},
		{Path: ".ssh/*", uses: BlocksCache | NotDownloaded}, // a key that the user mounts can have any name

		// Only users and their tools write these.
		{Path: ".netrc", uses: BlocksCache | NotUploaded},
		{Path: "_netrc", uses: NotUploaded},
		{Path: ".aws", IsDir: true, uses: NotUploaded},
		{Path: ".azure", IsDir: true, uses: NotUploaded},
		{Path: ".boto", uses: NotUploaded},
		{Path: ".dockercfg", uses: NotUploaded},
		{Path: ".dockerconfigjson", uses: NotUploaded},
		{Path: ".gnupg", IsDir: true, uses: NotUploaded},
		{Path: ".htpasswd", uses: NotUploaded},
		{Path: ".kube", IsDir: true, uses: NotUploaded},
		{Path: ".my.cnf", uses: NotUploaded},
		{Path: ".npmrc", uses: NotUploaded},
		{Path: ".pgpass", uses: NotUploaded},
		{Path: ".pypirc", uses: NotUploaded},
		{Path: ".s3cfg", uses: NotUploaded},
		{Path: ".token", uses: NotUploaded},
		{Path: ".vault-token", uses: NotUploaded},
		{Path: ".yarnrc.yml", uses: NotUploaded},
	}
}

// With returns the files that have this use, in the order of the table.
func With(use Use) (files []File) {
	for _, file := range table() {
		if file.uses&use != 0 {
			files = append(files, file)
		}
	}
	return files
}

// IsCopiedDir reports whether the entrypoint copies credentials into a directory of this name.
func IsCopiedDir(name string) bool {
	for _, file := range With(CopiedToHome) {
		if file.IsDir && file.Path == name {
			return true
		}
	}
	return false
}

// Expression returns a regular expression for the paths of the files that have this use. It is a list of alternatives without anchors.
// The caller compiles it, because the entrypoint must not link package regexp.
func Expression(use Use) string {
	quote := strings.NewReplacer(".", `\.`, "*", "[^/]+")
	alternatives := collect.Map(With(use), func(file File) string {
		if file.IsDir {
			return quote.Replace(file.Path) + "/.*"
		}
		return quote.Replace(file.Path)
	})
	return strings.Join(alternatives, "|")
}

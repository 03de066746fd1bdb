package plan

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"millrace/crds"
	"millrace/internal/cli/git"
	"millrace/internal/cli/gitdir"
	"millrace/internal/cli/runspec"
	"millrace/internal/cli/worktree"
	"millrace/internal/formats/redirect"
)

// This file gives a run the repository for its own clones; see package redirect. It does not look for the clone. The steps report
// whether one of them has fetched the commit, so a repository that was uploaded needlessly only costs time.

var (
	addressPattern = regexp.MustCompile(`(?:[a-z+]+://(?:[^/@]{1,200}@)?|[\w.-]+@)[^\s"'\\;&|()<>,` + "`]+")
	cloneWords     = regexp.MustCompile(`(?i)clone|git[ -](init|fetch|pull)`)
	branchWord     = regexp.MustCompile(`[\w./-]+`)
)

// spellings returns the addresses in text that name one of the checkout's remotes.
func spellings(c git.Checkout, text string) (found []string) {
	for _, address := range addressPattern.FindAllString(text, -1) {
		web := git.WebURL(git.WithoutLogin(address))
		isRemote := func(remote string) bool {
			known := git.WebURL(remote)
			samePort := known.Port() == web.Port() || known.Port() == "" || web.Port() == "" // SSH and HTTP have different ones
			return samePort && strings.EqualFold(known.Hostname()+known.Path, web.Hostname()+web.Path)
		}
		if web != nil && (web.Host == redirect.Host || slices.ContainsFunc(c.Remotes, isRemote)) {
			appendOnce(&found, address)
		}
	}
	return found
}

// namesRepository reports whether t has the URL of one of the checkout's remotes.
func (t *sourceTask) namesRepository(c git.Checkout) bool { return len(spellings(c, t.allText())) > 0 }

// mayClone is false only if nothing suggests that t gets its source from a server.
func (t *sourceTask) mayClone(c git.Checkout) bool {
	if t.isPipeline || t.namesRepository(c) {
		return true
	}
	return cloneWords.MatchString(t.allText()) || paramLike(t.params, urlParam) != ""
}

// branchesIn returns those of the branches, of main and of master that text names, also in the form origin/NAME or refs/heads/NAME.
func branchesIn(text string, branches ...string) (names []string) {
	for _, word := range branchWord.FindAllString(text, -1) {
		word = strings.TrimPrefix(strings.TrimPrefix(word, "refs/heads/"), "origin/")
		if word == "main" || word == "master" || slices.Contains(branches, word) {
			appendOnce(&names, word)
		}
	}
	return names
}

// addRepository makes the run's clones get the commit of the user's files. Call it once the run is built.
func (p *Plan) addRepository(in *Input) {
	source, c := in.Repository(), cmp.Or(in.Uploaded, &git.Checkout{})
	tasks := slices.DeleteFunc(p.sourceTasks(p.Run, nil), func(t *sourceTask) bool { return !t.mayClone(*c) })
	hasClone := source != nil && len(tasks) > 0
	clonesBesideUpload := p.args.AllowClone && len(p.Uploads) > 0
	if !hasClone || clonesBesideUpload || runspec.IsRerun(p.Run) {
		return
	}
	r := &gitdir.Redirect{IsDefault: true, AllowPush: p.args.AllowPush}
	for _, t := range tasks {
		r.Spellings = append(r.Spellings, spellings(*c, t.allText())...)
		r.Pushed = append(r.Pushed, branchesIn(t.usedText(), source.Commit.Published()...)...)
		r.IsDefault = r.IsDefault && !strings.Contains(t.usedText(), c.Commit) && !strings.Contains(t.usedText(), c.LocalBranch())
	}
	if len(p.Uploads) > 0 && len(c.Remotes)+len(r.Spellings) == 0 { // there is no URL to redirect
		return
	}
	// A run that takes no revision cannot test a pull request. It tests what is pushed to the branch that it names, or to the default one.
	if !r.IsDefault {
		r.Pushed = nil
	}
	if branch := strings.TrimPrefix(in.Definitions.Given["source_branch"], "refs/heads/"); branch != "" {
		r.Pushed = append(r.Pushed, branch)
	}
	upload := *source
	upload.Workspace, upload.Redirect, upload.Git, upload.Into, upload.Caches = crds.WorkspaceRepository, r, true, ".", nil
	if len(p.Uploads) > 0 && slices.ContainsFunc(p.Uploads, func(s worktree.Source) bool { return s.Root == source.Root }) {
		upload.Warnings = nil
	}
	binding, _ := parseBinding(upload.Workspace, newPVC(2*source.Commit.StoredBytes()))
	runspec.Bind(p.Run, binding)
	p.Uploads = append(p.Uploads, upload)
}

// Repository returns the directory that Uploaded describes, or nil if it has no commit.
func (in *Input) Repository() *worktree.Source {
	source := &worktree.Source{}
	if in.WorkingTree != nil {
		source = &in.WorkingTree.Source
	} else if i := slices.IndexFunc(in.Uploads, func(s worktree.Source) bool { return s.IsRepository }); i >= 0 {
		source = &in.Uploads[i]
	}
	if source.Commit == nil || source.Commit.ID == "" {
		return nil
	}
	return source
}

// newPVC returns the value of -w for a PVC with 1Gi more than the given size.
func newPVC(bytes int64) string { return fmt.Sprintf("new-pvc:%dGi", 1+bytes>>30) }

// Directories returns the uploads that put files in a workspace of the user's, which leaves out the repository.
func (p *Plan) Directories() []worktree.Source {
	if p.Redirects() {
		return p.Uploads[:len(p.Uploads)-1]
	}
	return p.Uploads
}

// Redirects reports whether the last of p.Uploads is the repository for the run's clones.
func (p *Plan) Redirects() bool {
	return len(p.Uploads) > 0 && p.Uploads[len(p.Uploads)-1].Redirect != nil
}

package main

import (
	"errors"
	"fmt"
	"html"
	"io/fs"
	"path"
	"regexp"
	"strings"
)

const (
	home     = "README.md"
	index    = "docs/README.md"
	examples = "examples/README.md"
)

var (
	// indexItem matches a list item that starts with a link to a page. The groups are the indentation, title and target.
	indexItem = regexp.MustCompile(`^( *)[-*] \[([^\]]+)\]\(([^)#:]+\.md)(?:#[^)]*)?\)`)
	// codeOrLink matches Markdown code or a link's target. Only the target is captured. Code is matched so that links inside it are not rewritten.
	codeOrLink = regexp.MustCompile("(?ms)^ *```.*?^ *```$|`[^`]+`|\\]\\(([^)\\s]+)\\)")
	title      = regexp.MustCompile(`(?m)^# (.+)$`)
)

// A book collects the files that mdBook reads.
type book struct {
	repository fs.FS
	source     string            // the URL prefix for links to repository files; if empty, those files are copied into the site
	files      map[string]string // the content of each file in mdBook's source directory, by path
	pending    []string          // the pages in b.files whose links have not been followed yet
	summary    []string          // the lines of SUMMARY.md
	heading    string            // if set, a section heading to add to SUMMARY.md before the next page
	errs       []error
}

// stage returns the files of mdBook's source directory, as a map from path to content.
func stage(repository fs.FS, source string) (map[string]string, error) {
	b := &book{repository: repository, source: source, files: map[string]string{}, summary: []string{"# Summary", ""}}
	b.addPage("", "Overview", home)
	b.addPage("", "Contents and glossary", index)
	b.addIndexedPages()
	b.checkIndex()
	b.heading = "More"
	for len(b.pending) > 0 {
		page := b.pending[0]
		b.pending = b.pending[1:]
		b.rewriteLinks(page) // may append to b.pending
	}
	b.files["SUMMARY.md"] = strings.Join(b.summary, "\n") + "\n"
	return b.files, errors.Join(b.errs...)
}

func (b *book) read(name string) string {
	text, err := fs.ReadFile(b.repository, name)
	b.errs = append(b.errs, err)
	return string(text)
}

// addPage adds a page to the book and to SUMMARY.md, unless it is already there. The argument bullet is the indented list marker, such as "  - ".
func (b *book) addPage(bullet, label, name string) {
	if _, ok := b.files[name]; ok {
		return
	}
	if b.heading != "" {
		b.summary, b.heading = append(b.summary, "", "# "+b.heading, ""), ""
	}
	b.files[name], b.pending = b.read(name), append(b.pending, name)
	b.summary = append(b.summary, fmt.Sprintf("%s[%s](%s)", bullet, label, name))
	if name == examples {
		b.addExamples("  " + bullet)
	}
}

func (b *book) addIndexedPages() {
	for line := range strings.SplitSeq(b.files[index], "\n") {
		if heading, ok := strings.CutPrefix(line, "## "); ok {
			b.heading = heading
		} else if m := indexItem.FindStringSubmatch(line); m != nil {
			name := path.Join(path.Dir(index), m[3])
			if _, err := fs.Stat(b.repository, name); err != nil {
				b.errs = append(b.errs, fmt.Errorf("%s lists %s, which does not exist; correct the link", index, name))
				continue
			}
			b.addPage(m[1]+"- ", m[2], name)
		}
	}
}

// checkIndex records an error for each page under docs/ that docs/README.md does not list.
func (b *book) checkIndex() {
	err := fs.WalkDir(b.repository, path.Dir(index), func(name string, _ fs.DirEntry, err error) error {
		if _, listed := b.files[name]; !listed && path.Ext(name) == ".md" {
			b.errs = append(b.errs, fmt.Errorf("%s is missing from %s; add a list item that starts with a link to it", name, index))
		}
		return err
	})
	b.errs = append(b.errs, err)
}

// addExamples adds each YAML file in examples/ to the book, together with a page that shows the file.
func (b *book) addExamples(bullet string) {
	names, err := fs.Glob(b.repository, "examples/*.yaml")
	b.errs = append(b.errs, err)
	for _, name := range names {
		file, text := path.Base(name), b.read(name)
		b.files[name] = text
		b.files[name+".md"] = fmt.Sprintf("# %s\n\n<a href=%q download>Download this file</a>\n\n````yaml\n%s\n````\n", file, file, strings.TrimSpace(text))
		b.summary = append(b.summary, fmt.Sprintf("%s[%s](%s.md)", bullet, file, name))
	}
}

func (b *book) rewriteLinks(page string) {
	b.files[page] = codeOrLink.ReplaceAllStringFunc(b.files[page], func(match string) string {
		link, ok := strings.CutPrefix(match, "](")
		if !ok {
			return match
		}
		return "](" + b.follow(page, strings.TrimSuffix(link, ")")) + ")"
	})
}

// follow takes a link found on the given page, and adds its target to the site if necessary. It returns the link, rewritten to work on the site.
func (b *book) follow(page, link string) string {
	file, _, _ := strings.Cut(link, "#")
	name := path.Join(path.Dir(page), file)
	info, err := fs.Stat(b.repository, name)
	if file == "" || err != nil {
		return link // an anchor, a URL or a broken link; broken links are reported after the site is built
	}
	switch extension := path.Ext(name); {
	case path.Dir(name) == path.Dir(examples) && extension == ".yaml":
		return file + ".md" // see addExamples
	case extension == ".md":
		label := name
		if m := title.FindStringSubmatch(b.read(name)); m != nil {
			label = m[1]
		}
		b.addPage("- ", label, name)
		return link
	case extension == ".png" || extension == ".svg":
		b.files[name] = b.read(name)
		return link
	case b.source != "":
		return b.source + "/" + name + link[len(file):]
	default:
		b.addSource(name, info.IsDir())
		return strings.Repeat("../", strings.Count(page, "/")) + "source/" + name + ".html"
	}
}

// addSource adds an HTML page that shows a source file or lists a directory. Browsers would download a source file that was linked directly.
func (b *book) addSource(name string, isDir bool) {
	var text strings.Builder
	if isDir {
		entries, err := fs.ReadDir(b.repository, name)
		b.errs = append(b.errs, err)
		for _, entry := range entries {
			text.WriteString(path.Join(name, entry.Name()) + "\n")
		}
	} else {
		text.WriteString(b.read(name))
	}
	const page = `<!DOCTYPE html><meta charset="utf-8"><meta name="color-scheme" content="light dark"><title>%[1]s</title><h1>%[1]s</h1><pre>%s</pre>`
	b.files["source/"+name+".html"] = fmt.Sprintf(page, html.EscapeString(name), html.EscapeString(text.String()))
}

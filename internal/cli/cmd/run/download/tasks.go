package download

import (
	"context"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/cli/runspec"
	"millrace/internal/files/uploads"
)

// This file combines the files of a workspace in which each task has its own directory; see runspec.TaskDirectories.

// A part is a directory in the volume of a workspace. task is empty if that directory is the whole workspace.
type part struct{ task, dir string }

// partsOf returns the directories that make up each workspace of the downloads.
func (d *Downloader) partsOf(ctx context.Context, run metav1.Object) (map[string][]part, error) {
	parts := map[string][]part{}
	for _, workspace := range d.workspaces() {
		b := runspec.Binding(run, workspace)
		if !runspec.HasTaskDirectories(b) {
			parts[workspace] = []part{{}}
			continue
		}
		completed, err := d.GetRun(ctx, runspec.Kind(run), run.GetName())
		if err != nil {
			return nil, err
		}
		children, err := d.Descendants(ctx, completed)
		if err != nil {
			return nil, err
		}
		for _, child := range append(children, completed) {
			if task, ok := child.(*crds.TaskRun); ok {
				parts[workspace] = append(parts[workspace], part{strings.TrimPrefix(task.Name, run.GetName()+"-"), runspec.TaskDirectory(b, task)})
			}
		}
	}
	return parts, nil
}

// A version is one task's copy of a file, in that task's staging directory.
type version struct {
	task, file string
	entry      *uploads.Entry
}

// combine moves the tasks' files into the staging directory of m. staged holds a directory for each task.
// If the tasks have left different files at one path, each gets its task's name: report.xml becomes report.TASK.xml.
func (m *merge) combine(staged string) error {
	versions := map[string][]version{}
	err := fs.WalkDir(os.DirFS(staged), ".", func(at string, entry fs.DirEntry, err error) error {
		task, name, ok := strings.Cut(at, "/")
		if err != nil || !ok {
			return err
		} else if entry.IsDir() {
			return os.MkdirAll(filepath.Join(m.backup.incoming, name), 0o755)
		}
		v := version{task: task, file: filepath.Join(staged, at)}
		v.entry, err = m.read(v.file)
		versions[name] = append(versions[name], v)
		return err
	})
	if err != nil {
		return err
	}
	for _, name := range slices.Sorted(maps.Keys(versions)) {
		written := m.writtenVersions(name, versions[name])
		differ := slices.ContainsFunc(written[1:], func(v version) bool { return !sameContent(v.entry, written[0].entry) })
		if _, err := os.Lstat(filepath.Join(m.backup.incoming, name)); err != nil && !differ {
			if err := os.Rename(written[0].file, filepath.Join(m.backup.incoming, name)); err != nil {
				return err
			}
			continue
		}
		for _, v := range written {
			if err := m.keepApart(name, v, versions); err != nil {
				return err
			}
		}
	}
	return nil
}

// writtenVersions leaves out the versions that a task has only checked out, unless no task has changed the file.
func (m *merge) writtenVersions(name string, all []version) []version {
	file := filepath.Join(m.root, name)
	base := m.sent(file)
	if isUnhashed(base) {
		base, _ = m.read(file) // without a base, every version counts as written
	}
	written := collect.Filter(all, func(v version) bool { return !sameContent(base, v.entry) })
	if len(written) == 0 {
		return all[:1]
	}
	return written
}

// keepApart stages v under a name that has its task, and that no other file has. A credential keeps its name, by which it is left out.
func (m *merge) keepApart(name string, v version, taken map[string][]version) error {
	if m.isCredential(name) {
		m.credentials = slices.Compact(append(m.credentials, name))
		return nil
	}
	extension := path.Ext(strings.TrimLeft(path.Base(name), "."))
	for own := strings.TrimSuffix(name, extension) + "." + v.task; ; own += "." + v.task {
		staged := filepath.Join(m.backup.incoming, own+extension)
		if _, err := os.Lstat(staged); err != nil && taken[own+extension] == nil {
			m.keptApart = append(m.keptApart, own+extension)
			return os.Rename(v.file, staged)
		}
	}
}

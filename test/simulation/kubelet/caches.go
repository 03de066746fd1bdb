package kubelet

import (
	"slices"
	"time"
)

// The containers that move a pod's build caches. Without Config.Files, they succeed and report nothing.
const restoreContainer, saveContainer = "cache-restore", "cache-save"

func (k *Kubelet) runRestore(m *podState, c *container) {
	k.later(m, 20*time.Millisecond, 300*time.Millisecond, "init", func(m *podState) {
		if !m.over() && c.running != nil {
			code, reason, message := k.transferCaches(m, c)
			k.endInit(m, c, code, reason, message)
		}
	})
}

// awaitSave schedules the exit of the container that saves the caches, once the last step has finished. After a failed step,
// that container saves nothing and repeats the report of the restore.
func (k *Kubelet) awaitSave(m *podState) {
	save := named(m.main, saveContainer)
	if save == nil || save.running == nil || save.commandStarted || m.lastPost() == nothing {
		return
	}
	save.commandStarted = true
	k.later(m, 10*time.Millisecond, 2*time.Second, "save caches", func(m *podState) {
		switch {
		case m.over() || save.running == nil:
			return
		case m.lastPost() == failed:
			save.end(0, "Completed", named(m.init, restoreContainer).ended.Message)
		default:
			save.end(k.transferCaches(m, save))
		}
		k.settle(m)
		k.report(m)
	})
}

func (k *Kubelet) transferCaches(m *podState, c *container) (code int32, reason, message string) {
	if k.cfg.Files == nil {
		return 0, "Completed", ""
	}
	return k.transferFiles(m, c)
}

// named returns the container with this name, or nil.
func named(all []*container, name string) *container {
	if i := slices.IndexFunc(all, func(c *container) bool { return c.spec.Name == name }); i >= 0 {
		return all[i]
	}
	return nil
}

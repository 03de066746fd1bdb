package masking

import (
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"millrace/internal/base/notes"
	"millrace/internal/engine/taskrun/planner"
	"millrace/internal/engine/taskrun/pod"
	"millrace/internal/formats/podflag"
)

// This file tells the mask program which variables come from a Secret. It names them where it can, because the kernel limits the size
// of a process's environment. Otherwise the kubelet passes a copy under a name with secretCopyPrefix.

const (
	secretCopyPrefix = "MILLRACE_SECRET_"
	keySeparator     = ".."
)

// largeSecrets is the note of a reconcile that may create a pod. It has an entry for each Secret in envFrom that the reconcile has read,
// with the keys if the Secret is too large to copy. A copy is better for any other, because it includes the keys that are added until the pod starts.
type largeSecrets map[string][]string

const maxCopiedBytes = 64 << 10

// withKey appends a variable's key to its name, if they differ. A key such as username says what the value is.
func withKey(v corev1.EnvVar) string {
	if key := v.ValueFrom.SecretKeyRef.Key; !strings.EqualFold(key, v.Name) {
		return v.Name + keySeparator + key
	}
	return v.Name
}

// nameSecretVariables returns the arguments that name the container's secret variables. It also returns a container with only the
// variables that a name cannot identify.
func nameSecretVariables(d *pod.Draft, c corev1.Container) (args []string, rest corev1.Container) {
	var variables []corev1.EnvVar
	for _, source := range c.EnvFrom {
		var keys []string
		if source.SecretRef != nil {
			keys = notes.Get[largeSecrets](d.Notes)[source.SecretRef.Name]
		}
		if len(keys) == 0 {
			rest.EnvFrom = append(rest.EnvFrom, source)
		}
		for _, key := range keys {
			ref := &corev1.SecretKeySelector{LocalObjectReference: source.SecretRef.LocalObjectReference, Key: key, Optional: new(true)}
			variables = append(variables, corev1.EnvVar{Name: source.Prefix + key, ValueFrom: &corev1.EnvVarSource{SecretKeyRef: ref}})
		}
	}
	variables = append(variables, c.Env...)
	last := map[string]int{}
	for i, v := range variables {
		last[v.Name] = i
	}
	var names []string
	for i, v := range variables {
		switch isOverridden, isAmbiguous := last[v.Name] != i, strings.Contains(v.Name+".", keySeparator); {
		case !pod.IsSecretVariable(v):
		case isOverridden, isAmbiguous: // the overriding value can include the secret with $(NAME)
			rest.Env = append(rest.Env, v)
		default:
			names = append(names, withKey(v))
		}
	}
	const namesPerArgument = 200
	for some := range slices.Chunk(names, namesPerArgument) {
		args = append(args, podflag.MaskVariables+"="+strings.Join(some, "="))
	}
	return args, rest
}

// copySecretVariables repeats each variable that comes from a Secret under a name with secretCopyPrefix.
func copySecretVariables(c corev1.Container) (env []corev1.EnvVar, from []corev1.EnvFromSource) {
	nextPrefix := func() string { return secretCopyPrefix + strconv.Itoa(len(env)+len(from)+1) + "_" }
	for _, variable := range c.Env {
		if pod.IsSecretVariable(variable) {
			variable.Name = nextPrefix() + withKey(variable)
			env = append(env, variable)
		}
	}
	for _, source := range c.EnvFrom {
		if source.SecretRef != nil {
			source.Prefix = nextPrefix() + source.Prefix
			from = append(from, source)
		}
	}
	return env, from
}

// measureBeforePod replaces a plan that would create a pod with a copy of a Secret whose size is unknown.
func measureBeforePod(pl *planner.Planner, p planner.Plan) planner.Plan {
	known := notes.Get[largeSecrets](pl.Notes)
	isDryRun := func(a planner.Action) bool { _, ok := a.(planner.TryPod); return ok } // it starts no process, so the size does not matter
	if known == nil || pl.Built == nil || slices.ContainsFunc(p.Actions, isDryRun) {
		return p
	}
	var unknown measureSecrets
	for _, c := range slices.Concat(pl.Built.Pod.Spec.InitContainers, pl.Built.Pod.Spec.Containers) {
		for _, source := range c.EnvFrom {
			if source.SecretRef == nil || !strings.HasPrefix(source.Prefix, secretCopyPrefix) || !slices.Contains(c.Args, podflag.Mask) {
				continue
			}
			if _, ok := known[source.SecretRef.Name]; !ok {
				unknown = pod.AppendNew(unknown, source.SecretRef.Name)
			}
		}
	}
	if len(unknown) == 0 {
		return p
	}
	pl.Built = nil
	return planner.Plan{Why: "a large Secret must not be passed twice", Actions: []planner.Action{unknown}}
}

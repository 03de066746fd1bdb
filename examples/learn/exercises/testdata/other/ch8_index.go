package main

import (
	"slices"
	"strings"
	"sync"

	corev1 "k8s.io/api/core/v1"
)

// An Index keeps a slice of keys for each value.
type Index struct {
	sync.RWMutex

	valuesOf func(Object) []string
	keys     map[string][]string
}

func NewIndex(valuesOf func(Object) []string) *Index {
	return &Index{valuesOf: valuesOf, keys: map[string][]string{}}
}

func (x *Index) Update(old, current Object) {
	x.Lock()
	defer x.Unlock()
	for i, object := range []Object{old, current} {
		if object == nil {
			continue
		}
		for _, value := range x.valuesOf(object) {
			keys := slices.DeleteFunc(x.keys[value], func(key string) bool { return key == Key(object) })
			if i == 1 {
				keys = append(keys, Key(object))
			}
			if x.keys[value] = keys; len(keys) == 0 {
				delete(x.keys, value)
			}
		}
	}
}

func (x *Index) Keys(value string) []string {
	x.RLock()
	defer x.RUnlock()
	return slices.Clone(x.keys[value])
}

func templateKeys(pod Object) (keys []string) {
	if name := pod.GetAnnotations()[BadgeAnnotation]; name != "" {
		keys = append(keys, name+" in "+pod.GetNamespace())
	}
	return keys
}

func (c *Controller) enqueueTemplateUsers(old, current Object) {
	for _, template := range []Object{old, current} {
		if template != nil {
			for _, key := range c.PodsByTemplate.Keys(template.GetName() + " in " + template.GetNamespace()) {
				c.Queue.Add(key)
			}
		}
	}
}

func (c *Controller) badgeText(pod *corev1.Pod) (string, error) {
	text := "{image}"
	if name := pod.Annotations[BadgeAnnotation]; name != "" {
		template := c.ConfigMaps.Cache.Get(pod.Namespace + "/" + name)
		if template == nil {
			return "", ErrNoTemplate
		}
		text = template.(*corev1.ConfigMap).Data[TextKey]
	}
	return strings.NewReplacer("{image}", pod.Spec.Containers[0].Image).Replace(text), nil
}

package main

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	corev1 "k8s.io/api/core/v1"
)

// An Index finds the keys of the objects that have a value. It is safe for concurrent use.
type Index struct {
	valuesOf func(Object) []string
	mu       sync.Mutex
	keys     map[string]map[string]bool // by value
}

// NewIndex returns an empty index. The function valuesOf returns the values to index an object under.
func NewIndex(valuesOf func(Object) []string) *Index {
	return &Index{valuesOf: valuesOf, keys: map[string]map[string]bool{}}
}

// Update removes the entries of old and adds those of current. Either may be nil.
func (x *Index) Update(old, current Object) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if old != nil {
		for _, value := range x.valuesOf(old) {
			if delete(x.keys[value], Key(old)); len(x.keys[value]) == 0 {
				delete(x.keys, value)
			}
		}
	}
	if current != nil {
		for _, value := range x.valuesOf(current) {
			if x.keys[value] == nil {
				x.keys[value] = map[string]bool{}
			}
			x.keys[value][Key(current)] = true
		}
	}
}

// Keys returns the keys of the objects that are indexed under value.
func (x *Index) Keys(value string) []string {
	x.mu.Lock()
	defer x.mu.Unlock()
	return slices.Collect(maps.Keys(x.keys[value]))
}

// templateKeys returns the key of the template that a pod names, if any.
func templateKeys(pod Object) []string {
	if name := pod.GetAnnotations()[BadgeAnnotation]; name != "" {
		return []string{pod.GetNamespace() + "/" + name}
	}
	return nil
}

// enqueueTemplateUsers enqueues the pods that name a ConfigMap as their template.
func (c *Controller) enqueueTemplateUsers(old, current Object) {
	template := current
	if template == nil {
		template = old
	}
	for _, key := range c.PodsByTemplate.Keys(Key(template)) {
		c.Queue.Add(key)
	}
}

// badgeText returns the text of the pod's badge. That is the pod's image or, if the pod names a template, the template's text with the image filled in.
func (c *Controller) badgeText(pod *corev1.Pod) (string, error) {
	image, keys := pod.Spec.Containers[0].Image, templateKeys(pod)
	if len(keys) == 0 {
		return image, nil
	}
	template, exists := c.ConfigMaps.Cache.Get(keys[0]).(*corev1.ConfigMap)
	if !exists {
		return "", fmt.Errorf("%w: %s", ErrNoTemplate, keys[0])
	}
	return strings.ReplaceAll(template.Data[TextKey], "{image}", image), nil
}

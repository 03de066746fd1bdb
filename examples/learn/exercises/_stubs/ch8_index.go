package main

import corev1 "k8s.io/api/core/v1"

// An Index finds the keys of the objects that have a value, without a scan of the cache. It is safe for concurrent use.
type Index struct {
	// Add your fields here.
}

// NewIndex returns an empty index. The function valuesOf returns the values to index an object under: none, one or several.
func NewIndex(valuesOf func(Object) []string) *Index {
	return &Index{}
}

// Update updates the index after an object has changed. As in an informer's handler, old or current may be nil.
// A concurrent call of Keys sees all of the update or none of it. The index keeps nothing about a value without keys.
func (x *Index) Update(old, current Object) {
}

// Keys returns the Key of each object that is indexed under value, in any order. Later updates do not affect the returned slice.
func (x *Index) Keys(value string) []string {
	return nil
}

// templateKeys is the valuesOf function of c.PodsByTemplate. A pod's BadgeAnnotation, unless it is empty, names its
// template: a ConfigMap in the pod's namespace. Many pods can use one template, and none of them owns it.
func templateKeys(pod Object) []string {
	return nil
}

// enqueueTemplateUsers is a handler for ConfigMaps. It adds to c.Queue each pod whose template is that ConfigMap.
func (c *Controller) enqueueTemplateUsers(old, current Object) {
}

// badgeText returns the text of the pod's badge. Without a template, that is the image of the pod's first container.
// With a template, it is the template's Data[TextKey], with each "{image}" replaced by that image. Read the template
// from the cache. If it is missing, return an error that wraps ErrNoTemplate.
func (c *Controller) badgeText(pod *corev1.Pod) (string, error) {
	return pod.Spec.Containers[0].Image, nil
}

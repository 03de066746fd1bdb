package conversion

// annotationsOf returns the object's annotations, or nil if it has none.
func annotationsOf(object map[string]any) map[string]any {
	metadata, _ := object["metadata"].(map[string]any)
	annotations, _ := metadata["annotations"].(map[string]any)
	return annotations
}

func getAnnotation(object map[string]any, name string) (string, bool) {
	text, ok := annotationsOf(object)[name].(string)
	return text, ok
}

// setAnnotation sets an annotation. The object must have metadata, which Convert checks.
func setAnnotation(object map[string]any, name, text string) {
	visitObject(object, "metadata", func(metadata map[string]any) {
		annotations, ok := metadata["annotations"].(map[string]any)
		if !ok {
			annotations = map[string]any{}
			metadata["annotations"] = annotations
		}
		annotations[name] = text
	})
}

func deleteAnnotation(object map[string]any, name string) {
	if _, ok := getAnnotation(object, name); ok {
		delete(annotationsOf(object), name)
		dropEmptyAnnotations(object)
	}
}

func dropEmptyAnnotations(object map[string]any) {
	if metadata, ok := object["metadata"].(map[string]any); ok && len(annotationsOf(object)) == 0 {
		delete(metadata, "annotations")
	}
}

func annotationsSize(object map[string]any) (size int) {
	for name, value := range annotationsOf(object) {
		text, _ := value.(string)
		size += len(name) + len(text)
	}
	return size
}

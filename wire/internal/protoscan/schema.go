package protoscan

import (
	"strings"

	"millrace/wire/internal/fieldpath"
)

// messageType identifies a message whose field names are known. Protobuf carries only field
// numbers, so this file lists the stable numbers from meta/v1/generated.proto.
type messageType uint8

const (
	unknownMessage messageType = iota // a message with unknown fields
	apiObjectMessage
	apiObjectWithStatusMessage // an API object whose status is field 3
	objectMetaMessage
	ownerReferenceMessage
	managedFieldsEntryMessage
	timestampMessage
	fieldsV1Message // metav1.FieldsV1, whose only field holds JSON
	mapEntryMessage // a key and a value
	scalarValue     // a string or a number
)

// fieldSchema describes a protobuf field. The zero value means that the field is unknown.
type fieldSchema struct {
	name        string
	wireType    wireType
	messageType messageType
}

func newStringField(name string) fieldSchema { return fieldSchema{name, wireBytes, scalarValue} }

func newVarintField(name string) fieldSchema { return fieldSchema{name, wireVarint, scalarValue} }

func newMessageField(name string, s messageType) fieldSchema { return fieldSchema{name, wireBytes, s} }

func (s messageType) fieldByNumber(n int32) fieldSchema {
	switch s {
	case apiObjectMessage, apiObjectWithStatusMessage:
		return topLevelFieldSchema(s, n)
	case objectMetaMessage:
		return objectMetaFieldSchema(n)
	case ownerReferenceMessage:
		return ownerReferenceFieldSchema(n)
	case managedFieldsEntryMessage:
		return managedFieldsEntrySchema(n)
	case timestampMessage:
		return timestampFieldSchema(n)
	case fieldsV1Message:
		if n == 1 {
			return newStringField("Raw")
		}
	default:
	}
	return fieldSchema{}
}

const (
	metadataFieldNumber = 1
	statusFieldNumber   = 3
)

func topLevelFieldSchema(s messageType, n int32) fieldSchema {
	switch {
	case n == metadataFieldNumber:
		return newMessageField("metadata", objectMetaMessage)
	case n == statusFieldNumber && s == apiObjectWithStatusMessage:
		return newMessageField("status", unknownMessage)
	default:
		return fieldSchema{}
	}
}

func objectMetaFieldSchema(n int32) fieldSchema {
	switch n {
	case 1:
		return newStringField("name")
	case 2:
		return newStringField("generateName")
	case 3:
		return newStringField("namespace")
	case 4:
		return newStringField("selfLink")
	case 5:
		return newStringField("uid")
	case 6:
		return newStringField("resourceVersion")
	case 7:
		return newVarintField("generation")
	case 8:
		return newMessageField("creationTimestamp", timestampMessage)
	case 9:
		return newMessageField("deletionTimestamp", timestampMessage)
	case 10:
		return newVarintField("deletionGracePeriodSeconds")
	case 11:
		return newMessageField("labels", mapEntryMessage)
	case annotationsFieldNumber:
		return newMessageField("annotations", mapEntryMessage)
	case 13:
		return newMessageField("ownerReferences", ownerReferenceMessage)
	case 14:
		return newStringField("finalizers")
	case 17:
		return newMessageField("managedFields", managedFieldsEntryMessage)
	default:
		return fieldSchema{}
	}
}

const annotationsFieldNumber = 12

func ownerReferenceFieldSchema(n int32) fieldSchema {
	switch n {
	case 1:
		return newStringField("kind")
	case 3:
		return newStringField("name")
	case 4:
		return newStringField("uid")
	case 5:
		return newStringField("apiVersion")
	case 6:
		return newVarintField("controller")
	case 7:
		return newVarintField("blockOwnerDeletion")
	default:
		return fieldSchema{}
	}
}

func managedFieldsEntrySchema(n int32) fieldSchema {
	switch n {
	case 1:
		return newStringField("manager")
	case 2:
		return newStringField("operation")
	case 3:
		return newStringField("apiVersion")
	case 4:
		return newMessageField("time", timestampMessage)
	case 6:
		return newStringField("fieldsType")
	case 7:
		return newMessageField("fieldsV1", fieldsV1Message)
	case 8:
		return newStringField("subresource")
	default:
		return fieldSchema{}
	}
}

func timestampFieldSchema(n int32) fieldSchema {
	switch n {
	case 1:
		return newVarintField("seconds")
	case 2:
		return newVarintField("nanos")
	default:
		return fieldSchema{}
	}
}

// canResolvePath reports whether the field numbers in this file suffice to find the field at path p. It
// is also true if they show that no such field exists.
func (s messageType) canResolvePath(p fieldpath.Path) bool {
	for _, name := range p {
		switch s {
		case mapEntryMessage, scalarValue, timestampMessage:
			return true // A map key needs no field number, and a scalar has no subfields.
		case unknownMessage, fieldsV1Message:
			return false
		default:
		}
		found := s.fieldByName(name)
		if found.name == "" {
			return s != apiObjectMessage && s != apiObjectWithStatusMessage
		}
		s = found.messageType
	}
	return true
}

func (s messageType) fieldByName(name string) fieldSchema {
	const maxFieldNumber = 17
	for n := int32(1); n <= maxFieldNumber; n++ {
		if f := s.fieldByNumber(n); f.name == name {
			return f
		}
	}
	return fieldSchema{}
}

// messageTypeForKind returns the message type of an API kind. Built-in kinds with a status keep it
// in field 3, but other kinds use that number differently: a Secret stores its type there.
func messageTypeForKind(apiVersion, kind []byte) messageType {
	group, _, _ := strings.Cut(string(apiVersion), "/")
	if strings.Contains(group, ".") && !strings.HasSuffix(group, ".k8s.io") {
		return apiObjectMessage
	}
	switch string(kind) {
	case "CSINode", "CertificateSigningRequest", "CompositePodGroup", "CronJob", "DaemonSet", "Deployment",
		"DeviceTaintRule", "FlowSchema", "HorizontalPodAutoscaler", "Ingress", "Job", "Namespace", "Node",
		"PersistentVolume", "PersistentVolumeClaim", "Pod", "PodCertificateRequest", "PodDisruptionBudget",
		"PodGroup", "PriorityLevelConfiguration", "ReplicaSet", "ReplicationController", "ResourceClaim",
		"ResourceQuota", "Service", "ServiceCIDR", "StatefulSet", "StorageVersion", "StorageVersionMigration",
		"ValidatingAdmissionPolicy", "VolumeAttachment":
		return apiObjectWithStatusMessage
	default:
		return apiObjectMessage
	}
}

// hasNamedFields reports whether a path can descend into this message type.
func (s messageType) hasNamedFields() bool {
	return s == objectMetaMessage || s == ownerReferenceMessage || s == managedFieldsEntryMessage
}

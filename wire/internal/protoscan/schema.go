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
	apiObject
	apiObjectWithStatus // an API object whose status is field 3
	objectMeta
	ownerReference
	managedFieldsEntry
	timestamp
	fieldsV1 // metav1.FieldsV1, whose only field holds JSON
	mapEntry // a key and a value
	scalar   // a string or a number
)

// field describes a protobuf field. The zero value means that the field is unknown.
type field struct {
	name        string
	wireType    wireType
	messageType messageType
}

func stringNamed(name string) field { return field{name, wireBytes, scalar} }

func varintNamed(name string) field { return field{name, wireVarint, scalar} }

func messageNamed(name string, s messageType) field { return field{name, wireBytes, s} }

func (s messageType) field(n int32) field {
	switch s {
	case apiObject, apiObjectWithStatus:
		return objectField(s, n)
	case objectMeta:
		return objectMetaField(n)
	case ownerReference:
		return ownerField(n)
	case managedFieldsEntry:
		return managedFieldsEntryField(n)
	case timestamp:
		return timeField(n)
	case fieldsV1:
		if n == 1 {
			return stringNamed("Raw")
		}
	default:
	}
	return field{}
}

const (
	metadataField = 1
	statusField   = 3
)

func objectField(s messageType, n int32) field {
	switch {
	case n == metadataField:
		return messageNamed("metadata", objectMeta)
	case n == statusField && s == apiObjectWithStatus:
		return messageNamed("status", unknownMessage)
	default:
		return field{}
	}
}

func objectMetaField(n int32) field {
	switch n {
	case 1:
		return stringNamed("name")
	case 2:
		return stringNamed("generateName")
	case 3:
		return stringNamed("namespace")
	case 4:
		return stringNamed("selfLink")
	case 5:
		return stringNamed("uid")
	case 6:
		return stringNamed("resourceVersion")
	case 7:
		return varintNamed("generation")
	case 8:
		return messageNamed("creationTimestamp", timestamp)
	case 9:
		return messageNamed("deletionTimestamp", timestamp)
	case 10:
		return varintNamed("deletionGracePeriodSeconds")
	case 11:
		return messageNamed("labels", mapEntry)
	case annotationsField:
		return messageNamed("annotations", mapEntry)
	case 13:
		return messageNamed("ownerReferences", ownerReference)
	case 14:
		return stringNamed("finalizers")
	case 17:
		return messageNamed("managedFields", managedFieldsEntry)
	default:
		return field{}
	}
}

const annotationsField = 12

func ownerField(n int32) field {
	switch n {
	case 1:
		return stringNamed("kind")
	case 3:
		return stringNamed("name")
	case 4:
		return stringNamed("uid")
	case 5:
		return stringNamed("apiVersion")
	case 6:
		return varintNamed("controller")
	case 7:
		return varintNamed("blockOwnerDeletion")
	default:
		return field{}
	}
}

func managedFieldsEntryField(n int32) field {
	switch n {
	case 1:
		return stringNamed("manager")
	case 2:
		return stringNamed("operation")
	case 3:
		return stringNamed("apiVersion")
	case 4:
		return messageNamed("time", timestamp)
	case 6:
		return stringNamed("fieldsType")
	case 7:
		return messageNamed("fieldsV1", fieldsV1)
	case 8:
		return stringNamed("subresource")
	default:
		return field{}
	}
}

func timeField(n int32) field {
	switch n {
	case 1:
		return varintNamed("seconds")
	case 2:
		return varintNamed("nanos")
	default:
		return field{}
	}
}

// canResolve reports whether p names a known field, or one that is known not to exist.
func (s messageType) canResolve(p fieldpath.Path) bool {
	for _, name := range p {
		switch s {
		case mapEntry, scalar, timestamp:
			return true // Map keys are in the data, and scalars have no subfields.
		case unknownMessage, fieldsV1:
			return false
		default:
		}
		found := s.fieldByName(name)
		if found.name == "" {
			return s != apiObject && s != apiObjectWithStatus
		}
		s = found.messageType
	}
	return true
}

func (s messageType) fieldByName(name string) field {
	const maxFieldNumber = 17
	for n := int32(1); n <= maxFieldNumber; n++ {
		if f := s.field(n); f.name == name {
			return f
		}
	}
	return field{}
}

// objectType returns the message type for a kind. Built-in kinds with a status keep it in field 3,
// but other kinds use that number differently: a Secret stores its type there.
func objectType(apiVersion, kind []byte) messageType {
	group, _, _ := strings.Cut(string(apiVersion), "/")
	if strings.Contains(group, ".") && !strings.HasSuffix(group, ".k8s.io") {
		return apiObject
	}
	switch string(kind) {
	case "CSINode", "CertificateSigningRequest", "CompositePodGroup", "CronJob", "DaemonSet", "Deployment",
		"DeviceTaintRule", "FlowSchema", "HorizontalPodAutoscaler", "Ingress", "Job", "Namespace", "Node",
		"PersistentVolume", "PersistentVolumeClaim", "Pod", "PodCertificateRequest", "PodDisruptionBudget",
		"PodGroup", "PriorityLevelConfiguration", "ReplicaSet", "ReplicationController", "ResourceClaim",
		"ResourceQuota", "Service", "ServiceCIDR", "StatefulSet", "StorageVersion", "StorageVersionMigration",
		"ValidatingAdmissionPolicy", "VolumeAttachment":
		return apiObjectWithStatus
	default:
		return apiObject
	}
}

// hasNamedFields reports whether a path can descend into this message type.
func (s messageType) hasNamedFields() bool {
	return s == objectMeta || s == ownerReference || s == managedFieldsEntry
}

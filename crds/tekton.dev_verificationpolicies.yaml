# Made from the Go types of this folder by `make crds`; edit those.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: verificationpolicies.tekton.dev
spec:
  group: tekton.dev
  names:
    categories:
    - tekton
    - tekton-pipelines
    kind: VerificationPolicy
    listKind: VerificationPolicyList
    plural: verificationpolicies
    singular: verificationpolicy
  scope: Namespaced
  versions:
  - name: v1alpha1
    schema:
      openAPIV3Schema:
        description: VerificationPolicy requires a signature on the Tasks and Pipelines
          that resolvers fetch for runs in its namespace.
        properties:
          apiVersion:
            description: The group and version of the kind.
            type: string
          kind:
            description: The kind.
            type: string
          metadata:
            type: object
          spec:
            description: Which sources need a signature, and from which keys.
            properties:
              authorities:
                description: The accepted signers. One of them must have signed the
                  resource.
                items:
                  description: Authority is a signer.
                  properties:
                    key:
                      description: The signer's public key.
                      properties:
                        data:
                          description: The key in PEM format.
                          type: string
                        hashAlgorithm:
                          description: 'The signature''s hash function: sha224, sha256
                            (the default), sha384 or sha512.'
                          type: string
                        kms:
                          description: 'The URI of a key in a key management service.
                            Not supported: verification fails.'
                          type: string
                        secretRef:
                          description: A Secret whose only entry is the key in PEM
                            format.
                          properties:
                            name:
                              description: The name of the Secret.
                              type: string
                            namespace:
                              description: The namespace of the Secret. Defaults to
                                that of the policy.
                              type: string
                          type: object
                      type: object
                    name:
                      description: The name used in error messages.
                      type: string
                  required:
                  - name
                  type: object
                type: array
              mode:
                description: 'What a failed verification does: enforce (the default)
                  fails the run, warn only sets a condition.'
                type: string
              resources:
                description: The sources that the policy applies to.
                items:
                  description: ResourcePattern selects resources by their source.
                  properties:
                    pattern:
                      description: A regular expression that must match the whole
                        refSource.uri, without a leading "git+".
                      type: string
                  required:
                  - pattern
                  type: object
                type: array
            required:
            - authorities
            - resources
            type: object
        required:
        - spec
        type: object
    served: true
    storage: true

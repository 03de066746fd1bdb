# Writes a new Amazon ECR password to the Secret registry-login every four hours. docs/use/registry-workspaces.md explains the setup.
# Replace ACCOUNT, REGION and ROLE, and use a kubectl image within one minor version of your cluster.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: ecr-login
  annotations: {eks.amazonaws.com/role-arn: "arn:aws:iam::ACCOUNT:role/ROLE"}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: ecr-login}
rules:
- {apiGroups: [""], resources: [secrets], resourceNames: [registry-login], verbs: [get, patch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: ecr-login}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: ecr-login}
subjects: [{kind: ServiceAccount, name: ecr-login}]
---
apiVersion: batch/v1
kind: CronJob
metadata: {name: ecr-login}
spec:
  schedule: "0 */4 * * *"
  jobTemplate:
    spec:
      template:
        spec:
          serviceAccountName: ecr-login
          restartPolicy: OnFailure
          securityContext: {runAsNonRoot: true, runAsUser: 65532, fsGroup: 65532, seccompProfile: {type: RuntimeDefault}}
          volumes: [{name: login, emptyDir: {medium: Memory}}]
          initContainers:
          - name: get-password
            image: public.ecr.aws/aws-cli/aws-cli
            env: [{name: HOME, value: /login}]
            command: [sh, -ec]
            args:
            - |
              token=$(aws ecr get-authorization-token --region REGION --query 'authorizationData[0].authorizationToken' --output text)
              cat >"$HOME/patch.yaml" <<END
              stringData:
                .dockerconfigjson: '{"auths": {"ACCOUNT.dkr.ecr.REGION.amazonaws.com": {"auth": "$token"}}}'
              END
            volumeMounts: [{name: login, mountPath: /login}]
            securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
          containers:
          - name: store-password
            image: registry.k8s.io/kubectl:v1.34.0
            args: [patch, secret, registry-login, --patch-file=/login/patch.yaml]
            volumeMounts: [{name: login, mountPath: /login}]
            securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}

# Only for MURMURATION_DISCOVERY=kubernetes-api: lets the nodes list the pods of their namespace.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: inventory-discovery
rules:
  - apiGroups: [""]
    resources: [pods]
    verbs: [list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: inventory-discovery
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: inventory-discovery}
subjects:
  - {kind: ServiceAccount, name: inventory}

# Three nodes of the starter service, with DNS discovery and mutual TLS. Create the Secrets inventory-tls and
# inventory-admin first; docs/operations/kubernetes.md has the steps.
apiVersion: v1
kind: Service
metadata:
  name: inventory-nodes
spec:
  # Headless, so that its name resolves to the address of every pod.
  clusterIP: None
  # A node is ready only once it has found the others, so discovery must list it before that.
  publishNotReadyAddresses: true
  selector: {app: inventory}
  ports:
    - {name: management, port: 7626}
    - {name: remoting, port: 17355}
---
# The service's API. Any ready node accepts any request.
apiVersion: v1
kind: Service
metadata:
  name: inventory
spec:
  selector: {app: inventory}
  ports:
    - {name: http, port: 80, targetPort: http}
---
# Evictions, as in a node drain or by ./rollout, take down one pod at a time and so keep the quorum.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: inventory
spec:
  maxUnavailable: 1
  # Without any quorum no pod is ready, and none could be evicted.
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: {app: inventory}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: inventory
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: inventory
spec:
  serviceName: inventory-nodes
  replicas: 3
  # With OrderedReady, the first pod would wait for a quorum, and the others for the first pod.
  podManagementPolicy: Parallel
  # A rolling update ignores the disruption budget, and stops a second pod while one is down. Run ./rollout instead.
  # The null removes the defaults of a StatefulSet that was created with RollingUpdate.
  updateStrategy: {type: OnDelete, rollingUpdate: null}
  minReadySeconds: 5
  selector:
    matchLabels: {app: inventory}
  template:
    metadata:
      labels: {app: inventory}
    spec:
      serviceAccountName: inventory
      terminationGracePeriodSeconds: 30
      securityContext:
        runAsNonRoot: true
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      affinity:
        podAntiAffinity:
          # Make this required once there are three machines: two pods on one machine fail together.
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {app: inventory}
      containers:
        - name: inventory
          image: inventory:1.0
          # Options, because the starter's application.conf would override variables for these keys.
          args: ["--members", "inventory-0,inventory-1,inventory-2", "-Dmurmuration.bootstrap-mode=never"]
          env:
            - {name: NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}
            - {name: MURMURATION_NODE, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
            # With IPv6, use "[$(POD_IP)]", and set MURMURATION_BIND to "[::]".
            - {name: MURMURATION_ADVERTISE, value: "$(POD_IP)"}
            - {name: MURMURATION_DISCOVERY, value: "dns"}
            - {name: MURMURATION_DISCOVERY_SERVICE, value: "inventory-nodes.$(NAMESPACE).svc.cluster.local"}
            - {name: MURMURATION_TLS_CERTIFICATE, value: "/tls/tls.crt"}
            - {name: MURMURATION_TLS_KEY, value: "/tls/tls.key"}
            - {name: MURMURATION_TLS_CA, value: "/tls/ca.crt"}
            - {name: MURMURATION_ADMIN_TOKEN, valueFrom: {secretKeyRef: {name: inventory-admin, key: token}}}
          envFrom:
            # Holds MURMURATION_BOOTSTRAP=true, and exists only until the first start has created the service.
            - configMapRef: {name: inventory-first-start, optional: true}
          ports:
            - {name: http, containerPort: 8081}
            - {name: management, containerPort: 7626}
            - {name: remoting, containerPort: 17355}
          # The management port opens after the journal is recovered. This allows 10 minutes for that.
          startupProbe:
            httpGet: {path: /alive, port: management, scheme: HTTPS}
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 300
          livenessProbe:
            httpGet: {path: /alive, port: management, scheme: HTTPS}
            periodSeconds: 10
            timeoutSeconds: 5
          readinessProbe:
            httpGet: {path: /ready, port: management, scheme: HTTPS}
            periodSeconds: 2
            timeoutSeconds: 5
          # Lets the Service stop routing requests to this pod before the node shuts down.
          lifecycle:
            preStop:
              exec: {command: ["sleep", "5"]}
          # No CPU limit: throttling delays heartbeats and causes elections.
          resources:
            requests: {cpu: "1", memory: 2Gi}
            limits: {memory: 2Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /data}
            # Without subPath, so that a renewed certificate reaches the running node.
            - {name: tls, mountPath: /tls, readOnly: true}
            - {name: tmp, mountPath: /tmp}
            - {name: backups, mountPath: /backups}
      volumes:
        - name: tls
          secret: {secretName: inventory-tls, defaultMode: 288} # 0440
        - name: tmp
          emptyDir: {}
        - name: backups
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 10Gi}

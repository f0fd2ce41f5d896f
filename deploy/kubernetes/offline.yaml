# A pod for the offline commands, with the volume of one stopped node. Replace NODE with that node's name;
# docs/operations/kubernetes.md has the steps. It has no label, so no Service or disruption budget counts it.
apiVersion: v1
kind: Pod
metadata:
  name: offline-NODE
spec:
  restartPolicy: Never
  terminationGracePeriodSeconds: 1
  automountServiceAccountToken: false
  securityContext:
    runAsNonRoot: true
    fsGroup: 10001
    fsGroupChangePolicy: OnRootMismatch
    seccompProfile: {type: RuntimeDefault}
  containers:
    - name: offline
      image: inventory:1.0
      command: ["sleep", "infinity"]
      resources:
        requests: {memory: 2Gi}
        limits: {memory: 2Gi}
      securityContext:
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        capabilities: {drop: [ALL]}
      volumeMounts:
        - {name: data, mountPath: /data}
        - {name: tmp, mountPath: /tmp}
        - {name: backups, mountPath: /backups}
  volumes:
    - name: data
      persistentVolumeClaim: {claimName: data-NODE}
    - name: tmp
      emptyDir: {}
    - name: backups
      emptyDir: {}

# Needs the secret faultline-queue and your worker image: see README.md.
apiVersion: v1
kind: Service
metadata:
  name: faultline-queue
spec:
  type: ClusterIP
  selector: { app: faultline-queue }
  ports: [{ port: 6379 }]
---
# Submit through kubectl port-forward, or give the submitter's pod this label too.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: faultline-queue
spec:
  podSelector:
    matchLabels: { app: faultline-queue }
  ingress:
    - from:
        - podSelector:
            matchLabels: { faultline-queue-client: 'true' }
      ports: [{ port: 6379 }]
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: faultline-queue
spec:
  serviceName: faultline-queue
  replicas: 1
  selector:
    matchLabels: { app: faultline-queue }
  template:
    metadata:
      labels: { app: faultline-queue }
    spec:
      automountServiceAccountToken: false
      securityContext: { runAsNonRoot: true, runAsUser: 999, fsGroup: 999 }
      containers:
        - name: valkey
          image: valkey/valkey:9
          # The configuration goes to standard input, which keeps the password out of the process list.
          command:
            - sh
            - -ec
            - |
              test -s /run/secrets/queue/password
              exec valkey-server - <<EOF
              appendonly yes
              maxmemory-policy noeviction
              requirepass $(cat /run/secrets/queue/password)
              EOF
          workingDir: /data
          ports: [{ containerPort: 6379 }]
          readinessProbe:
            tcpSocket: { port: 6379 }
          resources:
            requests: { cpu: 500m, memory: 1Gi }
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: password, mountPath: /run/secrets/queue, readOnly: true }
      volumes:
        - name: password
          secret: { secretName: faultline-queue }
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 10Gi }
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: faultline-worker
spec:
  replicas: 4
  selector:
    matchLabels: { app: faultline-worker }
  template:
    metadata:
      labels: { app: faultline-worker, faultline-queue-client: 'true' }
    spec:
      automountServiceAccountToken: false
      securityContext: { runAsNonRoot: true, runAsUser: 1000 }
      # The pod's first process then reaps the children of killed nodes.
      shareProcessNamespace: true
      terminationGracePeriodSeconds: 40
      containers:
        - name: worker
          image: registry.example.com/my-project-worker:1
          # Keep --jobs equal to the requested cores. By default, a worker may count all cores of its machine.
          command:
            - sh
            - -ec
            - |
              export FAULTLINE_QUEUE="redis://:$(cat /run/secrets/queue/password)@faultline-queue:6379"
              exec node_modules/.bin/faultline worker --jobs 2
          resources:
            requests: { cpu: '2', memory: 2Gi }
          volumeMounts:
            - { name: password, mountPath: /run/secrets/queue, readOnly: true }
      volumes:
        - name: password
          secret: { secretName: faultline-queue }

# An example: three nodes on three machines of a Kubernetes cluster, without Redis
# and MySQL. In the NetworkPolicy below, replace YOUR-INGRESS-NAMESPACE and
# YOUR-INGRESS-NAME with the namespace and the label of your ingress pods. Until then,
# the ingress cannot reach hadir. Then create the secrets and the settings:
#
#   hadir keygen cluster.key
#   kubectl create secret generic hadir --from-file=cluster.key --from-file=admin.password
#   kubectl create configmap hadir --from-literal=ingress=10.42.7.0/28 --from-literal=prometheus=10.42.8.0/28
#   kubectl apply -f hadir.yaml
#
# The ConfigMap has the addresses of the ingress pods, whose X-Forwarded-For is trusted,
# and of Prometheus. Give the ingress an address pool of its own. If you have to name the
# whole pod network instead, all pods that the NetworkPolicy below admits are trusted.
#
# The ingress terminates TLS and sets X-Forwarded-For. It may retry only
# the requests that docs/operate/load-balancer.md lists.
#
# Each node writes its nightly backups to its own volume. Download one now and then.
#
# Attendance machines upload to the Service hadir-machines. Write their network in
# both places that have 192.168.20.0/24, or delete that Service if there are none.
apiVersion: v1
kind: Service
metadata:
  name: hadir
  labels: {app: hadir}
spec:
  selector: {app: hadir}
  ports:
    - {name: http, port: 80, targetPort: http}
---
# Attendance machines speak plain HTTP without a secret, so only their network may call.
apiVersion: v1
kind: Service
metadata:
  name: hadir-machines
  labels: {app: hadir}
spec:
  type: LoadBalancer
  loadBalancerSourceRanges: [192.168.20.0/24]
  externalTrafficPolicy: Local # the NetworkPolicy and the node see the machine's address
  selector: {app: hadir}
  ports:
    - {name: machines, port: 8090, targetPort: machines}
---
# Names for the traffic between nodes. They must resolve before a node is ready,
# because a node needs the others to become ready.
apiVersion: v1
kind: Service
metadata:
  name: hadir-nodes
  labels: {app: hadir}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: hadir}
  ports:
    - {name: http, port: 8080}
    - {name: peer, port: 7400}
    - {name: gossip, port: 7946}
    - {name: gossip-udp, port: 7946, protocol: UDP}
---
# Draining machines stops one node at a time.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: hadir
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: hadir}
---
# Only nodes reach the ports between nodes. The ingress and Prometheus also reach the HTTP
# port: set their namespaces and labels here. The network plugin must enforce policies.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: hadir
spec:
  podSelector:
    matchLabels: {app: hadir}
  policyTypes: [Ingress]
  ingress:
    - from:
        - namespaceSelector:
            matchLabels: {kubernetes.io/metadata.name: YOUR-INGRESS-NAMESPACE}
          podSelector:
            matchLabels: {app.kubernetes.io/name: YOUR-INGRESS-NAME}
        - namespaceSelector:
            matchLabels: {kubernetes.io/metadata.name: monitoring}
          podSelector:
            matchLabels: {app.kubernetes.io/name: prometheus}
      ports: [{port: http}]
    - from:
        - ipBlock: {cidr: 192.168.20.0/24}
      ports: [{port: machines}]
    - from:
        - podSelector:
            matchLabels: {app: hadir}
      ports:
        - {port: http}
        - {port: peer}
        - {port: gossip}
        - {port: gossip-udp, protocol: UDP}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: hadir
  labels: {app: hadir}
spec:
  serviceName: hadir-nodes
  replicas: 3
  # New nodes found the cluster together, so they must start together.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app: hadir}
  # An upgrade waits until a node is ready before it stops the next one.
  updateStrategy: {type: RollingUpdate}
  minReadySeconds: 10
  template:
    metadata:
      labels: {app: hadir}
      annotations: {prometheus.io/scrape: "true", prometheus.io/port: "8080"}
    spec:
      terminationGracePeriodSeconds: 15
      automountServiceAccountToken: false
      enableServiceLinks: false # they begin with HADIR_, like the settings
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        seccompProfile: {type: RuntimeDefault}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {app: hadir}
      containers:
        - name: hadir
          image: hadir:dev
          args: ["serve"]
          env:
            - name: HADIR_NODE_ID
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: POD_IP
              valueFrom: {fieldRef: {fieldPath: status.podIP}}
            - {name: HADIR_DATA_DIR, value: /data}
            # The cluster stores the peer name; gossip needs an address.
            - {name: HADIR_PEER_ADVERTISE, value: "$(HADIR_NODE_ID).hadir-nodes:7400"}
            - {name: HADIR_GOSSIP_ADVERTISE, value: "$(POD_IP):7946"}
            - {name: HADIR_HTTP_ADVERTISE, value: "http://$(HADIR_NODE_ID).hadir-nodes:8080"}
            - {name: HADIR_JOIN, value: "hadir-0.hadir-nodes:7946,hadir-1.hadir-nodes:7946,hadir-2.hadir-nodes:7946"}
            - {name: HADIR_MACHINE_ADDR, value: ":8090"}
            - {name: HADIR_BOOTSTRAP_EXPECT, value: "3"}
            - {name: HADIR_CLUSTER_KEY_FILE, value: /etc/hadir/cluster.key}
            - {name: HADIR_ADMIN_EMAIL, value: admin@hadir.example}
            - {name: HADIR_ADMIN_PASSWORD_FILE, value: /etc/hadir/admin.password}
            - {name: HADIR_TIME_ZONE, value: Asia/Jakarta}
            - {name: HADIR_LOG_FORMAT, value: json}
            - name: HADIR_TRUSTED_PROXIES
              valueFrom: {configMapKeyRef: {name: hadir, key: ingress}}
            - name: HADIR_METRICS_ALLOW
              valueFrom: {configMapKeyRef: {name: hadir, key: prometheus, optional: true}}
            - {name: GOMEMLIMIT, value: 800MiB}
          ports:
            - {name: http, containerPort: 8080}
            - {name: machines, containerPort: 8090}
            - {name: peer, containerPort: 7400}
            - {name: gossip, containerPort: 7946}
            - {name: gossip-udp, containerPort: 7946, protocol: UDP}
          # healthz: the node serves requests. readyz: it can take a check-in. A node without
          # a leader passes both, because it queues check-ins; a restart would not help.
          startupProbe:
            httpGet: {path: /healthz, port: http}
            periodSeconds: 2
            failureThreshold: 150
          livenessProbe:
            httpGet: {path: /healthz, port: http}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /readyz, port: http}
            periodSeconds: 2
            timeoutSeconds: 2
          resources:
            requests: {cpu: 250m, memory: 256Mi}
            limits: {memory: 1Gi} # no CPU limit: a throttled leader loses its leadership
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: secrets, mountPath: /etc/hadir, readOnly: true}
      volumes:
        - name: secrets
          secret: {secretName: hadir, defaultMode: 0440}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources: {requests: {storage: 20Gi}}

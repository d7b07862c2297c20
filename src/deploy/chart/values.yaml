# See src/docs/deployment.md.

# For a parent chart that lists this one with "condition: event-receipts.enabled".
enabled: true
# A parent chart's values. This chart reads imageRegistry, which replaces the registry of image.repository, and
# imagePullSecrets.
global: {}

nameOverride: ""
fullnameOverride: ""

image:
  repository: "" # required: where you have pushed the image
  tag: "" # by default the chart's appVersion
  pullPolicy: IfNotPresent
imagePullSecrets: [] # as in [{ name: registry }]

database:
  url: "" # required, as in jdbc:postgresql://db.example/receipts?targetServerType=primary
  username: receipts

# Required: the name of a Secret that you have created. Each key is the name of a setting, such as
# spring.datasource.password. The pods read them as files, at startup only:
# after you change the Secret, run "kubectl rollout restart" for the Deployment.
secret: ""

# The rest of application.yaml, such as producers, operators and targets. A change restarts the pods.
# The chart reads server.port, management.server.port and each producer's path from here, so do not set those in
# env or in the Secret. With management.server.port, the probes and the ServiceMonitor use that port.
settings: {}

# The text of each contract and schema, by file name. A change needs no restart. Optional if settings use forward-to.
# The files are flat, without subdirectories, so a JSON Schema must be a .json file.
contracts: {}
# Instead of contracts: the name of a ConfigMap that you have created.
contractsConfigMap: ""

# The host name to which producers send, over HTTPS.
host: ""
# The networks of all proxies in front of the receiver, as in [10.0.1.0/24]. By default, every private address may name a client's address.
proxies: []
# Publishes only the addresses for producers at that host: /events, /events/check, /webhooks/ and each producer's own path.
ingress:
  enabled: false
  className: ""
  tlsSecret: "" # the certificate; by default that of the Ingress controller
  annotations:
    # The controller's limit must be above event-receipts.max-event-size, so that the receiver sees what is too large.
    nginx.ingress.kubernetes.io/proxy-body-size: 25m
  extraPaths: [] # as in [{ path: /receipts, pathType: Prefix }]

console:
  # The host name at which operators reach the console and the API, over HTTPS. Notifications and alerts link to it.
  host: ""
  # Publishes all addresses at that host. Choose a class that only your own network can reach.
  ingress:
    enabled: false
    className: ""
    tlsSecret: ""
    annotations: {}

# The Service has all addresses, so the types NodePort and LoadBalancer also publish the console.
service:
  type: ClusterIP
  port: 80
  annotations: {}
  labels: {}
  nodePort: null
  loadBalancerClass: ""
  loadBalancerSourceRanges: []
  externalTrafficPolicy: ""

# A ServiceMonitor and the alert rules for the Prometheus Operator, and the dashboard for Grafana's sidecar.
monitoring:
  enabled: false
  # Required if enabled: a Secret with the keys username (prometheus), password, and its bcrypt hash in
  # event-receipts.operators.prometheus.password. The chart gives that operator the role metrics.
  secret: ""
  labels: {} # by which your Prometheus selects them

replicaCount: 2 # without autoscaling

# Scales by the receiver's processor time. Memory is no measure of load, because Java keeps its heap.
autoscaling:
  enabled: false
  minReplicas: 2
  maxReplicas: 4 # the database must allow 13 connections for each
  targetCPUUtilizationPercentage: 80
  behavior:
    scaleUp: { stabilizationWindowSeconds: 120 } # a starting instance uses much processor time

podDisruptionBudget:
  enabled: true
  maxUnavailable: 1

serviceAccount:
  create: true
  name: "" # by default the chart's full name, or "default" without create
  annotations: {}
  automount: false # the receiver does not call the Kubernetes API

resources:
  requests: { cpu: 500m, memory: 1Gi }
  limits: { memory: 1Gi } # the heap gets 60 %

# How long a pod continues to answer before it shuts down, so that load balancers can remove it first.
pauseBeforeStopSeconds: 10
# How long startup may take. The first instance of a new version may have to build an index.
maxStartSeconds: 3600

# These values are passed to the receiver's container unchanged.
env: []
envFrom: []
volumeMounts: []
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: { drop: [ALL] }

# These values are passed to the pods unchanged.
podAnnotations: {}
podLabels: {}
podSecurityContext:
  runAsNonRoot: true
  seccompProfile: { type: RuntimeDefault }
volumes: []
initContainers: []
# They start before the receiver and stop after it, as a proxy for the database must.
sidecars: []
nodeSelector: {}
tolerations: []
affinity: {}
topologySpreadConstraints: [] # by default the pods prefer different nodes and zones
priorityClassName: ""

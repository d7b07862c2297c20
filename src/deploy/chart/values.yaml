# See src/docs/deployment.md.

image:
  repository: "" # required: where you have pushed the image
  tag: "" # by default the chart's appVersion
  pullSecrets: [] # names of Secrets

database:
  url: "" # required, as in jdbc:postgresql://db.example/receipts
  username: receipts

# Required: the name of a Secret that you have created. Each key is the name of a setting, such as
# spring.datasource.password. The receivers get them as files.
secret: ""

# The rest of application.yaml, such as producers, operators and targets. A change replaces the pods.
settings: {}

# The text of each contract and schema, by file name. A change needs no new pods. With forward-to in settings, there may be none.
contracts: {}
# Instead of contracts: the name of a ConfigMap that you have created.
contractsConfigMap: ""

# The name under which producers and operators reach the receivers by HTTPS. The Ingress and the links of alerts use it.
host: ""

ingress:
  enabled: false
  className: ""
  tlsSecret: "" # the certificate; by default that of the Ingress controller
  annotations: {}

# A ServiceMonitor and the alert rules for the Prometheus Operator, and the dashboard for Grafana's sidecar.
monitoring:
  enabled: false
  # Required if enabled: a Secret with the keys username (prometheus), password, and its bcrypt hash in
  # event-receipts.operators.prometheus.password. The chart gives that operator the role metrics.
  secret: ""
  labels: {} # by which your Prometheus selects them

replicas: 2

resources:
  requests: { cpu: 500m, memory: 1Gi }
  limits: { memory: 1Gi } # the heap gets 60 %

# How long a pod goes on answering after it was told to stop, so that load balancers can drop it first.
pauseBeforeStopSeconds: 10
# How long a start may take. The first start of a new version may have to build an index.
maxStartSeconds: 3600

# These go into the pods as they are.
env: []
volumes: []
volumeMounts: []
podAnnotations: {}
podLabels: {}
nodeSelector: {}
tolerations: []
serviceAccountName: ""

# What a cluster has before .ci/run-deployment installs the chart
apiVersion: v1
kind: Namespace
metadata:
  name: receipts
  labels:
    pod-security.kubernetes.io/enforce: restricted
    pod-security.kubernetes.io/warn: restricted
---
apiVersion: v1
kind: ServiceAccount
metadata: { name: default }
---
apiVersion: v1
kind: Secret
metadata: { name: event-receipts }
stringData: # the credentials of compose.yaml and of http-samples/secured
  spring.datasource.password: only-for-trials
  event-receipts.producers.shop.tokens: a1af48b70a83e02c9f426754d3461431f6459db53e00bc77f1b197d9daacbcf5
---
apiVersion: v1
kind: Secret
metadata: { name: event-receipts-metrics }
stringData:
  username: prometheus
  password: bob-for-the-samples
  event-receipts.operators.prometheus.password: $2a$10$LK9sD8l4v6BHh9enmjuu2.92IqlzzVZDASYilDBH1aozwVKH3m7LO
---
# A stand-in for the Prometheus Operator's definition
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: { name: servicemonitors.monitoring.coreos.com }
spec:
  group: monitoring.coreos.com
  names: { kind: ServiceMonitor, plural: servicemonitors }
  scope: Namespaced
  versions:
    - name: v1
      served: true
      storage: true
      schema:
        openAPIV3Schema: { type: object, x-kubernetes-preserve-unknown-fields: true }
---
# A stand-in for the Prometheus Operator's definition
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: { name: prometheusrules.monitoring.coreos.com }
spec:
  group: monitoring.coreos.com
  names: { kind: PrometheusRule, plural: prometheusrules }
  scope: Namespaced
  versions:
    - name: v1
      served: true
      storage: true
      schema:
        openAPIV3Schema: { type: object, x-kubernetes-preserve-unknown-fields: true }

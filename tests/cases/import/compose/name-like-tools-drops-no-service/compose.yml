services:
  web: {image: a, environment: {AUDIT_URL: 'http://logger'}}
  vault: {build: ./vault}
  tempo: {image: acme/tempo}
  temporal: {image: temporalio/server}
  consulting: {image: acme/consulting}
  pdf-exporter: {image: acme/pdf-exporter}
  influencers: {image: acme/affluent}
  prometheus-shop: {build: .}
  logger: {build: .}
  secrets: {image: hashicorp/vault}
  traces: {image: grafana/tempo}
  grafana: {build: .}

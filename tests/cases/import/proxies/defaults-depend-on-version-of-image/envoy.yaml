static_resources:
  listeners: [{filter_chains: [{filters: [{typed_config: {route_config: {virtual_hosts: [{routes: [{match: {prefix: /}, route: {cluster: shop}}]}]}}}]}]}]
  clusters: [{name: shop, outlier_detection: {consecutive_5xx: 3}}]

# A proxy with two routes. The first has its own retries, and the second those of the host.
static_resources:
  listeners:
    - filter_chains:
        - filters:
            - name: envoy.filters.network.http_connection_manager
              typed_config:
                "@type": type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager
                route_config:
                  virtual_hosts:
                    - domains: ["*"]
                      retry_policy: &retries
                        retry_on: reset,retriable-status-codes
                        retriable_status_codes: [503]
                        retry_back_off: { base_interval: 0.1s }
                        retry_host_predicate: [{ name: envoy.retry_host_predicates.previous_hosts }]
                      routes:
                        - match: { prefix: /, runtime_fraction: { default_value: { numerator: 30 } } }
                          route: { cluster: stock, retry_policy: *retries }
                        - match: { prefix: / }
                          route: { weighted_clusters: { clusters: [{ name: shop, weight: 9 }, { name: stock, weight: 1 }] } }
    # Without any route the file would be refused, so this one stays when a change replaces those above.
    - default_filter_chain: { filters: [{ name: envoy.filters.network.tcp_proxy, typed_config: { cluster: cart } }] }
  clusters:
    - name: stock
      load_assignment:
        endpoints:
          - lb_endpoints: [{ endpoint: { address: { socket_address: { address: stock-1 } } } }]
            priority: 0
          - lb_endpoints: [{ endpoint: { address: { socket_address: { address: stock-2 } } } }]
      circuit_breakers: { thresholds: [{ max_connections: 10 }] }
      outlier_detection: { consecutive_5xx: 7 }
      health_checks: [{ interval: 5s, timeout: 1s, http_health_check: { path: / } }]
    - name: shop
    - name: cart
      load_assignment:
        endpoints: [{ lb_endpoints: [{ endpoint: { address: { socket_address: { address: basket } } } }] }]
---
# The address of an endpoint has an effect only if another file declares that host.
apiVersion: v1
kind: Pod
metadata: { name: basket }
spec: { containers: [{ name: basket, image: basket }] }

# A proxy in front of two versions of a shop.
node: { cluster: edge }
static_resources:
  listeners:
    - filter_chains:
        - filters:
            - name: envoy.filters.network.http_connection_manager
              typed_config:
                route_config:
                  virtual_hosts:
                    - name: all
                      retry_policy: { retry_on: reset, num_retries: 2, per_try_timeout: 0.25s }
                      routes:
                        - match: { prefix: / }
                          route:
                            timeout: 3s
                            weighted_clusters: { clusters: [{ name: shop, weight: 9 }, { name: canary, weight: 1 }] }
  clusters:
    - name: shop
      lb_policy: LEAST_REQUEST
      outlier_detection: { consecutive_5xx: 3 }
      circuit_breakers: { thresholds: [{ max_requests: 200 }] }
      load_assignment:
        endpoints:
          - lb_endpoints:
              - endpoint: { address: { socket_address: { address: 192.0.2.1, port_value: 80 } } }
              - endpoint: { address: { socket_address: { address: 192.0.2.2, port_value: 80 } } }
    - name: canary
      load_assignment:
        endpoints:
          - lb_endpoints:
              - endpoint: { address: { socket_address: { address: shop-next, port_value: 80 } } }
    - name: collector

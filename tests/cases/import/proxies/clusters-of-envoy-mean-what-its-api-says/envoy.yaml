staticResources: {listeners: [{filterChains: [{filters: [{typedConfig: {routeConfig: {virtualHosts: [{routes: [{route: {cluster: a}}]}]}}}]}]}], clusters: [{name: a, lbPolicy: MAGLEV}]}

services:
  shop: {image: grafana/quickpizza}
  power: {image: acme/wind-turbine}
  lines: {image: grafana/loki}
  tasks: {image: mher/flower}

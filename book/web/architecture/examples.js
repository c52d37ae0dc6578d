// The two texts with which a reader without files begins.

export const EXAMPLE = `title    = "A small shop"
pattern  = "services"
duration = "20s"

[config.services]
payment  = { time = "20ms" }
reviews  = { time = "10ms" }
database = { time = "3ms" }

[config.services.gateway]
instances = 2
blocking  = false
calls     = ["shop"]

[config.services.shop]
instances = 3
time      = "5ms"
calls     = [
  "inventory",
  "payment",
  { to = "reviews", optional = true, timeout = "50ms" },
]

[config.services.inventory]
instances = 2
time      = "5ms"
calls     = ["database"]

[config.calls]
timeout = "500ms"
retries = 1

[workload]
pace = { rate = "50/s" }

[expect]
success_rate = ">= 99%"
latency_p99  = "<= 300ms"
`;

export const BLANK = `title    = "My system"
pattern  = "services"
duration = "20s"

[config.services]
app = { time = "5ms" }

[workload]
pace = { rate = "50/s" }
`;

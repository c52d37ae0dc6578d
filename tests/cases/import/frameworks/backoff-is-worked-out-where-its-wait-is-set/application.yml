pay.url: http://pay
resilience4j.retry: {configs: {ex: {waitDuration: 1s, enableExponentialBackoff: true, exponentialBackoffMultiplier: 2, exponentialMaxWaitDuration: 3s}}, instances: {pay: {baseConfig: ex, waitDuration: 100ms}}}

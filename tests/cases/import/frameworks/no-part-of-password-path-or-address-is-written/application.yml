spring: {application: {name: shop}, data: {redis: {url: 'redis://hunter:hunter?a=hunter@cache'}}}
tenants: {'hunter@example.com': {timeout: 3}}

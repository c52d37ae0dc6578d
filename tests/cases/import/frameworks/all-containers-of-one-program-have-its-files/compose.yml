services: {shop: {build: ./shop}, two: {build: ./shop}, other: {build: {context: ./shop, target: b}}}

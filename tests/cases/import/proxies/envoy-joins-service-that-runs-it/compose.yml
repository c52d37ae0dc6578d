services:
  front: {image: envoyproxy/envoy, scale: 2}
  shop: {image: a, scale: 5}
  shop-next: {image: a}
